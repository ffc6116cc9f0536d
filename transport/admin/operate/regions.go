package operate

import (
	"context"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Regions shows the owner and the load of each region.
type Regions struct {
	Info      ClusterInfo
	AddDelays func(context.Context, []board.RegionReport) // fills in the waiting times; optional
}

// Routes returns the routes of regions.
func (h *Regions) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/regions", Role: route.Operator, CatchUp: route.Never, Handle: h.getRegions},
	}
}

func (h *Regions) getRegions(w http.ResponseWriter, r *http.Request) error {
	regions := h.Info.Regions(r.Context())
	if regions == nil { // the node is too busy to list them in time
		return problem.Refusal(board.CodeBusy, 0)
	}
	if h.AddDelays != nil {
		h.AddDelays(r.Context(), regions)
	}
	return httpjson.Write(w, http.StatusOK, regions)
}
