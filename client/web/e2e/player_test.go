//go:build integration

package e2e

import (
	"path/filepath"
	"testing"
	"time"
)

// TestPlayersInChromium follows players through the page on all screen sizes. The cooldown outlasts the scripts, which end it by changing the setting.
func TestPlayersInChromium(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"usability", "held", "painting", "small-screens", "first-minute", "coming-back"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			runScript(t, startServer(t, 5*time.Minute), name+".test.mjs", t.ArtifactDir())
		})
	}
}

// TestPlainStart fails if somebody who tries a new board cannot find its first tiles in a second window, or is not told that they are the host.
func TestPlainStart(t *testing.T) {
	t.Parallel()
	s := startServer(t, 5*time.Minute)
	runScript(t, s, "plain-start.test.mjs", t.ArtifactDir(), "PLACED_HOST_LINK_FILE="+filepath.Join(s.data, "host-link"))
}
