package migrate

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

const (
	// lookEvery is how often a node looks for older nodes while a migration waits.
	lookEvery = time.Second
	// startWatch is how long a starting node looks for older nodes on Cassandra before it migrates the board.
	// A running node writes to the roster, and tries to join its missing peers, at least twice in that time.
	startWatch = 5 * time.Second
	// goneAfter is how long no node of the previous release must have been seen. Until then it may only be restarting.
	goneAfter = time.Minute
)

// UpgradeAdvice tells an operator what to do about nodes that are older than PreviousRelease.
const UpgradeAdvice = "Stop all nodes of that release, and then start the new ones. " +
	"To upgrade without a pause, first upgrade the nodes one by one to " + PreviousRelease

// ErrOlderNode means that a node which is older than PreviousRelease uses the board.
var ErrOlderNode = errors.New("a node of an older release uses the board")

// Config is what Start needs.
type Config struct {
	Store store.Store // has a board
	// Roster is the store's roster, or nil if it has none.
	Roster store.Roster
	// Gossiped returns the members of the cluster, and the nodes that it has refused as too old. It is nil without gossip.
	Gossiped func() []Node
	Log      *slog.Logger
}

// Upgrade is one node's knowledge of the board's format. It is safe for concurrent use.
type Upgrade struct {
	log *slog.Logger

	// Only Start and the worker use these three.
	record      record
	finder      nodeFinder
	olderSeenAt time.Time // when a node of the previous release was last seen, or else when this node started

	mu     sync.Mutex // guards the fields below
	format int
	older  []Node // the nodes that keep the format from rising
}

// Start migrates a board before a node serves it. A new board gets the newest format, and so does a board that no
// other node can use. Any other board gets the format Previous, and the Worker does the rest.
// The error wraps ErrOlderNode if an older node would be locked out. Start has then changed nothing.
func Start(ctx context.Context, cfg Config) (*Upgrade, error) {
	u := &Upgrade{
		log:         cfg.Log,
		record:      record{store: cfg.Store},
		finder:      nodeFinder{gossiped: cfg.Gossiped, roster: cfg.Roster},
		olderSeenAt: time.Now(),
	}
	// A new board gets its settings after its format. Reading in the other order could mistake it for an old board.
	settings, err := cfg.Store.Head(ctx, store.Settings())
	if err != nil {
		return nil, fmt.Errorf("read the board's settings: %w", err)
	}
	if err := u.record.catchUp(ctx); err != nil {
		return nil, err
	}
	isNew := settings.Version == 0
	if isNew {
		err = u.record.migrateTo(ctx, Newest())
	} else {
		err = u.migrateAtStart(ctx)
	}
	if err != nil {
		return nil, err
	}
	u.format = u.record.format
	return u, nil
}

// migrateAtStart migrates an existing board as far as the other nodes allow.
func (u *Upgrade) migrateAtStart(ctx context.Context) error {
	isAlone := u.finder.gossiped == nil && u.finder.roster == nil
	if isAlone {
		return u.migrateTo(ctx, Newest())
	}
	if u.record.format < Previous {
		if err := u.refuseOlderNodes(ctx); err != nil {
			return err
		}
	}
	return u.migrateTo(ctx, Previous)
}

// refuseOlderNodes fails if a node runs that does not know the format Previous.
func (u *Upgrade) refuseOlderNodes(ctx context.Context) error {
	deadline := time.Now().Add(startWatch)
	for {
		older, err := u.finder.olderThan(ctx, Previous)
		if err != nil {
			return err
		}
		if len(older) > 0 {
			return fmt.Errorf("%w: %s. %s", ErrOlderNode, describe(older), UpgradeAdvice)
		}
		if u.finder.roster == nil || time.Now().After(deadline) {
			return nil
		}
		if !worker.Sleep(ctx, lookEvery) {
			return ctx.Err()
		}
	}
}

// migrateTo runs the steps up to a format, and tells the operator.
func (u *Upgrade) migrateTo(ctx context.Context, format int) error {
	before := u.record.format
	if err := u.record.migrateTo(ctx, format); err != nil {
		return err
	}
	if u.record.format > before {
		u.log.Info("the board has a newer format now", "from", before, "to", u.record.format)
	}
	return nil
}

// Worker returns the work of finishing the migration once the last node of the previous release has gone.
// Only the node for which runsSteps is true migrates, and the others follow. In the newest format, it reads nothing.
func (u *Upgrade) Worker(runsSteps func() bool) worker.Worker {
	return worker.Worker{
		Name:   "upgrade",
		Outage: "cannot bring the board into the newest format",
		Every:  lookEvery,
		Round:  func(ctx context.Context) error { return u.round(ctx, runsSteps()) },
	}
}

func (u *Upgrade) round(ctx context.Context, runsSteps bool) error {
	if u.Report().Level == Newest() { // the record may be further, after a round that has failed
		return nil
	}
	older, err := u.finder.olderThan(ctx, Newest())
	if err != nil || len(older) > 0 { // a store that does not answer may hide such a node
		u.olderSeenAt = time.Now()
	}
	if err != nil {
		return err
	}
	if err := u.record.catchUp(ctx); err != nil {
		return err
	}
	if runsSteps && time.Since(u.olderSeenAt) >= goneAfter {
		if err := u.migrateTo(ctx, Newest()); err != nil {
			return err
		}
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	u.format, u.older = u.record.format, older
	return nil
}

// Require returns an error that wraps board.ErrUpgrading if the board does not have a format yet.
// Call it before storing anything that the previous release would misread. Players may see the error.
func (u *Upgrade) Require(format int) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.format < format {
		return fmt.Errorf("%w: this needs the board's format %d, which %w. Try again later",
			board.ErrRefused, format, board.ErrUpgrading)
	}
	return nil
}

// Report returns the board's format, and why it is not the newest.
func (u *Upgrade) Report() board.UpgradeReport {
	u.mu.Lock()
	defer u.mu.Unlock()
	report := board.UpgradeReport{Level: u.format}
	switch {
	case u.format == Newest():
	case len(u.older) > 0:
		report.Reason = fmt.Sprintf("format %d waits until you upgrade or stop %s", Newest(), describe(u.older))
	default:
		report.Reason = fmt.Sprintf("format %d follows when no older node has appeared for a minute", Newest())
	}
	return report
}
