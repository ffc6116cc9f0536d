package painters

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

// Moderators decide from this list whom to ban. It must agree with a model that keeps a stack of placements for each tile.
func TestPaintersAgreeWithNaiveReplay(t *testing.T) {
	users := rapid.SampledFrom([]board.UserID{"ann", "bob", "eve", "mallory"})
	rects := rapid.Custom(func(r *rapid.T) board.Rect { // across the border of two blocks
		return board.Rect{X: rapid.IntRange(97, 101).Draw(r, "x"), Width: rapid.IntRange(1, 6).Draw(r, "width"), Height: 1}
	})
	rapid.Check(t, func(r *rapid.T) {
		f, stacks, want := storetest.NewWriter(t, mem.New()), map[board.Point][]board.Placement{}, map[board.UserID]board.Painter{}
		rect, sinceMs := rects.Draw(r, "rect"), rapid.Int64Range(0, 30).Draw(r, "since")*hourMs
		untilMs := sinceMs + rapid.Int64Range(1, 40).Draw(r, "hours")*hourMs
		selected := func(at board.Point, atMs int64) bool { return rect.Contains(at) && sinceMs <= atMs && atMs <= untilMs }
		standing := map[board.Point][]board.Placement{} // those of the selected placements that were not rolled back
		var jobs []store.Job
		for step := range int64(40) {
			nowMs, user := (step+1)*hourMs, users.Draw(r, "user")
			action := rapid.SampledFrom([]string{"place", "place", "place", "place", "roll back", "clear"}).Draw(r, "action")
			if action == "place" {
				at, p := board.Point{X: rapid.IntRange(97, 102).Draw(r, "x")}, board.Placement{User: user, Colour: 1, AtMs: nowMs}
				f.Add(p, at)
				stacks[at] = append(stacks[at], p)
				if w := want[user]; selected(at, nowMs) {
					standing[at] = append(standing[at], p)
					if w.Placements++; w.Placements == 1 {
						w.User, w.ID, w.FirstMs = user, user, nowMs
					}
					w.LastMs, w.RolledBack = nowMs, w.RolledBack+1
					want[user] = w
				}
				continue
			}
			job := store.Job{Number: uint64(step + 1), Rect: rects.Draw(r, "job"), AtMs: nowMs, Clears: action == "clear"}
			if !job.Clears {
				job.Users, job.SinceMs = []board.UserID{user}, nowMs/2
			}
			jobs = append(jobs, job)
			for at := (board.Point{X: job.Rect.X}); job.Rect.Contains(at); at.X++ {
				reverted := func(p board.Placement) bool { return !job.Clears && p.User == user && p.AtMs >= job.SinceMs }
				stacks[at] = slices.DeleteFunc(stacks[at], func(p board.Placement) bool { return job.Clears || reverted(p) })
				standing[at] = slices.DeleteFunc(standing[at], reverted)
				if !job.Clears { // a clear covers tiles even without writing them
					f.Add(board.Placement{User: "ops", Kind: board.KindRollback, Nonce: job.Number, AtMs: nowMs, Ticket: board.Ticket{Shard: board.OpsShard}}, at)
				}
			}
		}
		for at, stack := range stacks {
			if n := len(stack); n > 0 && selected(at, stack[n-1].AtMs) {
				w := want[stack[n-1].User]
				w.Tiles++
				want[w.User] = w
			}
			for _, p := range standing[at] {
				w := want[p.User]
				w.RolledBack--
				want[p.User] = w
			}
		}

		found, err := List(t.Context(), f.Store, jobs, board.PaintersQuery{Rect: rect, SinceMs: sinceMs, UntilMs: untilMs})
		got := map[board.UserID]board.Painter{}
		for _, p := range found.People {
			got[p.User] = p
		}
		if err != nil || !maps.Equal(got, want) {
			r.Fatalf("got %v, %v; want %v", got, err, want)
		}
	})
}

// In a crowd, the list has everybody, and begins with those who cover the most tiles.
func TestPaintersAreSorted(t *testing.T) {
	f := storetest.NewWriter(t, mem.New())
	for i := range board.PaintersMax {
		f.Add(board.Placement{User: board.UserID(fmt.Sprint("guest", i)), AtMs: 1}, board.Point{X: i})
	}
	for x := range 2 {
		f.Add(board.Placement{User: "vandal", AtMs: 2}, board.Point{X: x, Y: 1})
	}
	got, err := List(t.Context(), f.Store, nil, board.PaintersQuery{Rect: wholeBoard})
	if err != nil || len(got.People) != board.PaintersMax+1 || got.People[0].User != "vandal" || got.Placements != board.PaintersMax+2 {
		t.Errorf("got %+v, %v, want a complete list that starts with the vandal", got, err)
	}
}

// countingReader counts the entries of journals that are read.
type countingReader struct {
	store.Store
	entries int
}

func (c *countingReader) Journal(
	ctx context.Context, p store.Partition, from uint64,
) iter.Seq2[store.JournalEntry, error] {
	return func(yield func(store.JournalEntry, error) bool) {
		for entry, err := range c.Store.Journal(ctx, p, from) {
			c.entries++
			if !yield(entry, err) {
				return
			}
		}
	}
}

// The search for an old raid must not take longer as the event goes on.
func TestAsOfUntilSkipsTheLaterHistory(t *testing.T) {
	st := &countingReader{Store: mem.New()}
	w := storetest.NewWriter(t, st.Store)
	w.Add(board.Placement{User: "troll", Colour: 1, AtMs: hourMs}, board.Point{})
	for hour := range int64(100) {
		w.Add(board.Placement{User: "ann", Colour: 2, AtMs: (2 + hour) * hourMs}, board.Point{})
	}
	found, err := List(t.Context(), st, nil, board.PaintersQuery{Rect: wholeBoard, UntilMs: hourMs, AsOfUntil: true})
	if err != nil || len(found.People) != 1 || found.People[0].Tiles != 1 {
		t.Errorf("got %+v, want the troll with the tile that was visible then (%v)", found.People, err)
	}
	if st.entries != 3 {
		t.Errorf("%d commits were read, want 3: up to the first that is over an hour too late", st.entries)
	}
}
