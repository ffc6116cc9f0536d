package history_test

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// A film must spend its frames on the event: not on an earlier event, a logo, a night or a raid that was rolled back.
func TestPaceFollowsThePlayers(t *testing.T) {
	const hourMs = 3_600_000
	e := historytest.NewEvent(t, mem.New())
	paint := func(user board.UserID, count int) (fromMs, toMs int64) {
		e.NowMs += hourMs
		for i := range count {
			e.Paint(user, historytest.TilesOf(stage)[i%12], board.Colour(i%5))
		}
		return e.NowMs - int64(count), e.NowMs
	}
	_, beginMs := paint("earlier", 1000)
	for range 100 {
		e.Add(board.Placement{User: "host", Kind: board.KindStamp, AtMs: beginMs + 1}, board.Point{})
	}
	eveningFromMs, eveningToMs := paint("ann", 300)
	paint("troll", 200)
	e.Run(store.Job{Rect: stage, Users: []board.UserID{"troll"}})
	morningFromMs, endMs := paint("ann", 100)
	sampler := history.Sampler{Store: e.Store, Rules: history.NewRuleCache(e.Store), Readers: 2}

	pace := must(sampler.Pace(t.Context(), history.Span{FromMs: beginMs + 1, ToMs: endMs + 1, Rect: board.Everywhere()}, 22))
	frames := pace.Frames(beginMs+1, endMs, 22)
	var evening, morning int
	for _, atMs := range frames[1:21] {
		if eveningFromMs < atMs && atMs <= eveningToMs {
			evening++
		} else if morningFromMs < atMs {
			morning++
		}
	}
	if evening < 14 || morning < 4 || evening+morning != 20 || frames[0] != beginMs+1 || frames[21] != endMs || !slices.IsSorted(frames) {
		t.Errorf("the evening has %d frames and the morning %d, want about 15 and 5: %v", evening, morning, frames)
	}

	before := must(sampler.FilmTimes(t.Context(), beginMs+1, endMs, 16))
	_, endMs = paint("ann", 20)
	after := must(sampler.FilmTimes(t.Context(), beginMs+1, endMs, 16))
	if len(before) < 8 || len(after) > 16 || !slices.Equal(before, after[:len(before)]) {
		t.Errorf("twenty placements have changed the times from %v to %v, so caches lose their boards", before, after)
	}
}

func TestEmptyPaceFollowsTheClock(t *testing.T) {
	if got := history.Pace(nil).Frames(1000, 1900, 4); !slices.Equal(got, []int64{1000, 1300, 1600, 1900}) {
		t.Errorf("got the frames %v", got)
	}
}
