package groups

import (
	"fmt"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/groups/internal/event"
)

// fakeModeration hides all that some authors have made since a time.
type fakeModeration struct {
	sinceMs map[board.UserID]int64
	endMs   int64 // of the removals. It matters only to RemovedSince
	changes uint64
}

func (m *fakeModeration) Removed(user board.UserID, madeAtMs int64) bool {
	sinceMs, hidden := m.sinceMs[user]
	return hidden && madeAtMs >= sinceMs
}

func (m *fakeModeration) RemovedSince(user board.UserID, sinceMs int64) bool {
	_, removed := m.sinceMs[user]
	return removed && sinceMs <= m.endMs
}

func (m *fakeModeration) Reversed(by string, atMs int64) bool {
	return m.Removed(board.UserID(by), atMs)
}
func (m *fakeModeration) Changes([]board.UserID) uint64 { return m.changes }
func (m *fakeModeration) Revision() uint64              { return m.changes }

// hide hides what these authors have made since a time, and shows everything else.
func (c core) hide(sinceMs int64, authors ...board.UserID) {
	m := c.moderation.(*fakeModeration)
	m.sinceMs = map[board.UserID]int64{}
	for _, user := range authors {
		m.sinceMs[user] = sinceMs
	}
	m.changes++
	c.applyModeration(0)
}

// put adds or changes a template of the group red. An empty picture keeps the old one.
func (c core) put(user board.UserID, id, title, picture string, x int) {
	c.t.Helper()
	t := board.Template{ID: id, Title: title, Picture: picture, Rect: board.Rect{X: x, Width: 1, Height: 1}}
	if i := c.shown[red].templateIndex(id); i >= 0 {
		t.Version = c.shown[red].Templates[i].Version
	}
	c.must(c.decideTemplate(red, user, t, bounds))
}

func (c core) staff(kind board.GroupDecisionKind, id board.GroupID) (*event.Event, error) {
	return c.decideForStaff(board.GroupDecision{Kind: kind, Group: id, Name: "Plain", Template: "a", By: "mod"})
}

// wantShown compares the name and templates of the group red. "" means that it is hidden.
func (c core) wantShown(want string) {
	c.t.Helper()
	var got string
	if g := c.shown[red]; g != nil {
		got = string(g.Name)
		for _, t := range g.Templates {
			got += fmt.Sprintf(", %s %s %d", t.Title, t.Picture, t.X)
		}
	}
	if got != want {
		c.t.Errorf("readers see %q, want %q", got, want)
	}
}

func (c core) wantEditors(want ...board.UserID) {
	c.t.Helper()
	if got := c.shown[red].Editors; !slices.Equal(got, want) {
		c.t.Errorf("the editors are %q, want %q", got, want)
	}
}

func (c core) wantBlamed(reason, template string, want board.UserID) {
	c.t.Helper()
	if r := (board.Report{Reason: reason, Template: template}); !c.shown[red].blame(&r) || r.User != want {
		c.t.Errorf("a report of the %s of %q names %q, want %q", reason, template, r.User, want)
	}
}

func TestARemovalRevertsATrollsEdits(t *testing.T) {
	c := newCore(t)
	for _, id := range []string{"a", "b", "c"} {
		c.put("ann", id, id, "owl", 0)
	}
	for x := range 3 * revisionsMax { // many edits do not push ann's work out
		c.put("bob", "a", "a", "rude", x+1)
	}
	c.put("ann", "a", "a", "", 50) // a move does not make the picture hers
	c.put("bob", "b", "rude", "", 0)
	c.must(c.decideDeleteTemplate(red, "bob", c.shown[red].Templates[2]))
	c.put("bob", "d", "d", "rude", 0)
	c.must(c.decideRemoveEditor(red, "ann", "ann"))
	c.must(c.decideRename(red, "bob", "Rude"))
	const trolled = "Rude, a rude 50, rude owl 0, d rude 0"
	c.wantShown(trolled)

	version := c.shown[red].Version
	c.hide(0, "bob")
	c.wantShown("Red, a owl 0, b owl 0, c owl 0")
	if now := c.shown[red].Version; now <= version || c.recentEdits[0].Version != now {
		t.Errorf("the version went from %d to %d, and the live feed has %v", version, now, c.recentEdits)
	}
	c.hide(0)
	c.wantShown(trolled)
}

func TestEditsAfterARemovalAreTheEditorsOwn(t *testing.T) {
	c := newCore(t)
	c.put("ann", "a", "Owl", "owl", 0)
	c.put("bob", "a", "Logo", "logo", 0)
	c.hide(0, "bob")
	c.put("ann", "a", "Logo", "logo", 1)
	c.wantShown("Red, Logo logo 1")
	c.wantBlamed("picture", "a", "ann")
}

func TestARemovalHidesATrollsOwnGroup(t *testing.T) {
	c := newCore(t)
	c.put("ann", "a", "Rude", "rude", 0)
	c.hide(0, "ann")
	c.wantShown("")
	c.wants(board.ErrNoGroup)(c.follows("eve", red))
	c.wants(board.ErrRefused)(c.staff(board.GroupRestored, red))
	if followed := versionOf(c.following["bob"]); followed.ID != "" || c.followers != 0 {
		t.Errorf("bob follows %v, and %d followers count", followed, c.followers)
	}
	c.must(c.found("bbbbbbbb", "eve", "Red")) // its name is free
	c.hide(0)
	if followed := versionOf(c.following["bob"]); followed.ID != red || c.followers != 3 {
		t.Errorf("after the undo, bob follows %v, and %d followers count", followed, c.followers)
	}
	c.put("bob", "b", "Owl", "owl", 0)
	c.hide(0, "ann")
	c.wantShown("group aaaaaaaa, Owl owl 0")
}

