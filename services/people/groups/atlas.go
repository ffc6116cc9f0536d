package groups

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/groups/artwork"
)

// This file has what the page of a finished event needs. Editors may reuse their templates in the next event, so the
// page takes them from the time of the closing. Names, listings and moderation are always current.

// TemplatesAt replays the journal up to closedMs. It returns the versions of all templates, and who followed which
// group at that time. A template's versions come oldest first. The result does not depend on moderation.
func (s *Service) TemplatesAt(
	ctx context.Context, closedMs int64,
) ([]artwork.Version, map[board.UserID]board.GroupID, error) {
	past := newState(s.cfg.Moderation)
	for e, err := range readEvents(ctx, s.cfg.Store, 1) {
		if err != nil {
			return nil, nil, fmt.Errorf("groups: replay the journal: %w", err)
		}
		if e.AtMs > closedMs {
			break
		}
		if err := past.apply(e.Event); err != nil {
			return nil, nil, fmt.Errorf("groups: replay the journal: %w", err)
		}
	}
	following := map[board.UserID]board.GroupID{}
	for user, g := range past.following {
		following[user] = g.ID
	}
	return past.templateVersions(), following, nil
}

// templateVersions returns the versions of all templates, in the order of their groups' IDs.
func (st *state) templateVersions() []artwork.Version {
	var versions []artwork.Version
	for _, id := range slices.Sorted(maps.Keys(st.all)) {
		for _, h := range st.all[id].templates {
			versions = append(versions, h.versions(id)...)
		}
	}
	return versions
}

// versions returns a template's revisions, oldest first. A deletion is listed in all the versions before it.
func (h *templateHistory) versions(group board.GroupID) []artwork.Version {
	editOf := func(m mark) artwork.Edit { return artwork.Edit{Players: m.players, Staff: m.staff, AtMs: m.atMs} }
	var versions []artwork.Version
	for _, r := range h.revisions {
		t := r.value
		if t.deleted() {
			for i := range versions {
				versions[i].Deletions = append(versions[i].Deletions, editOf(r.mark))
			}
			continue
		}
		edits := []artwork.Edit{editOf(r.mark), editOf(t.pictureBy), editOf(t.titleBy)}
		versions = append(versions, artwork.Version{Group: group, Template: t.Template, Edits: edits})
	}
	return versions
}

// TemplatePicture returns a template's picture, even if the group no longer has it.
func (s *Service) TemplatePicture(t board.Template) (*board.Picture, error) {
	encoded, _, err := s.readPicture(t.Picture)
	if err != nil {
		return nil, err
	}
	return board.DecodePicture(encoded, t.Width, t.Height)
}

// ListedNames returns the current name of each version's group. The name is "" unless the group is shown and listed.
// It is also "" if a removal hides that version of the template,
// or if the template was deleted before the closing or by the staff.
func (s *Service) ListedNames(ctx context.Context, versions []artwork.Version) ([]board.Name, error) {
	if err := s.awaitLoaded(ctx); err != nil {
		return nil, err
	}
	return read(s, func(st *state) []board.Name { return st.listedNames(versions) }), nil
}

func (st *state) listedNames(versions []artwork.Version) []board.Name {
	hidden := func(e artwork.Edit) bool {
		return st.judge().hides(mark{players: e.Players, staff: e.Staff, atMs: e.AtMs})
	}
	inForce := func(e artwork.Edit) bool { return !hidden(e) }
	type templateKey struct {
		group board.GroupID
		id    string
	}
	deletedByStaffMs := map[templateKey]int64{}
	for _, d := range st.decisions {
		if d.Kind == board.GroupTemplateDeleted && inForce(artwork.Edit{Staff: d.By, AtMs: d.AtMs}) {
			deletedByStaffMs[templateKey{d.Group, d.Template}] = d.AtMs
		}
	}
	names := make([]board.Name, len(versions))
	for i, v := range versions {
		g := st.shown[v.Group]
		if g == nil || !g.Listed {
			continue
		}
		madeMs := v.Edits[0].AtMs // the first edit made the version; the others made its picture and its title
		deletedMs, found := deletedByStaffMs[templateKey{v.Group, v.Template.ID}]
		deletedByStaff := found && deletedMs >= madeMs
		deletedBeforeClosing := slices.ContainsFunc(v.Deletions, inForce)
		if !deletedByStaff && !deletedBeforeClosing && !slices.ContainsFunc(v.Edits, hidden) {
			names[i] = g.Name
		}
	}
	return names
}
