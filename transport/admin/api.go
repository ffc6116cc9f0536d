package admin

import (
	"context"
	"log/slog"
	"net/http"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/services/people"
	peoplegroups "github.com/placed-board/placed/services/people/groups"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/admin/moderate"
	"github.com/placed-board/placed/transport/admin/operate"
	"github.com/placed-board/placed/transport/admin/setup"
	"github.com/placed-board/placed/transport/attachment"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/blocklist"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Operations carries out the requests that need the actors or the store.
// Each embedded interface is the part that some handlers need.
type Operations interface {
	moderation.Settings
	staff.Users
	moderate.JobRunner
	moderate.StampPlanner
	moderate.Extent
	moderate.TimingSource
	operate.Verifier
	attachment.Blobs
	// Status describes this node.
	Status(ctx context.Context) board.Status
}

// Board reads the current board.
type Board interface {
	moderate.Board
	operate.Board
}

// Deps are the dependencies of an API.
type Deps struct {
	Operations  Operations
	Registry    *people.Service // knows names, links, roles and reports
	Moderation  *moderation.Service
	Groups      *peoplegroups.Service
	Board       Board
	Events      setup.EventArchive
	ClusterInfo operate.ClusterInfo
	Steering    *operate.Steering
	Maintenance operate.Maintenance
	Exporter    operate.Exporter  // optional
	Attachments *attachment.Store // keeps the rules, the links and the logo
	Blocklist   *blocklist.Filter
	Auth        *auth.Authenticator
	Problems    *problem.Writer // counts the failures of streamed answers
	Log         *slog.Logger

	// CatchUp is the desk's route.Mount.CatchUp.
	CatchUp func(*http.Request) context.Context
	// CheckStore is the desk's route.Mount.CheckStore. It is optional.
	CheckStore func() error
	// Status is Operations.Status with the server's sessions and warnings.
	Status func(context.Context) board.Status
	// ConnectedElsewhere reports whether a user has a session on another node. It is optional.
	ConnectedElsewhere func(context.Context, board.UserID) bool
	// AddDelays fills in the waiting times of regions. It is optional.
	AddDelays func(context.Context, []board.RegionReport)
	// Drain asks the process to drain and exit, and must not block. It is optional.
	Drain func()
	// Upgrade returns the board's format, and why it is not the newest.
	Upgrade func() board.UpgradeReport
	// ParsePalette reads the colours in a file. It is optional.
	ParsePalette func(file []byte) ([]board.PaletteEntry, error)

	// PublicURL returns the page's address, for links.
	PublicURL func() string
	// GuestURL returns the page's address that the sender of a request should give to guests.
	GuestURL func(*http.Request) string
	// GuestAddresses returns the page's address in each of the machine's networks. A host may prefer one to GuestURL.
	GuestAddresses func(*http.Request) []GuestAddress
	// PlayersPerAddress returns how many players one address counts as.
	PlayersPerAddress func() int

	// Memory bounds the size of logos and stamps.
	Memory memlimit.Limit
	// DeskTimeout bounds an ordinary request at the desk. A write that takes longer is answered with "outcome_unknown".
	DeskTimeout time.Duration
	// WriteTimeout bounds each write of a streamed response.
	WriteTimeout time.Duration
}

// API holds the routes of the staff. It is safe for concurrent use.
type API struct {
	operatorRoutes []route.Route // the desk serves most of them too
	deskOnlyRoutes []route.Route
	playerRoutes   []route.Route

	desk route.Mount
}

// New returns the API of a node.
func New(deps Deps) *API {
	users := &staff.UserFinder{Registry: deps.Registry, Users: deps.Operations, ConnectedElsewhere: deps.ConnectedElsewhere}
	pictures := &staff.PictureGate{Memory: deps.Memory, Log: deps.Log}
	guard := &deskGuard{identifier: deps.Auth.Identifier, registry: deps.Registry}
	return &API{
		operatorRoutes: slices.Concat(
			setupRoutes(&deps, pictures),
			moderateRoutes(&deps, users, pictures),
			rosterRoutes(&deps, users),
			operateRoutes(&deps),
		),
		deskOnlyRoutes: deskOnlyRoutes(&deps),
		playerRoutes:   playerRoutes(&deps),
		desk: route.Mount{
			Prefix: DeskPath, Identify: guard.identify, CatchUp: deps.CatchUp, Timeout: deps.DeskTimeout,
			CheckStore: deps.CheckStore,
		},
	}
}

// Routes returns the routes of operators, without the prefix /admin/v1.
func (a *API) Routes() []route.Route { return slices.Clone(a.operatorRoutes) }

// PlayerRoutes returns the routes by which players report a tile or a group.
func (a *API) PlayerRoutes() []route.Route { return slices.Clone(a.playerRoutes) }

// OperatorName returns the operator's name in a request with the admin token, or a default if it has no valid one.
func OperatorName(r *http.Request) string { return staff.OperatorName(r) }
