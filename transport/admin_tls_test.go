package transport

import (
	"bufio"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testcert"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testrequest"
)

// TestOperatorsOverTLS asks the operators' listener over TLS and over plain HTTP, on one port. Whoever used plain HTTP before there was a
// certificate is not locked out.
func TestOperatorsOverTLS(t *testing.T) {
	h, p := startTLS(t)
	secure := &http.Client{Transport: &http.Transport{TLSClientConfig: p.Trust()}, Timeout: 20 * time.Second}
	for range 3 { // on one connection
		res, _ := testrequest.Do(t, secure, "GET", "https"+strings.TrimPrefix(h.adminURL, "http")+"/admin/v1/status", "", asAdmin)
		if res.StatusCode != 200 || res.TLS == nil {
			t.Errorf("over TLS: %d", res.StatusCode)
		}
		wantStatus(t, "over plain HTTP", h.admin("GET", "/admin/v1/status", ""), 200)
	}
	if logs := h.logs.String(); strings.Contains(logs, "WARN") {
		t.Errorf("unexpected warning for a local operator: %s", logs)
	}
	old := p.Trust()
	old.MaxVersion = tls.VersionTLS11
	if nc, err := tls.Dial("tcp", h.AdminAddr().String(), old); err == nil {
		nc.Close()
		t.Error("the server accepted TLS 1.1")
	}
}

// TestIdleAdminConnection opens a connection to the operators' listener and sends nothing. It must not delay other clients or shutdown.
func TestIdleAdminConnection(t *testing.T) {
	h, _ := startTLS(t)
	nc := testport.Dial(t, h.AdminAddr().String())
	wantStatus(t, "beside an idle connection", h.admin("GET", "/admin/v1/status", ""), 200)
	h.Close()
	if n, err := nc.Read(make([]byte, 1)); err == nil {
		t.Errorf("%d bytes after the stop", n)
	}
}

// remoteListener makes connections appear to come from other machines.
type remoteListener struct{ net.Listener }

func (remoteListener) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4zero, Port: 8081} }

// TestUnencryptedTokenWarning: the node warns once about unencrypted tokens: at startup without a certificate, or else at the first plain request.
func TestUnencryptedTokenWarning(t *testing.T) {
	p := testcert.Written(t, t.TempDir())
	for _, c := range []struct {
		name      string
		cert, tls bool
		warning   string
	}{
		{"no certificate", false, false, "without TLS"},
		{"a certificate, and plain HTTP", true, false, "over plain HTTP"},
		{"a certificate, and TLS", true, true, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newHarness(t, func(cfg *Config) {
				if c.cert {
					cfg.CertFile, cfg.KeyFile = p.CertFile, p.KeyFile
				}
			}, nil)
			ln := testport.NewPipeListener()
			served := make(chan error, 1)
			go func() { served <- s.Server.admin.Serve(s.adminTLS(remoteListener{ln})) }()
			for range 2 {
				client := ln.Dial("192.0.2.1")
				if c.tls {
					client = tls.Client(client, &tls.Config{InsecureSkipVerify: true})
				}
				if res := roundTrip(t, client, bufio.NewReader(client), "GET /livez HTTP/1.1\r\nHost: x\r\n"+asAdmin+"\r\n\r\n"); res.StatusCode != 200 {
					t.Errorf("status %d", res.StatusCode)
				}
				client.Close()
			}
			s.Close()
			if err := <-served; !errors.Is(err, http.ErrServerClosed) {
				t.Error(err)
			}
			logged := s.logs.String()
			if n := strings.Count(logged, "WARN"); !strings.Contains(logged, c.warning) || (c.warning == "") != (n == 0) || n > 1 {
				t.Errorf("%d warnings, want %q once: %s", n, c.warning, logged)
			}
		})
	}
}
