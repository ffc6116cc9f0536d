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
	"github.com/placed-board/placed/transport/atlas"
	"github.com/placed-board/placed/transport/auth/captcha"
	"github.com/placed-board/placed/transport/histories"
	"github.com/placed-board/placed/transport/live"
	"github.com/placed-board/placed/transport/liveboard"
	"github.com/placed-board/placed/transport/past"
	"github.com/placed-board/placed/transport/placing"
	"github.com/placed-board/placed/transport/rankings"
	"github.com/placed-board/placed/transport/stream"
	"github.com/placed-board/placed/transport/ws"
)

// BoardReader answers questions about the current board. Only Tile reads the store.
type BoardReader interface {
	live.Feed
	live.Peers
	liveboard.Feed
	liveboard.Chunks
	liveboard.Tiles
	// Settings returns the newest settings that the node knows.
	Settings() board.SettingsRecord
	// Online returns the number of people online.
	Online() int
	// Readiness tells whether the node serves placements, and if not why.
	Readiness() board.Readiness
}

// Archive has the finished events and their atlases (package archive/site).
type Archive interface {
	atlas.Source
	past.Events
}

// Deps are the dependencies of a Server. Drain, Exporter, Rankings, Certificates and LegacyAPI are optional.
type Deps struct {
	Sessions    ws.Sessions
	Placer      placing.Placer
	Board       BoardReader
	Admin       admin.Operations
	ClusterInfo operate.ClusterInfo
	// AddDelays fills in the waiting times and refusals of regions; nil leaves them out.
	AddDelays   func(context.Context, []board.RegionReport)
	Drain       func() // asks the process to drain and exit; must not block; nil refuses drain requests
	History     histories.Source
	Events      stream.Journal
	Past        past.Source
	Rankings    rankings.Source
	Archive     Archive
	Names       *people.Service
	Networks    *networks.Service
	Captchas    captcha.UsedTokens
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
