// Package revive makes a board consistent again after its store has lost commits that it had acknowledged.
//
// Each partition is then still a valid, older state of itself. But other data refers to the lost commits:
//   - Snapshots, checkpoints and the event journal have lost placements. [Board] deletes them.
//   - Viewers and caches have lost placements, with sequence numbers that new ones will get. A new epoch resets them.
//   - Users' rows and later placements link to lost placements. histories.go closes those gaps.
//   - Blocks remember tickets of a shard's lost commits, and would ignore new ones. shards.go skips those versions.
//   - Shards and blocks wait for lost versions of the settings. Board repeats the newest settings in their place.
//
// The blocks' journals decide what has survived. Nothing here runs by itself, because a replica that is merely empty
// looks like lost commits (ADR 0053). Begin with [Board].
package revive

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Store is a store that can change what is otherwise permanent.
type Store interface {
	store.Store
	store.Roster
	// SetEpoch replaces the board's epoch.
	SetEpoch(ctx context.Context, epoch uint64) error
	// DeleteDerived deletes the snapshots, the checkpoints and the event journal.
	DeleteDerived(ctx context.Context) error
	// ReplaceEntry replaces the value of an entry that a journal has.
	ReplaceEntry(ctx context.Context, p store.Partition, entry store.JournalEntry) error
}

// ErrRunning means that a node uses the board. Nothing was changed.
var ErrRunning = errors.New("a node still uses the board")

// Report counts the losses that the remaining data refers to. A crash may have lost the references too.
// After an interruption, the report also lacks what the earlier run has mended.
type Report struct {
	Players  int    // how many players have lost placements
	Tiles    uint64 // how many accepted placements of players are gone
	Settings uint64 // how many versions of the settings are gone
}

// reviver holds the state of one call of Board.
type reviver struct {
	store  Store
	report Report

	users           map[board.UserID]*history
	shardVersions   [board.Shards]uint64 // the newest commit of each shard that a block knows of
	settingsVersion uint64               // the newest version of the settings that anything refers to
}

// Board revives a board that no node uses. It keeps every placement that is in a journal or on its way there, so a
// healthy board only gets a new epoch. After an error or a crash, call it again before any node starts.
//
// It reads all journals, twice if a history has a gap. It holds about 300 bytes for each user in memory.
func Board(ctx context.Context, st Store) (Report, error) {
	r := &reviver{store: st, users: map[board.UserID]*history{}}
	steps := []func(context.Context) error{
		r.refuseIfRunning, r.renewEpoch, st.DeleteDerived, r.replayBlocks, r.closeGaps, r.mendShards, r.fillSettings,
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return r.report, err
		}
	}
	return r.report, nil
}

func (r *reviver) refuseIfRunning(ctx context.Context) error {
	entries, _, err := r.store.RosterEntries(ctx)
	if err != nil || len(entries) == 0 {
		return err
	}
	return fmt.Errorf("%w: %s", ErrRunning, strings.Join(slices.Sorted(maps.Keys(entries)), ", "))
}

func (r *reviver) renewEpoch(ctx context.Context) error { return r.store.SetEpoch(ctx, rand.Uint64()) }

// replayBlocks reads what has survived in each block, and stores a new snapshot of it.
func (r *reviver) replayBlocks(ctx context.Context) error {
	blocks, err := r.store.Blocks(ctx)
	if err != nil {
		return err
	}
	for _, block := range blocks {
		if err := r.replayBlock(ctx, block); err != nil {
			return fmt.Errorf("%v: %w", store.Block(block), err)
		}
	}
	return nil
}

func (r *reviver) replayBlock(ctx context.Context, block board.BlockID) error {
	head, err := r.store.Head(ctx, store.Block(block))
	if err != nil || head.Version == 0 {
		return err
	}
	r.settingsVersion = max(r.settingsVersion, head.Owner.SettingsVersion)
	state := store.NewBlockState()
	for commit, err := range store.ScanCommits(ctx, r.store, block, 1) {
		if err == nil {
			err = state.Apply(commit.Version, &commit.BlockCommit)
		}
		if err != nil {
			return err
		}
		for i := range commit.Placements {
			p := &commit.Placements[i]
			r.settingsVersion = max(r.settingsVersion, p.SettingsVersion)
			r.addToHistory(p, board.CommitRef{Block: block, Version: commit.Version})
		}
	}
	for shard, tickets := range state.Shards {
		r.shardVersions[shard] = max(r.shardVersions[shard], tickets.NewestCommit())
	}
	return r.store.PutSnapshot(ctx, block, store.Snapshot{Version: state.Version, Data: state.AppendTo(nil)})
}

// fillSettings repeats the newest settings until every version exists that something refers to.
func (r *reviver) fillSettings(ctx context.Context) error {
	records, err := store.ReadSettings(ctx, r.store, 1)
	if err != nil {
		return err
	}
	if len(records) == 0 {
		return fmt.Errorf("%w: the board has lost all its settings: restore a backup", store.ErrCorrupt)
	}
	record := records[len(records)-1]
	record.By, record.Why = author, "in place of a version that the store has lost"
	for record.Version < r.settingsVersion {
		record.Version++
		value, err := store.EncodeSettings(record)
		if err != nil {
			return err
		}
		if err := r.commit(ctx, store.Settings(), record.Version, nil, []store.Row{{Value: value}}); err != nil {
			return err
		}
		r.report.Settings++
	}
	return nil
}

// author takes the place of a node or a person in what this package writes.
const author = "revive"

// commit makes one version of a partition.
func (r *reviver) commit(ctx context.Context, p store.Partition, version uint64, state []byte, rows []store.Row) error {
	owner := store.Owner{Address: author, SettingsVersion: max(r.settingsVersion, 1)} // a repeated run needs it
	head := store.Head{Version: version, Attempt: max(rand.Uint64(), 1), Owner: owner, State: state}
	result, err := r.store.Commit(ctx, &store.Commit{Partition: p, Head: head, Rows: rows})
	if err == nil && !result.Applied {
		return fmt.Errorf("another process has written version %d of %v", version, p)
	}
	return err
}
