package e2e

import (
	"strings"
	"syscall"
	"testing"

	"github.com/placed-board/placed/internal/testcert"
)

// TestPageOverTLS runs secure.test.mjs against a server that speaks TLS itself.
func TestPageOverTLS(t *testing.T) {
	t.Parallel()
	s := startServer(t, 0)
	if err := s.stop(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	pair := testcert.Written(t, t.TempDir())
	s.args = append(s.args, "--tls-cert", pair.CertFile, "--tls-key", pair.KeyFile)
	s.url = "https" + strings.TrimPrefix(s.url, "http")
	if err := s.start(t.Context()); err != nil {
		t.Fatalf("%v\n%s", err, s.log)
	}
	runScript(t, s, "secure.test.mjs", t.ArtifactDir())
}
