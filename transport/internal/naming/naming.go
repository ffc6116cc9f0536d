// Package naming replaces the IDs of users by their current names, in responses that are about to be sent.
// The actors and the store know only IDs, and a response shows a name in the field of the ID.
//
// Begin with Apply.
package naming

import (
	"context"
	"slices"

	"github.com/placed-board/placed/board"
)

// Directory knows the names of users (package people).
type Directory interface {
	// NamesOf returns the names of all the users. After an error, IDs stand in for those that it could not read.
	NamesOf(ctx context.Context, users []board.UserID) (map[board.UserID]board.Name, error)
}

// Namer returns the name of a user. Its methods replace IDs in place.
type Namer func(board.UserID) board.Name

// Apply replaces the IDs in a response by names. visit must pass each ID of the response to a method of its Namer.
// After an error, some IDs remain.
//
// Apply calls visit twice, so that it can look up all names at once. The first Namer only collects the IDs.
func Apply(ctx context.Context, d Directory, visit func(Namer)) error {
	var users []board.UserID
	visit(func(user board.UserID) board.Name {
		users = append(users, user)
		return board.Name(user)
	})
	found, err := d.NamesOf(ctx, users)
	visit(func(user board.UserID) board.Name { return found[user] })
	return err
}

// User replaces an ID by the short form of its name.
func (n Namer) User(user *board.UserID) { *user = n(*user).Short() }

// List replaces the IDs in a list.
func (n Namer) List(list *board.UserList) {
	users := list.Users()
	Each(users, n.User)
	*list = board.NewUserList(users...)
}

// By replaces the ID in a field that says who has made a change. An operator's free text there stays as it is.
func (n Namer) By(by *string) { n.User((*board.UserID)(by)) }

// Painter replaces the ID in a placement that everybody may see. user gets the short form of the name.
// displayName gets the whole name if that is longer, or else "".
// It hides which moderator has painted a tile, so that trolls cannot single them out.
// Released clients expect some name there, so all moderators get board.ModeratorName.
func (n Namer) Painter(kind string, user *board.UserID, displayName *board.Name) {
	name := board.Name(board.ModeratorName)
	if *user == "" || ByPlayer(kind) {
		name = n(*user)
	}
	*user = name.Short()
	*displayName = name.Long()
}

// ByPlayer reports whether a placement of this kind is a player's own.
func ByPlayer(kind string) bool {
	return kind == board.KindUser.String() || kind == board.KindImport.String()
}

// Ban replaces the IDs in a ban.
func (n Namer) Ban(b *board.Ban) {
	n.User(&b.User)
	n.User(&b.By)
}

// Job replaces the IDs in a job.
func (n Namer) Job(j *board.Job) {
	n.List(&j.Users)
	n.User(&j.User)
	n.By(&j.By)
}

// Removal replaces the IDs in a removal.
func (n Namer) Removal(r *board.Removal) {
	Each(r.Sample, n.User)
	n.By(&r.By)
	n.By(&r.UndoneBy)
}

// ModeratorUndo replaces the ID of the moderator.
func (n Namer) ModeratorUndo(u *board.ModeratorUndo) { n.User(&u.User) }

// Report replaces the IDs in a report.
func (n Namer) Report(r *board.Report) {
	n.User(&r.User)
	n.User(&r.Reporter)
	n.List(&r.Reporters)
	n.User(&r.GroupNamedBy)
	n.By(&r.By)
}

// GroupSummary replaces the IDs in a group's summary.
func (n Namer) GroupSummary(g *board.GroupSummary) {
	Each(g.Editors, n.User)
	n.User(&g.NamedBy)
}

// GroupDetails replaces the IDs of a group's editors and authors.
func (n Namer) GroupDetails(g *board.GroupDetails) {
	Each(g.Editors, n.User)
	n.User(&g.NamedBy)
	Each(g.Authors, func(a *board.TemplateAuthors) {
		n.User(&a.Picture)
		n.User(&a.Title)
	})
}

// Settings replaces the IDs in a version of the settings. It copies the plan, which other readers share.
func (n Namer) Settings(s *board.SettingsRecord) {
	n.By(&s.By)
	s.Plan = n.Plan(s.Plan)
}

// Plan returns a copy of the planned changes of the settings, with names.
func (n Namer) Plan(plan []board.PlannedChange) []board.PlannedChange {
	plan = slices.Clone(plan)
	Each(plan, func(change *board.PlannedChange) { n.By(&change.By) })
	return plan
}

// Each calls replace for every element of a list.
func Each[T any](list []T, replace func(*T)) {
	for i := range list {
		replace(&list[i])
	}
}
