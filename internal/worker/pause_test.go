package worker

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"
)

// placingUntil returns the frame number of a board on which people place for some time from now.
func placingUntil(d time.Duration) func() uint64 {
	began := time.Now()
	return func() uint64 { return uint64(min(time.Since(began), d) / (100 * time.Millisecond)) }
}

// Background work must leave room for placements, but must not take longer when nobody places.
func TestRoundsYieldWhilePeoplePlace(t *testing.T) {
	const work = 80 * time.Second // of all steps together
	for name, c := range map[string]struct {
		step       time.Duration
		goroutines int
		placing    time.Duration
		yieldsFor  time.Duration
		want       time.Duration
	}{
		"nobody places":            {10 * time.Millisecond, 1, 0, 0, work},
		"nobody places, parallel":  {10 * time.Millisecond, 8, 0, 0, work / 8},
		"people place":             {10 * time.Millisecond, 1, time.Hour, 0, 2 * work},
		"people place, parallel":   {10 * time.Millisecond, 8, time.Hour, 0, 2 * work},
		"people place, tiny steps": {time.Millisecond, 1, time.Hour, 0, 2 * work},
		"people stop":              {10 * time.Millisecond, 1, 40 * time.Second, 0, work + 20*time.Second},
		"the round has to finish":  {10 * time.Millisecond, 1, time.Hour, 40 * time.Second, work + 20*time.Second},
		"the store times out":      {20 * time.Second, 1, time.Hour, 0, work + 3*stepMax},
	} {
		synctest.Test(t, func(t *testing.T) {
			took := make(chan time.Duration, 1)
			round := func(ctx context.Context) error {
				began := time.Now()
				defer func() { took <- time.Since(began) }()
				return InParallel(c.goroutines, int(work/c.step), func(int) error {
					defer Pause(ctx, time.Now())
					time.Sleep(c.step)
					return nil
				})
			}
			g := NewGroup(slog.New(slog.DiscardHandler), nil)
			g.Start(Worker{Round: round, Every: time.Hour, YieldsTo: placingUntil(c.placing), YieldsFor: c.yieldsFor})
			defer g.Stop()
			tolerance := 2 * time.Second // a round notices the first and the last placement late
			if c.placing == 0 {
				tolerance = 0
			}
			if got := <-took; (got - c.want).Abs() > tolerance {
				t.Errorf("%s: the round took %v of virtual time, want %v", name, got, c.want)
			}
		})
	}
}

// Visitors' requests run the same code as workers, and must never pause.
func TestRequestsDoNotPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		now := time.Now()
		if next := Pause(t.Context(), now.Add(-time.Second)); !next.Equal(now) {
			t.Errorf("paused for %v", next.Sub(now))
		}
	})
}
