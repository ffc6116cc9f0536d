package sequencer

import (
	"context"
	"errors"
	"iter"
	"log/slog"
	"maps"
	"math"
	"math/rand/v2"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

// followedBoard writes the blocks' journals, and is the Feed of their followers.
type followedBoard struct {
	t      *testing.T
	data   *mem.Data
	writer *storetest.Writer
	idle   atomic.Bool // another node runs the jobs

	mu     sync.Mutex // guards the fields below
	bounds board.Rect
	frame  uint64
	counts map[board.BlockID]uint64
	want   map[board.BlockID][]board.HistoryItem
}

func newFollowedBoard(t *testing.T) *followedBoard {
	st := mem.New()
	return &followedBoard{
		t: t, data: st.Data(), writer: storetest.NewWriter(t, st), bounds: board.Everywhere(),
		counts: map[board.BlockID]uint64{}, want: map[board.BlockID][]board.HistoryItem{},
	}
}

func (b *followedBoard) RunsJobs() bool { return !b.idle.Load() }

func (b *followedBoard) Settings() (settings board.SettingsRecord) {
	b.mu.Lock()
	defer b.mu.Unlock()
	settings.Width, settings.Height = b.bounds.Width, b.bounds.Height
	return settings
}

func (b *followedBoard) FrameNumber() uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.frame
}

func (b *followedBoard) BlockCounts(context.Context) (map[board.BlockID]uint64, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return maps.Clone(b.counts), nil
}

func (b *followedBoard) paint(at board.Point, atMs int64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.writer.Add(board.Placement{User: "ann", Colour: 3, AtMs: atMs}, at)
	if b.bounds.Overlaps(at.Block().Rect()) { // the feed sees no other blocks
		b.frame++
		b.counts[at.Block()]++
	}
	b.want[at.Block()] = append(b.want[at.Block()], board.HistoryItem{X: at.X, Y: at.Y, Colour: 3, User: "ann", AtMs: atMs, Kind: "user"})
}

// events returns the placements in the event journal, without their sequences.
func (b *followedBoard) events() (items []board.HistoryItem) {
	for row, err := range eventRows(b.t.Context(), b.writer.Store, 1) {
		for _, p := range must(row, err).Placements {
			p.Sequence = 0
			items = append(items, p.HistoryItem())
		}
	}
	return items
}

// check fails unless the event journal has each wanted placement once, in the order of its block.
func (b *followedBoard) check() {
	b.t.Helper()
	got := map[board.BlockID][]board.HistoryItem{}
	for _, item := range b.events() {
		block := board.Point{X: item.X, Y: item.Y}.Block()
		got[block] = append(got[block], item)
	}
	if !reflect.DeepEqual(got, b.want) {
		b.t.Fatalf("the event journal has\n%.300v, want\n%.300v", got, b.want)
	}
}

// Followers take turns, restart, and lose or misjudge their writes, while placements reach their journals up to a minute late.
// Listeners would hear a placement twice or never. The board has a history before the event journal starts, as after an import.
func TestFollowersCopyEachPlacementOnce(t *testing.T) {
	for seed := range uint64(4) {
		r, b := rand.New(rand.NewPCG(seed, 1)), newFollowedBoard(t)
		for x := range 20 {
			b.paint(board.Point{X: x * board.BlockSize}, 1) // some of these blocks never change again, so only tables have their versions
		}
		clear(b.want)
		st := mem.NewShared(b.data)
		faults := []mem.Outcome{mem.UnknownApplied(), mem.UnknownDropped(), mem.AppliedLate(0), mem.AppliedLate(2)}
		st.SetScript(func(c mem.Call) mem.Outcome {
			if c.Op == mem.OpCommit && r.IntN(4) == 0 {
				return faults[r.IntN(len(faults))]
			}
			return mem.Normal()
		})
		followers := []*Follower{NewFollower(st), NewFollower(st)}
		for b.data.Head(store.Events()).Version < tableEvery*3/2 {
			n := r.IntN(len(followers))
			if r.IntN(10) == 0 {
				followers[n] = NewFollower(st)
			}
			_, _ = followers[n].round(t.Context(), b)
			if b.data.Head(store.Events()).Version >= tableRows {
				b.paint(board.Point{X: r.IntN(800), Y: r.IntN(200)}, r.Int64N(60_000))
			}
		}
		must(NewFollower(mem.NewShared(b.data)).round(t.Context(), b))
		b.check()
	}
}

func TestEventsAreRoughlyInTimeOrder(t *testing.T) {
	b := newFollowedBoard(t)
	f := NewFollower(b.writer.Store)
	must(f.round(t.Context(), b))
	for i, x := range []int{900, 0, 500, 0} {
		b.paint(board.Point{X: x}, int64(i))
	}
	must(f.round(t.Context(), b))
	for i, item := range b.events() {
		if item.AtMs != int64(i) {
			t.Errorf("event %d has the time %d", i, item.AtMs)
		}
	}
	b.check()
}

// endCounter is a store that counts how often a reader goes on to the end of a block's journal.
type endCounter struct {
	store.Store
	ends atomic.Int64
}

