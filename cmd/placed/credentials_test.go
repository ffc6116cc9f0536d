package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testcert"
)

// TestSystemdCredentials: a credential stands for the file of its flag, unless the operator has named another file.
func TestSystemdCredentials(t *testing.T) {
	dir, cert := t.TempDir(), testcert.Written(t, t.TempDir())
	writeText(t, filepath.Join(dir, "placed.tls-key"), string(cert.KeyPEM))
	writeText(t, filepath.Join(dir, "placed.tls-cert"), "the variable wins")
	t.Setenv("CREDENTIALS_DIRECTORY", dir)
	t.Setenv("PLACED_TLS_CERT", cert.CertFile)
	t.Setenv("PLACED_TLS_KEY", "") // counts as unset, and is removed when the test ends
	if s := startServe(t, "--store", "mem"); !strings.HasPrefix(s.board, "https://") {
		t.Errorf("the board is at %s, want https", s.board)
	}
}
