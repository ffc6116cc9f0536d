package admin

import (
	"context"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/route"
)

// Overview is the answer to GET /api/v1/desk/, which an open desk polls.
type Overview struct {
	Role        board.Role           `json:"role"`
	URL         string               `json:"url"`    // the address to give to guests
	People      int                  `json:"people"` // online
	OpenReports int                  `json:"open_reports"`
	JobsRunning int                  `json:"jobs_running"`
	Settings    board.SettingsRecord `json:"settings"`
	FrozenBy    string               `json:"frozen_by"` // "" if the board is open, or was frozen by the plan
	FrozenWhy   string               `json:"frozen_why"`
	Ready       bool                 `json:"ready"`
	Reasons     []string             `json:"reasons"` // why the node is not ready
	Warnings    []string             `json:"warnings"`

	Backup    *board.BackupStatus `json:"backup,omitempty"`
	Addresses []GuestAddress      `json:"addresses,omitempty"` // for hosts: the choices for URL
}

// GuestAddress is the page's address in one of the machine's networks.
type GuestAddress struct {
	URL     string `json:"url"`
	Adapter string `json:"adapter"` // the system's name for the network adapter; may be empty
}

// getOverview also answers while the store is down, because that is when hosts need the health report. It leaves out what it cannot read.
func (a *API) getOverview(w http.ResponseWriter, r *http.Request) error {
	ctx, cancel := context.WithTimeout(r.Context(), staff.LookupTimeout)
	defer cancel()
	status := a.deps.Status(ctx)
	o := Overview{
		Role: a.deps.Registry.RoleOf(route.CallerOf(r).User), URL: a.deps.GuestURL(r), People: status.Online, Settings: a.deps.Board.Settings(),
		Ready: status.Readiness.Ready, Reasons: status.Readiness.Reasons, Warnings: status.Warnings, Backup: status.Backup,
	}
	if o.Role == board.RoleHost {
		o.Addresses = a.deps.GuestAddresses(r)
	}
	for _, report := range a.deps.Registry.Reports() {
		if report.State == board.ReportOpen {
			o.OpenReports++
		}
	}
	if o.Settings.Frozen {
		o.FrozenBy, o.FrozenWhy = a.deps.Moderation.FrozenBy(ctx, o.Settings.Version)
	}
	o.JobsRunning = a.deps.Moderation.Running(ctx)
	staff.ReplaceIDs(ctx, a.deps.Registry, func(n naming.Namer) {
		n.Settings(&o.Settings)
		n.By(&o.FrozenBy)
	})
	return httpjson.Write(w, http.StatusOK, o)
}
