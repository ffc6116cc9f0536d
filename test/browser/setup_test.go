//go:build integration

package browser

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testcert"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testprovider"
)

// TestPageWithCustomSetup runs setup.test.mjs against a server with a base path, JWT sign-in, an embedding origin and a huge board.
func TestPageWithCustomSetup(t *testing.T) {
	const secret = "a secret of at least 32 bytes: 0123456789"
	t.Setenv("PLACED_JWT_SECRET", secret)
	s := startServer(t, cooldown, "--width=10000", "--height=10000")
	s.url += "/board"
	allowed, foreign := startEmbedder(t, s), startEmbedder(t, s)
	s.restart(t, "--base-path=/board", "--embed-origins="+allowed,
		"--auth=jwt", "--jwt-alg=HS256", "--jwt-issuer=provider", "--jwt-audience=placed", "--jwt-cookie=provider")
	runScript(t, s, "setup.test.mjs", t.ArtifactDir(), "PLACED_EMBED_URL="+allowed, "PLACED_FOREIGN_URL="+foreign)
}

// startEmbedder serves a page that embeds the board in a frame, and returns its URL.
func startEmbedder(t *testing.T, s *server) string {
	t.Helper()
	page := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `<!doctype html><title>host</title><iframe width="800" height="600" src="%s/"></iframe>`, s.url)
	}))
	t.Cleanup(page.Close)
	return page.URL
}

// TestPageInAFrame runs frame.test.mjs: another site shows the page, over TLS, in a frame. A second board has accounts.
func TestPageInAFrame(t *testing.T) {
	t.Parallel()
	s := startServer(t, cooldown)
	pair := testcert.Written(t, t.TempDir())
	site := strings.Replace(startEmbedder(t, s), "127.0.0.1", "site.test", 1)
	s.url = "https" + strings.TrimPrefix(s.url, "http")
	s.restart(t, "--tls-cert", pair.CertFile, "--tls-key", pair.KeyFile, "--embed-origins", site)

	accounts := startServer(t, cooldown)
	accountsSite := strings.Replace(startEmbedder(t, accounts), "127.0.0.1", "site.test", 1)
	accounts.url = "https" + strings.TrimPrefix(accounts.url, "http")
	file := testfile.Temp(t, "accounts.json", testprovider.Start(t).Accounts())
	accounts.restart(t, "--tls-cert", pair.CertFile, "--tls-key", pair.KeyFile, "--embed-origins", accountsSite,
		"--auth", "accounts", "--accounts-file", file, "--public-url", accounts.url)
	runScript(t, s, "frame.test.mjs", t.ArtifactDir(), "PLACED_SITE_URL="+site, "PLACED_ACCOUNTS_SITE_URL="+accountsSite)
}
