//go:build integration

package browser

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testprogram"
)

const (
	// cooldown outlasts the scripts, so none depends on the machine's speed. A script ends a cooldown by lowering the setting.
	cooldown      = 9 * time.Minute
	scriptTimeout = 8 * time.Minute
)

// TestPageBasics fails if a player cannot watch, place, look at the past, or get through an outage.
func TestPageBasics(t *testing.T) {
	t.Parallel()
	runScripts(t, cooldown, "page", "history", "offline", "touch")
}

// TestPageInChromium checks the details of the page. The scripts say which.
func TestPageInChromium(t *testing.T) {
	t.Parallel()
	runScripts(t, cooldown, "people", "cards", "browser-settings", "storm", "devices", "tabs")
}

// TestInvitesInChromium runs invite.test.mjs against a server that requires invites.
func TestInvitesInChromium(t *testing.T) {
	t.Parallel()
	s := startServer(t, cooldown)
	s.restart(t, "--auth", "invite")
	runScript(t, s, "invite.test.mjs", t.ArtifactDir())
}

// TestPrivateBoardInChromium runs private.test.mjs against a server that requires invites.
func TestPrivateBoardInChromium(t *testing.T) {
	t.Parallel()
	s := startServer(t, cooldown)
	s.restart(t, "--auth", "invite")
	runScript(t, s, "private.test.mjs", t.ArtifactDir())
}

// TestPageInFirefox runs firefox.test.mjs, which drives Firefox.
func TestPageInFirefox(t *testing.T) {
	t.Parallel()
	runScript(t, startServer(t, cooldown), "firefox.test.mjs", t.ArtifactDir(), "PLACED_FIREFOX="+findFirefox(t))
}

// TestLostAnswers runs lost-answers.test.mjs in both browsers, against servers that require invites.
func TestLostAnswers(t *testing.T) {
	t.Parallel()
	for browser, firefox := range map[string]string{"Chromium": "", "Firefox": findFirefox(t)} {
		t.Run(browser, func(t *testing.T) {
			s := startServer(t, cooldown)
			s.restart(t, "--auth", "invite")
			runScript(t, s, "lost-answers.test.mjs", t.ArtifactDir(), "PLACED_FIREFOX="+firefox)
		})
	}
}

// runScripts runs each script NAME.test.mjs as a parallel subtest, against a server of its own.
func runScripts(t *testing.T, cooldown time.Duration, names ...string) {
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			runScript(t, startServer(t, cooldown), name+".test.mjs", t.ArtifactDir())
		})
	}
}

// runScript runs a Node.js test script against the server, and fails if any of its tests fails or is skipped.
// Screenshots go to the directory artifacts. env is added to the script's environment.
func runScript(t *testing.T, s *server, script, artifacts string, env ...string) {
	t.Helper()
	node := findProgram(t, "Node.js", "node")
	chromium := findChromium(t)
	if _, err := os.Stat("../../client/web/node_modules/playwright-core/package.json"); err != nil {
		t.Fatalf("playwright-core is needed and not installed (%v): run `make deps`, or `npm ci` in client/web", err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), scriptTimeout)
	defer cancel()
	// A script is too short for Node's optimising compiler to pay off. The flag --test would only start a second process.
	cmd := exec.CommandContext(ctx, node, "--no-opt", "--test-reporter=spec", script)
	cmd.Env = append(os.Environ(),
		"PLACED_URL="+s.url, "PLACED_ADMIN_URL="+s.admin, "PLACED_ADMIN_TOKEN="+s.adminToken(t), "PLACED_CONTROL_URL="+s.control(t),
		"PLACED_CHROMIUM="+chromium, "PLACED_ARTIFACTS="+artifacts, fmt.Sprint("PLACED_COOLDOWN_MS=", cooldown.Milliseconds()))
	cmd.Env = append(cmd.Env, "PLACED_BROWSER_URL="+browsers.borrow(t, node, chromium))
	cmd.Env = append(cmd.Env, env...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s failed: %v\n%s", script, err, out)
	}
	if !regexp.MustCompile(`(?m)^. pass [1-9]\d*$`).Match(out) || !regexp.MustCompile(`(?m)^. skipped 0$`).Match(out) {
		t.Fatalf("not every check ran:\n%s", out)
	}
	t.Logf("%s", out)
}

// findChromium returns the headless shell that the Makefile has chosen, or else the full browser.
func findChromium(t *testing.T) string {
	t.Helper()
	if path := os.Getenv("TEST_HEADLESS_SHELL"); path != "" {
		return path
	}
	return findFullChromium(t)
}

// findFullChromium returns PLACED_CHROMIUM, or else the path of an installed Chromium or Chrome.
func findFullChromium(t *testing.T) string {
	t.Helper()
	if path := os.Getenv("PLACED_CHROMIUM"); path != "" {
		return path
	}
	return findProgram(t, "Chromium", "chromium", "chromium-browser", "google-chrome",
		"/Applications/Google Chrome.app/Contents/MacOS/Google Chrome")
}

// findFirefox returns PLACED_FIREFOX, or else the path of an installed Firefox.
func findFirefox(t *testing.T) string {
	t.Helper()
	if path := os.Getenv("PLACED_FIREFOX"); path != "" {
		return path
	}
	return findProgram(t, "Firefox", "firefox-esr", "firefox")
}

// findProgram returns the path of the first of names that is installed.
func findProgram(t *testing.T, what string, names ...string) string {
	t.Helper()
	for _, name := range names {
		if path, err := testprogram.Find(name); err == nil {
			return path
		}
	}
	t.Fatalf("%s is needed and not installed: run `make deps`", what)
	return ""
}
