package groups

import (
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/groups/internal/event"
)

// group is a group that was not dissolved.
type group struct {
	// Group, view and active are what readers see; state.refresh derives them from the other fields.
	// Their slices are replaced and never changed, so readers may keep them.
	board.Group
	view   view
	active team // without removed players

	stored        team // as the journal has it
	editorSinceMs map[board.UserID]int64

	edits     uint64 // how many events have changed it. Group.Version adds the changes by moderation
	names     history[board.Name]
	templates []*templateHistory
	listings  history[bool]  // true if the group is in the directory
	removals  history[bool]  // true for a removal by the staff, false for its undo
	authors   []board.UserID // everybody who has ever been an editor or made one of these revisions, sorted

	foundedMs    int64
	followers    map[board.UserID]struct{} // they stay while the group is not shown
	pictureBytes int                       // of the pictures that it has stored during the current event
}

// markByPlayer returns the mark of a player's change, and adds the player to the group's authors.
// user is "" for an event of 0.3.0 that does not name them. Any of the editors may have made such a change.
func (g *group) markByPlayer(user board.UserID, atMs int64) mark {
	players := g.stored.editors
	if user != "" {
		players = []board.UserID{user}
	}
	for _, player := range players {
		g.addAuthor(player)
	}
	return mark{players: players, atMs: atMs, edit: g.edits}
}

// markByStaff returns the mark of a decision of the staff, and adds who made it to the group's authors.
func (g *group) markByStaff(staff event.Staff, atMs int64) mark {
	g.addAuthor(board.UserID(staff.By))
	return mark{staff: staff.By, atMs: atMs, edit: g.edits}
}

// markByEither returns the mark of a change that a player or the staff may make.
func (g *group) markByEither(user board.UserID, staff event.Staff, atMs int64) mark {
	if staff.By != "" {
		return g.markByStaff(staff, atMs)
	}
	return g.markByPlayer(user, atMs)
}

func (g *group) addAuthor(user board.UserID) {
	if i, found := slices.BinarySearch(g.authors, user); !found {
		g.authors = slices.Insert(g.authors, i, user)
	}
}

// mentions reports whether a user is among the group's editors, or has chosen one of its names.
func (g *group) mentions(user board.UserID) bool {
	chose := func(r revision[board.Name]) bool { return r.player() == user && r.value != neutralName(g.ID) }
	return g.stored.isEditor(user) || slices.ContainsFunc(g.names, chose)
}

// templateIndex returns the position of a template, or -1.
func (g *group) templateIndex(id string) int {
	return slices.IndexFunc(g.Templates, func(t board.Template) bool { return t.ID == id })
}

func (g *group) hasPicture(id string) bool {
	return slices.ContainsFunc(g.Templates, func(t board.Template) bool { return t.Picture == id })
}

func (g *group) summary() board.GroupSummary {
	return board.GroupSummary{
		ID:        g.ID,
		Name:      g.Name,
		NamedBy:   g.view.name.author(),
		Editors:   slices.Clone(g.Editors),
		Templates: len(g.Templates),
		Followers: len(g.followers),
		FoundedMs: g.foundedMs,
	}
}
