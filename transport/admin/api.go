package admin

import (
	"context"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/moderation"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/people/groups"
	"github.com/placed-board/placed/transport/attachment"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Operations carries out the requests that need the actors or the store.
type Operations interface {
	moderation.Settings
	Users
	Jobs
	Verifier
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
	Events      Events
	Players     Players
	ClusterInfo ClusterInfo
	AddDelays   func(context.Context, []board.RegionReport) // may be nil
	Maintenance Maintenance
	Exporter    Exporter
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

// API holds the handlers. It is safe for concurrent use.
type API struct {
	deps Deps
	log  *slog.Logger

	exporting sync.Mutex    // held while an export runs; a second one is refused
	verifying sync.Mutex    // the same for verify
	decoding  sync.Mutex    // held while a picture is read, to bound the memory; a stamp is refused, and a logo waits
	searches  chan struct{} // a semaphore of size searchesMax
	followUp  sync.Mutex    // held by a search that follows a removal

	origins http.CrossOriginProtection // of the desk. It trusts no other origin, not even those that may place tiles
}

// New returns the API of a node.
func New(deps Deps) *API {
	return &API{deps: deps, log: deps.Log, searches: make(chan struct{}, searchesMax)}
}

// Routes returns the routes of operators, without the prefix /admin/v1.
func (a *API) Routes() []route.Route {
	return slices.Concat(
		a.settingsRoutes(), a.uploadRoutes(), a.eventRoutes(), a.banRoutes(), a.jobRoutes(), a.removalRoutes(), a.painterRoutes(), a.reportRoutes(), a.groupRoutes(),
		a.peopleRoutes(), a.inviteRoutes(), a.roleRoutes(), a.roomRoutes(), a.clusterRoutes(), a.exportRoutes(), a.maintenanceRoutes(), a.verifyRoutes(),
	)
}
