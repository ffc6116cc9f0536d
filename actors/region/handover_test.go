package region

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

func TestBlockYields(t *testing.T) {
	f := newBlockFixture(t)
	lose := func(owner partition.Node) []Effect {
		f.place(1, f.pending(8, int(f.turn), tile, 1))
		c := f.seal()
		f.store.Commit(f.store.Rival(store.Block(0), store.Owner{Address: owner.Address, SettingsVersion: 1}, 99))
		return f.apply(c)
	}
	coretest.None[LoadBlock](t, lose(coretest.NodeB))
	m := ApplyPlacements{Shard: 7, LowWater: 1, Placements: []store.OutboxRecord{f.pending(1, 0, tile, 1)}, From: coretest.NodeA.Address}
	forward := coretest.One[ForwardPlacements](t, f.send(m))
	if forward.Address != coretest.NodeB.Address || !forward.Message.NoForward || len(forward.Message.Placements) != 1 {
		t.Fatalf("forwarded %+v, want one marked placement to node B", forward)
	}
	effects := f.load(f.send(forward.Message)) // already forwarded once, so it is served here
	coretest.One[TakeSlot](t, effects)
	f.commit()
	coretest.One[LoadBlock](t, lose(coretest.NodeA)) // an earlier process of this node

	f = newBlockFixture(t)
	lose(coretest.NodeB)
	coretest.None[LoadBlock](t, f.block.Tick(f.nowMs))
	coretest.One[LoadBlock](t, f.block.Tick(f.nowMs+partition.YieldMsMax))
}

// TestBlockMovesUnderLoad lets the previous owner commit once more, because it does not know yet that the block has moved. That commit has
// older settings, so the new owner does not yield. It reloads at once, and applies its queued placements without a resend.
func TestBlockMovesUnderLoad(t *testing.T) {
	f := newBlockFixture(t)
	f.block.SetRules(coretest.Rules(f.rules, nil))
	f.place(1, f.pending(1, 0, tile, 1))
	c := f.seal()
	f.place(1, f.pending(1, 1, tile, 2))
	f.store.Commit(f.store.Rival(store.Block(0), store.Owner{Address: coretest.NodeB.Address, SettingsVersion: 1}, 99))
	coretest.One[TakeSlot](t, f.load(f.apply(c)))
	results := coretest.One[AnswerShard](t, f.apply(f.seal())).Message.Results
	if len(results) != 2 || results[0].Ticket.Index != 0 || results[1].Sequence != results[0].Sequence+1 {
		t.Errorf("confirmed %+v, want both tickets in order", results)
	}
}

func TestBlockRetires(t *testing.T) {
	f := newBlockFixture(t)
	retire := func(busy bool, tickets ...board.Ticket) {
		t.Helper()
		deliveries, got := f.block.Retire()
		var left []board.Ticket
		for _, m := range deliveries {
			if m.Shard != 7 || m.From != coretest.NodeB.Address || m.NoForward {
				t.Errorf("got shard %d, sender %s, forwarded %v; want 7, node B, false", m.Shard, m.From, m.NoForward)
			}
			for _, c := range m.Placements {
				left = append(left, c.Ticket)
			}
		}
		if got != busy || !slices.Equal(left, tickets) || len(f.block.queue) != 0 {
			t.Fatalf("busy is %v, want %v; passed on: %v, want %v", got, busy, left, tickets)
		}
	}
	first, second := f.pending(1, 0, tile, 1), f.pending(1, 1, tile, 2)
	f.place(1, first)
	retire(true, first.Ticket) // a requested slot must still be released
	coretest.One[DropSlot](t, f.send(SlotGranted{}))
	retire(false)
	f.place(1, first)
	c := f.seal()
	f.place(1, second)
	retire(true, second.Ticket) // a commit is in flight
	coretest.One[AnswerShard](t, f.apply(c))
	retire(false)
	coretest.One[DropSlot](t, f.send(SlotGranted{}))
	f.send(ApplyPlacements{Shard: 7, LowWater: 1, Placements: []store.OutboxRecord{second}, From: coretest.NodeB.Address, NoForward: true})
	if deliveries, _ := f.block.Retire(); len(deliveries) != 1 || !deliveries[0].NoForward {
		t.Errorf("got %+v, want one delivery that is still marked as forwarded", deliveries)
	}

	// A retired block answers waiting tile requests with a failure, and passes placements on.
	loading := NewBlock(0, coretest.NodeA, f.block.rules, coretest.Random())
	var replies []TileState
	loading.Receive(f.nowMs, GetTile{At: tile, Reply: func(k TileState) { replies = append(replies, k) }})
	loading.Receive(f.nowMs, ApplyPlacements{Placements: []store.OutboxRecord{first}})
	if deliveries, _ := loading.Retire(); len(deliveries) != 1 || len(replies) != 1 || replies[0].OK {
		t.Errorf("got %+v and %+v, want one failed tile request and one delivery", replies, deliveries)
	}
}

