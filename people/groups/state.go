package groups

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// kind says what an event does. It is stored.
type kind string

// The kinds of events, with the fields that each has besides Group. A decision of the staff has By and Why, and no User.
// Version 0.3.0 stored User only for kindFounded, kindRenamed and kindErased.
const (
	kindFounded  kind = "founded"  // User, Name
	kindRenamed  kind = "renamed"  // User or By, Name
	kindEditors  kind = "editors"  // User, Editors, and perhaps Appointed and HandedBy
	kindListed   kind = "listed"   // User, Listed. It needs feature.ListedGroups
	kindUpload   kind = "upload"   // Bytes: a picture is about to be stored
	kindTemplate kind = "template" // User, Template, Base
	kindDeleted  kind = "deleted"  // User or By, Template
	kindRemoved  kind = "removed"  // By, unless the founder has dissolved the group
	kindRestored kind = "restored" // By: it undoes a removal by the staff, and needs feature.GroupUndos
	kindFollows  kind = "follows"  // Follows, and no Group
	kindErased   kind = "erased"   // User, and no Group
)

// event is one entry of the journal, stored as JSON.
type event struct {
	Kind    kind   `json:"kind"`
	Attempt string `json:"attempt"` // random, so that a node recognises its own event
	AtMs    int64  `json:"at_ms"`

	Group    board.GroupID                  `json:"group,omitempty"`
	User     board.UserID                   `json:"user,omitempty"`
	Name     board.Name                     `json:"name,omitempty"`
	Editors  []board.UserID                 `json:"editors,omitempty"`
	Listed   bool                           `json:"listed,omitempty"`
	Bytes    int                            `json:"bytes,omitempty"`
	Template board.Template                 `json:"template,omitzero"`
	Base     uint64                         `json:"base,omitempty"`    // the template's version that the editor has read
	Follows  map[board.UserID]board.GroupID `json:"follows,omitempty"` // "" leaves
	By       string                         `json:"by,omitempty"`
	Why      string                         `json:"why,omitempty"`

	// Appointed is the editor whose place begins with this event, even if they have had one that a removal has ended.
	Appointed board.UserID `json:"appointed,omitempty"`
	// HandedBy is the member of staff who has made User the founder. It is not By, so that releases up to 0.4.0 read
	// the event as User's own takeover, which has the same result.
	HandedBy string `json:"handed_by,omitempty"`
}

// staff returns the member of staff who has made the event, or "".
func (e *event) staff() string { return cmp.Or(e.By, e.HandedBy) }

// group is a group that was not dissolved.
type group struct {
	// Group, view and active are what readers see; state.refresh derives them from the other fields.
	// Their slices are replaced and never changed, so readers may keep them.
	board.Group
	view   view
	active team // without removed players

	stored        team // as the journal has it
	editorSinceMs map[board.UserID]int64

	edits     uint64 // how many events have changed it. Group.Version also counts what moderation has changed
	names     history[board.Name]
	templates []*templateHistory
	listings  history[bool]
	removals  history[bool]
	authors   []board.UserID // everybody who has ever been an editor or made one of these revisions, sorted

	foundedMs    int64
	followers    map[board.UserID]struct{} // they stay while the group is not shown
	pictureBytes int                       // of the pictures that it has stored during the current event
}

// editsMax is how many edited groups a node remembers for the live feed. Beyond that, pages that poll can miss an edit.
const editsMax = 64

// edit says when a group got a version.
type edit struct {
	board.GroupVersion
	atMs int64
}

// state is the result of the journal up to a version, and of what moderation hides. Only readers and decisions depend on
// the latter. So every node can apply every event, whatever it has heard of removals.
type state struct {
	moderation Moderation
	version    uint64
	all        map[board.GroupID]*group
	groups     map[board.GroupID]*group // those that are shown
	gone       map[board.GroupID]bool   // the dissolved ones
	bySkeleton map[string][]*group      // see nameKeys. A name that comes back may be another group's too
	following  map[board.UserID]*group
	followers  int        // of the groups that are shown
	decisions  []decision // by the staff, oldest first
	edits      []edit     // the latest edit of each of the groups that were edited last, newest first
	// erased comes from the registry of names, not from this journal. A request of such a user may still have been on its way.
	erased map[board.UserID]bool

	// dissolvedMs says when each group was dissolved, unless moderation was hiding it.
	dissolvedMs map[board.GroupID]int64

	// The quotas; see quotas.go.
	eventStartMs int64
	changes      int // records since then, with each follow counted
	pictureBytes int // stored since then
	allChanges   int // like changes, for the whole journal
}

