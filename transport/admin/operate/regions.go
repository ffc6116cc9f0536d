package operate

import (
	"context"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

const (
	regionMapRoute = "/regions/map"
	// RegionMapPath is where the operators' listener serves the map of regions.
	RegionMapPath = "/admin/v1" + regionMapRoute
	// regionMapRefreshSeconds is how often the map reloads itself.
	regionMapRefreshSeconds = "2"
	// regionMapPolicy is the map's Content-Security-Policy. The map needs no script.
	regionMapPolicy = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'"
)

// Regions shows the owner and the load of each region, as JSON and as a map.
type Regions struct {
	Info      ClusterInfo
	AddDelays func(context.Context, []board.RegionReport) // fills in the waiting times; optional
}

// Routes returns the routes of regions.
func (h *Regions) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/regions", Role: route.Operator, Handle: h.getRegions},
		{Method: "GET", Path: regionMapRoute, Role: route.Operator, Handle: h.getMap},
	}
}

func (h *Regions) getRegions(w http.ResponseWriter, r *http.Request) error {
	regions, known := h.read(r.Context())
	if !known {
		return problem.Refusal(board.CodeBusy, 0)
	}
	return httpjson.Write(w, http.StatusOK, regions)
}

// getMap answers with an HTML page. If the regions are not known, the map is empty: an error would stop the reloading.
func (h *Regions) getMap(w http.ResponseWriter, r *http.Request) error {
	regions, _ := h.read(r.Context())
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Security-Policy", regionMapPolicy)
	w.Header().Set("Refresh", regionMapRefreshSeconds)
	_ = regionMapPage.Execute(w, newRegionMap(regions)) // the browser may have left
	return nil
}

// read returns the regions with all their figures. They are not known if the node is too busy to list them in time.
func (h *Regions) read(ctx context.Context) (regions []board.RegionReport, known bool) {
	regions = h.Info.Regions(ctx)
	if h.AddDelays != nil {
		h.AddDelays(ctx, regions)
	}
	return regions, regions != nil
}
