package mappage

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// ActionHeader must be in every request that changes something, with any value.
// A form cannot send it, and a script of another site would need the permission of CORS.
const ActionHeader = "Placed-Page"

// checkSite returns a problem if a browser may have sent an action for another site (CSRF).
// The token proves nothing here: a browser repeats the password by itself, and a proxy may add the token.
func checkSite(r *http.Request) error {
	if err := http.NewCrossOriginProtection().Check(r); err != nil {
		return problem.New(problem.Origin, err.Error())
	}
	if r.Header.Get(ActionHeader) == "" {
		return problem.New(problem.Origin, "send the header "+ActionHeader)
	}
	return nil
}

// action is the body of a request to actionsPath.
type action struct {
	Action string `json:"action"`
	Size   int    `json:"size"` // for "resize", in tiles
	Node   string `json:"node"` // for "drain": the address of a member
}

func (a *API) postAction(w http.ResponseWriter, r *http.Request) error {
	if err := checkSite(r); err != nil {
		return err
	}
	var body action
	if err := httpjson.Read(w, r, staff.BodyBytesMax, &body); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), a.Timeout)
	defer cancel()
	var err error
	switch body.Action {
	case "resize":
		err = a.resize(ctx, body.Size, staff.OperatorName(r))
	case "drain":
		err = a.drain(ctx, body.Node, staff.OperatorName(r))
	default:
		err = problem.New(problem.BadRequest, "action is resize or drain")
	}
	if err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// resize stores a version of the settings with another region size.
func (a *API) resize(ctx context.Context, size int, operator string) error {
	current := a.Settings().Settings
	if size == current.RegionSize {
		return nil
	}
	next := current
	next.Version, next.RegionSize = current.Version+1, size
	if faults := current.ValidateChange(&next); faults != nil {
		return problem.Faults(faults)
	}
	_, err := a.Versions.ChangeSettings(ctx, current.Version, next, operator, "changed on the operators' page")
	if errors.Is(err, board.ErrConflict) {
		return problem.New(problem.Conflict, "somebody else has just changed the settings: try again")
	}
	return err
}

// drain asks a member to hand over its work and exit. The node connects to no other address.
func (a *API) drain(ctx context.Context, address, operator string) error {
	hasAddress := func(member board.NodeReport) bool { return member.Address == address }
	if !slices.ContainsFunc(a.Info.Cluster(ctx).Members, hasAddress) {
		return problem.New(problem.Refused, "no member of the cluster has the address "+address)
	}
	if a.DrainMember == nil {
		return board.ErrRefused
	}
	a.Log.Info("an operator requested a drain", "operator", operator, "node", address)
	return a.DrainMember(ctx, address)
}