func TestARemovalKeepsWhatIsOlderThanItsPeriod(t *testing.T) {
	c := newCore(t)
	for i := range 3 * revisionsMax {
		c.must(&event.Event{Group: red, Body: event.Renamed{User: "ann", Name: board.Name(fmt.Sprint("Rude ", i))}, AtMs: 10}, nil)
	}
	c.hide(10, "ann")
	c.wantShown("Red")
}

func TestTemplatesThatComeBackKeepTheLimit(t *testing.T) {
	c := newCore(t)
	c.put("ann", "a", "", "owl", 0)
	c.must(c.decideDeleteTemplate(red, "bob", c.shown[red].Templates[0]))
	for i := range board.GroupTemplatesMax {
		c.put("ann", fmt.Sprint(i), "", "owl", 0)
	}
	c.hide(0, "bob")
	if got := c.shown[red].Templates; len(got) != board.GroupTemplatesMax || got[0].ID != "a" {
		t.Errorf("got %+v", got)
	}
}

func TestDecisionsOfTheStaffCanBeReversed(t *testing.T) {
	c := newCore(t)
	c.put("ann", "a", "Owl", "owl", 0)
	c.must(c.staff(board.GroupRenamed, red))
	c.must(c.staff(board.GroupTemplateDeleted, red))
	c.wants(board.ErrNoGroup)(c.staff(board.GroupTemplateDeleted, red))
	c.must(c.staff(board.GroupRemoved, red))
	c.wantShown("")
	c.must(c.staff(board.GroupRestored, red))
	c.wantShown("Plain")
	c.wantBlamed("text", "", "")
	c.must(c.staff(board.GroupRemoved, red))
	c.must(&event.Event{Body: event.Erased{User: "bob"}}, nil)
	c.hide(0, "mod")
	c.wantShown("Red, Owl owl 0")
	c.wantEditors("ann")
}

func TestErasureReachesEarlierNamesAndTheLog(t *testing.T) {
	c := newCore(t)
	c.must(c.staff(board.GroupRemoved, red))
	c.must(c.staff(board.GroupRestored, red))
	c.must(c.decideRemoveEditor(red, "ann", "ann"))
	c.must(c.decideRename(red, "bob", "Rude"))
	c.must(&event.Event{Body: event.Erased{User: "ann"}}, nil)
	c.hide(0, "bob")
	c.wantShown("group aaaaaaaa")
	if name := c.decisions[0].Name; name != "group aaaaaaaa" || c.mentions("ann") {
		t.Errorf("the log has %q", name)
	}
}

func TestNobodyLeadsWithoutAgreeing(t *testing.T) {
	for name, agree := range map[string]func(core) (*event.Event, error){
		"taking over": func(c core) (*event.Event, error) { return c.decideTakeOver(red, "cy") },
		"renaming":    func(c core) (*event.Event, error) { return c.decideRename(red, "cy", "Green") },
	} {
		t.Run(name, func(t *testing.T) {
			c := newCore(t)
			for _, user := range []board.UserID{"cy", "dan"} {
				c.must(c.follows(user, red))
				c.must(c.decideAddEditor(red, "ann", user))
			}
			c.wants(board.ErrNotAllowed)(agree(c))
			c.must(c.decideRemoveEditor(red, "ann", "ann"))
			c.must(c.decideRemoveEditor(red, "dan", "dan"))
			c.put("bob", "a", "", "owl", 0)
			c.wantEditors(board.NoFounder, "bob", "cy")
			c.wants(board.ErrNotAllowed)(c.decideTakeOver(red, "ann"))
			c.must(agree(c))
			c.wantEditors("cy", "bob")
		})
	}
}

func TestAReportNamesTheAuthor(t *testing.T) {
	c := newCore(t)
	c.put("bob", "a", "Owl", "owl", 0)
	c.wantBlamed("text", "", "ann")
	c.wantBlamed("picture", "", "bob")
	c.put("ann", "a", "Owl", "", 1)
	c.wantBlamed("text", "a", "bob")
	c.put("ann", "a", "Rude", "", 1)
	c.wantBlamed("text", "a", "ann")
	c.wantBlamed("picture", "a", "bob")
	c.put("ann", "b", "", "cat", 0)
	c.wantBlamed("picture", "", "")
}

// Version 0.3.0 did not store who changed templates and editors.
func TestAuthorsOfReleasedEvents(t *testing.T) {
	c := core{newState(&fakeModeration{}), t}
	titled := func(id string) board.Template { return board.Template{ID: id, Title: id, Picture: id} }
	for _, body := range []event.Body{
		event.Founded{User: "ann", Name: "Red"},
		event.TemplatePut{Template: titled("a")},
		event.EditorsSet{Editors: []board.UserID{"ann", "bob"}},
		event.TemplatePut{Template: titled("a")},
		event.TemplatePut{Template: titled("b")},
		event.EditorsSet{Editors: []board.UserID{"bob"}},
	} {
		c.must(event.New(red, body), nil)
	}
	c.wantBlamed("picture", "a", "ann")
	c.wantBlamed("picture", "b", "")
	c.wantEditors(board.NoFounder, "bob")
	c.must(event.New(red, event.EditorsSet{Editors: []board.UserID{"bob", "cy"}}), nil)
	c.wantEditors("bob", "cy")
	c.hide(0, "ann")
	c.wantShown("group aaaaaaaa, b b 0")
	c.hide(0, "ann", "bob")
	c.wantShown("")
}
