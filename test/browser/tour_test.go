//go:build integration && campaign

package browser

import "testing"

// TestTour plays a whole event on each screen and in each language, and takes a screenshot at every step (`make page-shots`).
// It fails if a text does not fit, if controls overlap, or if axe finds a violation.
func TestTour(t *testing.T) {
	t.Parallel()
	for _, tour := range []string{
		"320x568-en", "390x664-en", "1440x900-en",
		"320x568-de", "320x568-es", "320x568-fr", "320x568-pl",
		"568x320-pl", "844x390-fr", "1280x640-de",
	} {
		t.Run(tour, func(t *testing.T) {
			t.Parallel()
			runScript(t, startDemo(t, "--troll-after", "0s"), "tour.mjs", t.ArtifactDir(), "TEST_TOUR="+tour)
		})
	}
}
