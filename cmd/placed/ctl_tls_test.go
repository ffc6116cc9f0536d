package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testcert"
)

// TestCtlOverTLS runs ctl over TLS and plain HTTP, with each way of trusting the certificate.
func TestCtlOverTLS(t *testing.T) {
	ca := testcert.NewAuthority(t, t.TempDir())
	cert, key := ca.Sign("node", "localhost") // the certificate does not name 127.0.0.1
	other := testcert.Written(t, t.TempDir())
	s := startServe(t, "--store", "mem", "--tls-cert", cert, "--tls-key", key)
	if r := s.ctl("status"); r.code != 0 {
		t.Errorf("plain HTTP on the operators' listener: got %+v, want exit code 0", r)
	}
	s.admin = "https" + strings.TrimPrefix(s.admin, "http")
	byName := strings.Replace(s.admin, "127.0.0.1", "localhost", 1)
	for _, c := range []struct{ what, admin, trust, want string }{
		{"the node's own certificate", s.admin, cert, ""},
		{"the CA's certificate, by name", byName, ca.File, ""},
		{"the CA's certificate, at an address that the certificate lacks", s.admin, ca.File, "127.0.0.1"},
		{"another certificate", byName, other.CertFile, "is not the one in --admin-ca"},
		{"a file without a certificate", byName, key, "no certificate in it"},
		{"no file", byName, filepath.Join(s.dir, "nothing"), "--admin-ca"},
		{"nothing", byName, "", "--admin-ca FILE"},
	} {
		t.Setenv("PLACED_ADMIN_CA", c.trust)
		r := runPlaced(t.Context(), "ctl", "--admin", c.admin, "--data-dir", s.dir, "status")
		if c.want == "" && r.code != 0 {
			t.Errorf("trusting %s: %+v", c.what, r)
		}
		if c.want != "" {
			failsWith(t, r, c.want)
		}
	}
	archive := filepath.Join(t.TempDir(), "board.png")
	if r := runPlaced(t.Context(), "export", "--admin", s.admin, "--admin-ca", cert, "--data-dir", s.dir, "--out", archive, "--quiet"); r.code != 0 {
		t.Errorf("an export over TLS: %+v", r)
	}
	if _, err := os.Stat(archive); err != nil {
		t.Error(err)
	}
	plain := startServe(t, "--store", "mem")
	plain.admin = "https" + strings.TrimPrefix(plain.admin, "http")
	failsWith(t, plain.ctl("status"), "write http://")
}

// TestExposedAdminListenerWarns: a node warns once at startup if other machines can reach its admin listener without TLS.
func TestExposedAdminListenerWarns(t *testing.T) {
	s := startPlaced(t, "--listen", "127.0.0.1:0", "--admin-listen", ":0", "--store", "mem")
	if n := strings.Count(s.stderr.String(), "without TLS"); n != 1 {
		t.Errorf("got %d warnings, want 1: %s", n, s.stderr.String())
	}
}
