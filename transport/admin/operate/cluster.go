package operate

import (
	"context"
	"log/slog"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// ClusterInfo describes the nodes of the board.
type ClusterInfo interface {
	Cluster(ctx context.Context) board.ClusterReport
	// Regions returns all regions, row by row; nil when they are not known now.
	Regions(ctx context.Context) []board.RegionReport
	// OthersServe reports whether other nodes can take over placements while this one drains.
	OthersServe() bool
}

// Cluster handles the routes of this file.
type Cluster struct {
	Registry    *people.Service
	Auth        *auth.Authenticator
	Log         *slog.Logger
	ClusterInfo ClusterInfo
	AddDelays   func(context.Context, []board.RegionReport)
	Status      func(context.Context) board.Status
	Drain       func()
}

// Routes returns the table of routes.
func (a *Cluster) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/status", Role: route.Operator, Handle: a.getStatus},
		{Method: "GET", Path: "/cluster", Role: route.Operator, Handle: a.getCluster},
		{Method: "POST", Path: "/cluster/drain", Role: route.Operator, Handle: a.postDrain},
		{Method: "POST", Path: "/upgrade/finish", Role: route.Operator, Handle: a.postFinishUpgrade},
		{Method: "GET", Path: "/regions", Role: route.Operator, Handle: a.getRegions},
		{Method: "GET", Path: regionMapPath, Role: route.Operator, Handle: a.getRegionMap},
	}
}

func (a *Cluster) getCluster(w http.ResponseWriter, r *http.Request) error {
	report := a.ClusterInfo.Cluster(r.Context())
	report.Upgrade = a.Registry.Upgrade()
	return httpjson.Write(w, http.StatusOK, report)
}

// postFinishUpgrade ends the operator's hold on the board's level.
func (a *Cluster) postFinishUpgrade(w http.ResponseWriter, r *http.Request) error {
	var body staff.Authorship
	if err := staff.ReadChange(w, r, staff.BodyBytesMax, &body); err != nil {
		return err
	}
	report, err := a.Registry.FinishUpgrade(r.Context(), body.By, body.Why)
	if err != nil {
		return a.Auth.RegistryErrors.Problem(err)
	}
	return httpjson.Write(w, http.StatusOK, report)
}

func (a *Cluster) getRegions(w http.ResponseWriter, r *http.Request) error {
	regions := a.regions(r.Context())
	if regions == nil {
		return problem.Refusal(board.CodeBusy, 0)
	}
	return httpjson.Write(w, http.StatusOK, regions)
}

// regions returns the regions with all their figures, or nil if the feed does not answer in time.
func (a *Cluster) regions(ctx context.Context) []board.RegionReport {
	regions := a.ClusterInfo.Regions(ctx)
	if a.AddDelays != nil {
		a.AddDelays(ctx, regions)
	}
	return regions
}

// postDrain asks the process to hand over its share, close its sessions and exit.
func (a *Cluster) postDrain(w http.ResponseWriter, r *http.Request) error {
	if a.Drain == nil {
		return board.ErrRefused
	}
	a.Log.Info("an operator requested a drain", "operator", r.Header.Get(staff.OperatorHeader))
	a.Drain()
	return httpjson.Write(w, http.StatusAccepted, struct {
		Draining bool `json:"draining"`
	}{true})
}

func (a *Cluster) getStatus(w http.ResponseWriter, r *http.Request) error {
	return httpjson.Write(w, http.StatusOK, a.Status(r.Context()))
}
