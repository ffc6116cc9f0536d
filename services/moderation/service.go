// Package moderation carries out what moderators, hosts and operators decide: bans, rollbacks, removals, their undos, and
// the end of an event. It also keeps reports up to date, and builds the moderators' log. It knows nothing of HTTP.
//
// The desk and placed ctl call the same methods. The caller checks roles and texts first, and turns names into user IDs.
// A method named Plan... is a dry run, and stores nothing. The error of a refusal wraps board.ErrRefused.
//
// Begin with Service.Ban in bans.go. Then follow a removal: removals.go stores it, and bulk.go carries it out.
// pictures.go shows who has painted what at a reported spot.
package moderation

import (
	"fmt"
	"log/slog"
	"sync/atomic"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/groups"
)

// Operator is what moderation needs of the actors. actors.Operator describes the methods.
type Operator interface {
	Bans
	Jobs
	BulkJobs
	Settings
	Painters
	Changes
}

// Config holds the dependencies of a Service. All are required.
type Config struct {
	People   *people.Service
	Operator Operator
	Board    Board
	Tiles    TileHistories
	Networks Networks
	Groups   *groups.Service
	Settings func() board.SettingsRecord // the newest settings that the node knows
	Log      *slog.Logger
}

// Service moderates one board on one node. It is safe for concurrent use.
type Service struct {
	cfg Config

	bulkStored chan struct{}          // capacity 1: wakes the worker
	bulkDue    atomic.Bool            // the next round finishes all bulk actions, not only abandoned ones
	reportsDue atomic.Bool            // the next round updates the reports
	started    atomic.Bool            // the first round has begun
	freeze     atomic.Pointer[freeze] // the latest result of FrozenBy
	arrivals   arrivals
}

// New returns a Service, and starts no goroutine. Removals and their undos take effect only while its Worker runs.
func New(cfg Config) *Service {
	s := &Service{cfg: cfg, bulkStored: make(chan struct{}, 1)}
	s.bulkDue.Store(true) // this node may have stopped in the middle of an action
	return s
}

// refusef returns a refusal with a text for the staff.
func refusef(format string, a ...any) error {
	return fmt.Errorf("%w: %s", board.ErrRefused, fmt.Sprintf(format, a...))
}

// Distinct returns a list without repetitions, in the same order.
func Distinct[T comparable](list []T) []T {
	var out []T
	seen := map[T]bool{}
	for _, v := range list {
		if !seen[v] {
			out, seen[v] = append(out, v), true
		}
	}
	return out
}
