package admin

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/limit"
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
	Access      board.Access         `json:"access"`
	FrozenBy    string               `json:"frozen_by"` // "" if the board is open, or a scheduled change froze it
	FrozenWhy   string               `json:"frozen_why"`
	Ready       bool                 `json:"ready"`
	Reasons     []string             `json:"reasons"` // why the node is not ready
	Warnings    []string             `json:"warnings"`

	PlayersPerAddress int  `json:"players_per_address"` // the setting, or else the default that applies
	TilesWait         bool `json:"tiles_wait"`          // on some node, players have recently waited for that limit

	Backup    *board.BackupStatus `json:"backup,omitempty"`
	Addresses []GuestAddress      `json:"addresses,omitempty"` // for hosts: the choices for URL
}

// GuestAddress is the page's address in one of the machine's networks.
type GuestAddress struct {
	URL     string `json:"url"`
	Adapter string `json:"adapter"` // the system's name for the network adapter; may be empty
}

// deskOverview serves the Overview.
type deskOverview struct {
	board          Board
	moderation     *moderation.Service
	registry       *people.Service
	status         func(context.Context) board.Status // describes this node
	players        func() int                         // for Overview.PlayersPerAddress
	guestURL       func(*http.Request) string         // for Overview.URL
	guestAddresses func(*http.Request) []GuestAddress // for Overview.Addresses
}

// Routes returns the route of the overview.
func (h *deskOverview) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/{$}", Role: route.Moderator, Handle: h.getOverview},
	}
}

// getOverview also answers while the store is down, because that is when hosts need the warnings.
// It leaves out what it cannot read.
func (h *deskOverview) getOverview(w http.ResponseWriter, r *http.Request) error {
	ctx, cancel := context.WithTimeout(r.Context(), staff.LookupTimeout)
	defer cancel()
	status := h.status(ctx)
	overview := Overview{
		Role:     h.registry.Roles.Of(route.CallerOf(r).User),
		URL:      h.guestURL(r),
		People:   status.Online,
		Settings: h.board.Settings(),
		Access:   status.Access,
		Ready:    status.Readiness.Ready,
		Reasons:  status.Readiness.Reasons,
		Warnings: status.Warnings,
		Backup:   status.Backup,
	}
	// The desk has its own words and a button for this warning. Other nodes report it only as a sentence.
	overview.Warnings = slices.DeleteFunc(overview.Warnings, func(warning string) bool {
		return strings.Contains(warning, limit.PlayersAdvice)
	})
	overview.TilesWait = len(overview.Warnings) < len(status.Warnings)
	overview.PlayersPerAddress = h.players()
	if overview.Role == board.RoleHost {
		overview.Addresses = h.guestAddresses(r)
	}
	for _, report := range h.registry.Reports.List() {
		if report.State == board.ReportOpen {
			overview.OpenReports++
		}
	}
	if overview.Settings.Frozen {
		overview.FrozenBy, overview.FrozenWhy = h.moderation.FrozenBy(ctx, overview.Settings.Version)
	}
	overview.JobsRunning = h.moderation.Running(ctx)
	staff.ReplaceIDs(ctx, h.registry.Directory, func(n naming.Namer) {
		n.Settings(&overview.Settings)
		n.By(&overview.FrozenBy)
	})
	return httpjson.Write(w, http.StatusOK, overview)
}
