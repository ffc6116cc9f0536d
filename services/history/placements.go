package history

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// Span selects placements by time and area.
type Span struct {
	FromMs int64      // at this time or later
	ToMs   int64      // before this time; 0: without end
	Rect   board.Rect // the zero Rect: everywhere
}

// Contains reports whether the placement belongs to the span.
func (s *Span) Contains(p *board.Placement) bool {
	inPeriod := p.AtMs >= s.FromMs && (s.ToMs == 0 || p.AtMs < s.ToMs)
	return inPeriod && (s.everywhere() || s.Rect.Contains(p.Point()))
}

func (s *Span) everywhere() bool { return s.Rect == board.Rect{} }

// Placements yields the placements of a span in time order. Within a block it keeps the journal's order,
// so a chunk's sequences always ascend. It ignores commits made after it opens a journal.
//
// Cost: it reads the journal of each block that overlaps the rectangle, from the last checkpoint before the span on.
// That takes about a microsecond for each placement, and 100 KiB of memory for each block.
func Placements(ctx context.Context, st Reader, span Span) iter.Seq2[board.Placement, error] {
	return func(yield func(board.Placement, error) bool) {
		cursors, err := openCursors(ctx, st, &span)
		defer func() {
			for _, c := range cursors {
				c.stop()
			}
		}()
		if err != nil {
			yield(board.Placement{}, err)
			return
		}
		heap := newCursorHeap(cursors)
		for len(heap) > 0 {
			earliest := heap[0]
			p := earliest.placement()
			if span.Contains(p) && !yield(*p, nil) {
				return
			}
			more, err := earliest.next()
			if err != nil {
				yield(board.Placement{}, err)
				return
			}
			if !more { // replace the finished cursor with the last one
				heap[0] = heap[len(heap)-1]
				heap = heap[:len(heap)-1]
			}
			heap.siftDown(0)
		}
	}
}

// openCursors returns a cursor for each block of the span, at or before the span's first placement in that block.
// The caller stops them, also after an error.
func openCursors(ctx context.Context, st Reader, span *Span) ([]*blockCursor, error) {
	blocks, err := st.Blocks(ctx)
	if err != nil {
		return nil, fmt.Errorf("history: list blocks: %w", err)
	}
	outside := func(block board.BlockID) bool { return !span.everywhere() && !span.Rect.Overlaps(block.Rect()) }
	blocks = slices.DeleteFunc(blocks, outside)
	firstVersions := make([]uint64, len(blocks))
	err = worker.InParallel(blockReaders, len(blocks), func(i int) (err error) {
		firstVersions[i], err = journal.SeekCheckpoint(ctx, st, blocks[i], span.FromMs)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("history: find the start of a period: %w", err)
	}
	var cursors []*blockCursor
	for i, block := range blocks {
		c := &blockCursor{block: block, commit: &store.JournalCommit{}}
		c.pull, c.stop = iter.Pull2(store.ScanCommits(ctx, st, block, firstVersions[i]))
		more, err := c.next()
		for more && c.placement().AtMs < span.FromMs { // so a block without later placements needs no memory
			more, err = c.next()
		}
		if err != nil {
			c.stop()
			return cursors, err
		}
		if more {
			cursors = append(cursors, c)
		} else {
			c.stop()
		}
	}
	return cursors, nil
}

// blockCursor walks through the placements of one block's journal.
type blockCursor struct {
	block    board.BlockID
	pull     func() (*store.JournalCommit, error, bool)
	stop     func()
	commit   *store.JournalCommit
	index    int   // of the current placement in commit
	latestMs int64 // the latest timestamp so far, by which the cursors are merged
}

func (c *blockCursor) placement() *board.Placement { return &c.commit.Placements[c.index] }

// next advances to the next placement, and returns false at the end.
func (c *blockCursor) next() (bool, error) {
	c.index++
	for c.index >= len(c.commit.Placements) {
		commit, err, ok := c.pull()
		if err != nil {
			return false, fmt.Errorf("history: %v: %w", store.Block(c.block), err)
		}
		if !ok {
			return false, nil
		}
		c.commit = commit
		c.index = 0
	}
	c.latestMs = max(c.latestMs, c.placement().AtMs)
	return true, nil
}

// cursorHeap is a min-heap of cursors, by latestMs and then by block.
type cursorHeap []*blockCursor

func newCursorHeap(cursors []*blockCursor) cursorHeap {
	h := cursorHeap(slices.Clone(cursors))
	for i := len(h)/2 - 1; i >= 0; i-- {
		h.siftDown(i)
	}
	return h
}

func (h cursorHeap) less(i, j int) bool {
	if h[i].latestMs != h[j].latestMs {
		return h[i].latestMs < h[j].latestMs
	}
	return h[i].block < h[j].block
}

// siftDown moves the cursor at index i down to restore the heap order.
func (h cursorHeap) siftDown(i int) {
	for {
		least := i
		left, right := 2*i+1, 2*i+2
		if left < len(h) && h.less(left, least) {
			least = left
		}
		if right < len(h) && h.less(right, least) {
			least = right
		}
		if least == i {
			return
		}
		h[i], h[least] = h[least], h[i]
		i = least
	}
}

// blockReaders is how many blocks a function reads at once, if it needs only a few commits of each.
const blockReaders = 16

// Times returns the approximate times of the first and the last placement. ok is false if there are no placements.
// It reads only the first and the last commit of each journal.
func Times(ctx context.Context, st Reader) (firstMs, lastMs int64, ok bool, err error) {
	blocks, err := st.Blocks(ctx)
	if err != nil {
		return 0, 0, false, fmt.Errorf("history: list blocks: %w", err)
	}
	byBlock := make([][]int64, len(blocks))
	err = worker.InParallel(blockReaders, len(blocks), func(i int) (err error) {
		byBlock[i], err = timesAtEnds(ctx, st, blocks[i])
		return err
	})
	times := slices.Concat(byBlock...)
	if err != nil || len(times) == 0 {
		return 0, 0, false, err
	}
	return slices.Min(times), slices.Max(times), true, nil
}

// timesAtEnds returns the times of the placements in the first and the last commit of a block.
func timesAtEnds(ctx context.Context, st Reader, block board.BlockID) ([]int64, error) {
	head, err := st.Head(ctx, store.Block(block))
	if err != nil {
		return nil, fmt.Errorf("history: head of %v: %w", store.Block(block), err)
	}
	if head.Version == 0 {
		return nil, nil
	}
	var times []int64
	for _, version := range []uint64{1, head.Version} {
		commit, err := journal.ReadCommit(ctx, st, board.CommitRef{Block: block, Version: version})
		if err != nil {
			return nil, fmt.Errorf("history: %v: %w", store.Block(block), err)
		}
		for i := range commit.Placements {
			times = append(times, commit.Placements[i].AtMs)
		}
	}
	return times, nil
}
