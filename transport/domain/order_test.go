package domain

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"math/big"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// TestRateLimitIsObeyed: a refused renewal is not repeated, and a restart does not shorten the authority's wait.
func TestRateLimitIsObeyed(t *testing.T) {
	var orders atomic.Int32
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Replay-Nonce", "nonce")
		if r.URL.Path != "/order" { // one answer serves as directory and account
			w.Header().Set("Content-Type", "application/json")
			const directory = `{"newNonce":%[1]q,"newAccount":%[1]q,"renewalInfo":%[1]q,"newOrder":"%[1]s/order"}`
			fmt.Fprintf(w, directory, "https://"+r.Host)
			return
		}
		orders.Add(1)
		w.Header().Set("Content-Type", "application/problem+json")
		w.Header().Set("Retry-After", "86400")
		w.WriteHeader(http.StatusTooManyRequests)
		fmt.Fprint(w, `{"type":"urn:ietf:params:acme:error:rateLimited"}`)
	}))
	defer server.Close()
	cfg := offlineConfig(t)
	cfg.Directory, cfg.Roots = server.URL, x509.NewCertPool()
	cfg.Roots.AddCert(server.Certificate())
	m, start := mustOpen(t, cfg), time.Now()
	m.certificate.Store(&tls.Certificate{Leaf: &x509.Certificate{SerialNumber: big.NewInt(7)}})
	ca, err := contactAuthority(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	if err := m.recordAndOrder(t.Context(), ca); err != nil {
		t.Fatal(err)
	}

	restarted := mustOpen(t, cfg)
	if wait := restarted.nextOrder().Sub(start); wait < 24*time.Hour || orders.Load() != 1 {
		t.Errorf("got a wait of %v after %d orders, want a day after one", wait, orders.Load())
	}
	if got := restarted.orders.Reason; !strings.Contains(got, "quota is used up") {
		t.Errorf("got %q", got)
	}
}
