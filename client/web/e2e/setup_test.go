package e2e

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"syscall"
	"testing"

	"github.com/placed-board/placed/internal/testcert"
)

// TestPageBySetup runs setup.test.mjs against a server with a base path, JWT sign-in, an embedding origin and a huge board.
func TestPageBySetup(t *testing.T) {
	const secret = "a secret of at least 32 bytes: 0123456789"
	t.Setenv("PLACED_JWT_SECRET", secret)
	s := startServerOn(t, cooldown, nil, "--width=10000", "--height=10000")
	if err := s.stop(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	may, mayNot := framing(t, s), framing(t, s)
	s.args = append(s.args, "--base-path=/board", "--embed-origins="+may,
		"--auth=jwt", "--jwt-alg=HS256", "--jwt-issuer=provider", "--jwt-audience=placed", "--jwt-cookie=provider")
	s.url += "/board"
	if err := s.start(t.Context()); err != nil {
		t.Fatalf("%v\n%s", err, s.log)
	}
	t.Setenv("PLACED_EMBED_URL", may)
	t.Setenv("PLACED_FOREIGN_URL", mayNot)
	runScript(t, s, "setup.test.mjs", t.ArtifactDir())
}

// startEmbedder serves a page that embeds the board in a frame, and returns its URL.
func framing(t *testing.T, s *server) string {
	t.Helper()
	page := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `<!doctype html><title>host</title><iframe width="800" height="600" src="%s/"></iframe>`, s.url)
	}))
	t.Cleanup(page.Close)
	return page.URL
}

// TestPageInAFrame runs frame.test.mjs: another site shows the page, over TLS, in a frame.
func TestPageInAFrame(t *testing.T) {
	t.Parallel()
	s := startServer(t, cooldown)
	if err := s.stop(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	pair := testcert.Written(t, t.TempDir())
	site := strings.Replace(framing(t, s), "127.0.0.1", "site.test", 1)
	s.url = "https" + strings.TrimPrefix(s.url, "http")
	s.args = append(s.args, "--tls-cert", pair.CertFile, "--tls-key", pair.KeyFile, "--embed-origins", site)
	if err := s.start(t.Context()); err != nil {
		t.Fatalf("%v\n%s", err, s.log)
	}
	runScript(t, s, "frame.test.mjs", t.ArtifactDir(), "PLACED_SITE_URL="+site)
}
