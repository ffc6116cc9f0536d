package domain

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"math/big"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testcert"
)

// offlineConfig is for tests that never call Run.
func offlineConfig(t *testing.T) Config {
	return Config{Name: "board.test", PublicURL: "https://board.test/place", Dir: t.TempDir(), Directory: "https://127.0.0.1/unused"}
}

func mustOpen(t *testing.T, cfg Config) *Manager {
	t.Helper()
	m, err := Open(cfg, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func TestParseName(t *testing.T) {
	for text, want := range map[string]string{
		"board.example.org": "board.example.org", " HTTPS://Board.Example.org/ ": "board.example.org", "http://board.example.org.": "board.example.org",
		"Bücher.example": "xn--bcher-kva.example", "xn--bcher-kva.example": "xn--bcher-kva.example",
		"straße.example": "xn--strae-oqa.example",
	} {
		if got, err := ParseName(text); got != want || err != nil {
			t.Errorf("%q: got %q, %v, want %q", text, got, err, want)
		}
	}
	for text, want := range map[string]string{
		"192.0.2.1": "IP address", "https://[2001:db8::1]/": "IP address", "2001:db8::443": "IP address", "localhost": "localhost", "a.localhost.": "localhost",
		"*.example.org": "wildcard", "board": "whole name", "example.org/board": "--base-path", "example.org:8443": "port", "https://": "valid name",
		"a.org,b.org": "valid name", "a b.org": "valid name", "a..org": "valid name", "a.org..": "valid name", "me@a.org": "valid name", "-a.org": "valid name",
		strings.Repeat("a", 64) + ".org": "valid name",
	} {
		if got, err := ParseName(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %q, %v, want an error with %q", text, got, err, want)
		}
	}
}

// TestOrdersStayWithinTheQuota: even a node that restarts all the time fails at most five times in any hour.
func TestOrdersStayWithinTheQuota(t *testing.T) {
	for restarts, wantInAWeek := range map[bool]int{false: 27, true: 673} {
		start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
		var times []time.Time
		for now := start; now.Sub(start) < 7*24*time.Hour; now = (failedOrders{Count: len(times), Last: now}).next(restarts) {
			if times = append(times, now); len(times) > 5 && now.Sub(times[len(times)-6]) <= time.Hour {
				t.Fatalf("restarts=%v: six orders within an hour: %v", restarts, times[len(times)-6:])
			}
		}
		if len(times) != wantInAWeek {
			t.Errorf("restarts=%v: got %d orders in a week, want %d", restarts, len(times), wantInAWeek)
		}
	}
}

// TestProbeAddress: behind a router, the check uses the port that the authority will use.
func TestProbeAddress(t *testing.T) {
	for address, want := range map[string]string{"203.0.113.7": "203.0.113.7:80", "127.0.0.1": "127.0.0.1:8000"} {
		if got := probeAddress(netip.MustParseAddr(address), 8000).String(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestPlainHTTP(t *testing.T) {
	m := mustOpen(t, offlineConfig(t))
	ask := func(url string) string {
		w := httptest.NewRecorder()
		m.ServeHTTP(w, httptest.NewRequest(http.MethodGet, url, nil))
		if got := w.Header().Get("Cache-Control"); got != "private, no-store" {
			t.Errorf("%s: a CDN may keep an answer with Cache-Control %q", url, got)
		}
		return fmt.Sprint(w.Code, " ", w.Header().Get("Location"))
	}
	if got := ask("http://board.test/"); got != "503 " {
		t.Errorf("without a certificate: got %q, want 503", got)
	}
	m.certificate.Store(&tls.Certificate{})
	for url, want := range map[string]string{
		"http://board.test/":                      "308 https://board.test/place",
		"http://board.test/place/a%2Fb?x=1":       "308 https://board.test/place/a%2Fb?x=1",
		"http://other.test//other.test/":          "308 https://board.test//other.test/",
		"http://board.test" + challengePath + "x": "404 ",
	} {
		if got := ask(url); got != want {
			t.Errorf("%s: got %q, want %q", url, got, want)
		}
	}
}

// TestProxyThatRedirects: the check follows a redirect to HTTPS, and a proxy that comes back over plain HTTP gets no loop.
func TestProxyThatRedirects(t *testing.T) {
	m := mustOpen(t, offlineConfig(t))
	for want, handler := range map[string]http.Handler{"<nil>": m, "Turn that redirect off": http.NotFoundHandler()} {
		secure := httptest.NewTLSServer(handler)
		defer secure.Close()
		plain := httptest.NewServer(http.RedirectHandler(strings.Replace(secure.URL, "127.0.0.1", "board.test", 1), http.StatusMovedPermanently))
		defer plain.Close()
		err := m.askForProbe(t.Context(), netip.MustParseAddrPort(plain.Listener.Addr().String()))
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/", nil)
	r.Header.Set("X-Forwarded-Proto", "https")
	if m.ServeHTTP(w, r); w.Code != http.StatusLoopDetected {
		t.Errorf("got %d, want the explanation of the loop", w.Code)
	}
	if m.warn(quietWarning); !strings.Contains(m.Warning(), "redirect loop") {
		t.Errorf("the operator is told %q, want the loop", m.Warning())
	}
	if m.Visited("board.test"); m.Warning() != "" {
		t.Errorf("after an HTTPS visitor, the operator is told %q", m.Warning())
	}
}

// TestAuthorityAsksForEarlyRenewal: a revoked certificate is replaced early, but only once. The ID is the example of RFC 9773.
func TestAuthorityAsksForEarlyRenewal(t *testing.T) {
	authority := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/info/aYhba4dGQEHhs3uEe6CuLN4ByNQ.AIdlQyE" {
			w.Header().Set("Retry-After", "600")
			fmt.Fprint(w, `{"suggestedWindow": {"start": "2025-01-02T04:00:00Z", "end": "2025-01-03T04:00:00Z"}}`)
		} else {
			fmt.Fprintf(w, `{"renewalInfo": "https://%s/info"}`, r.Host)
		}
	}))
	defer authority.Close()
	cfg := offlineConfig(t)
	cfg.Directory, cfg.Roots = authority.URL, x509.NewCertPool()
	cfg.Roots.AddCert(authority.Certificate())
	m := mustOpen(t, cfg)
	issuer, _ := hex.DecodeString("69885B6B87464041E1B37B847BA0AE2CDE01C8D4")
	for i, wantDue := range []bool{true, false} {
		m.certificate.Store(&tls.Certificate{Leaf: &x509.Certificate{
			AuthorityKeyId: issuer, SerialNumber: big.NewInt(0x87654321), NotBefore: time.Now(), NotAfter: time.Now().Add(time.Hour),
		}})
		if wait := m.untilRenewal(t.Context()); (wait <= 0) != wantDue {
			t.Errorf("certificate %d is due in %v", i, wait)
		}
		if next := time.Until(m.advice.askAt).Round(5 * time.Minute); wantDue && next != 10*time.Minute {
			t.Errorf("the node asks again in %v, want the ten minutes of Retry-After", next)
		}
	}
}

// TestReleasedFilesStayInUse: an upgrade from 0.3.0 orders no new certificate, and keeps the account and the failed orders.
func TestReleasedFilesStayInUse(t *testing.T) {
	cfg, pair := offlineConfig(t), testcert.New(t, "", 7)
	cfg.Directory = DefaultConfig().Directory // Open uses no network
	for name, content := range map[string][]byte{
		"account.key": pair.KeyPEM, "board.test.pem": slices.Concat(pair.KeyPEM, pair.CertPEM), "board.test.json": []byte(`{"count":2}`),
	} {
		if err := write(filepath.Join(cfg.Dir, "acme-v02.api.letsencrypt.org_directory", name), content); err != nil {
			t.Fatal(err)
		}
	}
	m := mustOpen(t, cfg)
	if c := m.Certificate(); c == nil || c.Leaf.SerialNumber.Int64() != 7 || !reflect.DeepEqual(m.key, c.PrivateKey) || m.orders.Count != 2 {
		t.Errorf("got the certificate %v and %+v, want the stored ones and the stored account key", c, m.orders)
	}
}

// TestQuietPortWarns: the operator hears of a port 443 that seems blocked, until somebody gets through.
func TestQuietPortWarns(t *testing.T) {
	m := mustOpen(t, offlineConfig(t))
	m.Visited("other.test")
	if m.warnIfQuiet(); !strings.Contains(m.Warning(), "port 443") {
		t.Errorf("got %q, want a warning about port 443", m.Warning())
	}
	if m.Visited("board.test"); m.Warning() != "" {
		t.Errorf("after a visit: got %q", m.Warning())
	}
	if m.warnIfQuiet(); m.Warning() != "" {
		t.Errorf("later: got %q", m.Warning())
	}
}

// TestBadFiles: a damaged or exposed file stops the start, with its path.
func TestBadFiles(t *testing.T) {
	for _, pick := range []func(files) string{
		func(f files) string { return f.account }, func(f files) string { return f.pair }, func(f files) string { return f.orders },
	} {
		cfg := offlineConfig(t)
		path := pick(mustOpen(t, cfg).files)
		err := os.WriteFile(path, []byte("damaged"), 0o600)
		if _, got := Open(cfg, slog.Default()); !strings.Contains(fmt.Sprint(got), path+" is damaged") {
			t.Errorf("%s: got %v", path, errors.Join(err, got))
		}
		err = os.Chmod(path, 0o644)
		if _, got := Open(cfg, slog.Default()); runtime.GOOS != "windows" && !strings.Contains(fmt.Sprint(got), "chmod") {
			t.Errorf("%s, readable by all: got %v", path, errors.Join(err, got))
		}
	}
}
