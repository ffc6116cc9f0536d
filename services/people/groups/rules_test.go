package groups

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/groups/internal/event"
	"github.com/placed-board/placed/store"
)

const red board.GroupID = "aaaaaaaa"

var bounds = board.Rect{Width: 100, Height: 100}

// core is a state in which ann has founded the group "Red", and bob is its second editor.
type core struct {
	*state
	t *testing.T
}

func newCore(t *testing.T) core {
	c := core{newState(&fakeModeration{}), t}
	c.must(c.found(red, "ann", "Red"))
	c.must(c.follows("bob", red))
	c.must(c.decideAddEditor(red, "ann", "bob"))
	return c
}

// must applies the result of a decision.
func (c core) must(e *event.Event, err error) {
	c.t.Helper()
	if err == nil && e != nil {
		err = c.apply(e)
	}
	if err != nil {
		c.t.Fatal(err)
	}
}

// wants returns a function that checks that a decision fails with an error.
func (c core) wants(want error) func(*event.Event, error) {
	return func(_ *event.Event, err error) {
		c.t.Helper()
		if !errors.Is(err, want) {
			c.t.Errorf("got %v, want %v", err, want)
		}
	}
}

func (c core) found(id board.GroupID, user board.UserID, name board.Name) (*event.Event, error) {
	e, _, err := c.decideFound(id, user, name)
	return e, err
}

func (c core) follows(user board.UserID, id board.GroupID) (*event.Event, error) {
	e, refusals := c.decideFollows([]follow{{user, id}})
	return e, refusals[0]
}

func (c core) wantWarning(text string) {
	c.t.Helper()
	if warnings := c.warnings(); len(warnings) != 1 || !strings.Contains(warnings[0], text) {
		c.t.Errorf("the operator is told %q, want %q", warnings, text)
	}
}

func flag(id string) board.Template {
	return board.Template{ID: id, Rect: board.Rect{Width: 10, Height: 10}, Picture: "flag"}
}

func TestGroupsOfIanAndLan(t *testing.T) {
	c := newCore(t)
	c.must(c.found("bbbbbbbb", "ian", "Team Ian"))
	c.must(c.found("cccccccc", "lan", "Team Lan"))
	c.wants(board.ErrNameTaken)(c.found("dddddddd", "eve", "Team lan"))
}

func TestNoGroupImitatesAnother(t *testing.T) {
	c := newCore(t)
	c.must(c.found("bbbbbbbb", "eve", "Blue"))
	for _, name := range []board.Name{"Red", "RED", "Red.", "R_e d", "R\u0435d"} { // the last has a Cyrillic letter
		c.wants(board.ErrNameTaken)(c.found("cccccccc", "eve", name))
		c.wants(board.ErrNameTaken)(c.decideRename("bbbbbbbb", "eve", name))
	}
	if e, id, err := c.decideFound("cccccccc", "ann", "Red"); e != nil || id != red || err != nil {
		t.Errorf("the founder's retry got %v, %q, %v; want the same group", e, id, err)
	}
	c.must(c.decideRename(red, "ann", "RED"))
	c.must(c.decideRename(red, "ann", "Green"))
	c.must(c.decideRename("bbbbbbbb", "eve", "Red"))
}

func TestWhoMayChangeAGroup(t *testing.T) {
	c := newCore(t)
	notAllowed := c.wants(board.ErrNotAllowed)
	c.must(c.follows("eve", red))
	notAllowed(c.decideTemplate(red, "eve", flag("a"), bounds))
	notAllowed(c.decideDeleteTemplate(red, "eve", flag("a")))
	notAllowed(c.decideRemoveEditor(red, "eve", "bob"))
	notAllowed(c.decideRename(red, "bob", "Blue"))
	notAllowed(c.decideAddEditor(red, "bob", "eve"))
	notAllowed(c.decideRemoveEditor(red, "bob", "ann"))
	notAllowed(c.decideDissolve(red, "bob"))
	c.wants(board.ErrRefused)(c.decideAddEditor(red, "ann", "a stranger"))

	c.must(c.decideRemoveEditor(red, "ann", "ann"))
	notAllowed(c.decideTemplate(red, "ann", flag("a"), bounds))
	c.wants(board.ErrRefused)(c.decideRemoveEditor(red, "bob", "bob"))
	c.must(c.decideDissolve(red, "bob"))
	c.wants(board.ErrNoGroup)(c.follows("eve", red))
	if len(c.following)+len(c.byNameKey)+len(c.decisions) > 0 {
		t.Errorf("a dissolved group has left followers, its name, or an entry in the moderators' log: %+v", c.state)
	}
}

func TestAnEditNeedsTheTemplatesVersion(t *testing.T) {
	c := newCore(t)
	conflict := c.wants(board.ErrEditConflict)
	c.must(c.decideTemplate(red, "ann", flag("a"), bounds))
	conflict(c.decideTemplate(red, "bob", flag("a"), bounds))
	before := c.shown[red].Templates
	moved := board.Template{ID: "a", Version: before[0].Version, Rect: board.Rect{X: 5}}
	c.must(c.decideTemplate(red, "bob", flag("b"), bounds)) // another template is no conflict
	c.must(c.decideTemplate(red, "ann", moved, bounds))
	conflict(c.decideTemplate(red, "bob", moved, bounds))
	conflict(c.decideDeleteTemplate(red, "bob", moved))
	now := c.shown[red].Templates[0]
	if now.X != 5 || now.Width != 10 || now.Picture != "flag" || before[0].X != 0 {
		t.Errorf("a move gave %+v, and left a reader with %+v", now, before[0])
	}
	c.must(c.decideDeleteTemplate(red, "ann", now))
	c.must(c.decideTemplate(red, "ann", flag("a"), bounds))
	conflict(c.decideTemplate(red, "bob", now, bounds)) // it is another template with the same ID
}

