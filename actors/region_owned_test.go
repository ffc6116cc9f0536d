package actors

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

func TestBlockYields(t *testing.T) {
	r := newBlockRig(t)
	lose := func(owner Node) []RegionEffect {
		r.place(1, r.pending(8, int(r.turn), tile, 1))
		c := r.seal()
		r.store.Commit(r.store.Rival(store.Block(0), store.Owner{Address: owner.Address, SettingsVersion: 1}, 99))
		return r.apply(c)
	}
	none[LoadBlock](t, lose(nodeB))
	m := ApplyPlacements{Shard: 7, LowWater: 1, Placements: []store.Pending{r.pending(1, 0, tile, 1)}, From: nodeA.Address}
	forward := one[ForwardPlacements](t, r.send(m))
	if forward.Address != nodeB.Address || !forward.Message.Forwarded || len(forward.Message.Placements) != 1 {
		t.Fatalf("forwarded %+v", forward)
	}
	effects := r.load(r.send(forward.Message)) // already forwarded once, so it is served here
	one[TakeBlockSlot](t, effects)
	r.commit()
	one[LoadBlock](t, lose(nodeA)) // an earlier process of this node

	r = newBlockRig(t)
	lose(nodeB)
	none[LoadBlock](t, r.block.Tick(r.nowMs))
	one[LoadBlock](t, slices.Clone(r.block.Tick(r.nowMs+YieldMsMax)))
}

// TestBlockMovesUnderLoad lets the previous owner commit once more, because it does not know yet that the block has moved. The new owner
// reloads at once, and applies its queued placements without a resend.
func TestBlockMovesUnderLoad(t *testing.T) {
	r := newBlockRig(t)
	r.block.SetRules(testRules(r.rules, nil))
	r.place(1, r.pending(1, 0, tile, 1))
	c := r.seal()
	r.place(1, r.pending(1, 1, tile, 2))
	r.store.Commit(r.store.Rival(store.Block(0), store.Owner{Address: nodeB.Address, SettingsVersion: 1}, 99))
	one[TakeBlockSlot](t, r.load(r.apply(c)))
	results := one[AnswerShard](t, r.apply(r.seal())).Message.Results
	if len(results) != 2 || results[0].Ticket.Index != 0 || results[1].Sequence != results[0].Sequence+1 {
		t.Errorf("placed %+v", results)
	}
}

func TestBlockRetires(t *testing.T) {
	r := newBlockRig(t)
	retire := func(busy bool, tickets ...board.Ticket) {
		t.Helper()
		unplaced, got := r.block.Retire()
		var left []board.Ticket
		for _, m := range unplaced {
			if m.Shard != 7 || m.From != nodeB.Address || m.Forwarded {
				t.Errorf("passed on as of shard %d of %s, forwarded: %v", m.Shard, m.From, m.Forwarded)
			}
			for _, c := range m.Placements {
				left = append(left, c.Ticket)
			}
		}
		if got != busy || !slices.Equal(left, tickets) || len(r.block.queue) != 0 {
			t.Fatalf("busy is %v, want %v; passed on: %v, want %v", got, busy, left, tickets)
		}
	}
	first, second := r.pending(1, 0, tile, 1), r.pending(1, 1, tile, 2)
	r.place(1, first)
	retire(true, first.Ticket) // a requested slot must still be released
	one[DropBlockSlot](t, r.send(BlockSlotGranted{}))
	retire(false)
	r.place(1, first)
	c := r.seal()
	r.place(1, second)
	retire(true, second.Ticket) // a commit is in flight
	one[AnswerShard](t, r.apply(c))
	retire(false)
	one[DropBlockSlot](t, r.send(BlockSlotGranted{}))
	r.send(ApplyPlacements{Shard: 7, LowWater: 1, Placements: []store.Pending{second}, From: nodeB.Address, Forwarded: true})
	if unplaced, _ := r.block.Retire(); len(unplaced) != 1 || !unplaced[0].Forwarded {
		t.Errorf("what was forwarded is passed on as %+v", unplaced)
	}

	// A retired block answers waiting tile requests as not known, and passes placements on.
	loading := NewBlock(0, nodeA, r.block.rules, testRandom())
	var known []TileKnown
	loading.Receive(r.nowMs, GetTile{At: tile, Reply: func(k TileKnown) { known = append(known, k) }})
	loading.Receive(r.nowMs, ApplyPlacements{Placements: []store.Pending{first}})
	if unplaced, _ := loading.Retire(); len(unplaced) != 1 || len(known) != 1 || known[0].OK {
		t.Errorf("told %+v, passed on %+v", known, unplaced)
	}
}

// TestBlockThatAnotherNodeCommitted: a loaded block discovers a commit that another node never published.
func TestBlockThatAnotherNodeCommitted(t *testing.T) {
	r := newBlockRig(t)
	here := r.block
	r.restart(nodeB) // also acts as the owner
	r.place(1, r.pending(1, 0, board.Point{X: 3, Y: 4}, 9))
	r.apply(r.seal())

	r.block = here
	check := one[CheckHead](t, r.send(EnsureLoaded{}))
	none[LoadBlock](t, r.send(HeadChecked{Generation: check.Generation, Failed: true}))
	none[LoadBlock](t, r.send(HeadChecked{Generation: check.Generation + 1, Head: r.store.Head(store.Block(0))}))
	none[LoadBlock](t, r.send(HeadChecked{Generation: check.Generation, Head: store.Head{}}))
	images := one[PublishImages](t, r.load(r.send(HeadChecked{Generation: check.Generation, Head: r.store.Head(store.Block(0))})))
	if images.Message.Version != 1 || len(images.Message.Chunks) != 1 {
		t.Errorf("published %+v", images)
	}
}

// TestBlockChecksItsHead: periodic head checks find a commit that another node never announced.
func TestBlockChecksItsHead(t *testing.T) {
	r := newBlockRig(t)
	none[CheckHead](t, r.block.Tick(r.nowMs+HeadCheckMsMax)) // no other node serves the board

	shared := nodeA
	shared.Shared = true
	r.restart(shared)
	look := func(waitMs int64) CheckHead { // once, after waitMs and up to half of it
		t.Helper()
		none[CheckHead](t, r.block.Tick(r.nowMs+waitMs-1))
		r.nowMs += waitMs + waitMs/2
		return one[CheckHead](t, r.block.Tick(r.nowMs))
	}
	for _, waitMs := range []int64{HeadCheckMs, 2 * HeadCheckMs, 4 * HeadCheckMs, 8 * HeadCheckMs, 16 * HeadCheckMs, 32 * HeadCheckMs, HeadCheckMsMax, HeadCheckMsMax} {
		check := look(waitMs)
		none[LoadBlock](t, r.send(HeadChecked{Generation: check.Generation, Head: r.store.Head(store.Block(0))}))
	}
	r.block.ViewChanged(r.nowMs)
	for turn := range uint64(5) { // placements postpone the check, but do not lengthen the interval
		r.nowMs += HeadCheckMs / 2
		r.place(1, r.pending(turn+1, 0, board.Point{X: 3, Y: 4}, 9))
		r.apply(r.seal())
	}
	check := look(HeadCheckMs)
	r.send(HeadChecked{Generation: check.Generation, Failed: true}) // the store is unavailable
	look(HeadCheckMs)
}
