package groups

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/groups/internal/event"
	"github.com/placed-board/placed/services/people/internal/journal"
	"github.com/placed-board/placed/store/mem"
)

// afterAll begins a removal's period that hides nothing.
const afterAll = 1000

func (c core) handOver(user board.UserID) (*event.Event, error) {
	return c.decideForStaff(board.GroupDecision{Kind: board.GroupHandedOver, Group: red, Founder: user, By: "host"})
}

// appoint lets users follow the group red, and lets an editor add them.
func (c core) appoint(by board.UserID, users ...board.UserID) {
	c.t.Helper()
	for _, user := range users {
		c.must(c.follows(user, red))
		c.must(c.decideAddEditor(red, by, user))
	}
}

func TestARemovedFoundersGroupPassesToAnEditor(t *testing.T) {
	for name, agree := range map[string]func(core) (*event.Event, error){
		"taking over": func(c core) (*event.Event, error) { return c.decideTakeOver(red, "bob") },
		"renaming":    func(c core) (*event.Event, error) { return c.decideRename(red, "bob", "Green") },
		"listing":     func(c core) (*event.Event, error) { return c.decideListed(red, "bob", true) },
	} {
		t.Run(name, func(t *testing.T) {
			c := newCore(t)
			c.hide(afterAll, "ann")
			c.wantEditors(board.NoFounder, "bob")
			c.wants(board.ErrNotAllowed)(c.decideTakeOver(red, "ann"))
			c.wants(board.ErrNotAllowed)(c.decideDissolve(red, "ann"))
			c.wants(board.ErrNotAllowed)(c.decideTemplate(red, "ann", flag("a"), bounds))
			c.wants(board.ErrRefused)(c.decideRemoveEditor(red, "bob", "bob"))
			c.hide(0)
			c.wantEditors("ann", "bob")
			c.wants(board.ErrNotAllowed)(agree(c))

			c.hide(afterAll, "ann")
			c.must(agree(c))
			c.wantEditors("bob")
			c.hide(0)
			c.wantEditors("bob", "ann")
		})
	}
}

func TestARemovedEditorCanBeAddedAgain(t *testing.T) {
	c := newCore(t)
	c.hide(afterAll, "bob")
	c.wantEditors("ann")
	e, err := c.decideAddEditor(red, "ann", "bob")
	if e != nil {
		e.AtMs = 1 // after the removal
	}
	c.must(e, err)
	c.wantEditors("ann", "bob")
}

func TestRemovedEditorsLeaveRoomForOthers(t *testing.T) {
	c := newCore(t)
	c.appoint("ann", "cy", "dan", "eve")
	c.hide(afterAll, "ann")
	c.appoint("cy", "fay")
	c.hide(0)
	c.wantEditors("cy", "bob", "dan", "eve", "fay")
}

func TestTheStaffHandsAGroupOver(t *testing.T) {
	c := newCore(t)
	c.hide(afterAll, "ann", "bob")
	c.wantEditors(board.NoFounder)
	c.wants(board.ErrRefused)(c.handOver("cy"))
	c.must(c.follows("cy", red))
	c.must(c.handOver("cy"))
	c.must(c.handOver("cy"))
	c.wantEditors("cy")
	d := c.decisions
	if len(d) != 1 || d[0].Kind != board.GroupHandedOver || d[0].By != "host" || d[0].Founder != "cy" {
		t.Errorf("the log has %+v", d)
	}
	c.hide(0)
	c.wantEditors("cy", "ann", "bob")

	c.appoint("cy", "dan", "eve")
	c.must(c.follows("fay", red))
	c.must(c.handOver("fay"))
	c.wantEditors("fay", "ann", "bob", "dan", "eve")
}

// Older nodes share the journal, and must come to the same founder.
func TestOlderReleasesReadAHandoverAsATakeover(t *testing.T) {
	c := newCore(t)
	e, err := c.handOver("bob")
	if err != nil {
		t.Fatal(err)
	}
	var older struct {
		Kind     string
		User, By string
		Editors  []string
	}
	stored, _ := encode(e)
	err = json.Unmarshal(stored, &older)
	if err != nil || older.Kind != "editors" || older.By != "" || older.User != older.Editors[0] {
		t.Errorf("they read %s as %+v, %v", stored, older, err)
	}
}

// A restore must not give a group back to the troll, nor add the editors of the replaced board.
func TestARestoreKeepsAHandover(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	replaced, restored := openNode(t, mem.NewData(), fixedPeople{}, nil), openNode(t, mem.NewData(), fixedPeople{}, nil)
	for _, s := range []*Service{replaced, restored} {
		must(s.submit(t.Context(), journal.Ordinary, func(st *state) (*event.Event, error) {
			e, _, err := st.decideFound(red, "ann", "Red")
			return e, err
		}))
	}
	must(replaced.Follow(t.Context(), "bob", red))
	must(replaced.AddEditor(t.Context(), red, "ann", "bob"))
	must(replaced.Follow(t.Context(), "cy", red))
	handover := board.GroupDecision{Kind: board.GroupHandedOver, Group: red, Founder: "cy", By: "host"}
	must(replaced.Decide(t.Context(), handover))

	for _, want := range []int{1, 0} {
		carried, err := restored.CarryDecisions(t.Context(), replaced.cfg.Store, func(err error) { t.Error(err) })
		if editors := restored.Known(red).Editors; err != nil || carried != (Carried{Copied: want}) || fmt.Sprint(editors) != "[cy ann]" {
			t.Errorf("got %+v, the editors %q and %v; want %d", carried, editors, err, want)
		}
	}
}
