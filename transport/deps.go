package transport

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
	"github.com/placed-board/placed/internal/traffic"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/groups"
	"github.com/placed-board/placed/services/people/networks"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/admin/operate"
	"github.com/placed-board/placed/transport/atlas"
	"github.com/placed-board/placed/transport/auth/captcha"
	"github.com/placed-board/placed/transport/eventstream"
	"github.com/placed-board/placed/transport/fullboard"
	"github.com/placed-board/placed/transport/internal/certificate"
	"github.com/placed-board/placed/transport/pastboard"
	"github.com/placed-board/placed/transport/placementlog"
	"github.com/placed-board/placed/transport/placing"
	"github.com/placed-board/placed/transport/polling"
	"github.com/placed-board/placed/transport/rankings"
	"github.com/placed-board/placed/transport/ws"
)

// BoardReader answers questions about the current board. Only Tile reads the store.
type BoardReader interface {
	polling.Feed
	polling.Peers
	fullboard.Feed
	fullboard.Chunks
	fullboard.Tiles
	// Settings returns the newest settings that the node knows.
	Settings() board.SettingsRecord
	// Online returns the number of people online.
	Online() int
	// Readiness tells whether the node serves placements, and if not why.
	Readiness() board.Readiness
	// Outage reports whether painting is interrupted, because no node can save placements.
	Outage() bool
	// Duties returns what the node may do now.
	Duties() duty.Set
	// AwaitCurrent waits until the node has the duties, and the newest settings that it has heard of, or returns false.
	AwaitCurrent(ctx context.Context, needed duty.Set) bool
	// SetAccessCheck sets the function that closes the websockets of those who may no longer see the board.
	SetAccessCheck(check func())
	// SetDemand sets the function that says whether a balancer uses this node, and whether the node is full.
	SetDemand(read func() duty.Demand)
}

// Archive has the finished events and their atlases (package services/archive/site).
type Archive interface {
	atlas.Source
	pastboard.Events
}

// Certificates supplies a certificate that the node gets by itself (package domain).
type Certificates interface {
	certificate.Manager
	// AnswerChallenge answers a request of the certificate authority, and reports whether r is one.
	AnswerChallenge(w http.ResponseWriter, r *http.Request) bool
	// Warning says what the operator must look at, or "" for nothing.
	Warning() string
}

// Deps are the dependencies of a Server.
type Deps struct {
	// The actors.
	Sessions    ws.Sessions
	Placer      placing.Placer
	Board       BoardReader
	Admin       admin.Operations
	ClusterInfo operate.ClusterInfo

	// What reads the journals.
	History placementlog.Source
	Events  eventstream.Journal // of the event stream; finished events are in Archive
	Past    pastboard.Source
	Archive Archive

	// The services.
	Names       *people.Service // names, links, roles and reports
	Networks    *networks.Service
	Captchas    captcha.UsedTokens // the captcha tokens that were used already
	Groups      *groups.Service
	Moderation  *moderation.Service
	Maintenance operate.Maintenance

	Workers *worker.Group // runs the background work of the node, and knows its warnings
	Log     *slog.Logger
	Metrics *prometheus.Registry

	// The fields below are optional.

	Rankings rankings.Source
	Exporter operate.Exporter
	// CatchUp reads what other nodes have changed, and returns the context to continue with (app.Services.CatchUp).
	CatchUp func(context.Context) context.Context
	// CheckStore returns an error if the node knows that it cannot store a change now. It must not block.
	CheckStore func() error
	// StoreDown reports whether no node can use the store. It must not block.
	StoreDown func() bool
	// Certificates replaces Config.CertFile and Config.KeyFile.
	Certificates Certificates
	// Listen opens the listener for an address of the Config. Without it, the server listens on TCP.
	Listen func(address string) (net.Listener, error)
	// ProcessorTime is the clock by which costly requests are charged. Without it, the server uses cputime.Used.
	ProcessorTime func() time.Duration
	// Drain asks the process to drain and exit, and must not block. Without it, requests to drain are refused.
	Drain func()
	// DrainMember asks any member of the cluster to drain and exit. Without it, the operators' page cannot drain.
	DrainMember func(ctx context.Context, address string) error
	// ShedSessions makes any member ask some of its sessions to reconnect. Without it, balancing moves only regions.
	ShedSessions func(ctx context.Context, address string, count int) error
	// Upgrade returns the board's format, and why it is not the newest.
	Upgrade func() board.UpgradeReport
	// Traffic returns the last minutes of all nodes' answers to placements, oldest first.
	Traffic func() []traffic.Sample
	// ConnectedElsewhere reports whether a user has a session on another node.
	ConnectedElsewhere func(context.Context, board.UserID) bool
	// AddDelays fills in the waiting times and refusals of regions.
	AddDelays func(context.Context, []board.RegionReport)
	// Warnings returns this node's warnings, apart from those of the server itself.
	Warnings func() []string
	// OtherWarnings returns the warnings of the other nodes, apart from those in own.
	OtherWarnings func(own []string) []string
	// LocalFaults returns the faults that only this node may see, apart from those that the server itself finds.
	LocalFaults func() []board.Fault
	// OtherFaults returns the local faults of the other nodes.
	OtherFaults func() []board.Fault
	// Replicas returns how many replicas Cassandra keeps of the board, or 0 if that is unknown.
	Replicas func() int
	// Backup returns the state of the board's continuous backup, or nil if it has none.
	Backup func() *board.BackupStatus
	// ParsePalette reads the colours in a file that a host has sent. Without it, such files are refused.
	ParsePalette func(file []byte) ([]board.PaletteEntry, error)
	// API2017 builds the API of 2017.
	API2017 func(host *Host2017) (API2017, error)
}

// complete reports whether the dependencies that every server needs are set.
func (d *Deps) complete() bool {
	return d.Sessions != nil && d.Placer != nil && d.Board != nil && d.Admin != nil &&
		d.History != nil && d.Past != nil && d.Archive != nil && d.Events != nil &&
		d.ClusterInfo != nil && d.Names != nil && d.Networks != nil && d.Groups != nil &&
		d.Maintenance != nil && d.Moderation != nil && d.Workers != nil && d.Log != nil &&
		d.Metrics != nil && d.Captchas != nil && d.Upgrade != nil
}
