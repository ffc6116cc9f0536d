package storeio

import (
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Only a partition that has just committed to a slow store may wait. All other waits would delay players for nothing.
func TestOnlyBusyPartitionsOfASlowStoreLinger(t *testing.T) {
	l := linger{untilMs: map[store.Partition]int64{}}
	busy, idle, ops := store.Block(1), store.Block(2), store.Shard(board.OpsShard)
	var nowMs int64
	for _, c := range []struct{ commitMs, wantMs int64 }{{25, 0}, {200, lingerMsMax}, {5, 0}} {
		for range 30 {
			nowMs += c.commitMs
			l.record(busy, nowMs-c.commitMs, nowMs, lingerMsMax)
			l.record(ops, nowMs-c.commitMs, nowMs, lingerMsMax)
		}
		got := [3]int64{l.waitMs(busy, nowMs), l.waitMs(idle, nowMs), l.waitMs(ops, nowMs)}
		if want := [3]int64{c.wantMs}; got != want {
			t.Errorf("with commits of %d ms: got the waits %v, want %v", c.commitMs, got, want)
		}
	}
}
