package replay

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

var noLog = slog.New(slog.DiscardHandler)

// newTestPast returns the Past of a 200x200 board that shrinks to 150x150 at 20,000 ms. Its clock is fixed at nowMs.
func newTestPast(st history.Store, nowMs int64) *Past {
	first := board.SettingsRecord{Settings: board.DefaultSettings(), AtMs: 500}
	first.Width, first.Height = 200, 200
	second := first
	second.Width, second.Height, second.AtMs = 150, 150, 20_000
	p := New(st, history.NewRuleCache(st), func(context.Context) ([]board.SettingsRecord, error) {
		return []board.SettingsRecord{first, second}, nil
	}, "", 0, noLog)
	p.now = func() time.Time { return time.UnixMilli(nowMs) }
	return p
}

// wholeAt collects what Past.BoardAt or Past.UnfilteredBoardAt visits on the whole board.
func wholeAt(ctx context.Context, p *Past, read func(context.Context, int64, board.Rect, func(board.PastChunk)) (bool, error), atMs int64) (*board.PastBoard, error) {
	settings, err := p.SettingsAt(ctx, atMs)
	if err != nil {
		return nil, err
	}
	b := &board.PastBoard{Settings: settings}
	b.Settled, err = read(ctx, atMs, settings.Bounds(), func(c board.PastChunk) {
		if settings.HasChunk(c.Chunk) {
			b.Chunks = append(b.Chunks, c)
		}
	})
	slices.SortFunc(b.Chunks, func(x, y board.PastChunk) int { return int(x.Chunk) - int(y.Chunk) })
	return b, err
}

func publicAt(ctx context.Context, p *Past, atMs int64) (*board.PastBoard, error) {
	return wholeAt(ctx, p, p.BoardAt, atMs)
}

// TestPastBoards compares boards at several times with a replay (I6).
func TestPastBoards(t *testing.T) {
	st, placements := mem.New(), historytest.RandomPlacements(3000)
	storetest.CommitPlacements(t, st, placements)
	p := newTestPast(st, 10_000_000)
	for _, atMs := range []int64{0, 999, 1500, 15_000, 25_000, 1e9} {
		got, err := publicAt(t.Context(), p, atMs)
		if err != nil {
			t.Fatal(err)
		}
		side := 200
		if atMs >= 20_000 {
			side = 150
		}
		want := history.NewPicture(board.Rect{Width: side, Height: side})
		sequences := map[board.ChunkID]uint64{}
		for i := range placements {
			if q := &placements[i]; q.AtMs <= atMs {
				want.Set(q.Point(), q.Colour)
				sequences[q.Chunk] = q.Sequence
			}
		}
		have := history.NewPicture(want.Rect)
		for i, c := range got.Chunks {
			if c.Sequence != sequences[c.Chunk] || i > 0 && got.Chunks[i-1].Chunk >= c.Chunk {
				t.Errorf("at %d: chunk %d has sequence %d, want %d, in order", atMs, c.Chunk, c.Sequence, sequences[c.Chunk])
			}
			for tile, colour := range c.Tiles {
				have.Set(c.Chunk.Point(tile), colour)
			}
		}
		if got.Settings.Width != side || !slices.Equal(have.Colours, want.Colours) {
			t.Errorf("the board at %d differs, or its width %d does", atMs, got.Settings.Width)
		}
	}
}

// TestCheckpointsAgreeWithTheJournals asks for boards in any order while the journals grow, with some placements committed
// very late, and compares each with a replay (I6). Three nodes answer in turn: one restarts, and one cannot write.
func TestCheckpointsAgreeWithTheJournals(t *testing.T) {
	st, all := mem.New(), historytest.RandomPlacements(6000)
	r := rand.New(rand.NewPCG(3, 4))
	for i := range all {
		if r.IntN(50) == 0 {
			all[i].AtMs = max(0, all[i].AtMs-int64(r.IntN(30_000))) // it was pending while its node was down
		}
	}
	nodes, cacheDir := []*Past{pastWithStep(readOnlyStore{st}, 16), pastWithStep(st, 16), nil}, t.TempDir()
	for done := 0; done < len(all); done += 1500 {
		historytest.CommitEach(t, st, all[done:done+1500])
		nodes[2] = pastWithFiles(st, 16, cacheDir)
		for n := range 30 {
			p := nodes[n%len(nodes)]
			p.now = func() time.Time { return time.UnixMilli(70_000) } // no time is settled
			atMs := int64(r.IntN(70_000))
			got, err := publicAt(t.Context(), p, atMs)
			if err != nil {
				t.Fatal(err)
			}
			want := map[board.ChunkID]*board.PastChunk{}
			for i := range all[:done+1500] {
				if q := &all[i]; q.AtMs <= atMs && got.Settings.HasChunk(q.Chunk) {
					if want[q.Chunk] == nil {
						want[q.Chunk] = &board.PastChunk{Chunk: q.Chunk, Tiles: new(board.Tiles)}
					}
					want[q.Chunk].Sequence, want[q.Chunk].Tiles[q.Tile] = q.Sequence, q.Colour
				}
			}
			for _, c := range got.Chunks {
				if w := want[c.Chunk]; w == nil || w.Sequence != c.Sequence || *w.Tiles != *c.Tiles {
					t.Fatalf("at %d of %d placements: chunk %d differs", atMs, done+1500, c.Chunk)
				}
				c.Tiles[0]++ // the caller owns the result and may modify it
			}
			if len(got.Chunks) != len(want) {
				t.Fatalf("at %d: %d chunks, want %d", atMs, len(got.Chunks), len(want))
			}
		}
	}
	if n := len(nodes[0].blocks[0].segments); n < 20 {
		t.Errorf("only %d checkpoints were used", n)
	}
}

