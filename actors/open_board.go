package actors

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"

	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// ErrImportUnfinished says that an import or a restore is not finished, so the board cannot start.
var ErrImportUnfinished = errors.New("the board is being filled by an import or a restore that has not ended: " +
	"run the same command again, or discard what it has left")

// OpenMeta returns the identity of the board in a store, and creates an identity in an empty store. A node of a cluster
// calls it before Start, because it needs the board's random ID (the epoch). wallMs is the time in Unix milliseconds.
func OpenMeta(ctx context.Context, st store.Store, wallMs int64) (store.Meta, error) {
	meta, err := st.Meta(ctx)
	if !errors.Is(err, store.ErrNotFound) {
		return meta, err
	}
	meta = store.Meta{Format: store.FormatVersion, Epoch: rand.Uint64(), Shards: board.UserShards, CreatedAtMs: wallMs}
	if err = st.Create(ctx, meta); err != nil && !errors.Is(err, store.ErrExists) {
		return meta, err
	}
	return st.Meta(ctx) // another node may have created the board first
}

// loadBoard fills n with the board's identity, its settings, and the list of blocks that the feed must receive before
// the node is ready.
func loadBoard(ctx context.Context, n *node.State, initial board.Settings) error {
	rules, err := openMetaAndSettings(ctx, n, initial)
	if err != nil {
		return fmt.Errorf("actors: open board: %w", err)
	}
	blocks, err := n.Store.Blocks(ctx)
	if err != nil {
		return fmt.Errorf("actors: list blocks: %w", err)
	}
	n.Loading.Set(0, blocks)
	n.FeedSettingsVersion.Store(rules.Version())
	n.SetRules(rules)
	return nil
}

// openMetaAndSettings sets n.Meta, and returns the board's newest settings. In an empty store, it creates both.
func openMetaAndSettings(ctx context.Context, n *node.State, initial board.Settings) (*partition.Rules, error) {
	wallMs, _ := n.Clock.Now()
	meta, err := OpenMeta(ctx, n.Store, wallMs)
	if err != nil {
		return nil, err
	}
	n.Meta = meta
	records, err := store.ReadSettings(ctx, n.Store, 1)
	if err != nil {
		return nil, err
	}
	if len(records) == 0 {
		records, err = createFirstSettings(ctx, n, initial)
		if err != nil {
			return nil, err
		}
	}
	var rules *partition.Rules // nil stands for the rules before version 1; Next accepts a nil receiver
	for _, r := range records {
		rules = rules.Next(r)
	}
	if rules.Settings().State == board.StateLoading {
		return nil, ErrImportUnfinished
	}
	return rules, nil
}

// createFirstSettings commits version 1 of the settings, and returns all stored versions. It reads them back, because
// another node may have committed version 1 first.
func createFirstSettings(ctx context.Context, n *node.State, initial board.Settings) ([]board.SettingsRecord, error) {
	wallMs, _ := n.Clock.Now()
	first := board.SettingsRecord{Settings: initial, By: "placed", Why: "created", AtMs: wallMs}
	first.Version = 1
	value, err := store.EncodeSettings(first)
	if err != nil {
		return nil, err
	}
	committer := partition.NewCommitter(store.Settings(), n.Self, n.Env.Random)
	commit := committer.Seal(first.Version, nil, []store.Row{{Value: value}})
	if _, err := n.Store.Commit(ctx, commit); err != nil {
		return nil, err
	}
	return store.ReadSettings(ctx, n.Store, 1)
}
