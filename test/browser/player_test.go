//go:build integration

package browser

import (
	"path/filepath"
	"testing"
	"time"
)

// TestPlayersInChromium follows players through the page on all screen sizes. The cooldown outlasts the scripts, which end it by changing the setting.
func TestPlayersInChromium(t *testing.T) {
	t.Parallel()
	runScripts(t, 5*time.Minute, "usability", "held", "painting", "small-screens", "first-minute", "coming-back")
}

// TestPlainStart fails if somebody who tries a new board cannot find its first tiles in a second window, or is not told that they are the host.
func TestPlainStart(t *testing.T) {
	t.Parallel()
	s := startServer(t, 5*time.Minute)
	runScript(t, s, "plain-start.test.mjs", t.ArtifactDir(), "PLACED_HOST_LINK_FILE="+filepath.Join(s.data, "host-link"))
}