type readOnlyStore struct{ history.Store }

func (readOnlyStore) Commit(context.Context, *store.Commit) (store.Result, error) {
	return store.Result{}, store.ErrFull
}

func pastWithStep(st history.Store, step int) *Past {
	p := newTestPast(st, 10_000_000)
	p.step = step
	return p
}

func pastWithFiles(st history.Store, step int, cacheDir string) *Past {
	p := pastWithStep(st, step)
	p.files = newFiles(st, cacheDir, 1, noLog)
	return p
}

// The checkpoints are there, as after an upgrade, and the worker writes their files. After a restart, the first past board
// then reads only the newest commits, however long the history is. Later ones read no journal at all.
func TestPastBoardsOfALongHistory(t *testing.T) {
	const step, blocks, placements = 64, 4, 20_000
	st, cacheDir := &storetest.CountingStore{Store: mem.New()}, t.TempDir()
	storetest.CommitPlacements(t, st, historytest.RandomPlacements(placements))
	must(publicAt(t.Context(), pastWithStep(st, step), 0))
	synctest.Test(t, func(t *testing.T) {
		defer worker.NewGroup(slog.New(slog.DiscardHandler), nil).Start(pastWithFiles(st, step, cacheDir).Worker(func() bool { return true }))()
		time.Sleep(checkpointInterval + time.Second)
	})
	restarted := pastWithFiles(st, step, cacheDir)
	for i, limit := range []int{blocks * step / 2, 0} {
		st.Reads = 0
		must(publicAt(t.Context(), restarted, int64(placements*(3+i))))
		if st.Reads > limit {
			t.Errorf("board %d took %d reads, want at most %d", i+1, st.Reads, limit)
		}
	}
}

// Otherwise each further node of a cluster would ask the store about every block once a minute.
func TestOnlyTheNodeThatRunsJobsCatchesUpEveryRound(t *testing.T) {
	p, runsJobs, now := pastWithStep(mem.New(), 64), false, time.Now()
	p.now = func() time.Time { return now }
	round := p.Worker(func() bool { return runsJobs }).Round
	for i, step := range []struct {
		after          time.Duration
		runsJobs, want bool
	}{{0, false, true}, {checkpointInterval, false, false}, {otherNodesInterval, false, true}, {checkpointInterval, true, true}} {
		now, runsJobs = now.Add(step.after), step.runsJobs
		before := p.watermark.Load()
		must(0, round(t.Context()))
		if caughtUp := p.watermark.Load() != before; caughtUp != step.want {
			t.Errorf("step %d: caught up: %v, want %v", i, caughtUp, step.want)
		}
	}
}

// TestPastOfALargeBoard: an area costs only the journals of its blocks, and the background work covers all of them.
func TestPastOfALargeBoard(t *testing.T) {
	st := mem.New()
	storetest.CommitPlacements(t, st, historytest.RandomPlacements(10))
	large := board.SettingsRecord{Settings: board.DefaultSettings()}
	large.Width = 10_000
	settings := func(context.Context) ([]board.SettingsRecord, error) { return []board.SettingsRecord{large}, nil }
	p := New(st, history.NewRuleCache(st), settings, "", 0, noLog)
	if _, err := p.BoardAt(t.Context(), 5000, board.Rect{X: 500, Width: 500, Height: 500}, func(board.PastChunk) {}); err != nil || len(p.blocks) != 0 {
		t.Errorf("%d blocks were read for an empty area, %v", len(p.blocks), err)
	}
	if err := p.catchUp(t.Context()); err != nil || len(p.blocks) != len(must(st.Blocks(t.Context()))) {
		t.Errorf("%d blocks are kept current, %v", len(p.blocks), err)
	}
	if first, last, ok, err := p.Span(t.Context()); err != nil || !ok || first > last || first < 1000 {
		t.Errorf("from %d to %d, %v, %v", first, last, ok, err)
	}
}

