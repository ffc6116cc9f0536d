package e2e

import "testing"

// TestTemplatesInChromium loads, lists, links and paints templates.
func TestTemplatesInChromium(t *testing.T) {
	t.Parallel()
	runScript(t, startServer(t, 0), "templates.test.mjs", t.ArtifactDir())
}
