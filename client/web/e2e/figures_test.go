//go:build integration && figures

package e2e

import "testing"

// TestFigures prints measurements of the page (`make web-figures`). It has a build tag because it needs a quiet machine and
// asserts nothing.
func TestFigures(t *testing.T) {
	runScript(t, startServer(t, 0), "figures.mjs", t.ArtifactDir())
}
