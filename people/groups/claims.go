package groups

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/artwork"
	"github.com/placed-board/placed/store"
)

// This file has what the page of a finished event needs. Editors may reuse their templates in the next event, so the
// page takes them from the time of the closing. Names, listings and moderation are those of the present.

// Claims returns the versions of templates that the groups remembered at a time, and who followed which group then.
// A template's versions come oldest first. The result does not depend on moderation. It replays the journal up to that time.
func (s *Service) Claims(ctx context.Context, closedMs int64) ([]artwork.Claim, map[board.UserID]board.GroupID, error) {
	then := newState(s.cfg.People)
	for stored, err := range s.cfg.Store.Journal(ctx, store.Groups(), 1) {
		var e event
		if err == nil {
			err = json.Unmarshal(stored.Value, &e)
		}
		if e.AtMs > closedMs {
			break
		}
		if err == nil {
			err = then.apply(&e)
		}
		if err != nil {
			return nil, nil, fmt.Errorf("groups: replay the journal: %w", err)
		}
	}
	following := map[board.UserID]board.GroupID{}
	for user, g := range then.following {
		following[user] = g.ID
	}
	return then.claims(), following, nil
}

func (st *state) claims() (claims []artwork.Claim) {
	editOf := func(m mark) artwork.Edit { return artwork.Edit{Players: m.players, Staff: m.staff, AtMs: m.atMs} }
	for _, id := range slices.Sorted(maps.Keys(st.all)) {
		for _, h := range st.all[id].templates {
			first := len(claims)
			for _, r := range h.revisions {
				if t := r.value; !t.deleted() {
					edits := []artwork.Edit{editOf(r.mark), editOf(t.pictureBy), editOf(t.titleBy)}
					claims = append(claims, artwork.Claim{Group: id, Template: t.Template, Edits: edits})
					continue
				}
				for i := first; i < len(claims); i++ {
					claims[i].Deletions = append(claims[i].Deletions, editOf(r.mark))
				}
			}
		}
	}
	return claims
}

// ClaimedPicture returns the picture of a claim's template, even if the group no longer has it.
func (s *Service) ClaimedPicture(t board.Template) (*board.Picture, error) {
	encoded, _, err := s.readPicture(t.Picture)
	if err != nil {
		return nil, err
	}
	return board.DecodePicture(encoded, t.Width, t.Height)
}

// Credits returns the present name of each claim's group. The name is "" unless the group is shown and listed.
// It is also "" if a removal hides that version of the template, or if it was deleted before the closing or by the staff.
func (s *Service) Credits(ctx context.Context, claims []artwork.Claim) ([]board.Name, error) {
	if err := s.awaitLoaded(ctx); err != nil {
		return nil, err
	}
	return read(s, func(st *state) []board.Name { return st.credits(claims) }), nil
}

func (st *state) credits(claims []artwork.Claim) []board.Name {
	hidden := func(e artwork.Edit) bool {
		return st.judge().hides(mark{players: e.Players, staff: e.Staff, atMs: e.AtMs})
	}
	inForce := func(e artwork.Edit) bool { return !hidden(e) }
	deletedMs := map[[2]string]int64{} // by group and template
	for _, d := range st.decisions {
		if d.Kind == board.GroupTemplateDeleted && inForce(artwork.Edit{Staff: d.By, AtMs: d.AtMs}) {
			deletedMs[[2]string{string(d.Group), d.Template}] = d.AtMs
		}
	}
	names := make([]board.Name, len(claims))
	for i, c := range claims {
		atMs, byStaff := deletedMs[[2]string{string(c.Group), c.Template.ID}]
		deleted := byStaff && atMs >= c.Edits[0].AtMs || slices.ContainsFunc(c.Deletions, inForce)
		if g := st.groups[c.Group]; g != nil && g.Listed && !deleted && !slices.ContainsFunc(c.Edits, hidden) {
			names[i] = g.Name
		}
	}
	return names
}