func newState(moderation Moderation) *state {
	return &state{
		moderation: moderation, all: map[board.GroupID]*group{}, groups: map[board.GroupID]*group{},
		gone: map[board.GroupID]bool{}, erased: map[board.UserID]bool{}, dissolvedMs: map[board.GroupID]int64{},
		bySkeleton: map[string][]*group{}, following: map[board.UserID]*group{},
	}
}

// apply applies the journal's next event. After an error, nothing has changed.
func (st *state) apply(e *event) error {
	switch e.Kind {
	case kindFounded:
		g := &group{edits: 1, foundedMs: e.AtMs, followers: map[board.UserID]struct{}{}}
		g.ID, st.all[e.Group] = e.Group, g
		g.setEditors(e, []board.UserID{e.User})
		g.names.add(g.markOf(e), e.Name)
		st.refresh(g)
		st.follow(e.User, g)
	case kindFollows:
		for user, id := range e.Follows {
			st.follow(user, st.all[id])
		}
	case kindErased:
		st.erase(e.User, e.AtMs)
	default:
		if err := st.applyToGroup(e); err != nil {
			return err
		}
	}
	st.version++
	st.charge(e)
	return nil
}

// applyToGroup applies an event that changes one existing group.
func (st *state) applyToGroup(e *event) error {
	g := st.all[e.Group]
	if g == nil {
		return fmt.Errorf("%w: an event %q for the unknown group %q", store.ErrCorrupt, e.Kind, e.Group)
	}
	switch e.Kind {
	case kindUpload:
		return nil // followers have nothing to fetch
	case kindRenamed:
		g.names.add(g.markOf(e), e.Name)
		g.promote(e.User)
	case kindListed:
		g.listings.add(g.markOf(e), e.Listed)
		g.promote(e.User)
	case kindEditors:
		g.setEditors(e, e.Editors)
	case kindTemplate:
		g.putTemplate(e, g.markOf(e))
	case kindDeleted:
		g.deleteTemplate(e.Template.ID, g.markOf(e))
	case kindRemoved, kindRestored:
		if e.By == "" {
			st.dissolve(g, e.AtMs)
		} else {
			g.removals.add(g.markOf(e), e.Kind == kindRemoved)
		}
	default:
		return fmt.Errorf("%w: an event of the unknown kind %q", store.ErrFormat, e.Kind)
	}
	if e.staff() != "" {
		st.decisions = append(st.decisions, decisionOf(e, g))
	}
	g.edits++
	st.publish(g, e.AtMs)
	return nil
}

// markOf returns who made an event, and adds them to the group's authors.
func (g *group) markOf(e *event) mark {
	m, authors := mark{atMs: e.AtMs, edit: g.edits}, g.stored.editors
	if user := cmp.Or(e.User, board.UserID(e.By)); user != "" {
		authors = []board.UserID{user}
	}
	if m.staff = e.By; e.By == "" {
		m.players = authors
	}
	for _, user := range authors {
		g.addAuthor(user)
	}
	return m
}

func (g *group) addAuthor(user board.UserID) {
	if i, found := slices.BinarySearch(g.authors, user); !found {
		g.authors = slices.Insert(g.authors, i, user)
	}
}

// judge returns what moderation hides now.
func (st *state) judge() judge { return judge{st.moderation.Removed, st.moderation.Reversed} }

// versionNow returns the version that a group has after a refresh. All nodes come to the same number, and it never falls.
func (st *state) versionNow(g *group) uint64 { return g.edits + st.moderation.Changes(g.authors) }