func (c *endCounter) Journal(ctx context.Context, p store.Partition, from uint64) iter.Seq2[store.JournalEntry, error] {
	return func(yield func(store.JournalEntry, error) bool) {
		for entry, err := range c.Store.Journal(ctx, p, from) {
			if !yield(entry, err) {
				return
			}
		}
		if p.Class == store.ClassBlock {
			c.ends.Add(1)
		}
	}
}

// Finding the end of a journal costs Cassandra a serial read, which competes with the block's commits.
func TestFollowerStopsAtWhatTheFeedHasSeen(t *testing.T) {
	b := newFollowedBoard(t)
	st := &endCounter{Store: b.writer.Store}
	f := NewFollower(st)
	for round := range 4 {
		must(f.round(t.Context(), b))
		for range round + 1 {
			b.paint(board.Point{}, 1)
		}
	}
	must(f.round(t.Context(), b))
	if b.check(); st.ends.Load() > 0 {
		t.Errorf("the follower read to the end of a journal %d times", st.ends.Load())
	}
}

// A row that is too large would stop the stream for ever.
func TestLargestRowsFit(t *testing.T) {
	f := &rowWriter{store: mem.New(), next: 1, versions: map[board.BlockID]uint64{}}
	var table []board.CommitRef
	const side = board.SideMax / board.BlockSize
	for i := range side * side {
		table = append(table, board.CommitRef{Block: board.NewBlockID(i%side, i/side), Version: math.MaxInt64})
	}
	if err := f.appendTable(t.Context(), table); err != nil || len(f.versions) != len(table) {
		t.Fatalf("a table with %d of %d blocks: %v", len(f.versions), len(table), err)
	}
	commit := newCommit{CommitRef: table[0]}
	for i := range store.CommitRowBytesMax / store.PlacementBytesMax {
		commit.placements = append(commit.placements, board.Placement{
			Kind: board.KindStamp, Nonce: math.MaxUint64, Sequence: math.MaxUint64, AtMs: int64(i%2) << 62, User: board.UserID(strings.Repeat("u", board.UserBytesMax)),
		})
	}
	if err := f.appendCommits(t.Context(), []newCommit{commit, commit, commit}); err != nil {
		t.Fatal(err)
	}
}

// startWorker runs a worker until ctx ends.
func startWorker(ctx context.Context, w worker.Worker) {
	context.AfterFunc(ctx, worker.NewGroup(slog.New(slog.DiscardHandler), nil).Start(w))
}

// The follower must pause when it should, catch up without a further placement, and leave an idle store alone.
func TestFollowerPausesAndCatchesUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newFollowedBoard(t)
		st := mem.NewShared(b.data)
		var calls atomic.Int64
		var broken atomic.Bool
		st.SetScript(func(c mem.Call) mem.Outcome {
			if calls.Add(1); broken.Load() && c.Partition == store.Block(0) {
				return mem.Fail(errors.New("no answer"))
			}
			return mem.Normal()
		})
		startWorker(t.Context(), NewFollower(st).Worker(b))
		wantEvents := func(when string, want int) {
			t.Helper()
			time.Sleep(followEvery)
			if synctest.Wait(); len(b.events()) != want {
				t.Fatalf("%s: %d events, want %d", when, len(b.events()), want)
			}
		}
		wantEvents("at the start", 0)

		b.idle.Store(true)
		b.paint(board.Point{}, 1)
		wantEvents("on a node without the jobs", 0)
		b.data.SetHealth(store.Health{LowSpace: true})
		b.idle.Store(false)
		for range 2 * roundPlacementsMax {
			b.paint(board.Point{}, 2)
		}
		wantEvents("while space is low", 0)
		b.data.SetHealth(store.Health{})
		wantEvents("with space", 1+2*roundPlacementsMax)

		broken.Store(true)
		b.paint(board.Point{}, 3)
		b.paint(board.Point{X: 500}, 3)
		wantEvents("while one block cannot be read", 2+2*roundPlacementsMax)
		broken.Store(false)
		wantEvents("after that", 3+2*roundPlacementsMax)
		b.check()

		calls.Store(0)
		if time.Sleep(time.Minute); calls.Load() > 0 {
			t.Errorf("%d calls of the store on an idle board", calls.Load())
		}
	})
}

// Jobs still write to the blocks that a shrink has hidden. Listeners would miss that until the board grows again.
func TestFollowerReadsHiddenBlocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newFollowedBoard(t)
		startWorker(t.Context(), NewFollower(b.writer.Store).Worker(b))
		time.Sleep(time.Minute)
		b.mu.Lock()
		b.bounds = board.Rect{Width: 50, Height: 50}
		b.mu.Unlock()
		for _, pause := range []time.Duration{2 * followEvery, time.Minute} { // the first one creates the block
			time.Sleep(pause)
			b.paint(board.Point{X: 500}, 1)
			time.Sleep(outsideEvery + followEvery)
			synctest.Wait()
			b.check()
		}
	})
}
