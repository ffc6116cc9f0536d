package groups

import (
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/groups/internal/event"
	"github.com/placed-board/placed/store"
)

// recentEditsMax is how many edited groups a node remembers for the live feed.
// Beyond that, pages that poll can miss an edit.
const recentEditsMax = 64

// recentEdit says when a group got a version.
type recentEdit struct {
	board.GroupVersion
	atMs int64
}

// state holds the groups after the journal's events so far.
// Moderation affects what readers see and which changes are allowed, but never whether an event can be applied.
// So every node can apply every event, even if it has not heard of a removal yet.
type state struct {
	moderation  Moderation
	version     uint64                   // of the journal: how many events are applied
	all         map[board.GroupID]*group // shown or not, but without the dissolved ones
	shown       map[board.GroupID]*group
	dissolved   map[board.GroupID]bool
	byNameKey   map[string][]*group // the shown groups. After an undo, two may share a name
	following   map[board.UserID]*group
	followers   int          // of the groups that are shown
	decisions   []decision   // by the staff, oldest first
	recentEdits []recentEdit // newest first, at most one for each group
	// erased has the erased users, so that their late requests are refused. It comes from package people.
	erased map[board.UserID]bool

	// dissolvedMs says when each group was dissolved, unless moderation was hiding it.
	dissolvedMs map[board.GroupID]int64

	// The quotas; see quotas.go.
	eventStartMs int64 // when the current event began
	changes      int   // since then, with each follow counted
	pictureBytes int   // stored since then
	allChanges   int   // like changes, for the whole journal
}

func newState(moderation Moderation) *state {
	return &state{
		moderation:  moderation,
		all:         map[board.GroupID]*group{},
		shown:       map[board.GroupID]*group{},
		dissolved:   map[board.GroupID]bool{},
		byNameKey:   map[string][]*group{},
		following:   map[board.UserID]*group{},
		erased:      map[board.UserID]bool{},
		dissolvedMs: map[board.GroupID]int64{},
	}
}

// apply applies the journal's next event. After an error, nothing has changed.
func (st *state) apply(e *event.Event) error {
	switch body := e.Body.(type) {
	case event.Founded:
		st.found(e.Group, body, e.AtMs)
	case event.Followed:
		for user, id := range body.Follows {
			st.follow(user, st.all[id])
		}
	case event.Erased:
		st.erase(body.User, e.AtMs)
	default:
		g := st.all[e.Group]
		if g == nil {
			return fmt.Errorf("%w: an %T for the unknown group %q", store.ErrCorrupt, body, e.Group)
		}
		st.applyToGroup(g, e)
	}
	st.version++
	st.charge(e)
	return nil
}

// found adds a new group, whose founder is also its first follower.
func (st *state) found(id board.GroupID, founded event.Founded, atMs int64) {
	g := &group{edits: 1, foundedMs: atMs, followers: map[board.UserID]struct{}{}}
	g.ID = id
	g.setEditors(event.EditorsSet{User: founded.User, Editors: []board.UserID{founded.User}}, atMs)
	g.names.add(g.markByPlayer(founded.User, atMs), founded.Name)
	st.all[id] = g
	st.refresh(g)
	st.follow(founded.User, g)
}

// applyToGroup applies an event that changes one existing group.
func (st *state) applyToGroup(g *group, e *event.Event) {
	switch body := e.Body.(type) {
	case event.Renamed:
		g.names.add(g.markByEither(body.User, body.Staff, e.AtMs), body.Name)
		g.promote(body.User)
	case event.ListingSet:
		g.listings.add(g.markByPlayer(body.User, e.AtMs), body.Listed)
		g.promote(body.User)
	case event.EditorsSet:
		g.setEditors(body, e.AtMs)
	case event.HandedOver:
		takeover := event.EditorsSet{User: body.Founder, Editors: body.Editors, Appointed: body.Founder}
		g.setEditors(takeover, e.AtMs)
	case event.TemplatePut:
		g.putTemplate(body, g.markByPlayer(body.User, e.AtMs))
	case event.TemplateDeleted:
		g.deleteTemplate(body.Template.ID, g.markByEither(body.User, body.Staff, e.AtMs))
	case event.Dissolved:
		st.dissolve(g, e.AtMs)
	case event.Removed:
		g.removals.add(g.markByStaff(body.Staff, e.AtMs), true)
	case event.Restored:
		g.removals.add(g.markByStaff(body.Staff, e.AtMs), false)
	case event.Uploaded:
		return // it only counts against the quotas, so followers have nothing to fetch
	case event.Founded, event.Followed, event.Erased:
		panic("groups: state.apply handles this kind of event")
	}
	if e.Staff().By != "" {
		st.decisions = append(st.decisions, decisionOf(e, g))
	}
	g.edits++
	st.publish(g, e.AtMs)
}

