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
	"github.com/placed-board/placed/transport/route"
)

// ClusterInfo describes the nodes of the board.
type ClusterInfo interface {
	// Cluster returns the members of the cluster, as this node sees them.
	Cluster(ctx context.Context) board.ClusterReport
	// Regions returns all regions, row by row; nil when they are not known now.
	Regions(ctx context.Context) []board.RegionReport
	// OthersServe reports whether other nodes can take over placements while this one drains.
	OthersServe() bool
}

// Cluster describes the nodes, drains this one, and finishes an upgrade.
type Cluster struct {
	Info           ClusterInfo
	Status         func(context.Context) board.Status // describes this node
	Drain          func()                             // asks the process to exit; optional; must not block
	Registry       *people.Service                    // knows the state of an upgrade
	RegistryErrors *auth.RegistryErrors
	Log            *slog.Logger
}

// Routes returns the routes of the cluster.
func (h *Cluster) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/status", Role: route.Operator, CatchUp: route.Never, Handle: h.getStatus},
		{Method: "GET", Path: "/cluster", Role: route.Operator, CatchUp: route.Never, Handle: h.getCluster},
		{Method: "POST", Path: "/cluster/drain", Role: route.Operator, CatchUp: route.Never, Handle: h.postDrain},
		{Method: "POST", Path: "/upgrade/finish", Role: route.Operator, Handle: h.postFinishUpgrade},
	}
}

func (h *Cluster) getStatus(w http.ResponseWriter, r *http.Request) error {
	return httpjson.Write(w, http.StatusOK, h.Status(r.Context()))
}

func (h *Cluster) getCluster(w http.ResponseWriter, r *http.Request) error {
	report := h.Info.Cluster(r.Context())
	report.Upgrade = h.Registry.Level.Report()
	return httpjson.Write(w, http.StatusOK, report)
}

// postDrain asks the process to hand over its shards and regions, close its sessions and exit.
func (h *Cluster) postDrain(w http.ResponseWriter, r *http.Request) error {
	if h.Drain == nil {
		return board.ErrRefused
	}
	h.Log.Info("an operator requested a drain", "operator", r.Header.Get(staff.OperatorHeader))
	h.Drain()
	return httpjson.Write(w, http.StatusAccepted, map[string]bool{"draining": true})
}

// postFinishUpgrade allows the features that the operator has held back. The board can then no longer go back to the
// older release.
func (h *Cluster) postFinishUpgrade(w http.ResponseWriter, r *http.Request) error {
	var body staff.Authorship
	if err := staff.ReadChange(w, r, &body); err != nil {
		return err
	}
	report, err := h.Registry.Level.FinishUpgrade(r.Context(), body.By, body.Why)
	if err != nil {
		return h.RegistryErrors.Problem(err)
	}
	return httpjson.Write(w, http.StatusOK, report)
}