// TestSettledBoards: a past board may be cached forever only when no placement of its time is pending.
func TestSettledBoards(t *testing.T) {
	const nowMs = 10_000_000
	for name, c := range map[string]struct {
		atMs, lastMs, pendingMs int64 // lastMs: of every shard; pendingMs: of a pending placement of shard 7, 0 for none
		want                    bool
	}{
		"shard clocks have passed it": {nowMs - 5000, nowMs - 4000, 0, true},
		"shards idle, recent time":    {nowMs - 5000, nowMs - 60_000, 0, false},
		"shards idle, old time":       {nowMs - settledAfterMs - 1, 5, 0, true},
		"earlier placement pending":   {nowMs - 5000, nowMs - 4000, nowMs - 6000, false},
		"old placement still pending": {nowMs - settledAfterMs - 1, nowMs, 17, false},
		"later placement pending":     {nowMs - 5000, nowMs - 4000, nowMs - 4500, true},
		"shard clocks are ahead":      {nowMs, nowMs + 5000, 0, false},
		"the same millisecond":        {nowMs - 5000, nowMs - 5000, 0, false},
	} {
		core := mem.NewData()
		for shard := range board.Shards {
			state := store.ShardState{LastAtMs: c.lastMs}
			if shard == 7 && c.pendingMs > 0 {
				state.Outbox = append(state.Outbox, store.OutboxRecord{Ticket: board.Ticket{Shard: 7, Commit: 1}, User: "u", AtMs: c.pendingMs})
			}
			core.Commit(&store.Commit{Partition: store.Shard(shard), Head: store.Head{Version: 1, Attempt: 1, State: state.AppendTo(nil)}})
		}
		got, err := publicAt(t.Context(), newTestPast(mem.NewShared(core), nowMs), c.atMs)
		if err != nil || got.Settled != c.want {
			t.Errorf("%s: settled %v, want %v (%v)", name, got.Settled, c.want, err)
		}
	}
}

func TestWriteCheckpointsCoversEveryBlock(t *testing.T) {
	st := mem.New()
	storetest.CommitPlacements(t, st, historytest.RandomPlacements(6*checkpointStep)) // in four blocks
	cacheDir, meta := t.TempDir(), store.Meta{Format: store.FormatVersion, Shards: board.Shards, Epoch: 1}
	if err := errors.Join(st.Create(t.Context(), meta), WriteCheckpoints(t.Context(), st, cacheDir)); err != nil {
		t.Fatal(err)
	}
	for _, at := range []board.Point{{}, {X: 100}, {Y: 100}, {X: 100, Y: 100}} {
		if n := st.Data().Head(store.Checkpoints(at.Chunk().Block())).Version; n != 1 {
			t.Errorf("the block at %v has %d checkpoints, want 1", at, n)
		}
	}
	files := filesIn(cacheDir)
	newFiles(st, cacheDir, meta.Epoch+1, noLog)
	if left := filesIn(cacheDir); len(files) != 8 || len(left) != 0 {
		t.Errorf("got %v, and %v after a restore; want a clip and an index for each block, and then nothing", files, left)
	}
}

func TestLastHourIsCountedInAdvance(t *testing.T) {
	st := &storetest.CountingStore{Store: mem.New()}
	storetest.CommitPlacements(t, st, historytest.RandomPlacements(2000))
	past := newTestPast(st, hourMs)
	if err := past.catchUp(t.Context()); err != nil {
		t.Fatal(err)
	}
	st.Reads = 0
	heat, err := past.Heat(t.Context(), 500, hourMs+500, board.Rect{Width: 150, Height: 150}, 1)
	if err != nil || slices.Max(heat.Counts) == 0 || st.Reads > 10 {
		t.Errorf("the first request took %d reads (%v)", st.Reads, err)
	}
}

type storeWithHealth struct {
	history.Store
	health store.Health
}

func (s storeWithHealth) Health(context.Context) store.Health { return s.health }

// Otherwise visitors of the past could fill the disk until the store refuses placements.
func TestBoardsStopLongBeforeTheDiskIsFull(t *testing.T) {
	for health, want := range map[*store.Health]bool{
		{}: true, {FreeBytes: boardsFreeMin}: true, {FreeBytes: boardsFreeMin - 1}: false, {LowSpace: true}: false,
	} {
		p := New(storeWithHealth{mem.New(), *health}, nil, nil, t.TempDir(), 1, noLog)
		if got := p.HasSpace(t.Context()); got != want {
			t.Errorf("%+v: got %v", health, got)
		}
	}
}
