//go:build integration

package browser

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testcaptcha"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testprovider"
)

// TestNamesInChromium runs names.test.mjs against a new board with open sign-in.
func TestNamesInChromium(t *testing.T) {
	t.Parallel()
	s := startServer(t, cooldown)
	runScript(t, s, "names.test.mjs", t.ArtifactDir(), "PLACED_HOST_LINK_FILE="+filepath.Join(s.data, "host-link"))
}

// TestCardCodes fails if a pupil cannot type the code on their card, or the teacher cannot print or replace the card.
func TestCardCodes(t *testing.T) {
	t.Parallel()
	owner, edge := startOwnerAndEdge(t)
	runScript(t, owner, "card-codes.test.mjs", t.ArtifactDir(), "PLACED_EDGE_URL="+edge.url)
}

// TestSharedTablet fails if the next pupil at a tablet finds anything of the last one, or a stranger finds the board.
// The modes jwt and proxy have no sign-out.
func TestSharedTablet(t *testing.T) {
	t.Parallel()
	for _, mode := range []string{"open", "invite", "accounts"} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			s := startServer(t, cooldown)
			flags := []string{"--auth", mode}
			if mode == "accounts" {
				accounts := testfile.Temp(t, "accounts.json", testprovider.Start(t).Accounts())
				flags = append(flags, "--accounts-file", accounts, "--public-url", s.url)
			}
			s.restart(t, flags...)
			runScript(t, s, "sign-out.test.mjs", t.ArtifactDir(), "PLACED_MODE="+mode)
		})
	}
}

// TestNamesLeaveOpenPanels fails if a panel that stays open keeps the name of an erased or renamed player.
func TestNamesLeaveOpenPanels(t *testing.T) {
	t.Parallel()
	runScript(t, startServer(t, 0), "stale-names.test.mjs", t.ArtifactDir())
}

// TestNothingIsLost fails if a step loses a name, tiles or typed values without a word, or if a screen keeps an old value.
func TestNothingIsLost(t *testing.T) {
	t.Parallel()
	runScript(t, startServer(t, 0, "--width", "60", "--height", "40"), "losses.test.mjs", t.ArtifactDir())
}

// TestAccountsInChromium runs accounts.test.mjs. The provider "oidc" works, and "oauth2" answers nonsense.
func TestAccountsInChromium(t *testing.T) {
	t.Parallel()
	provider := testprovider.Start(t)
	provider.SetFault(testprovider.Fault{Path: testprovider.User, Answer: testprovider.Nonsense})
	s := startServer(t, cooldown)
	s.url = strings.Replace(s.url, "127.0.0.1", "localhost", 1) // another site than the provider, so that SameSite applies
	s.restart(t, "--auth", "accounts", "--accounts-file", testfile.Temp(t, "accounts.json", provider.Accounts()), "--public-url", s.url)
	runScript(t, s, "accounts.test.mjs", t.ArtifactDir(), "PLACED_PROVIDER_URL="+provider.URL)
}

// TestCaptchaInChromium runs captcha.test.mjs against a stand-in for the captcha's provider.
func TestCaptchaInChromium(t *testing.T) {
	t.Parallel()
	provider := testcaptcha.Start(t)
	s := startServer(t, cooldown, "--captcha-origin", provider.URL, "--captcha-site-key", testcaptcha.SiteKey,
		"--captcha-secret-file", testfile.Temp(t, "secret", testcaptcha.Secret))
	runScript(t, s, "captcha.test.mjs", t.ArtifactDir(), "PLACED_CAPTCHA_URL="+provider.URL)
}