// refresh derives what readers see of a group.
func (st *state) refresh(g *group) {
	if g.view.shown {
		delete(st.groups, g.ID)
		st.followers -= len(g.followers)
		st.releaseName(g)
	}
	g.Version = st.versionNow(g) // first, so that the content is never older than its version
	g.view = g.viewBy(st.judge())
	g.view.shown = g.view.shown && !st.gone[g.ID]
	g.active = st.activeTeam(g)
	g.Name, g.Listed, g.Editors, g.Templates = g.view.name.value, g.view.listed, g.active.list(), nil
	for _, t := range g.view.templates {
		g.Templates = append(g.Templates, t.Template)
	}
	if g.view.shown {
		st.groups[g.ID] = g
		st.followers += len(g.followers)
		for _, key := range nameKeys(g.Name) {
			st.bySkeleton[key] = append(st.bySkeleton[key], g)
		}
	}
}

// publish refreshes a group, and names its new version in the live feed.
func (st *state) publish(g *group, atMs int64) {
	st.refresh(g)
	others := slices.DeleteFunc(st.edits, func(e edit) bool { return e.ID == g.ID })
	latest := edit{board.GroupVersion{ID: g.ID, Version: g.Version}, atMs}
	st.edits = slices.Insert(others[:min(len(others), editsMax-1)], 0, latest)
}

// applyModeration publishes the groups that a new removal or undo concerns.
func (st *state) applyModeration(nowMs int64) {
	for _, g := range st.all {
		if g.Version != st.versionNow(g) {
			st.publish(g, nowMs)
		}
	}
}

// follow makes a user follow a group, or none if g is nil.
func (st *state) follow(user board.UserID, g *group) {
	if old := st.following[user]; old != nil {
		delete(old.followers, user)
		delete(st.following, user)
		if old.view.shown {
			st.followers--
		}
	}
	if g != nil {
		st.following[user], g.followers[user] = g, struct{}{}
		if g.view.shown {
			st.followers++
		}
	}
}

func (st *state) releaseName(g *group) {
	for _, key := range nameKeys(g.Name) {
		st.bySkeleton[key] = slices.DeleteFunc(st.bySkeleton[key], func(other *group) bool { return other == g })
		if len(st.bySkeleton[key]) == 0 {
			delete(st.bySkeleton, key)
		}
	}
}

// dissolve ends a group for good. The caller then publishes it.
func (st *state) dissolve(g *group, atMs int64) {
	if g.view.shown {
		st.dissolvedMs[g.ID] = atMs
	}
	for user := range g.followers {
		delete(st.following, user)
	}
	delete(st.all, g.ID)
	st.gone[g.ID] = true
}

// erase takes a user out of all groups. The names that they chose go too, because they may contain their own.
func (st *state) erase(user board.UserID, atMs int64) {
	st.follow(user, nil)
	for _, g := range st.all {
		if !g.knows(user) {
			continue
		}
		g.stored = team{editors: without(g.stored.editors, user), led: g.stored.led && !g.stored.isFounder(user)}
		for i := range g.names {
			if g.names[i].player() == user {
				g.names[i].value = neutralName(g.ID)
			}
		}
		if len(g.stored.editors) == 0 {
			st.dissolve(g, atMs)
		}
		g.edits++
		st.publish(g, atMs)
	}
	for i := range st.decisions {
		if d := &st.decisions[i]; d.namedBy == user {
			d.Name, d.namedBy = neutralName(d.Group), ""
		}
	}
}

// knows reports whether erasing a user would change anything.
func (st *state) knows(user board.UserID) bool {
	for _, g := range st.all {
		if g.knows(user) {
			return true
		}
	}
	return st.following[user] != nil || slices.ContainsFunc(st.decisions, func(d decision) bool { return d.namedBy == user })
}

// knows reports whether a user is among the group's editors, or has chosen one of its names.
func (g *group) knows(user board.UserID) bool {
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
		ID: g.ID, Name: g.Name, NamedBy: g.view.name.author(), Editors: slices.Clone(g.Editors),
		Templates: len(g.Templates), Followers: len(g.followers), FoundedMs: g.foundedMs,
	}
}

// without returns a copy of a list that lacks one user.
func without(users []board.UserID, user board.UserID) []board.UserID {
	return slices.DeleteFunc(slices.Clone(users), func(u board.UserID) bool { return u == user })
}
