package operate

import (
	"context"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Regions shows the owner and the load of each region, changes the layout, and balances the cluster.
type Regions struct {
	Steering  *Steering
	Names     naming.Directory
	AddDelays func(context.Context, []board.RegionReport) // fills in the waiting times; optional
}

// Routes returns the routes of regions.
func (h *Regions) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/regions", Role: route.Operator, CatchUp: route.Never, Handle: h.getRegions},
		{Method: "POST", Path: "/regions", Role: route.Operator, Handle: h.postChange},
		{Method: "GET", Path: "/cluster/balance", Role: route.Operator, Handle: h.getPlan},
		{Method: "POST", Path: "/cluster/balance", Role: route.Operator, Handle: h.postPlan},
	}
}

func (h *Regions) getRegions(w http.ResponseWriter, r *http.Request) error {
	regions := h.Steering.Info.Regions(r.Context())
	if regions == nil { // the node is too busy to list them in time
		return problem.Refusal(board.CodeBusy, 0)
	}
	if h.AddDelays != nil {
		h.AddDelays(r.Context(), regions)
	}
	return httpjson.Write(w, http.StatusOK, regions)
}

func (h *Regions) postChange(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		board.RegionChange
		staff.Authorship
	}
	if err := staff.ReadChange(w, r, &body); err != nil {
		return err
	}
	record, err := h.Steering.Change(r.Context(), body.RegionChange, body.Authorship)
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, staff.WithNames(r.Context(), h.Names, naming.Namer.Settings, record))
}

func (h *Regions) getPlan(w http.ResponseWriter, r *http.Request) error {
	plan, err := h.Steering.Plan(r.Context())
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, plan)
}

func (h *Regions) postPlan(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		Plan board.BalancePlan `json:"plan"`
		staff.Authorship
	}
	if err := staff.ReadChange(w, r, &body); err != nil {
		return err
	}
	if err := h.Steering.Balance(r.Context(), &body.Plan, body.Authorship); err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}
