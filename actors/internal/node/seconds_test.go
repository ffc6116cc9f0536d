package node

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/wire"
)

func TestSecondsKeepsTheNewest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var s Seconds
		wantRange := func(what string, wantOldest, wantOpen int64) {
			t.Helper()
			if oldest, open := s.Range(); oldest != wantOldest || open != wantOpen || s.Wait(t.Context(), oldest-1) != nil {
				t.Fatalf("%s: the seconds from %d up to %d are kept, want %d up to %d", what, oldest, open, wantOldest, wantOpen)
			}
		}
		s.Update(100, nil)
		wantRange("at the start", 100, 100)
		waited := make(chan *wire.Second)
		wait := func(n int64) {
			go func() { waited <- s.Wait(t.Context(), n) }()
			synctest.Wait()
		}
		wait(101)
		for n := int64(100); n < 102; n++ {
			s.Update(n+1, []*wire.Second{{Second: n}})
			synctest.Wait()
		}
		if got := <-waited; got == nil || got.Second != 101 {
			t.Fatalf("a request that waited for second 101 got %+v", got)
		}
		for n := int64(102); n < 200; n += 2 {
			s.Update(n+2, []*wire.Second{{Second: n}, {Second: n + 1}})
		}
		wantRange("later", 200-wire.SecondsKept, 200)
		if got := s.Wait(t.Context(), 150); got.Second != 150 {
			t.Errorf("got second %d, want 150", got.Second)
		}

		wait(200)
		s.Update(3800, nil)
		wantRange("after the clock has stepped", 3800, 3800)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if skipped, stalled := <-waited, s.Wait(ctx, 3800); skipped != nil || stalled != nil {
			t.Errorf("got %+v and %+v for seconds that were never cut", skipped, stalled)
		}
	})
}
