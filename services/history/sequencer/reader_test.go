package sequencer

import (
	"context"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// streamedEvent is an event with a follower, and with a feed that is never behind.
type streamedEvent struct {
	*historytest.Event
	Feed     // only BlockCounts is called
	follower *Follower
}

func newStreamedEvent(t *testing.T, st store.Store) *streamedEvent {
	e := &streamedEvent{Event: historytest.NewEvent(t, st), follower: NewFollower(st)}
	e.stream()
	return e
}

func (e *streamedEvent) BlockCounts(ctx context.Context) (map[board.BlockID]uint64, error) {
	return historytest.BlockCounts(ctx, e.Store), nil
}

// stream brings the event journal up to date, and returns its reader.
func (e *streamedEvent) stream() Reader {
	must(e.follower.round(e.T.Context(), e))
	return Reader{Store: e.Store, Rules: history.NewRuleCache(e.Store), Chunk: func(id board.ChunkID) (uint64, *board.Tiles) {
		state, _, err := store.ReplayBlock(e.T.Context(), e.Store, id.Block())
		chunk := must(state, err).Chunks[id.IndexInBlock()]
		return chunk.Sequence, &chunk.Tiles
	}}
}

// hear returns what a listener gets from a row on, and the row after that.
func (e *streamedEvent) hear(from uint64) ([]board.HistoryItem, uint64) {
	rows := must(e.stream().Rows(e.T.Context(), from))
	return slices.DeleteFunc(slices.Concat(rows...), func(item board.HistoryItem) bool { return item.Hidden }), from + uint64(len(rows))
}

// A listener resumes at random moments between placements, clears, stamps, rollbacks and undos.
// It must hear all that is public, keep a correct picture, and learn nothing else but colours that are on the board now.
func TestListenerHearsOnlyWhatIsPublic(t *testing.T) {
	people := []board.UserID{"ann", "bob", "eve"}
	for seed := range uint64(20) {
		r, e := rand.New(rand.NewPCG(seed, 2)), newStreamedEvent(t, mem.New())
		picture, row, heardUpToMs := history.NewPicture(stage), uint64(1), int64(0)
		for range 80 {
			if len(e.Layers) > 0 && r.IntN(4) == 0 {
				e.Run(e.RandomJob(r, people))
			} else {
				e.Paint(people[r.IntN(len(people))], historytest.TilesOf(stage)[r.IntN(len(picture.Colours))], board.Colour(r.IntN(3)))
			}
			if r.IntN(8) > 0 {
				continue
			}
			now := must(history.BoardNow(t.Context(), e.Store, stage))
			public := slices.DeleteFunc(e.Public(), func(l historytest.Layer) bool { return l.AtMs <= heardUpToMs })
			var items []board.HistoryItem
			items, row = e.hear(row)
			for _, item := range items {
				at := board.Point{X: item.X, Y: item.Y}
				picture.Set(at, item.Colour)
				i := slices.IndexFunc(public, func(l historytest.Layer) bool { return l.At == at && l.AtMs == item.AtMs && l.Colour == item.Colour })
				if i >= 0 && (public[i].User == "" || public[i].User == item.User) {
					public = slices.Delete(public, i, i+1)
				} else if item.Kind != "rollback" || item.User != board.ModeratorName || item.Colour != now.At(at) {
					t.Fatalf("seed %d: the listener hears %+v, which is not public", seed, item)
				}
			}
			if missed := historytest.ByPlayers(public); len(missed) > 0 || !slices.Equal(picture.Colours, now.Colours) {
				t.Fatalf("seed %d: the listener has missed %+v, and shows %v for %v", seed, missed, picture.Colours, now.Colours)
			}
			heardUpToMs = e.NowMs
		}
	}
}

// Like histories, the stream does not tell who painted during a finished event.
func TestStreamLeavesOutFinishedEvents(t *testing.T) {
	e, at := newStreamedEvent(t, mem.New()), historytest.TilesOf(stage)[0]
	e.Paint("ann", at, 2)
	e.NowMs++
	end := store.JobRow{Number: 1, Job: board.Job{Kind: "clear", Rect: stage, AtMs: e.NowMs, EndsEvent: 1}}
	e.Commit(store.Shard(board.OpsShard), store.Row{Key: "1", Value: must(json.Marshal(end))})
	e.Add(board.Placement{User: "mod", Kind: board.KindClear, Nonce: 1, AtMs: e.NowMs}, at)
	if items, _ := e.hear(1); len(items) != 1 || items[0].Kind != "clear" {
		t.Errorf("got %+v, want only the clear", items)
	}
}

// A node that cannot tell what is hidden, or what the board shows now, must send nothing.
func TestNoStreamWhileTheNodeIsUnsure(t *testing.T) {
	st := &historytest.JobsDown{Store: mem.New()}
	e := newStreamedEvent(t, st)
	e.Paint("eve", historytest.TilesOf(stage)[0], 2)
	e.Run(store.Job{Rect: stage, SinceMs: 1})
	behind := e.stream()
	behind.Chunk = func(board.ChunkID) (uint64, *board.Tiles) { return 1, &board.Tiles{} }
	if rows, err := behind.Rows(t.Context(), 1); rows != nil || !errors.Is(err, board.ErrRollbacksUnknown) {
		t.Errorf("with an old board: %+v, %v", rows, err)
	}
	st.Down = true
	if rows, err := e.stream().Rows(t.Context(), 1); rows != nil || !errors.Is(err, board.ErrRollbacksUnknown) {
		t.Errorf("without the jobs: %+v, %v", rows, err)
	}
}
