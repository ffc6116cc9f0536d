package transport

import (
	"context"
	"log/slog"
	"net"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/moderation"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/people/groups"
	"github.com/placed-board/placed/people/networks"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/admin/operate"
	"github.com/placed-board/placed/transport/live"
	"github.com/placed-board/placed/transport/stream"
	"github.com/placed-board/placed/transport/ws"
)

// Placer handles placements over HTTP, and knows the turns and cooldowns of users.
type Placer interface {
	// PlaceWithCallback waits for the verdict: accepted or refused.
	// It returns "charged" if a recorded placement takes over a second to reach the board, and "unknown" if ctx ends first.
	PlaceWithCallback(ctx context.Context, r board.PlaceRequest, onTurn ws.OnTurn) board.PlaceOutcome
	// UserStatus returns a user's turn and remaining cooldown.
	UserStatus(ctx context.Context, user board.UserID) (board.UserStatus, error)
}

// BoardReader answers questions about the board. Only Tile reads the store.
type BoardReader interface {
	live.Feed
	live.Peers
	// BoardBody returns the encoded board (wire.BoardBody) and its tick, the number of its newest frame. The body is nil until the
	// board is loaded. Nobody changes the bytes after they were returned; a changed board comes in another slice.
	BoardBody() (body []byte, tick uint64)
	// Loaded reports whether the board is loaded, without the cost of encoding it.
	Loaded() bool
	// ChunkImage returns a packed image of one chunk; ok is false while the board is not loaded and for chunks outside it.
	ChunkImage(c board.ChunkID) (sequence uint64, width board.Width, image []byte, ok bool)
	// EachChunk visits the painted chunks that overlap a valid rectangle. The caller may keep and change their tiles.
	EachChunk(ctx context.Context, area board.Rect, visit func(board.PastChunk)) error
	// FrameNumber grows when the board changes.
	FrameNumber() uint64
	// Tile tells who placed a tile and when.
	Tile(ctx context.Context, p board.Point) (board.TileDetails, error)
	// Settings returns the newest settings that the node knows.
	Settings() board.SettingsRecord
	// Epoch returns the board's epoch.
	Epoch() uint64
	// Online returns the number of people online.
	Online() int
	// Readiness tells whether the node serves placements, and if not why.
	Readiness() board.Readiness
}

// Deps are the dependencies of a Server. Drain, Exporter, Rankings, Certificates and LegacyAPI are optional.
type Deps struct {
	Sessions    ws.Sessions
	Placer      Placer
	Board       BoardReader
	Admin       admin.Operations
	ClusterInfo operate.ClusterInfo
	// AddDelays fills in the waiting times and refusals of regions; nil leaves them out.
	AddDelays   func(context.Context, []board.RegionReport)
	Drain       func() // asks the process to drain and exit; must not block; nil refuses drain requests
	History     History
	Events      stream.Journal
	Past        Past
	Rankings    Rankings
	Archive     Archive
	Names       *people.Service
	Networks    *networks.Service
	Groups      *groups.Service
	Moderation  *moderation.Service
	Maintenance operate.Maintenance
	Exporter    operate.Exporter
	Workers     *worker.Group // runs the background work of the node, and knows its warnings
	Log         *slog.Logger
	Metrics     *prometheus.Registry
	// Listen opens the listener for an address of the Config; nil listens on TCP.
	Listen func(address string) (net.Listener, error)
	// Certificates replaces Config.CertFile and Config.KeyFile.
	Certificates Certificates
	// Warnings returns what the status shows besides the warnings of the server itself; nil for none.
	Warnings func() []string
	// OtherWarnings returns the warnings of the other nodes, apart from those in own; nil for none.
	OtherWarnings func(own []string) []string
	// Backup returns the state of the board's continuous backup, or nil if it has none. It is optional.
	Backup func() *board.BackupStatus
	// ParsePalette reads the colours in a file that a host has sent; nil refuses such files.
	ParsePalette func(file []byte) ([]board.PaletteEntry, error)
	// LegacyAPI builds the 2017 API; nil for none.
	LegacyAPI func(host *LegacyHost) (LegacyAPI, error)
}
