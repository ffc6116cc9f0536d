package jobplan

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

// plan returns what a job has to write, as "(3,0) 5, ...".
func plan(t *testing.T, st history.Reader, jobs []store.Job, number uint64) string {
	t.Helper()
	changes, err := NewRollback(jobs, number).Plan(t.Context(), st, jobs, wholeBoard)
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, c := range changes {
		fmt.Fprintf(&text, "%v %d, ", c.At, c.Colour)
	}
	return text.String()
}

// Plans read back past a rollback's start time, and account for earlier jobs and their writes.
func TestRollbackPlans(t *testing.T) {
	f := storetest.NewWriter(t, mem.New())
	put := func(x int, user board.UserID, colour board.Colour, hour int64) {
		f.Add(board.Placement{User: user, Colour: colour, AtMs: hour * hourMs}, board.Point{X: x})
	}
	write := func(x int, kind board.Kind, job uint64, colour board.Colour, hour int64) {
		f.Add(board.Placement{User: "ops", Colour: colour, AtMs: hour * hourMs, Kind: kind, Nonce: job, Ticket: board.Ticket{Shard: board.OpsShard}}, board.Point{X: x})
	}
	// Cleared when it was blank already. It comes first, so that the journal has it before the time of that clear.
	put(5, "ann", 2, 1)
	put(5, "eve", 0, 2)
	put(1, "ann", 2, 1)
	put(1, "eve", 6, 20)
	put(2, "eve", 6, 2)
	put(2, "mallory", 5, 20)
	// A tile with the wrong colour: both vandals were rolled back, but it still shows eve's placement.
	put(3, "ann", 2, 1)
	put(3, "eve", 6, 20)
	put(3, "mallory", 5, 21)
	write(3, board.KindRollback, 7, 6, 22)
	// A write by an unknown job.
	put(4, "eve", 6, 20)
	write(4, board.KindRollback, 99, 3, 21)
	put(4, "mallory", 5, 22)
	put(250, "eve", 6, 19)
	// On the board, but dan's row does not know it yet.
	put(6, "dan", 4, 23)
	pending := store.UserRow{Turn: 1, At: board.Point{X: 6}, AtMs: 23 * hourMs}
	f.Commit(store.Shard(board.UserID("dan").Shard()), store.Row{Key: "dan", Value: pending.AppendTo(nil)})

	old := []store.Job{
		{Number: 7, Rect: board.Rect{X: 3, Width: 1, Height: 1}, Users: []board.UserID{"mallory"}, SinceMs: 1, AtMs: 22 * hourMs},
		{Number: 8, Rect: board.Rect{X: 3, Width: 1, Height: 1}, Users: []board.UserID{"eve"}, SinceMs: 1, AtMs: 23 * hourMs},
		{Number: 9, Clears: true, Rect: board.Rect{X: 5, Width: 1, Height: 1}, AtMs: 10 * hourMs},
	}
	for _, c := range []struct {
		name string
		job  store.Job
		want string
	}{
		{"eve since 19:00", store.Job{Users: []board.UserID{"eve"}, SinceMs: 19 * hourMs}, "(1,0) 2, (3,0) 2, (250,0) 0, "},
		{"eve since 20:00", store.Job{Users: []board.UserID{"eve"}, SinceMs: 20 * hourMs}, "(1,0) 2, (3,0) 2, "},
		{"mallory", store.Job{Users: []board.UserID{"mallory"}, SinceMs: 1}, "(2,0) 6, (3,0) 2, (4,0) 3, "},
		{"both", store.Job{Users: []board.UserID{"mallory", "eve"}, SinceMs: 1}, "(1,0) 2, (2,0) 0, (3,0) 2, (4,0) 3, (250,0) 0, "},
		{"everybody since 20:00", store.Job{SinceMs: 20 * hourMs}, "(1,0) 2, (2,0) 6, (3,0) 2, (4,0) 0, (6,0) 0, "},
		{"everybody since 03:00", store.Job{SinceMs: 3 * hourMs}, "(1,0) 2, (2,0) 6, (3,0) 2, (4,0) 0, (6,0) 0, (250,0) 0, "},
		{"dan", store.Job{Users: []board.UserID{"dan"}, SinceMs: 1}, "(6,0) 0, "},
		{"nobody", store.Job{Users: []board.UserID{"bob"}, SinceMs: 1}, ""},
		{"undo of the clear", store.Job{Undoes: 9}, ""},
		{"undo of eve's", store.Job{Undoes: 8}, ""},
		{"undo of mallory's", store.Job{Undoes: 7}, "(3,0) 5, "},
		{"undo of an unknown job", store.Job{Undoes: 99}, ""},
	} {
		c.job.Number, c.job.Rect, c.job.AtMs = 10, wholeBoard, 24*hourMs
		if got := plan(t, f.Store, append(slices.Clone(old), c.job), 10); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
	// Eve's blank tile was painted over ann's before the clear: it stays blank until the clear is undone, too.
	eve := store.Job{Number: 10, Rect: wholeBoard, Users: []board.UserID{"eve"}, SinceMs: 1, AtMs: 24 * hourMs}
	undo := store.Job{Number: 11, Undoes: 9, Rect: old[2].Rect, AtMs: 25 * hourMs}
	if got, want := plan(t, f.Store, append(slices.Clone(old), eve, undo), 11), "(5,0) 2, "; got != want {
		t.Errorf("undo of the clear after a rollback: got %s, want %s", got, want)
	}
	again := store.Job{Number: 12, Undoes: 11, Rect: old[2].Rect, AtMs: 26 * hourMs}
	if got := plan(t, f.Store, append(slices.Clone(old), eve, undo, again), 12); got != "" {
		t.Errorf("undo of that undo: got %s, want nothing, since the tile is still blank", got)
	}
}

// A rollback of a user costs in proportion to what the user has placed, however much others have. A rollback of all users costs in
// proportion to the placements in its time range.
func TestRollbackReadsOnlyAffectedHistory(t *testing.T) {
	reads := func(others, own int, job store.Job) int {
		f := storetest.NewWriter(t, mem.New())
		for i := range others {
			f.Add(board.Placement{User: "crowd", Colour: 1, AtMs: int64(i)}, board.Point{X: i * 7 % 300, Y: i * 3 % 200})
		}
		for i := range own {
			f.Add(board.Placement{User: "vandal", Colour: 2, AtMs: 10*hourMs + int64(i)}, board.Point{X: i * 11 % 300, Y: i * 5 % 200})
		}
		for i := range others {
			f.Add(board.Placement{User: "crowd", Colour: 3, AtMs: 20*hourMs + int64(i)}, board.Point{X: 100 + i*7%300, Y: i * 3 % 200})
		}
		f.WriteSnapshots()
		c := &storetest.CountingStore{Store: f.Store}
		job.Number, job.Rect, job.AtMs = 1, wholeBoard, 30*hourMs
		plan(t, c, []store.Job{job}, 1)
		return c.Reads
	}
	vandal := store.Job{Users: []board.UserID{"vandal"}, SinceMs: 1}
	few, many := reads(500, 40, vandal), reads(5000, 40, vandal)
	if many > few+few/4 || few > 40*4 {
		t.Errorf("40 placements among 1,000 take %d reads, among 10,000 %d", few, many)
	}
	if more := reads(500, 160, vandal); more > 5*few {
		t.Errorf("40 placements take %d reads, four times as many %d", few, more)
	}
	if idle := reads(5000, 40, store.Job{Users: []board.UserID{"nobody"}, SinceMs: 1}); idle > 1 {
		t.Errorf("somebody without placements takes %d reads", idle)
	}
	since := store.Job{SinceMs: 25 * hourMs}
	if few, many := reads(500, 40, since), reads(5000, 40, since); many > 2*few {
		t.Errorf("an empty time range among 1,000 placements takes %d reads, among 10,000 %d", few, many)
	}
}
