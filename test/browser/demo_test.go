//go:build integration

package browser

import (
	"os/exec"
	"testing"
)

// TestDemoInChromium fails if a newcomer needs more than five taps to paint with one of the demo's groups.
func TestDemoInChromium(t *testing.T) {
	t.Parallel()
	s := startDemo(t, "--troll-after", "1h")
	// The cooldown holds the simulated players up, so none of them paints the newcomer's tile first.
	args := []string{"ctl", "--admin", s.admin, "--data-dir", s.data, "settings", "set", "--cooldown", cooldown.String()}
	if out, err := exec.CommandContext(t.Context(), s.program, args...).CombinedOutput(); err != nil {
		t.Fatalf("set the cooldown: %v\n%s", err, out)
	}
	runScript(t, s, "demo.test.mjs", t.ArtifactDir())
}

// startDemo runs placed demo until the test ends.
func startDemo(t *testing.T, flags ...string) *server {
	t.Helper()
	s := newServer(t, cooldown)
	s.startAsDemo(t, flags...)
	return s
}

// startAsDemo starts a new server's program as placed demo.
func (s *server) startAsDemo(t *testing.T, flags ...string) {
	t.Helper()
	if *onCluster {
		t.Skip("the demo has a store of its own")
	}
	s.args = []string{"demo"}
	s.mustStart(t, flags...)
	printed, err := s.process.AwaitOutput(t.Context(), readyTimeout, `--data-dir '?(.*?)'? (?:verify|cluster status)\n`)
	if err != nil {
		t.Fatal(err)
	}
	s.data = printed[1]
}
