package actors

import (
	"testing"

	"github.com/placed-board/placed/board"
)

// TestShardThatNeverLoadedStopsItsUsers: a shard that moves away before it has loaded stops the user actors that wait for their rows. They
// forward their requests.
func TestShardThatNeverLoadedStopsItsUsers(t *testing.T) {
	s := NewShard(alice.Shard(), nodeA, testRules(nil, func(*board.Settings) {}), testRandom())
	s.SetOwned(testStartMs, ownerChanged{})
	none[LoadShard](t, s.SetOwned(testStartMs, ownerChanged{owned: true, handover: true})) // the old owner gets time to finish its commit
	none[StopUsers](t, s.FromUser(testStartMs, AskRow{User: alice, Generation: s.Generation(), Instance: 1}))
	one[StopUsers](t, s.SetOwned(testStartMs+1, ownerChanged{}))
	none[StopUsers](t, s.SetOwned(testStartMs+2, ownerChanged{owned: true, handover: true}))
	none[StopUsers](t, s.SetOwned(testStartMs+3, ownerChanged{}))
}

// TestShardHurriesWhenAMemberIsGone: the shard loads at once and resends pending placements. It marks them as forwarded, so that nodes with an
// older view serve them too.
func TestShardHurriesWhenAMemberIsGone(t *testing.T) {
	s := NewShard(alice.Shard(), nodeA, testRules(nil, func(*board.Settings) {}), testRandom())
	s.SetOwned(testStartMs, ownerChanged{})
	one[LoadShard](t, s.SetOwned(testStartMs, ownerChanged{owned: true, gone: true}))

	r := newShardRig(t)
	r.ask(alice, board.Point{X: 1, Y: 1})
	r.commit()
	none[SendPlacements](t, r.shard.SetOwned(r.nowMs, ownerChanged{owned: true}))
	if sent := one[SendPlacements](t, r.shard.SetOwned(r.nowMs, ownerChanged{owned: true, gone: true})); !sent.Message.Forwarded || len(sent.Message.Placements) != 1 {
		t.Errorf("sent again is %+v", sent.Message)
	}
}

// TestShardBecomesOwnedWhileServing: a shard that served forwarded messages reports its settings version again when this node becomes its owner.
// Another node has reported for it meanwhile.
func TestShardBecomesOwnedWhileServing(t *testing.T) {
	r := newShardRig(t)
	r.ask(alice, board.Point{X: 1, Y: 1})
	none[StopUsers](t, r.shard.SetOwned(r.nowMs, ownerChanged{})) // it waits for the placement
	one[ShardActive](t, r.shard.SetOwned(r.nowMs, ownerChanged{owned: true}))
}

// TestShardEmptiesOutboxBeforeItLeaves: a shard removes applied placements from the outbox before another node takes over. Otherwise their users
// would get "busy" there.
func TestShardEmptiesOutboxBeforeItLeaves(t *testing.T) {
	r := newShardRig(t)
	r.ask(alice, board.Point{X: 1, Y: 1})
	r.commit()
	none[StopUsers](t, r.shard.SetOwned(r.nowMs, ownerChanged{})) // it waits for the placement
	one[TakeShardSlot](t, r.placed(r.open()...))
	if n := r.shard.Open(); n != 1 {
		t.Errorf("%d open while a removal is not committed", n)
	}
	one[StopUsers](t, r.commit())
	if open := r.open(); len(open) != 0 {
		t.Errorf("open in the head is %+v", open)
	}
}

// TestShardIsHandedOver: the new owner loads once it has both ShardLeft and the new view, in either order. Without ShardLeft, it loads after
// HandoverMs.
func TestShardIsHandedOver(t *testing.T) {
	mine := ownerChanged{owned: true, handover: true}
	away := func() *Shard {
		s := NewShard(alice.Shard(), nodeA, testRules(nil, func(*board.Settings) {}), testRandom())
		one[TellNextOwner](t, s.SetOwned(testStartMs, ownerChanged{}))
		return s
	}
	s := away()
	none[LoadShard](t, s.SetOwned(testStartMs, mine))
	none[LoadShard](t, s.Receive(testStartMs+HandoverMs-1, ShardTick{}))
	one[LoadShard](t, s.Receive(testStartMs+HandoverMs, ShardTick{}))

	s = away()
	none[LoadShard](t, s.SetOwned(testStartMs, mine))
	one[LoadShard](t, s.Receive(testStartMs+1, ShardLeft{Shard: alice.Shard()}))

	s = away()
	none[LoadShard](t, s.Receive(testStartMs, ShardLeft{Shard: alice.Shard()}))
	one[LoadShard](t, s.SetOwned(testStartMs+1, mine))

	r := newShardRig(t)
	one[TellNextOwner](t, r.shard.SetOwned(r.nowMs, ownerChanged{}))
	r = newShardRig(t)
	r.ask(alice, board.Point{X: 1, Y: 1})
	none[TellNextOwner](t, r.shard.SetOwned(r.nowMs, ownerChanged{}))
	r.commit()
	r.placed(r.open()...)
	one[TellNextOwner](t, r.commit())
}
