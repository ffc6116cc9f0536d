//go:build integration

package browser

import "testing"

// TestBadNetwork fails if the page does not recover from a proxy that cuts, stalls, redirects or replaces answers.
// The seeds in Chromium cover each kind of fault once. Seed 8 stalls a request, which Firefox then keeps open.
// TestBadNetworkCampaign plays more seeds.
func TestBadNetwork(t *testing.T) {
	t.Parallel()
	playBadNetwork(t, "1,2,3,4,5,6,7", "8")
}

// playBadNetwork runs bad-network.test.mjs in both browsers. Each list of seeds is separated by commas.
func playBadNetwork(t *testing.T, chromiumSeeds, firefoxSeeds string) {
	const script = "bad-network.test.mjs"
	t.Run("chromium", func(t *testing.T) {
		t.Parallel()
		runScript(t, startServer(t, cooldown), script, t.ArtifactDir(), "TEST_SEEDS="+chromiumSeeds, "PLACED_FIREFOX=")
	})
	t.Run("firefox", func(t *testing.T) {
		t.Parallel()
		firefox := "PLACED_FIREFOX=" + findFirefox(t)
		runScript(t, startServer(t, cooldown), script, t.ArtifactDir(), "TEST_SEEDS="+firefoxSeeds, firefox)
	})
}