// TestBlockThatAnotherNodeCommitted: a loaded block discovers a commit that another node never published.
func TestBlockThatAnotherNodeCommitted(t *testing.T) {
	f := newBlockFixture(t)
	here := f.block
	f.restart(coretest.NodeB) // also acts as the owner
	f.place(1, f.pending(1, 0, board.Point{X: 3, Y: 4}, 9))
	f.apply(f.seal())

	f.block = here
	check := coretest.One[CheckHead](t, f.send(EnsureLoaded{}))
	coretest.None[LoadBlock](t, f.send(HeadChecked{Generation: check.Generation, Failed: true}))
	coretest.None[LoadBlock](t, f.send(HeadChecked{Generation: check.Generation + 1, Head: f.store.Head(store.Block(0))}))
	coretest.None[LoadBlock](t, f.send(HeadChecked{Generation: check.Generation, Head: store.Head{}}))
	images := coretest.One[PublishImages](t, f.load(f.send(HeadChecked{Generation: check.Generation, Head: f.store.Head(store.Block(0))})))
	if images.Message.Version != 1 || len(images.Message.Chunks) != 1 {
		t.Errorf("published %+v, want one chunk at version 1", images)
	}
}

// TestBlockChecksItsHead: periodic head checks find a commit that another node never announced.
func TestBlockChecksItsHead(t *testing.T) {
	f := newBlockFixture(t)
	coretest.None[CheckHead](t, f.block.Tick(f.nowMs+partition.HeadCheckMsMax)) // no other node serves the board

	shared := coretest.NodeA
	shared.Shared = true
	f.restart(shared)
	wantCheckAfter := func(waitMs int64) CheckHead { // jitter adds up to 50%
		t.Helper()
		coretest.None[CheckHead](t, f.block.Tick(f.nowMs+waitMs-1))
		f.nowMs += waitMs + waitMs/2
		return coretest.One[CheckHead](t, f.block.Tick(f.nowMs))
	}
	for _, waitMs := range []int64{partition.HeadCheckMs, 2 * partition.HeadCheckMs, 4 * partition.HeadCheckMs, 8 * partition.HeadCheckMs, 16 * partition.HeadCheckMs, 32 * partition.HeadCheckMs, partition.HeadCheckMsMax, partition.HeadCheckMsMax} {
		check := wantCheckAfter(waitMs)
		coretest.None[LoadBlock](t, f.send(HeadChecked{Generation: check.Generation, Head: f.store.Head(store.Block(0))}))
	}
	f.block.ViewChanged(f.nowMs)
	for turn := range uint64(5) { // placements postpone the check, but do not lengthen the interval
		f.nowMs += partition.HeadCheckMs / 2
		f.place(1, f.pending(turn+1, 0, board.Point{X: 3, Y: 4}, 9))
		f.apply(f.seal())
	}
	check := wantCheckAfter(partition.HeadCheckMs)
	f.send(HeadChecked{Generation: check.Generation, Failed: true}) // the store is unavailable
	wantCheckAfter(partition.HeadCheckMs)
}
