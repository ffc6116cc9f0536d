package main

import (
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testcaptcha"
	"github.com/placed-board/placed/test/kit/testport"
)

// TestCaptchaOnEdges: an edge checks tokens itself. An edge without keys admits nobody, and the owner's status says so.
func TestCaptchaOnEdges(t *testing.T) {
	provider, remote := testcaptcha.Start(t), testport.Command.Free(t)
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	t.Setenv("PLACED_CAPTCHA_ORIGIN", provider.URL)
	keys := []string{"--captcha-site-key", testcaptcha.SiteKey, "--captcha-secret-file", tempFile(t, "secret", testcaptcha.Secret+"\r\n")}
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	owner := startServe(t, slices.Concat(keys, []string{"--gossip-listen", "127.0.0.1:0", "--remote-listen", remote})...)
	owner.mustCtl("settings", "set", "--captcha")
	t.Setenv("PLACED_DATA_DIR", "")
	edge, keyless := startServe(t, slices.Concat(keys, []string{"--edge-of", remote})...), startServe(t, "--edge-of", remote)
	join := func(node *testNode, token string) int {
		newcomer := visitor{t: t, url: node.board, header: http.Header{"Placed-Captcha": {token}}}
		return newcomer.send("POST", "/api/v1/anonymous", "").status
	}

	if with, without := join(edge, ""), join(keyless, provider.Token()); with != 403 || without != 503 {
		t.Errorf("the edges with and without keys answer %d and %d, want 403 and 503", with, without)
	}
	provider.AcceptsCopies.Store(true) // so only the owner's store can refuse them
	token := provider.Token()
	if first, second := join(edge, token), join(owner, token); first != 200 || second != 403 {
		t.Errorf("a token got %d at the edge and then %d at the owner, want 200 and 403", first, second)
	}
	token = provider.Token()
	if first, second := join(owner, token), join(edge, token); first != 200 || second != 403 {
		t.Errorf("a token got %d at the owner and then %d at the edge, want 200 and 403", first, second)
	}
	eventually(t, "the owner to warn", func() bool { return strings.Contains(owner.ctl("status").stdout, "has no keys") })
	keyless.mustCtl("settings", "set", "--captcha=false")
	eventually(t, "newcomers to be welcome again", func() bool { return join(keyless, "") == 200 })
	wantExit(t, keyless.ctl("settings", "set", "--captcha"), 1, "--captcha-site-key")
	wantExit(t, keyless.ctl("settings", "plan", "add", "--at", "+1h", "--captcha"), 1, "--captcha-site-key")
}

func TestCaptchaFlags(t *testing.T) {
	for _, c := range []struct{ siteKey, secret, origin, want string }{
		{"site", "", "https://localhost", "needs two keys"},
		{"", "secret", "https://localhost", "needs two keys"},
		{"site", "the secret", "https://localhost", "copy it again"},
		{"same", "same", "https://localhost", "are the same"},
		{"site", "secret", "https://localhost/v0", "is not of the form"},
		{"site", "secret", "http://captcha.invalid", "must begin with https://"},
	} {
		t.Setenv("PLACED_CAPTCHA_SECRET", c.secret)
		flags := []string{"--data-dir", t.TempDir(), "--captcha-site-key=" + c.siteKey, "--captcha-origin", c.origin}
		wantExit(t, runPlaced(canceled(t), slices.Concat(freePorts, flags)...), 2, c.want)
	}
}
