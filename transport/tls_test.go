package transport

import (
	"crypto/tls"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testcert"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/wire"
)

// startTLS is start with a certificate.
func startTLS(t *testing.T) (*harness, testcert.Pair) {
	t.Helper()
	p := testcert.Written(t, t.TempDir())
	h := start(t, func(cfg *Config) {
		cfg.CertFile, cfg.KeyFile = p.CertFile, p.KeyFile
		cfg.Linger = 10 * time.Second // over TLS, another goroutine must write the close frame within this time
	})
	h.url = "https" + strings.TrimPrefix(h.url, "http")
	return h, p
}

// serial returns the serial number of the certificate that the server shows; 0 when the handshake fails.
func (h *harness) serial() int64 {
	nc, err := tls.Dial("tcp", h.Addr().String(), &tls.Config{InsecureSkipVerify: true})
	if err != nil {
		return 0
	}
	defer nc.Close()
	return nc.ConnectionState().PeerCertificates[0].SerialNumber.Int64()
}

// TestSessionOverTLS opens sessions over wss: origin, cookie, messages both ways, a large answer, a close.
func TestSessionOverTLS(t *testing.T) {
	h, p := startTLS(t)
	d := websocket.Dialer{HandshakeTimeout: 10 * time.Second, Subprotocols: []string{subprotocol}, TLSClientConfig: p.Trust()}
	host := h.Addr().String()
	header := map[string][]string{"Origin": {"https://" + host}, "Cookie": {auth.CookieName + "=" + h.token("ann")}}
	ws, _, err := d.Dial("wss://"+host+"/api/v1/ws", header)
	if err != nil {
		t.Fatal(err)
	}
	defer ws.Close()
	if _, ok := next(t, ws).(*wire.Hello); !ok {
		t.Fatal("no hello")
	}
	send(t, ws, &wire.Place{Turn: 1, Nonce: 2, X: 3, Y: 4, Colour: 5})
	h.awaitMessages(1)
	h.fake.mu.Lock()
	user, conn := h.fake.users[1], h.fake.conns[1]
	h.fake.mu.Unlock()
	if user != "ann" {
		t.Errorf("got user %q, want ann", user)
	}
	detail := strings.Repeat("x", wire.NoticeDetailBytesMax)
	for i := range 20 {
		for conn.Send(wire.Prepare(&wire.Notice{Code: board.CodeRate, RetryMs: int64(i), Detail: detail})) == wire.WriteBusy {
		}
		if m, ok := next(t, ws).(*wire.Notice); !ok || m.RetryMs != int64(i) {
			t.Fatalf("message %d is %+v", i, m)
		}
	}
	if _, res, err := d.Dial("wss://"+host+"/api/v1/ws", map[string][]string{"Origin": {"https://evil.example"}}); err == nil || res.StatusCode != 403 {
		t.Errorf("a foreign origin: %v", err)
	}
	conn.Close(wire.CloseRestart, "")
	if code := closeCode(t, ws); code != wire.CloseRestart {
		t.Errorf("closed with %d, want %v", code, wire.CloseRestart)
	}
	if n := h.count("placed_tls_certificate_end_seconds"); n < float64(time.Now().Unix()) {
		t.Errorf("the certificate ends at %v", n)
	}
}

// TestTLSRejectsPlainHTTPAndOldVersions speaks plain HTTP to the TLS listener, and an old TLS.
func TestTLSRejectsPlainHTTPAndOldVersions(t *testing.T) {
	h, p := startTLS(t)
	res := h.do("GET", "http://"+h.Addr().String()+"/", "")
	if res.StatusCode != 400 || !strings.Contains(string(res.body), "HTTPS") {
		t.Errorf("unexpected response: %d %s", res.StatusCode, res.body)
	}
	old := p.Trust()
	old.MaxVersion = tls.VersionTLS11
	if nc, err := tls.Dial("tcp", h.Addr().String(), old); err == nil {
		nc.Close()
		t.Error("the server accepted TLS 1.1")
	}
}

// TestSecondAddress: a container serves on two ports, but must also start if it may not bind the second.
func TestSecondAddress(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.SecondListen = "127.0.0.1:0" })
	second := h.listeners.current().second.Addr().String()
	wantStatus(t, "the second address", h.do("GET", "http://"+second+livezPath, ""), 200)
	h = start(t, func(cfg *Config) { cfg.SecondListen = second })
	wantStatus(t, "the first address alone", h.do("GET", livezPath, ""), 200)
}

// TestCertificateReload replaces the certificate and key in every order, including partial writes.
// The old pair is served until the new one is complete.
func TestCertificateReload(t *testing.T) {
	h, old := startTLS(t)
	if got := h.serial(); got != 1 {
		t.Fatalf("serial %d, want 1", got)
	}
	renewed := testcert.New(t, filepath.Dir(old.CertFile), 2)
	failures := func() float64 { return h.count("placed_reloads_failed_total", reloadCertificate) }
	testfile.Replace(t, old.CertFile, renewed.CertPEM[:len(renewed.CertPEM)/2])
	eventually(t, "half a certificate is noticed", func() bool { return h.serial() == 1 && failures() >= 1 })
	testfile.Replace(t, old.CertFile, renewed.CertPEM)
	seen := failures()
	eventually(t, "a certificate without its key is noticed", func() bool { return h.serial() == 1 && failures() > seen })
	testfile.Replace(t, old.KeyFile, renewed.KeyPEM)
	eventually(t, "the new pair is served", func() bool { return h.serial() == 2 })
	h.wantCount(1, "placed_reloads_total", reloadCertificate)
	if strings.Contains(h.logs.String(), "PRIVATE KEY") {
		t.Error("the key is logged")
	}
}

// TestInvalidCertificateFiles starts with files that are missing, swapped or of different pairs.
func TestInvalidCertificateFiles(t *testing.T) {
	a, b := testcert.Written(t, t.TempDir()), testcert.Written(t, t.TempDir())
	for name, files := range map[string][2]string{
		"missing": {a.CertFile + "x", a.KeyFile}, "swapped": {a.KeyFile, a.CertFile}, "of two pairs": {a.CertFile, b.KeyFile}, "no key": {a.CertFile, ""}, "no certificate": {"", a.KeyFile},
	} {
		cfg := testConfig()
		cfg.CertFile, cfg.KeyFile = files[0], files[1]
		if _, err := tryHarness(t, cfg, nil); err == nil {
			t.Errorf("%s: got no error", name)
		} else if path := files[0]; path != "" && files[1] != "" && !strings.Contains(err.Error(), path) {
			t.Errorf("%s: the error does not name the file: %v", name, err)
		}
	}
}
