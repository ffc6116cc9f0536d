package history

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

const (
	// settledAfterMs is how long a shard must be idle before it is assumed to have no older commit in flight.
	settledAfterMs = 600_000
	// checkpointInterval is how often Run reads new commits.
	checkpointInterval = time.Minute
)

// Store is the part of a store that Past needs. Past writes only checkpoints.
type Store interface {
	Reader
	store.CommitWriter
	Health(ctx context.Context) store.Health
}

// Past reconstructs past boards and heat maps from the journals. It is safe for concurrent use.
type Past struct {
	store    Store
	settings func(context.Context) ([]board.SettingsRecord, error)
	now      func() time.Time
	step     int // placements between two checkpoints
	rules    *RuleCache

	scopesMu sync.Mutex      // guards the two fields below
	scopes   []scope         // of all jobs that the node has seen; it only grows
	scoped   map[uint64]bool // the numbers of those jobs

	mu        sync.Mutex // guards timelines
	timelines map[board.BlockID]*timeline

	heatMu  sync.Mutex    // guards windows
	windows []*heatWindow // the most recently used one last
}

// NewPast returns the past of the board in a store. settings returns every version of the settings, ascending.
func NewPast(st Store, settings func(context.Context) ([]board.SettingsRecord, error)) *Past {
	return &Past{
		store: st, settings: settings, now: time.Now, step: checkpointStep, rules: NewRuleCache(st),
		scoped: map[uint64]bool{}, timelines: map[board.BlockID]*timeline{},
	}
}

// Worker returns the work of keeping the checkpoints current, so that no request has to read a long journal.
// On a board that is sent whole, it does the same for the last hour's heat map. A larger board has no view that everybody asks for.
func (p *Past) Worker() worker.Worker {
	return worker.Worker{
		Name: "checkpoints", Outage: "past boards and the heat map are not prepared, so they load slowly",
		Delay: checkpointInterval, Every: checkpointInterval, Round: p.catchUp,
	}
}

func (p *Past) catchUp(ctx context.Context) error {
	now := p.now()
	settings, err := p.SettingsAt(ctx, now.UnixMilli())
	if err != nil {
		return err
	}
	if _, err := p.BoardAt(ctx, now.UnixMilli(), settings.Bounds(), func(board.PastChunk) {}); err != nil || !settings.Whole() {
		return err
	}
	_, err = p.Heat(ctx, now.Add(-time.Hour).UnixMilli(), now.UnixMilli(), settings.Bounds(), 1)
	return err
}

// Span returns the time range of the current event (see Rule.EventTimes); ok is false if it has no placements.
func (p *Past) Span(ctx context.Context) (firstMs, lastMs int64, ok bool, err error) {
	rule, err := p.rules.Current(ctx)
	if err != nil {
		return 0, 0, false, err
	}
	return rule.EventTimes(ctx, p.store)
}

// RuleVersion returns the Version of the current rule. An error wraps board.ErrRollbacksUnknown.
func (p *Past) RuleVersion(ctx context.Context) (int, error) {
	rule, err := p.rules.Current(ctx)
	if err != nil {
		return 0, err
	}
	return rule.Version(), nil
}

// BoardAt visits the public board at a time in Unix milliseconds: the painted chunks of the blocks that overlap a valid rectangle. Each tile
// shows its last public placement, in journal order, with that timestamp or an earlier one. The caller may keep and change the tiles.
// settled reports that the board is final: no placement of that time can still arrive.
//
// Cost: in each block it reads the new commits, one checkpoint, and about a thousand placements. The first call after a job or a restart
// also replays the journals from the earliest placement that the new jobs may hide.
func (p *Past) BoardAt(ctx context.Context, atMs int64, area board.Rect, visit func(board.PastChunk)) (settled bool, _ error) {
	rule, err := p.currentRule(ctx)
	if err != nil {
		return false, fmt.Errorf("history: board at %d: %w", atMs, err)
	}
	return p.boardAt(ctx, atMs, area, visit, func(t *timeline) (blockChunks, error) { return t.publicAt(ctx, rule, atMs) })
}

// UnfilteredBoardAt is like BoardAt, but visits the board as it really was, for the staff.
func (p *Past) UnfilteredBoardAt(ctx context.Context, atMs int64, area board.Rect, visit func(board.PastChunk)) (settled bool, _ error) {
	return p.boardAt(ctx, atMs, area, visit, func(t *timeline) (blockChunks, error) { return t.at(ctx, atMs) })
}

// boardAt visits what read returns for each block of an area. It holds one block at a time.
func (p *Past) boardAt(ctx context.Context, atMs int64, area board.Rect, visit func(board.PastChunk), read func(*timeline) (blockChunks, error)) (bool, error) {
	settled, err := p.settled(ctx, atMs) // before reading the journals, so that they contain all that is settled
	if err != nil {
		return false, fmt.Errorf("history: board at %d: %w", atMs, err)
	}
	blocks, err := blocksOf(ctx, p.store, area)
	if err != nil {
		return false, err
	}
	for _, b := range blocks {
		chunks, err := p.readTimeline(b, read)
		if err != nil {
			return false, fmt.Errorf("history: board at %d: %w", atMs, err)
		}
		for _, c := range chunks {
			if c != nil {
				visit(*c)
			}
		}
	}
	return settled, nil
}

func (p *Past) readTimeline(b board.BlockID, read func(*timeline) (blockChunks, error)) (blockChunks, error) {
	t := p.timeline(b)
	t.mu.Lock()
	defer t.mu.Unlock()
	return read(t)
}

func (p *Past) timeline(b board.BlockID) *timeline {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.timelines[b] == nil {
		p.timelines[b] = newTimeline(p.store, b, p.step)
	}
	return p.timelines[b]
}

// SettingsAt returns the settings that were active at a time.
func (p *Past) SettingsAt(ctx context.Context, atMs int64) (board.Settings, error) {
	records, err := p.settings(ctx)
	if err != nil {
		return board.Settings{}, fmt.Errorf("history: read the settings: %w", err)
	}
	if len(records) == 0 {
		return board.Settings{}, fmt.Errorf("history: read the settings: no version: %w", store.ErrNotFound)
	}
	return SettingsAt(records, atMs), nil
}

// SettingsAt returns the settings that were active at a time in Unix milliseconds, or the first ones for an earlier
// time. records must hold all versions in order, and at least one.
func SettingsAt(records []board.SettingsRecord, atMs int64) board.Settings {
	found := &records[0]
	for i := range records {
		if records[i].AtMs <= atMs {
			found = &records[i]
		}
	}
	return found.Settings
}

// settled reports whether every placement up to atMs is on the board. No outbox may hold one. Also, each shard
// must have committed after atMs, unless atMs is more than settledAfterMs ago.
func (p *Past) settled(ctx context.Context, atMs int64) (bool, error) {
	longAgo := atMs < p.now().UnixMilli()-settledAfterMs
	for shard := range board.Shards {
		head, err := p.store.Head(ctx, store.Shard(shard))
		if err != nil {
			return false, err
		}
		state, err := store.DecodeShardState(shard, head.State)
		if err != nil {
			return false, fmt.Errorf("%v: %w", store.Shard(shard), err)
		}
		if state.LastAtMs <= atMs && !longAgo {
			return false, nil
		}
		for i := range state.Outbox {
			if state.Outbox[i].AtMs <= atMs {
				return false, nil
			}
		}
	}
	return true, nil
}
