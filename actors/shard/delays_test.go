package shard

import (
	"maps"
	"testing"
)

// Operators would otherwise blame the wrong region, or count the wait for the shard's own commit against it.
func TestShardMeasuresEachBlock(t *testing.T) {
	f := newFixture(t)
	f.request(alice, inBlock(1))
	for i := range BlockUnconfirmedMax + 2 {
		f.request(nthUser(i), inBlock(0))
	}
	f.nowMs += 500
	f.commit()
	outbox := f.outbox()
	f.nowMs += 7
	f.confirm(outbox[0])
	f.nowMs += 100
	f.confirm(outbox[1], outbox[2])
	f.confirm(outbox[1]) // a duplicate

	want := BlockDelays{inBlock(1).Block(): {Confirmed: 1, WaitedMs: 7}, inBlock(0).Block(): {Confirmed: 2, WaitedMs: 214, Refused: 2}}
	if got := f.shard.TakeDelays(); !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	if again := f.shard.TakeDelays(); again != nil {
		t.Errorf("got %v a second time", again)
	}
}
