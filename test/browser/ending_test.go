//go:build integration

package browser

import "testing"

// TestEndingInChromium fails if players miss their rank, the celebration of a template, or the ending and their souvenir.
func TestEndingInChromium(t *testing.T) {
	t.Parallel()
	runScript(t, startServer(t, 0, "--width", "40", "--height", "30"), "ending.test.mjs", t.ArtifactDir())
}
