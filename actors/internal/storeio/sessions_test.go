package storeio

import (
	"testing"

	"pgregory.net/rapid"
)

// A read that no batch takes would leave its session without a status.
func TestEverySessionReadIsInOneBatch(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var q sessionQueue
		var added, taken uint64
		batches := 0
		take := func() {
			batches--
			batch := q.takeBatch(3)
			if want := min(added-taken, sessionBatchMax); uint64(len(batch)) != want || batch[0].generation != taken {
				t.Fatalf("got a batch of %d reads, want the oldest %d", len(batch), want)
			}
			taken += uint64(len(batch))
		}
		for _, count := range rapid.SliceOf(rapid.IntRange(1, 250)).Draw(t, "reads") {
			for range count {
				if q.add(3, sessionRead{generation: added}) {
					batches++
				}
				added++
			}
			take()
		}
		for batches > 0 {
			take()
		}
		if taken != added || q.total != 0 {
			t.Fatalf("batches took %d of %d reads, and %d still wait", taken, added, q.total)
		}
	})
}
