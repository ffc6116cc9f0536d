package admin

import (
	"context"
	"log/slog"
	"net/http"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/moderation"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/people/groups"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/admin/moderate"
	"github.com/placed-board/placed/transport/admin/operate"
	"github.com/placed-board/placed/transport/admin/roster"
	"github.com/placed-board/placed/transport/admin/setup"
	"github.com/placed-board/placed/transport/attachment"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Operations carries out the requests that need the actors or the store.
type Operations interface {
	moderation.Settings
	staff.Users
	moderate.JobRunner
	operate.Verifier
	attachment.Blobs
	// Status describes this node.
	Status(ctx context.Context) board.Status
}

// Board reads the current board.
type Board interface {
	Settings() board.SettingsRecord
	Epoch() uint64
	EachChunk(ctx context.Context, area board.Rect, visit func(board.PastChunk)) error
	Tile(ctx context.Context, p board.Point) (board.TileDetails, error)
}

// Deps are the dependencies of an API. Exporter and Drain are optional.
type Deps struct {
	Operations  Operations
	Registry    *people.Service
	Moderation  *moderation.Service
	Groups      *groups.Service
	Board       Board
	Events      setup.EventArchive
	Players     Players
	ClusterInfo operate.ClusterInfo
	AddDelays   func(context.Context, []board.RegionReport) // may be nil
	Maintenance operate.Maintenance
	Exporter    operate.Exporter
	Auth        *auth.Authenticator
	Clients     *limit.Clients
	Problems    *problem.Writer
	Log         *slog.Logger

	Status    func(context.Context) board.Status // Operations.Status, with the server's sessions and warnings
	Drain     func()                             // asks the process to drain and exit; must not block
	PublicURL func() string                      // the page's address, for links
	GuestURL  func(*http.Request) string         // the page's address for other people than the sender of a request

	GuestAddresses func(*http.Request) []GuestAddress // the alternatives to GuestURL

	Memory       memlimit.Limit // bounds logos and stamps
	Attachments  *attachment.Store
	ParsePalette func(file []byte) ([]board.PaletteEntry, error) // nil refuses palette files

	// DeskTimeout bounds an ordinary request at the desk. A write that takes longer is answered with "outcome_unknown".
	DeskTimeout time.Duration
	// WriteTimeout bounds each write of a streamed response.
	WriteTimeout time.Duration
}

// API holds the routes. It is safe for concurrent use.
type API struct {
	deps                            Deps
	routes, logRoutes, playerRoutes []route.Route

	origins http.CrossOriginProtection // of the desk. It trusts no other origin, not even those that may place tiles
}

// New returns the API of a node.
func New(deps Deps) *API {
	users := &staff.UserFinder{
		Registry:   deps.Registry,
		Operations: deps.Operations,
	}
	pictures := &staff.Pictures{
		Log:    deps.Log,
		Memory: deps.Memory,
	}
	a := &API{deps: deps}
	for _, handlers := range []interface{ Routes() []route.Route }{
		&setup.Settings{
			Registry:    deps.Registry,
			Moderation:  deps.Moderation,
			Auth:        deps.Auth,
			Attachments: deps.Attachments,
			Board:       deps.Board,
			Operations:  deps.Operations,
		},
		&setup.Uploads{
			Attachments:  deps.Attachments,
			Pictures:     pictures,
			ParsePalette: deps.ParsePalette,
		},
		&setup.Events{
			Registry:   deps.Registry,
			Moderation: deps.Moderation,
			Board:      deps.Board,
			Archive:    deps.Events,
		},
		&moderate.Bans{
			Registry:   deps.Registry,
			Moderation: deps.Moderation,
			Users:      users,
		},
		&moderate.Jobs{
			Registry:   deps.Registry,
			Moderation: deps.Moderation,
			Log:        deps.Log,
			Board:      deps.Board,
			Users:      users,
			Operations: deps.Operations,
		},
		&moderate.Stamps{
			Registry:   deps.Registry,
			Moderation: deps.Moderation,
			Board:      deps.Board,
			Pictures:   pictures,
			Operations: deps.Operations,
		},
		&moderate.Removals{
			Registry:   deps.Registry,
			Moderation: deps.Moderation,
			Board:      deps.Board,
			Users:      users,
			Operations: deps.Operations,
		},
		moderate.NewPainters(deps.Moderation, deps.Registry),
		&moderate.Reports{
			Registry: deps.Registry,
			Auth:     deps.Auth,
		},
		&moderate.Groups{
			Registry:   deps.Registry,
			Moderation: deps.Moderation,
			Groups:     deps.Groups,
			Users:      users,
		},
		&moderate.ModeratorUndo{
			Registry:   deps.Registry,
			Moderation: deps.Moderation,
			Board:      deps.Board,
			Users:      users,
		},
		&roster.People{
			Registry: deps.Registry,
			Auth:     deps.Auth,
			Log:      deps.Log,
			Users:    users,
		},
		&roster.Invites{
			Registry: deps.Registry,
			Auth:     deps.Auth,
			Log:      deps.Log,
			Users:    users,
		},
		&roster.Roles{
			Registry: deps.Registry,
			Auth:     deps.Auth,
			Log:      deps.Log,
		},
		&roster.Room{
			Registry:  deps.Registry,
			Auth:      deps.Auth,
			Log:       deps.Log,
			PublicURL: deps.PublicURL,
		},
		&operate.Cluster{
			Registry:    deps.Registry,
			Auth:        deps.Auth,
			Log:         deps.Log,
			ClusterInfo: deps.ClusterInfo,
			AddDelays:   deps.AddDelays,
			Status:      deps.Status,
			Drain:       deps.Drain,
		},
		&operate.Exports{
			Problems:     deps.Problems,
			Log:          deps.Log,
			Exporter:     deps.Exporter,
			WriteTimeout: deps.WriteTimeout,
		},
		&operate.Backups{
			Log:          deps.Log,
			Board:        deps.Board,
			Maintenance:  deps.Maintenance,
			WriteTimeout: deps.WriteTimeout,
		},
		&operate.Verification{
			Problems:     deps.Problems,
			Log:          deps.Log,
			WriteTimeout: deps.WriteTimeout,
			Operations:   deps.Operations,
		},
	} {
		a.routes = append(a.routes, handlers.Routes()...)
	}
	a.logRoutes = (&moderate.Log{
		Registry:   deps.Registry,
		Moderation: deps.Moderation,
	}).Routes()
	a.playerRoutes = (&moderate.Reporting{
		Registry:    deps.Registry,
		Groups:      deps.Groups,
		Auth:        deps.Auth,
		Clients:     deps.Clients,
		Board:       deps.Board,
		DeskTimeout: deps.DeskTimeout,
	}).Routes()
	return a
}

// Routes returns the routes of operators, without the prefix /admin/v1.
func (a *API) Routes() []route.Route { return slices.Clone(a.routes) }

// PlayerRoutes returns the routes by which players report a tile or a group.
func (a *API) PlayerRoutes() []route.Route { return a.playerRoutes }

// OperatorName returns the name that a request with the admin token gives for its operator, or a default.
func OperatorName(r *http.Request) string { return staff.OperatorName(r) }
