package router

import (
	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
)

// An actor is a shell around a core, which holds the actor's logic. The shells handle the messages in this file
// themselves.

// RetireRegion tells a region actor that a successor, on any node, runs its blocks now. The retired actor finishes its
// commits, passes its uncommitted placements to the successor, and stops.
type RetireRegion struct{}

// RulesChanged gives a region newer settings.
type RulesChanged struct{ Rules *partition.Rules }

// ViewChanged tells a region that a node has come or gone that may also have run the region's blocks.
type ViewChanged struct{}

// ProcessResumed tells a shard that the process was frozen, so another node may have taken the shard over.
type ProcessResumed struct{}

// GetUnfinished asks a shard how many of its placements are not on the board yet.
type GetUnfinished struct{ Reply func(int) }

// WatchFeed asks the feed to report every placement to node.Observers.
type WatchFeed struct{}

// GetRates asks the feed how busy each block is.
type GetRates struct{ Reply func(BlockRates) }

// BlockRates is the answer to GetRates.
type BlockRates struct {
	Counts    []feed.BlockCount         // each block's total number of placements
	PerSecond map[board.BlockID]float64 // each block's recent placements per second
}
