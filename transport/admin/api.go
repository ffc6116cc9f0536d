package admin

import (
	"context"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
)

// Operations carries out operators' requests.
type Operations interface {
	SettingsHistory(ctx context.Context) ([]board.SettingsRecord, error)
	// ChangeSettings stores next as the version after base. It returns board.ErrConflict if base is not the newest.
	ChangeSettings(ctx context.Context, base uint64, next board.Settings, by, why string) (board.SettingsRecord, error)
	// Ban bans a user, or lifts the ban with an UntilMs of 0. The time of the ban is the node's.
	Ban(ctx context.Context, ban board.Ban) error
	// Bans returns the newest ban of each user, lifted and ended ones included, the newest first.
	Bans(ctx context.Context) ([]board.Ban, error)
	// KnownUser reports whether the board has ever seen a user; FindUsers returns at most limit known ones that match.
	KnownUser(ctx context.Context, user board.UserID) (bool, error)
	FindUsers(ctx context.Context, match func(board.UserID) bool, limit int) ([]board.UserID, error)
	// Clear starts a job that sets a rectangle to colour 0. PlanClear is its dry run.
	Clear(ctx context.Context, rect board.Rect, by, why string) (board.Job, error)
	PlanClear(ctx context.Context, rect board.Rect, by, why string) (board.RollbackPlan, error)
	// Rollback starts a job that reverts placements (see board.Job). PlanRollback is its dry run.
	Rollback(ctx context.Context, j board.Job) (board.Job, error)
	PlanRollback(ctx context.Context, j board.Job) (board.RollbackPlan, error)
	// Painters returns who has painted in a rectangle since a time in Unix milliseconds.
	Painters(ctx context.Context, rect board.Rect, sinceMs int64) (board.Painters, error)
	Jobs(ctx context.Context) ([]board.Job, error)
	Status(ctx context.Context) board.Status
	// Verify replays all journals; progress is called now and then from one goroutine.
	Verify(ctx context.Context, progress func(done, total int)) (board.VerifyReport, error)
}

// Board returns the node's current view of the board, from memory.
type Board interface {
	Settings() board.SettingsRecord
	Epoch() uint64
}

// Deps are the dependencies of an API. Exporter and Drain are optional.
type Deps struct {
	Operations  Operations
	Board       Board
	ClusterInfo ClusterInfo
	Maintenance Maintenance
	Exporter    Exporter
	Invites     Invites
	Roles       Roles
	Moderation  Moderation
	Auth        *auth.Authenticator
	Problems    *problem.Writer
	Log         *slog.Logger

	Status    func(context.Context) board.Status // Operations.Status, with the server's sessions and warnings
	Drain     func()                             // asks the process to drain and exit; must not block
	PublicURL func() string                      // the page's address, for invite links

	// WriteTimeout bounds each write of a streamed response.
	WriteTimeout time.Duration
}

// API holds the handlers. It is safe for concurrent use.
type API struct {
	deps     Deps
	problems *problem.Writer
	log      *slog.Logger

	exporting sync.Mutex    // held while an export runs; a second one is refused
	verifying sync.Mutex    // the same for verify
	searches  chan struct{} // a semaphore of size searchesMax
}

// New returns the API of a node.
func New(deps Deps) *API {
	return &API{deps: deps, problems: deps.Problems, log: deps.Log, searches: make(chan struct{}, searchesMax)}
}

// Routes returns the handlers by pattern of http.ServeMux. They do not authenticate requests: the caller has to.
func (a *API) Routes() map[string]http.HandlerFunc {
	return map[string]http.HandlerFunc{
		"GET /admin/v1/settings":         a.getSettings,
		"GET /admin/v1/settings/history": a.getSettingsHistory,
		"PUT /admin/v1/settings":         a.putSettings,
		"GET /admin/v1/bans":             a.getBans,
		"POST /admin/v1/bans":            a.postBan,
		"DELETE /admin/v1/bans/{user}":   a.deleteBan,
		"POST /admin/v1/clear":           a.postClear,
		"POST /admin/v1/rollback":        a.postRollback,
		"GET /admin/v1/painters":         a.getPainters,
		"GET /admin/v1/reports":          a.getReports,
		"POST /admin/v1/reports/{id}":    a.settleReport,
		"GET /admin/v1/jobs":             a.getJobs,
		"GET /admin/v1/status":           a.getStatus,
		"GET /admin/v1/cluster":          a.getCluster,
		"POST /admin/v1/cluster/drain":   a.postDrain,
		"GET /admin/v1/regions":          a.getRegions,
		"GET /admin/v1/export":           a.getExport,
		"POST /admin/v1/invites":         a.withInvites(a.postInvites),
		"GET /admin/v1/invites":          a.withInvites(a.getInvites),
		"POST /admin/v1/invites/revoke":  a.withInvites(a.postRevoke),
		"GET /admin/v1/moderators":       a.getModerators,
		"POST /admin/v1/moderators":      a.postModerator,
		"GET /admin/v1/room":             a.getRoom,
		"POST /admin/v1/room":            a.postRoom,
		"POST /admin/v1/backup":          a.postBackup,
		"POST /admin/v1/reset":           a.postReset,
		"POST /admin/v1/verify":          a.postVerify,
	}
}
