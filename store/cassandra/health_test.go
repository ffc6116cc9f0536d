package cassandra

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/test/kit/testlog"
)

// TestHealthConfirmsFailures: when one of three Cassandra nodes dies or freezes, all requests in flight may fail. The other
// two still work, so the store must stay healthy.
func TestHealthConfirmsFailures(t *testing.T) {
	const start, grace = int64(1_000_000), int64(failureGrace / time.Millisecond)
	errDown := errors.New("a node is down")
	for _, c := range []struct {
		name string
		run  func(h *health, expect func(nowMs int64, healthy, probes bool) (streak uint64))
	}{
		{"nothing happened yet", func(_ *health, expect func(int64, bool, bool) uint64) { expect(start, true, false) }},
		{"all requests hung and failed at once, the next one succeeds late", func(h *health, expect func(int64, bool, bool) uint64) {
			h.record(t.Context(), start, nil)
			for i := range int64(4) {
				h.record(t.Context(), start+3*grace+i, errDown)
			}
			expect(start+3*grace+4, true, true)
			expect(start+5*grace, true, false)
			h.record(t.Context(), start+5*grace, nil)
			expect(start+9*grace, true, false)
		}},
		{"nothing succeeds any more", func(h *health, expect func(int64, bool, bool) uint64) {
			h.record(t.Context(), start, nil)
			h.record(t.Context(), start+10, errDown)
			streak := expect(start+10, true, true)
			h.record(t.Context(), start+20, errDown)
			h.confirm(start+20, streak, errDown) // too soon to count
			streak = expect(start+grace, true, true)
			h.record(t.Context(), start+10+grace, errDown)
			h.confirm(start+10+grace, streak, errDown)
			expect(start+10+grace, false, false)
			expect(start+5*grace, false, false)
			h.record(t.Context(), start+6*grace, nil)
			expect(start+6*grace, true, false)
			h.record(t.Context(), start+7*grace, errDown)
			h.confirm(start+9*grace, streak, errDown) // a late result for the previous streak
			expect(start+9*grace, true, true)
		}},
		{"a caller cancels", func(h *health, expect func(int64, bool, bool) uint64) {
			cancelled, cancel := context.WithCancel(t.Context())
			cancel()
			h.record(cancelled, start, errDown)
			expect(start+grace, true, false)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			var h health
			c.run(&h, func(nowMs int64, healthy, probes bool) uint64 {
				t.Helper()
				status := h.poll(nowMs)
				streak, err := status.streakToConfirm, status.err
				if (err == nil) != healthy || (streak != 0) != probes {
					t.Fatalf("after %d ms: got error %v, probe %t; want healthy %t, probe %t", nowMs-start, err, streak != 0, healthy, probes)
				}
				return streak
			})
		})
	}
	var h health
	h.record(t.Context(), start, nil)
	for age, want := range map[int64]bool{-1: true, 0: false, idleAfter.Milliseconds() - 1: false, idleAfter.Milliseconds(): true} {
		if idle := h.poll(start + age).idle; idle != want {
			t.Errorf("last result %d ms ago: idle is %t", age, idle)
		}
	}
}

// A busy node may fail thousands of times a second. An outage gets one line, and scattered failures one a second.
func TestFailedCommitsDoNotFloodTheLog(t *testing.T) {
	for between, want := range map[error]int{gocql.ErrNoConnections: 1, nil: 3} {
		synctest.Test(t, func(t *testing.T) {
			var log testlog.Buffer
			s := &Store{log: log.Logger()}
			for range 2500 {
				s.recordWriteOutcome(t.Context(), gocql.ErrNoConnections)
				s.recordWriteOutcome(t.Context(), between)
				<-time.After(time.Millisecond)
			}
			if n := strings.Count(log.String(), gocql.ErrNoConnections.Error()); n != want {
				t.Errorf("%d lines for 2.5 s of failures, want %d:\n%s", n, want, log.String())
			}
		})
	}
}
