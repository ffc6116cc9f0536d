//go:build integration

package browser

import "testing"

// TestOperatorsPage fails if an operator cannot watch, reshape or drain the largest board in a browser.
func TestOperatorsPage(t *testing.T) {
	t.Parallel()
	s := startServer(t, cooldown, "--width", "10000", "--height", "10000")
	runScript(t, s, "operators.test.mjs", t.ArtifactDir())
}

// TestClusterDemoInChromium fails if the demo's buttons do not move the regions, or if that loses or repeats a tile.
// It does not run in parallel, because the demo keeps two cores busy.
func TestClusterDemoInChromium(t *testing.T) {
	s := newServer(t, cooldown)
	runOnClusterDemo(t, s, "cluster-demo.test.mjs", t.ArtifactDir())
	s.ctl(t, "verify")
}

// runOnClusterDemo starts a demo with three nodes, and runs a script that knows the key of the operator's link.
func runOnClusterDemo(t *testing.T, s *server, script, artifacts string) {
	t.Helper()
	s.startAsDemo(t, "--nodes", "3")
	printed, err := s.process.AwaitOutput(t.Context(), readyTimeout, `\?key=(\w+)\n`)
	if err != nil {
		t.Fatal(err)
	}
	runScript(t, s, script, artifacts, "TEST_DEMO_KEY="+printed[1])
}
