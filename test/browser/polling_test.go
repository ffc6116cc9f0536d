//go:build integration

package browser

import "testing"

// TestPollingInChromium runs polling.test.mjs: the page without a websocket.
func TestPollingInChromium(t *testing.T) {
	t.Parallel()
	runScript(t, startServer(t, cooldown, "--width", "100", "--height", "100"), "polling.test.mjs", t.ArtifactDir())
}
