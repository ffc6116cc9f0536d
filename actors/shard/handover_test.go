package shard

import (
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
)

// TestShardThatNeverLoadedStopsItsUsers: a shard that moves away before it has loaded stops the user actors that wait for their rows. They
// forward their requests.
func TestShardThatNeverLoadedStopsItsUsers(t *testing.T) {
	s := New(alice.Shard(), coretest.NodeA, coretest.Rules(nil, nil), coretest.Random(), testRowsMax)
	s.ViewChanged(coretest.StartMs, ViewChanged{Owned: false})
	coretest.None[Load](t, s.ViewChanged(coretest.StartMs, ViewChanged{Owned: true, Handover: true})) // the old owner gets time to finish its commit
	coretest.None[StopUsers](t, s.HandleUserRequest(coretest.StartMs, user.RequestRow{User: alice, Generation: s.Generation(), Instance: 1}))
	coretest.One[StopUsers](t, s.ViewChanged(coretest.StartMs+1, ViewChanged{Owned: false}))
	coretest.None[StopUsers](t, s.ViewChanged(coretest.StartMs+2, ViewChanged{Owned: true, Handover: true}))
	coretest.None[StopUsers](t, s.ViewChanged(coretest.StartMs+3, ViewChanged{Owned: false}))
}

// TestShardActsAtOnceWhenAMemberLeaves: a newly owned shard loads at once, and a loaded one resends its pending placements.
// It marks them as forwarded, so that nodes with an
// older view serve them too.
func TestShardActsAtOnceWhenAMemberLeaves(t *testing.T) {
	s := New(alice.Shard(), coretest.NodeA, coretest.Rules(nil, nil), coretest.Random(), testRowsMax)
	s.ViewChanged(coretest.StartMs, ViewChanged{Owned: false})
	coretest.One[Load](t, s.ViewChanged(coretest.StartMs, ViewChanged{Owned: true, MemberLeft: true}))

	f := newFixture(t)
	f.request(alice, board.Point{X: 1, Y: 1})
	f.commit()
	coretest.None[SendPlacements](t, f.shard.ViewChanged(f.nowMs, ViewChanged{Owned: true}))
	if sent := coretest.One[SendPlacements](t, f.shard.ViewChanged(f.nowMs, ViewChanged{Owned: true, MemberLeft: true})); !sent.Message.NoForward || len(sent.Message.Placements) != 1 {
		t.Errorf("resent %+v, want one placement marked as forwarded", sent.Message)
	}
}

// TestShardBecomesOwnedWhileServing: a shard that served forwarded messages reports its settings version again when this node becomes its owner.
// Another node has reported for it meanwhile.
func TestShardBecomesOwnedWhileServing(t *testing.T) {
	f := newFixture(t)
	f.request(alice, board.Point{X: 1, Y: 1})
	coretest.None[StopUsers](t, f.shard.ViewChanged(f.nowMs, ViewChanged{Owned: false})) // it waits for the placement
	coretest.One[SettingsApplied](t, f.shard.ViewChanged(f.nowMs, ViewChanged{Owned: true}))
}

// TestShardEmptiesOutboxBeforeItLeaves: a shard removes applied placements from the outbox before another node takes over. Otherwise their users
// would get "busy" there.
func TestShardEmptiesOutboxBeforeItLeaves(t *testing.T) {
	f := newFixture(t)
	f.request(alice, board.Point{X: 1, Y: 1})
	f.commit()
	coretest.None[StopUsers](t, f.shard.ViewChanged(f.nowMs, ViewChanged{Owned: false})) // it waits for the placement
	coretest.One[TakeSlot](t, f.confirm(f.outbox()...))
	if n := f.shard.Unfinished(); n != 1 {
		t.Errorf("Unfinished = %d before the removal is committed, want 1", n)
	}
	coretest.One[StopUsers](t, f.commit())
	if outbox := f.outbox(); len(outbox) != 0 {
		t.Errorf("outbox = %+v, want it empty", outbox)
	}
}

// TestShardIsHandedOver: the new owner loads once it has both Released and the new view, in either order. Without Released, it loads after
// handoverMs.
func TestShardIsHandedOver(t *testing.T) {
	acquired := ViewChanged{Owned: true, Handover: true}
	unowned := func() *Shard {
		s := New(alice.Shard(), coretest.NodeA, coretest.Rules(nil, nil), coretest.Random(), testRowsMax)
		coretest.One[TellNewOwner](t, s.ViewChanged(coretest.StartMs, ViewChanged{Owned: false}))
		return s
	}
	s := unowned()
	coretest.None[Load](t, s.ViewChanged(coretest.StartMs, acquired))
	coretest.None[Load](t, s.Receive(coretest.StartMs+handoverMs-1, Tick{}))
	coretest.One[Load](t, s.Receive(coretest.StartMs+handoverMs, Tick{}))

	s = unowned()
	coretest.None[Load](t, s.ViewChanged(coretest.StartMs, acquired))
	coretest.One[Load](t, s.Receive(coretest.StartMs+1, Released{Shard: alice.Shard()}))

	s = unowned()
	coretest.None[Load](t, s.Receive(coretest.StartMs, Released{Shard: alice.Shard()}))
	coretest.One[Load](t, s.ViewChanged(coretest.StartMs+1, acquired))

	f := newFixture(t)
	coretest.One[TellNewOwner](t, f.shard.ViewChanged(f.nowMs, ViewChanged{Owned: false}))
	f = newFixture(t)
	f.request(alice, board.Point{X: 1, Y: 1})
	coretest.None[TellNewOwner](t, f.shard.ViewChanged(f.nowMs, ViewChanged{Owned: false}))
	f.commit()
	f.confirm(f.outbox()...)
	coretest.One[TellNewOwner](t, f.commit())
}
