package groups

import (
	"testing"

	"github.com/placed-board/placed/board"
)

func TestReservations(t *testing.T) {
	const helpingMs = 60_000
	var r Reservations
	want := func(index, helping int, nowMs int64, group board.GroupID, user board.UserID, xs ...int) {
		t.Helper()
		request := board.ReserveRequest{Group: group, User: user, HelpingMs: helpingMs}
		for _, x := range xs {
			request.Tiles = append(request.Tiles, board.Point{X: x})
		}
		if got := r.Reserve(request, nowMs); got != (board.Reservation{Index: index, Helping: helping}) {
			t.Errorf("%s asks for %v at %d ms: got %+v, want index %d and %d helping", user, xs, nowMs, got, index, helping)
		}
	}
	want(0, 1, 1, red, "ann", 1, 2)
	want(0, 1, 1, red, "ann", 1, 2) // a retry
	want(1, 2, 1, red, "bob", 1, 2)
	want(-1, 3, reservedMs, red, "cy", 1, 2)
	want(0, 1, reservedMs, "another", "eve", 1)
	want(0, 3, reservedMs+1, red, "cy", 1, 2)

	for x := range reservedMax + 1 {
		want(0, 4, 20_000, red, "eve", 100+x)
	}
	want(1, 4, 20_000, red, "ann", 101, 100) // nobody can block a whole template
	want(-1, 0, 20_000, "another", "")
	want(-1, 2, 70_000, red, "")
	want(-1, 0, 20_000+helpingMs, red, "")
	if len(r.held)+len(r.helpers)+len(r.helping) > 0 {
		t.Errorf("memory is left: %v %v %v", r.held, r.helpers, r.helping)
	}
}
