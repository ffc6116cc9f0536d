package verify

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// readAheadMin is the least number of turns that a turnOrder reads from a block at once.
const readAheadMin = 64

// turnOrder writes each user's turns to a spool, in the order in which they were made.
// A user's turns lie in many journals, but each links to the commit with the one before.
// So turnOrder reads all journals side by side.
// Before it spools a turn, it spools the linked journal up to that commit.
type turnOrder struct {
	store     store.Journals
	spool     *turnSpool
	readAhead int // how many turns to read from a block at once
	readers   map[board.BlockID]*turnReader
}

// turnReader holds the next turns of one block.
type turnReader struct {
	block    board.BlockID
	next     uint64 // the first commit that has not been read
	turns    []turn // of the commits that were read last
	spooled  int    // how many of them are in the spool
	spooling bool   // spoolUpTo is running for this block. This prevents endless recursion
}

func (r *turnReader) empty() bool { return r.spooled == len(r.turns) }

// readerOf returns the reader of a block, which it adds if necessary.
func (o *turnOrder) readerOf(block board.BlockID) *turnReader {
	if o.readers[block] == nil {
		o.readers[block] = &turnReader{block: block, next: 1}
	}
	return o.readers[block]
}

// spoolUpTo spools the turns of a block up to and including a commit.
func (o *turnOrder) spoolUpTo(ctx context.Context, r *turnReader, version uint64) error {
	r.spooling = true
	defer func() { r.spooling = false }()
	for {
		t, ok, err := o.peek(ctx, r, version)
		if err != nil || !ok {
			return err
		}
		if err := o.spoolLinked(ctx, t.previous); err != nil {
			return err
		}
		if err := o.spool.add(t); err != nil {
			return err
		}
		r.spooled++
	}
}

// spoolLinked spools the journal that a turn links to, up to the linked commit.
// It ignores a link to a block that cannot exist. The check of the user reports that.
func (o *turnOrder) spoolLinked(ctx context.Context, link commitKey) error {
	if link == noCommit || !link.block().Valid() {
		return nil
	}
	linked := o.readerOf(link.block())
	if linked.spooling {
		return nil
	}
	return o.spoolUpTo(ctx, linked, link.version())
}

// peek returns the block's first turn that is not in the spool. ok is false if there is none up to a commit.
func (o *turnOrder) peek(ctx context.Context, r *turnReader, version uint64) (t *turn, ok bool, err error) {
	for r.empty() && r.next <= version {
		from := r.next
		if err := o.read(ctx, r); err != nil {
			return nil, false, fmt.Errorf("%v: %w", store.Block(r.block), err)
		}
		if r.next == from {
			return nil, false, nil // the journal ends before that commit
		}
	}
	if r.empty() {
		return nil, false, nil
	}
	t = &r.turns[r.spooled]
	return t, t.commit.version() <= version, nil
}

// read replaces a reader's turns by those of the next commits.
// It spools imported placements at once, because their order does not matter.
func (o *turnOrder) read(ctx context.Context, r *turnReader) error {
	r.turns = r.turns[:0]
	r.spooled = 0
	for commit, err := range store.Commits(ctx, o.store, r.block, r.next) {
		if err != nil {
			return err
		}
		ref := board.CommitRef{Block: r.block, Version: commit.Version}
		for i := range commit.Placements {
			t := newTurn(&commit.Placements[i], ref)
			switch t.kind {
			case board.KindImport:
				if err := o.spool.add(&t); err != nil {
					return err
				}
			case board.KindUser:
				r.turns = append(r.turns, t)
			}
		}
		r.next = commit.Version + 1
		if len(r.turns) >= o.readAhead {
			break
		}
	}
	return nil
}
