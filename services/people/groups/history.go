package groups

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/groups/internal/event"
)

// A group keeps the earlier versions of its name and of each template, with their authors.
// Readers see the newest version that moderation does not hide.
// So a removal reverts a troll's edits without any event, and its undo brings them back.

// Bounds of what a group remembers.
const (
	// revisionsMax is how many revisions by one author a history keeps: the first and the newest ones.
	// So nobody can push another author's work out.
	revisionsMax = 4
	// deletedMax is how many deleted templates a group remembers. Older ones cannot come back.
	deletedMax = 200
)

// mark says who made a change, and when.
type mark struct {
	// players normally has one entry: the player who made the change.
	// Release 0.3.0 did not store who changed a template, so such a change has all the editors of that time.
	players []board.UserID
	staff   string // set instead of players for a decision of the staff
	atMs    int64
	edit    uint64 // group.edits before the change. Unlike clocks, it orders the changes of a group
}

// player returns the player who made the change, or "" if that is unknown or it was the staff.
func (m mark) player() board.UserID {
	if len(m.players) != 1 {
		return ""
	}
	return m.players[0]
}

// author returns the player or the member of staff who made the change, or "" if that is unknown.
func (m mark) author() board.UserID {
	if m.staff != "" {
		return board.UserID(m.staff)
	}
	return m.player()
}

// judge says which changes moderation hides.
type judge struct {
	removed  func(user board.UserID, madeAtMs int64) bool
	reversed func(by string, decidedAtMs int64) bool
}

// hides reports whether a change is hidden. If its player is not known for sure, all candidates must be removed.
func (j judge) hides(m mark) bool {
	if m.staff != "" {
		return j.reversed(m.staff, m.atMs)
	}
	for _, player := range m.players {
		if !j.removed(player, m.atMs) {
			return false
		}
	}
	return true
}

// revision is a value that somebody has set.
type revision[T any] struct {
	mark
	value T
}

// history has the revisions of one value, oldest first.
type history[T any] []revision[T]

// add appends a revision. An author who has revisionsMax already loses their second oldest.
func (h *history[T]) add(m mark, value T) {
	var own []int // positions
	for i, r := range *h {
		if r.author() == m.author() {
			own = append(own, i)
		}
	}
	if len(own) == revisionsMax {
		*h = slices.Delete(*h, own[1], own[1]+1)
	}
	*h = append(*h, revision[T]{mark: m, value: value})
}

// current returns the newest revision that is not hidden, or else the zero value.
func (h history[T]) current(j judge) revision[T] {
	for _, r := range slices.Backward(h) {
		if !j.hides(r.mark) {
			return r
		}
	}
	return revision[T]{}
}

// newest returns the newest revision, even if it is hidden. The history must not be empty.
func (h history[T]) newest() revision[T] { return h[len(h)-1] }

// authored is a template with the changes that gave it its picture and its title.
// Moving it makes nobody their author.
type authored struct {
	board.Template
	pictureBy, titleBy mark
}

// deleted reports whether this is a deletion: the zero value, which says that the template does not exist.
func (t authored) deleted() bool { return t.Picture == "" }

// templateHistory has the revisions of the template with one ID.
type templateHistory struct {
	id        string
	revisions history[authored]
}

// current returns the newest revision that contains nothing hidden. It returns a deletion if there is none.
func (h *templateHistory) current(j judge) authored {
	for _, r := range slices.Backward(h.revisions) {
		t := r.value
		if j.hides(r.mark) {
			continue
		}
		if t.deleted() || (!j.hides(t.pictureBy) && !j.hides(t.titleBy)) {
			return t
		}
	}
	return authored{}
}

func (h *templateHistory) deleted() bool { return h.revisions.newest().value.deleted() }

// base returns the revision that the editor had read before this change. For a new template, that is a deletion.
func (h *templateHistory) base(put event.TemplatePut) authored {
	for _, r := range slices.Backward(h.revisions) {
		// Release 0.3.0 stored neither User nor Base. It hid no revisions, so its editors always read the newest.
		if put.User == "" || r.value.Version == put.Base {
			return r.value
		}
	}
	return authored{}
}

// putTemplate adds a revision of a template. What the editor has not changed keeps its author.
func (g *group) putTemplate(put event.TemplatePut, by mark) {
	h := g.historyOf(put.Template.ID)
	base := h.base(put)
	t := authored{Template: put.Template, pictureBy: by, titleBy: by}
	if base.deleted() {
		g.moveToEnd(h)
	}
	if t.Picture == base.Picture {
		t.pictureBy = base.pictureBy
	}
	if t.Title == base.Title && t.Title != "" {
		t.titleBy = base.titleBy
	}
	h.revisions.add(by, t)
}

// deleteTemplate adds a deletion to a template's revisions. It forgets a template that nobody else has worked on.
func (g *group) deleteTemplate(id string, by mark) {
	h := g.historyOf(id)
	h.revisions.add(by, authored{})
	byOther := func(r revision[authored]) bool { return r.author() != by.author() }
	if !slices.ContainsFunc(h.revisions, byOther) {
		g.forget(h)
	}
	deleted := slices.DeleteFunc(slices.Clone(g.templates), func(h *templateHistory) bool { return !h.deleted() })
	if len(deleted) > deletedMax {
		oldest := slices.MinFunc(deleted, func(a, b *templateHistory) int {
			return cmp.Compare(a.revisions.newest().edit, b.revisions.newest().edit)
		})
		g.forget(oldest)
	}
}

// historyOf returns the history of a template, or an empty one that is not yet part of the group.
func (g *group) historyOf(id string) *templateHistory {
	if i := slices.IndexFunc(g.templates, func(h *templateHistory) bool { return h.id == id }); i >= 0 {
		return g.templates[i]
	}
	return &templateHistory{id: id}
}

func (g *group) forget(h *templateHistory) {
	g.templates = slices.DeleteFunc(g.templates, func(other *templateHistory) bool { return other == h })
}

func (g *group) moveToEnd(h *templateHistory) {
	g.forget(h)
	g.templates = append(g.templates, h)
}

// view is what is left of a group's histories after moderation.
type view struct {
	name      revision[board.Name]
	templates []authored
	listed    bool
	removal   revision[bool] // its value is true while the staff has removed the group
	shown     bool           // false if the group is removed, or if nothing is left of it
}

func (g *group) viewBy(j judge) view {
	v := view{
		name:    g.names.current(j),
		listed:  g.listings.current(j).value,
		removal: g.removals.current(j),
	}
	if v.name.value == "" {
		v.name.value = neutralName(g.ID)
	}
	for _, h := range g.templates {
		// Templates that come back can exceed the limit. The newest then wait until there is room.
		t := h.current(j)
		if !t.deleted() && len(v.templates) < board.GroupTemplatesMax {
			v.templates = append(v.templates, t)
		}
	}
	namedByPlayer := slices.ContainsFunc(g.names, func(r revision[board.Name]) bool {
		return r.staff == "" && !j.hides(r.mark)
	})
	v.shown = !v.removal.value && (namedByPlayer || len(v.templates) > 0)
	return v
}

// neutralName stands in for a name that is hidden or erased.
func neutralName(id board.GroupID) board.Name { return board.Name("group " + id) }
