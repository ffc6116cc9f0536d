//go:build integration

package browser

import (
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testcert"
)

// TestPageOverTLS runs secure.test.mjs against a server that speaks TLS itself.
func TestPageOverTLS(t *testing.T) {
	t.Parallel()
	s := startServer(t, 0)
	pair := testcert.Written(t, t.TempDir())
	s.url = "https" + strings.TrimPrefix(s.url, "http")
	s.restart(t, "--tls-cert", pair.CertFile, "--tls-key", pair.KeyFile)
	runScript(t, s, "secure.test.mjs", t.ArtifactDir())
}
