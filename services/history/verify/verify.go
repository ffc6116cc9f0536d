// Package verify checks the invariants of a board against its journals, for `placed ctl verify`.
// It uses none of the actors' code, so it does not share their bugs. ARCHITECTURE.md lists the invariants I1 to I6.
//
// It works in three phases:
//  1. It replays each block's journal, and compares it with the snapshot and with what the node serves (blockCheck).
//  2. It reads the journals again, in the order in which each user placed (turnOrder). It writes each placement
//     of a user, here called a turn, to the spool: buffers and a temporary file that group the turns by shard.
//  3. It checks the users of one shard at a time (userCheck). A user's chain is their history as a linked list,
//     in which each placement names the commit of the one before.
//
// Begin with Board.
package verify

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// ViolationsMax is how many violations a report describes. It only counts the rest.
const ViolationsMax = 100

// defaultBufferBytes lets Board check about 200,000 placements without a temporary file.
const defaultBufferBytes = 16 << 20

// ServedChunk returns a chunk as the node serves it to clients. The tiles are nil if it is empty.
// If ok is false, Board skips the comparison for that chunk, and says so in its report.
type ServedChunk func(board.ChunkID) (sequence uint64, tiles *board.Tiles, ok bool)

// Options say what Board compares the journals with.
type Options struct {
	// Settings returns every version of the settings. Board calls it again when a placement names a newer version.
	Settings func(context.Context) ([]board.SettingsRecord, error)
	// Served may be nil. Board then compares no chunks.
	Served ServedChunk
	// Progress is called with the share of all work that is done, scaled so that total is the number of blocks.
	// It may be nil.
	Progress func(done, total int)
	// BufferBytes is the memory for placements that wait to be checked. The rest go to a temporary file.
	// 0 means 16 MiB.
	BufferBytes int
}

// Board checks the invariants I1 to I6: the cooldowns, that each turn is on the board exactly once,
// the chunks' sequences, the served board, the snapshots, the tiles' histories and the users' rows.
// An error means that the store could not be read, not that an invariant is broken.
//
// It can run on a live board. Journals only grow, and it compares at versions that both sides have reached.
//
// Cost: it reads the journals twice. In memory it holds its buffers and the users of one shard.
// Its temporary file takes up to about 40 bytes and the user's ID for each placement.
func Board(ctx context.Context, st store.Store, options Options) (board.VerifyReport, error) {
	start := time.Now()
	r := &report{progress: options.Progress}
	r.Violations = []board.Violation{}
	ids, err := st.Blocks(ctx)
	if err != nil {
		return r.VerifyReport, fmt.Errorf("verify: list blocks: %w", err)
	}
	r.Blocks = len(ids)

	blocks := &blockCheck{store: st, served: options.Served, report: r, commitUsers: map[board.UserID]bool{}}
	for i, id := range ids {
		if err := blocks.check(ctx, id); err != nil {
			return r.VerifyReport, fmt.Errorf("verify: %v: %w", store.Block(id), err)
		}
		r.showProgress(phaseBlocks, i+1, len(ids))
	}

	users := newUserCheck(st, r, options)
	bufferBytes := cmp.Or(options.BufferBytes, defaultBufferBytes)
	if err := users.checkAll(ctx, ids, bufferBytes); err != nil {
		return r.VerifyReport, fmt.Errorf("verify: %w", err)
	}

	r.addSkipped(blocks.chunksUnserved,
		"chunks were not compared with what the node serves, because it did not answer in time")
	r.addSkipped(blocks.journalsCutShort, "journals were replayed only up to a placement that is out of order")
	r.ElapsedMs = time.Since(start).Milliseconds()
	return r.VerifyReport, nil
}
