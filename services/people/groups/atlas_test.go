package groups

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
)

// When this fails, a finished event shows what moderation has removed, or loses a work that its editors deleted later.
func TestModerationHidesTemplatesOfAFinishedEvent(t *testing.T) {
	c := newCore(t)
	c.put("ann", "a", "", "owl", 0)
	c.put("ann", "b", "", "owl", 0)
	c.must(c.decideDeleteTemplate(red, "bob", c.shown[red].Templates[1]))
	c.put("bob", "c", "", "cat", 0)
	versions := c.templateVersions()
	want := func(names ...board.Name) {
		t.Helper()
		if got := c.listedNames(versions); !slices.Equal(got, names) {
			t.Errorf("got %q, want %q", got, names)
		}
	}
	want("", "", "")
	c.must(c.decideListed(red, "ann", true))
	c.must(c.decideDeleteTemplate(red, "bob", c.shown[red].Templates[1])) // after the closing
	want("Red", "", "Red")
	c.hide(0, "bob")
	want("Red", "Red", "")
	c.hide(0)
	c.must(c.staff(board.GroupTemplateDeleted, red))
	c.must(c.staff(board.GroupRenamed, red))
	want("", "", "Plain")
	c.hide(0, "mod")
	want("Red", "", "Red")
	c.hide(0)
	c.must(c.staff(board.GroupRemoved, red))
	want("", "", "")
}
