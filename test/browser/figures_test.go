//go:build integration && figures

package browser

import "testing"

// TestFigures prints measurements of the page (`make web-figures`). It has a build tag because it needs a quiet machine and
// asserts nothing.
func TestFigures(t *testing.T) {
	runScript(t, startServer(t, 0), "figures.mjs", t.ArtifactDir())
}

// TestFiguresBehindABalancer prints how much of the time pages are live if every websocket ends after 30 s.
func TestFiguresBehindABalancer(t *testing.T) {
	runScript(t, startServer(t, 0), "figures-balancer.mjs", t.ArtifactDir())
}
