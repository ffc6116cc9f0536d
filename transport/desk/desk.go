package desk

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
)

// Timeouts of the routes that may take longer than Deps.Timeout.
const (
	searchTimeout   = 30 * time.Second // reading the history of a rectangle, or all users
	downloadTimeout = time.Hour
)

// Board reads the current board.
type Board interface {
	Settings() board.SettingsRecord
	Tile(ctx context.Context, p board.Point) (board.TileDetails, error)
}

// History reads the placements of a tile, newest first.
type History interface {
	TileHistory(ctx context.Context, p board.Point, from board.HistoryCursor, limit int) ([]board.HistoryItem, board.HistoryCursor, error)
}

// Users knows who is banned.
type Users interface {
	UserStatus(ctx context.Context, user board.UserID) (board.UserStatus, error)
}

// Audit reads what moderators and operators have done to the board.
type Audit interface {
	SettingsHistory(ctx context.Context) ([]board.SettingsRecord, error)
	Jobs(ctx context.Context) ([]board.Job, error)
	Bans(ctx context.Context) ([]board.Ban, error)
}

// Records keeps players' reports, and the parts of the log that Audit lacks.
type Records interface {
	// AddReport stores a report. A refusal is a *board.ReportRateError or wraps board.ErrRefused.
	AddReport(ctx context.Context, report board.Report) error
	// Reports returns the open reports and then the latest handled ones, each newest first.
	Reports() []board.Report
	// Actions returns the latest changes of invites, roles and the room code, oldest first.
	Actions() []board.Action
	// RecordedBans returns the latest bans made or lifted at the desk, oldest first.
	RecordedBans() []board.Ban
}

// Deps are the dependencies of a Desk.
type Deps struct {
	Admin    *admin.API
	Auth     *auth.Authenticator
	Clients  *limit.Clients
	Problems *problem.Writer
	Board    Board
	History  History
	Users    Users
	Audit    Audit
	Records  Records

	Status   func(context.Context) board.Status
	GuestURL func(*http.Request) string // the page's address for other people

	// Timeout bounds an ordinary request. A write that takes longer is answered with "outcome_unknown".
	Timeout time.Duration
}

// Desk holds the handlers. It is safe for concurrent use.
type Desk struct {
	deps     Deps
	problems *problem.Writer
	origins  http.CrossOriginProtection // trusts no other origin, not even those that may place tiles
	freeze   atomic.Pointer[freeze]     // the latest result of frozenBy
}

// New returns the desk of a node.
func New(deps Deps) *Desk { return &Desk{deps: deps, problems: deps.Problems} }

// Routes returns the handlers by pattern of http.ServeMux.
func (d *Desk) Routes() map[string]http.HandlerFunc {
	const moderator, host = board.RoleModerator, board.RoleHost
	short := d.deps.Timeout
	routes := map[string]http.HandlerFunc{
		"POST /api/v1/reports": d.postReport,
		"GET /api/v1/desk/{$}": d.gate(moderator, short, d.getOverview),
		"GET /api/v1/desk/log": d.gate(moderator, searchTimeout, d.getLog),
	}
	handlers := d.deps.Admin.Routes()
	for _, route := range []struct {
		method, path string
		role         board.Role
		timeout      time.Duration
	}{
		{"GET", "/painters", moderator, searchTimeout},
		{"POST", "/rollback", moderator, searchTimeout},
		{"GET", "/jobs", moderator, short},
		{"GET", "/bans", moderator, searchTimeout},
		{"POST", "/bans", moderator, short},
		{"DELETE", "/bans/{user}", moderator, short},
		{"GET", "/reports", moderator, short},
		{"POST", "/reports/{id}", moderator, short},
		{"GET", "/settings", moderator, short},
		{"PUT", "/settings", moderator, short}, // the handler checks each field against the role
		{"GET", "/invites", host, short},
		{"POST", "/invites", host, short},
		{"POST", "/invites/revoke", host, short},
		{"GET", "/moderators", host, short},
		{"POST", "/moderators", host, short},
		{"GET", "/room", host, short},
		{"POST", "/room", host, short},
		{"GET", "/export", host, downloadTimeout},
		{"POST", "/backup", host, downloadTimeout},
	} {
		handler := handlers[route.method+" /admin/v1"+route.path]
		routes[route.method+" /api/v1/desk"+route.path] = d.gate(route.role, route.timeout, handler)
	}
	return routes
}