func TestTemplatesOutlastAShrinkingBoard(t *testing.T) {
	c := newCore(t)
	c.must(c.decideTemplate(red, "ann", flag("a"), bounds))
	small, edit := board.Rect{Width: 5, Height: 5}, c.shown[red].Templates[0]
	edit.Title = "still there"
	c.must(c.decideTemplate(red, "ann", edit, small))
	for _, x := range []int{-1, 91, 1 << 62} {
		edit = c.shown[red].Templates[0]
		edit.X = x
		c.wants(board.ErrTemplate)(c.decideTemplate(red, "ann", edit, bounds))
	}
}

func TestLimitsOfAGroup(t *testing.T) {
	c := newCore(t)
	full := c.wants(board.ErrRefused)
	for i := range board.GroupTemplatesMax {
		c.must(c.decideTemplate(red, "ann", flag(fmt.Sprint(i)), bounds))
	}
	full(c.decideTemplate(red, "ann", flag("more"), bounds))
	for _, user := range []board.UserID{"c", "d", "e"} {
		c.must(c.follows(user, red))
		c.must(c.decideAddEditor(red, "ann", user))
	}
	c.must(c.follows("f", red))
	full(c.decideAddEditor(red, "ann", "f"))
	c.must(c.found("bbbbbbbb", "ann", "Blue"))
	c.must(c.found("cccccccc", "ann", "Cyan"))
	full(c.found("dddddddd", "ann", "Dark"))

	edit := c.shown[red].Templates[0]
	edit.Picture = "another"
	for range groupPictureBytesMax / pictureBytesMin {
		c.must(c.decideUpload(red, "ann", edit, bounds, 1))
	}
	full(c.decideUpload(red, "ann", edit, bounds, 1))
	edit.Picture, edit.X = "flag", 1
	c.must(c.decideUpload(red, "ann", edit, bounds, 1)) // the group has that picture
}

func TestLimitsOfTheBoard(t *testing.T) {
	t.Run("groups", func(t *testing.T) {
		c := newCore(t)
		for i := range groupsMax - 1 {
			c.must(event.New(board.GroupID(fmt.Sprint(i)), event.Founded{User: "somebody"}), nil)
		}
		c.wants(board.ErrRefused)(c.found("bbbbbbbb", "eve", "Blue"))
		c.wantWarning("10000 groups")
		c.must(c.staff(board.GroupRemoved, "7"))
		c.must(c.found("bbbbbbbb", "eve", "Blue"))
	})
	t.Run("pictures", func(t *testing.T) {
		c := newCore(t)
		c.pictureBytes = pictureBytesMax - 1
		c.wants(board.ErrRefused)(c.decideUpload(red, "ann", flag("a"), bounds, 1))
		c.wantWarning("1024 MiB")
	})
	t.Run("changes", func(t *testing.T) {
		c := newCore(t)
		c.changes = changesMax
		c.wants(errJournalFull)(c.follows("eve", red))
		c.wants(errJournalFull)(c.decideTemplate(red, "ann", flag("a"), bounds))
		c.wants(errJournalFull)(c.found("bbbbbbbb", "eve", "Blue"))
		c.wantWarning("changes")
		c.must(c.follows("bob", ""))
		c.must(c.staff(board.GroupRemoved, red))
	})
}

func TestErasureLeavesNoTrace(t *testing.T) {
	c := newCore(t)
	c.must(c.decideRename(red, "ann", "Ann's army"))
	c.must(c.found("bbbbbbbb", "ann", "Ann alone"))
	version := c.shown[red].Version
	c.must(&event.Event{Body: event.Erased{User: "ann"}}, nil)
	g := c.shown[red]
	if g.Name != "group aaaaaaaa" || !slices.Equal(g.Editors, []board.UserID{board.NoFounder, "bob"}) || g.Version == version || len(c.shown) != 1 || c.mentions("ann") {
		t.Errorf("got %+v of %d groups, want only bob's, without its name", g, len(c.shown))
	}
}

func TestABatchOfFollows(t *testing.T) {
	c := newCore(t)
	e, refusals := c.decideFollows([]follow{{"bob", ""}, {"eve", "unknown"}, {"bob", red}, {"ann", ""}, {"cy", red}})
	c.must(e, nil)
	if !slices.Equal(refusals, []error{nil, board.ErrNoGroup, nil, nil, nil}) || c.following["bob"] == nil || c.following["ann"] != nil || len(c.shown[red].followers) != 2 {
		t.Errorf("got %v and the followers %v, want bob and cy", refusals, c.shown[red].followers)
	}

	largest := make([]follow, followsPerCommit)
	for i := range largest {
		largest[i] = follow{board.UserID(fmt.Sprintf("%s%02d", strings.Repeat("<", board.UserBytesMax-2), i)), red}
	}
	e, _ = c.decideFollows(largest)
	if value, _ := event.Encode(e); len(value) > store.CommitRowBytesMax {
		t.Errorf("a batch has %d bytes, so all its follows would fail", len(value))
	}
}
