//go:build integration

package browser

import (
	"testing"
	"time"
)

// TestEventSetup fails if a host with only a phone cannot give an event its title, logo, rules and colours, or if guests do not see them.
func TestEventSetup(t *testing.T) {
	t.Parallel()
	runScript(t, startServer(t, time.Minute, "--width", "60", "--height", "40"), "event.test.mjs", t.ArtifactDir())
}

// TestClass fails if a teacher cannot let only her class in, block words, or keep a banned pupil from joining again.
func TestClass(t *testing.T) {
	t.Parallel()
	runScript(t, startServer(t, time.Minute, "--width", "60", "--height", "40"), "class.test.mjs", t.ArtifactDir())
}

// TestTwoLessons fails if a new address, a lost card or a new pupil costs anybody in a class their name or tiles.
func TestTwoLessons(t *testing.T) {
	t.Parallel()
	runScript(t, startServer(t, 0, "--width", "60", "--height", "40"), "two-lessons.test.mjs", t.ArtifactDir())
}

// TestGrowth fails if a host cannot let the board grow on a schedule, or if players see it too early or are not told.
func TestGrowth(t *testing.T) {
	t.Parallel()
	runScript(t, startServer(t, time.Minute, "--width", "100", "--height", "80"), "growth.test.mjs", t.ArtifactDir())
}
