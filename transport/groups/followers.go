package groups

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
)

// helpingSlackMs is how long after the end of their cooldown a player still counts as helping.
const helpingSlackMs = 2 * 60 * 1000

// myGroups is the answer of /api/v1/me/group.
type myGroups struct {
	Following   board.GroupID        `json:"following"`
	Editing     []board.GroupSummary `json:"editing"`
	TilesNeeded int                  `json:"tiles_needed"`

	// The names of the groups that the caller's erasure would dissolve, and would rename.
	ErasureDissolves []board.Name `json:"erasure_dissolves,omitempty"`
	ErasureRenames   []board.Name `json:"erasure_renames,omitempty"`
}

// getMine answers GET /api/v1/me/group.
func (a *API) getMine(w http.ResponseWriter, r *http.Request, who auth.Identity) error {
	mayEdit := func(g *board.Group) bool { return slices.Contains(g.Editors, who.User) }
	editing, err := a.deps.Groups.List(r.Context(), mayEdit)
	naming.Each(editing, func(g *board.GroupSummary) { g.NamedBy = "" }) // only the staff sees authors
	if err == nil {
		nameGroups := func(n naming.Namer) { naming.Each(editing, n.GroupSummary) }
		err = naming.Apply(r.Context(), a.deps.Names.Directory, nameGroups)
	}
	if err != nil {
		return err
	}
	needed, err := a.tilesNeeded(r.Context(), who)
	if err != nil {
		return err
	}
	followed, _ := a.deps.Groups.Versions(who.User, "")
	mine := myGroups{Following: followed.ID, Editing: append([]board.GroupSummary{}, editing...), TilesNeeded: needed}
	mine.ErasureDissolves, mine.ErasureRenames = a.deps.Groups.ErasureEffects(who.User)
	return httpjson.Write(w, http.StatusOK, mine)
}

// putFollowing answers PUT /api/v1/me/group.
func (a *API) putFollowing(w http.ResponseWriter, r *http.Request, who auth.Identity) error {
	var body struct {
		Group *board.GroupID `json:"group"`
	}
	if err := httpjson.Read(w, r, bodyBytesMax, &body); err != nil {
		return err
	}
	if body.Group == nil {
		return problem.New(problem.BadRequest, `send the ID as "group", or "" to leave`)
	}
	err := a.follows.Take(who.User)
	if client := a.deps.Clients.Of(r); err == nil && !client.Unlimited {
		err = a.addressFollows.Take(client.Prefix())
	}
	if err == nil {
		err = a.deps.Groups.Follow(r.Context(), who.User, *body.Group)
	}
	if err != nil {
		return err
	}
	return a.getMine(w, r, who)
}

// postReservation answers POST /api/v1/groups/{group}/reservations.
// The caller need not follow the group, which may be the pinned one.
func (a *API) postReservation(w http.ResponseWriter, r *http.Request, who auth.Identity) error {
	var body struct {
		Tiles []board.Point `json:"tiles"`
	}
	if err := httpjson.Read(w, r, bodyBytesMax, &body); err != nil {
		return err
	}
	if len(body.Tiles) < 1 || len(body.Tiles) > board.ReserveCandidatesMax {
		return problem.New(problem.BadRequest, fmt.Sprintf("send 1 to %d tiles", board.ReserveCandidatesMax))
	}
	if err := a.reservations.Take(who.User); err != nil {
		return err
	}
	g, err := a.deps.Groups.Summary(r.Context(), groupOf(r))
	if err != nil {
		return err
	}
	helpingMs := a.deps.Settings().CooldownMs + helpingSlackMs
	request := board.ReserveRequest{Group: g.ID, User: who.User, Tiles: body.Tiles, HelpingMs: helpingMs}
	reservation, err := a.deps.Groups.Reserve(r.Context(), request)
	if err != nil {
		return problem.Refusal(board.CodeBusy, 0)
	}
	return httpjson.Write(w, http.StatusOK, reservation)
}
