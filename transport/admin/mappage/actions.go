package mappage

import (
	"context"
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
	Action string            `json:"action"`
	Size   int               `json:"size"` // for "resize", in tiles
	Area   board.Rect        `json:"area"` // for "split", "merge" and "move"
	Node   string            `json:"node"` // for "move" and "drain": the address of a member
	Plan   board.BalancePlan `json:"plan"` // for "balance"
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
	author := staff.Authorship{By: staff.OperatorName(r), Why: "changed on the operators' page"}
	var err error
	switch body.Action {
	case "resize":
		err = a.Steering.Resize(ctx, body.Size, author)
	case "split", "merge", "move":
		change := board.RegionChange{Action: board.RegionAction(body.Action), Area: body.Area, Node: body.Node}
		_, err = a.Steering.Change(ctx, change, author)
	case "balance":
		err = a.Steering.Balance(ctx, &body.Plan, author)
	case "drain":
		err = a.drain(ctx, body.Node, author.By)
	default:
		err = problem.New(problem.BadRequest, "action is resize, split, merge, move, balance or drain")
	}
	if err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// drain asks a member to hand over its work and exit. The node connects to no other address.
func (a *API) drain(ctx context.Context, address, operator string) error {
	hasAddress := func(member board.NodeReport) bool { return member.Address == address }
	if !slices.ContainsFunc(a.Steering.Info.Cluster(ctx).Members, hasAddress) {
		return problem.New(problem.Refused, "no member of the cluster has the address "+address)
	}
	if a.DrainMember == nil {
		return board.ErrRefused
	}
	a.Log.Info("an operator requested a drain", "operator", operator, "node", address)
	return a.DrainMember(ctx, address)
}