// judge returns what moderation hides now.
func (st *state) judge() judge {
	return judge{removed: st.moderation.Removed, reversed: st.moderation.Reversed}
}

// versionNow returns the version that a group has after a refresh. It is the same on all nodes, and never falls.
func (st *state) versionNow(g *group) uint64 { return g.edits + st.moderation.Changes(g.authors) }

// refresh derives what readers see of a group.
func (st *state) refresh(g *group) {
	if g.view.shown {
		st.removeFromShown(g)
	}
	g.Version = st.versionNow(g) // first, so that the content is never older than its version
	g.view = g.viewBy(st.judge())
	if st.dissolved[g.ID] {
		g.view.shown = false
	}
	g.active = st.activeTeam(g)
	g.Name = g.view.name.value
	g.Listed = g.view.listed
	g.Editors = g.active.list()
	g.Templates = nil
	for _, t := range g.view.templates {
		g.Templates = append(g.Templates, t.Template)
	}
	if g.view.shown {
		st.addToShown(g)
	}
}

func (st *state) addToShown(g *group) {
	st.shown[g.ID] = g
	st.followers += len(g.followers)
	for _, key := range nameKeys(g.Name) {
		st.byNameKey[key] = append(st.byNameKey[key], g)
	}
}

func (st *state) removeFromShown(g *group) {
	delete(st.shown, g.ID)
	st.followers -= len(g.followers)
	for _, key := range nameKeys(g.Name) {
		st.byNameKey[key] = slices.DeleteFunc(st.byNameKey[key], func(other *group) bool { return other == g })
		if len(st.byNameKey[key]) == 0 {
			delete(st.byNameKey, key)
		}
	}
}

// publish refreshes a group, and names its new version in the live feed.
func (st *state) publish(g *group, atMs int64) {
	st.refresh(g)
	others := slices.DeleteFunc(st.recentEdits, func(e recentEdit) bool { return e.ID == g.ID })
	others = others[:min(len(others), recentEditsMax-1)]
	latest := recentEdit{GroupVersion: board.GroupVersion{ID: g.ID, Version: g.Version}, atMs: atMs}
	st.recentEdits = slices.Insert(others, 0, latest)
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
	if g == nil {
		return
	}
	st.following[user] = g
	g.followers[user] = struct{}{}
	if g.view.shown {
		st.followers++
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
	st.dissolved[g.ID] = true
}

// erase takes a user out of all groups. The names that they chose go too, because they may contain their own.
func (st *state) erase(user board.UserID, atMs int64) {
	st.follow(user, nil)
	for _, g := range st.all {
		if !g.mentions(user) {
			continue
		}
		keepsFounder := g.stored.hasFounder && !g.stored.isFounder(user)
		g.stored = team{editors: without(g.stored.editors, user), hasFounder: keepsFounder}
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
		d := &st.decisions[i]
		if d.namedBy == user {
			d.Name = neutralName(d.Group)
			d.namedBy = ""
		}
	}
}

// mentions reports whether erasing a user would change anything.
func (st *state) mentions(user board.UserID) bool {
	for _, g := range st.all {
		if g.mentions(user) {
			return true
		}
	}
	inLog := slices.ContainsFunc(st.decisions, func(d decision) bool { return d.namedBy == user })
	return inLog || st.following[user] != nil
}
