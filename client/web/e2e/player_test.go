//go:build integration

package e2e

import (
	"testing"
	"time"
)

// TestPlayersInChromium follows players through the page on all screen sizes. The cooldown outlasts the scripts, which end it by changing the setting.
func TestPlayersInChromium(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"usability", "held", "first-minute", "coming-back"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			runScript(t, startServer(t, 5*time.Minute), name+".test.mjs", t.ArtifactDir())
		})
	}
}
