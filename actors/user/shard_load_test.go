package user

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// lose lets another node make the next version.
func (r *shardRig) lose(owner partition.Node) []ShardEffect {
	c := r.seal()
	rival := r.store.Rival(store.Shard(r.index), store.Owner{Address: owner.Address, Incarnation: owner.Incarnation, SettingsVersion: 1}, 99)
	r.store.Commit(rival)
	return r.apply(c)
}

func TestShardYields(t *testing.T) {
	place := func(forwarded bool) PlaceTile {
		return PlaceTile{Request: board.PlaceRequest{User: alice, Turn: 1}, ReplyTo: ref(1), Forwarded: forwarded}
	}
	r := newShardRig(t)
	r.ask(alice, inBlock(0))
	effects := r.lose(coretest.NodeB)
	coretest.One[TellUsers](t, effects)
	coretest.None[LoadShard](t, effects)
	for _, m := range []Message{
		place(false), RegisterSession{User: alice}, ForgetSession{User: alice}, SetBan{User: alice},
	} {
		forward := coretest.One[ForwardToOwner](t, r.shard.ForUser(r.nowMs, alice, m))
		if _, again := MarkForwarded(forward.Message); forward.Address != coretest.NodeB.Address || !again {
			t.Fatalf("forwarded %+v, want a marked message to node B", forward)
		}
	}
	r.nowMs += partition.YieldMsMax
	coretest.One[LoadShard](t, r.send(ShardTick{}))

	r = newShardRig(t)
	r.ask(alice, inBlock(0))
	r.lose(coretest.NodeB)
	effects = slices.Clone(r.shard.ForUser(r.nowMs, alice, place(true)))
	coretest.One[TellUser](t, effects) // once forwarded it is served
	r.load(effects)

	r = newShardRig(t)
	r.ask(alice, inBlock(0))
	r.lose(coretest.NodeB)
	coretest.One[LoadShard](t, r.shard.ViewChanged(r.nowMs))

	r = newShardRig(t)
	r.ask(alice, inBlock(0))
	r.lose(coretest.NodeB)
	r.nowMs -= 3_600_000
	coretest.One[LoadShard](t, r.send(ShardTick{})) // the clock jumped back: nobody waits an hour

	r = newShardRig(t)
	r.ask(alice, inBlock(0))
	coretest.One[LoadShard](t, r.lose(coretest.NodeA)) // an earlier process of this node
}

// While the outcome of a commit is unknown, the shard seals no other.
func TestShardWaitsForAnUnknownCommit(t *testing.T) {
	r := newShardRig(t)
	r.ask(alice, inBlock(0))
	c := r.seal()
	if e := r.send(ShardCommitDone{Attempt: c.Head.Attempt, Result: store.Result{}}); len(e) != 0 {
		t.Fatalf("got %+v, want no effects", e)
	}
	r.ask(bob, inBlock(0))
	coretest.None[MakeShardCommit](t, r.send(ShardSlotGranted{}))
	coretest.One[PlacementRecorded](t, sentTo(alice, r.apply(c)))
	coretest.One[PlacementRecorded](t, sentTo(bob, r.commit()))
}

// A user whose placement has waited unknownAfterMs for its commit hears "unknown", once.
func TestShardReportsUnknownOutcomes(t *testing.T) {
	r := newShardRig(t)
	r.ask(alice, inBlock(0))
	c := r.seal() // its answer does not come
	r.nowMs += 1000
	r.ask(bob, inBlock(0))
	r.nowMs += unknownAfterMs - 1001
	coretest.None[OutcomeUnknown](t, sentTo(alice, r.send(ShardTick{})))
	r.nowMs++
	effects := r.send(ShardTick{})
	if m := coretest.One[OutcomeUnknown](t, sentTo(alice, effects)); m.Turn != 1 {
		t.Fatalf("got %+v, want turn 1", m)
	}
	coretest.None[OutcomeUnknown](t, sentTo(bob, effects))
	read := coretest.One[ReadRow](t, r.user(RequestRow{User: alice, Generation: r.shard.Generation()}))
	effects = r.send(RowRead{Generation: read.Generation, User: alice})
	if m := coretest.One[RowLoaded](t, sentTo(alice, effects)); m.Unrecorded == nil {
		t.Fatalf("a new actor of the user got %+v, want the unrecorded placement", m)
	}
	coretest.One[OutcomeUnknown](t, sentTo(alice, effects))
	r.nowMs += 1000
	effects = r.send(ShardTick{})
	coretest.One[OutcomeUnknown](t, sentTo(bob, effects)) // still queued
	coretest.None[OutcomeUnknown](t, sentTo(alice, effects))
	coretest.One[PlacementRecorded](t, sentTo(alice, r.apply(c)))
}

func TestShardReportsDelays(t *testing.T) {
	r := newShardRig(t)
	r.ask(alice, inBlock(0))
	r.commit()
	r.nowMs += chargedAfterMs - 1
	coretest.None[PlacementDelayed](t, sentTo(alice, r.send(ShardTick{})))
	r.nowMs++
	if m := coretest.One[PlacementDelayed](t, sentTo(alice, r.send(ShardTick{}))); m.Turn != 1 {
		t.Fatalf("got %+v, want turn 1", m)
	}
	r.nowMs += chargedAfterMs
	coretest.None[PlacementDelayed](t, sentTo(alice, r.send(ShardTick{})))
}

func TestShardLoads(t *testing.T) {
	r := newShardRig(t)
	r.user(RequestBan{User: alice, Generation: r.shard.Generation(), UntilMs: r.nowMs - 5})
	r.commit()
	r.ask(alice, inBlock(0))
	r.commit()
	lastAt := r.shard.lastAtMs

	r.shard = NewShard(r.index, coretest.NodeB, r.rules, coretest.Random())
	r.nowMs -= 5000
	effects := r.load(r.send(ShardTick{}))
	if sent := coretest.One[SendPlacements](t, effects).Message; len(sent.Placements) != 1 || sent.LowWater != 2 || sent.From != coretest.NodeB.Address {
		t.Fatalf("sent %+v, want one placement from node B with low-water mark 2", sent)
	}
	if now := r.shard.Now(r.nowMs); now != lastAt {
		t.Errorf("Now = %d, want the head's time %d", now, lastAt)
	}
	r.placed(r.open()...)
	r.commitRemovals()
	if row := r.row(alice); row.BannedUntilMs != coretest.StartMs-5 || row.Sequence != 1 {
		t.Errorf("the removal wrote %+v, want the ban and sequence 1", row)
	}

	t.Run("it waits for newer settings", func(t *testing.T) {
		newer := coretest.Rules(r.rules, nil)
		r.send(SettingsChanged{newer})
		r.commit()
		late := NewShard(r.index, coretest.NodeA, r.rules, coretest.Random())
		load := coretest.One[LoadShard](t, late.Receive(r.nowMs, ShardTick{}))
		loaded := ShardLoaded{Generation: load.Generation, Head: r.store.Head(store.Shard(r.index))}
		coretest.None[LoadShard](t, late.Receive(r.nowMs, loaded))
		coretest.None[LoadShard](t, late.Receive(r.nowMs+partition.LoadRetryMs-1, ShardTick{}))
		load = coretest.One[LoadShard](t, late.Receive(r.nowMs+partition.LoadRetryMs, SettingsChanged{newer}))
		loaded.Generation = load.Generation
		if late.Receive(r.nowMs+partition.LoadRetryMs, loaded); !late.loaded {
			t.Error("not loaded although the settings have arrived")
		}
	})
	t.Run("bytes that do not decode are reported", func(t *testing.T) {
		bad := NewShard(r.index, coretest.NodeA, r.rules, coretest.Random())
		load := coretest.One[LoadShard](t, bad.Receive(r.nowMs, ShardTick{}))
		head := store.Head{Version: 3, State: []byte{77}}
		if p := coretest.One[ReportProblem](t, bad.Receive(r.nowMs, ShardLoaded{Generation: load.Generation, Head: head})); p.Err == nil || bad.loaded {
			t.Errorf("got %+v, want an error and no loaded shard", p)
		}
	})
	t.Run("a failed load is retried", func(t *testing.T) {
		away := NewShard(r.index, coretest.NodeA, r.rules, coretest.Random())
		load := coretest.One[LoadShard](t, away.Receive(r.nowMs, ShardTick{}))
		away.FromUser(r.nowMs, RequestRow{User: alice, Generation: load.Generation, Instance: 7})
		effects := away.Receive(r.nowMs, ShardLoaded{Generation: load.Generation, Failed: true})
		coretest.None[LoadShard](t, effects)
		coretest.None[TellUser](t, effects) // one store node may be gone: the next try goes to another
		coretest.One[LoadShard](t, away.Receive(r.nowMs+partition.LoadRetryMs, ShardTick{}))
		effects = away.Receive(r.nowMs+partition.LoadRetryMs, ShardLoaded{Generation: load.Generation, Failed: true})
		if m := coretest.One[RowLoaded](t, sentTo(alice, effects)); !m.Failed || m.Instance != 7 || m.Generation != load.Generation {
			t.Errorf("the waiting user got %+v, want Failed", m)
		}
		coretest.One[LoadShard](t, away.Receive(r.nowMs+2*partition.LoadRetryMs, ShardTick{}))
	})
}

// A shard that may not accept placements refuses them at once. It commits nothing while its clock is not trusted.
func TestShardHealth(t *testing.T) {
	for _, code := range []board.Code{board.CodeStore, board.CodeClock, board.CodeDraining} {
		t.Run(code.String(), func(t *testing.T) {
			r := newShardRig(t)
			r.ask(alice, inBlock(0))
			r.commit()
			r.ask(bob, inBlock(0))
			effects := r.send(HealthChanged{Refusal: code})
			if m := coretest.One[PlacementRejected](t, sentTo(bob, effects)); m.Code != code || m.WaitMs != storeRetryMs {
				t.Fatalf("a queued placement got %+v, want %v", m, code)
			}
			if m := coretest.One[PlacementRejected](t, sentTo(bob, r.ask(bob, inBlock(0)))); m.Code != code {
				t.Fatalf("a new placement got %+v, want %v", m, code)
			}
			effects = r.send(ShardSlotGranted{})
			coretest.One[DropShardSlot](t, effects)
			coretest.None[TakeShardSlot](t, effects) // no busy loop
			r.placed(r.open()...)
			r.nowMs += RemoveMs
			if code == board.CodeClock {
				coretest.None[TakeShardSlot](t, r.send(ShardTick{}))
			} else {
				coretest.One[TakeShardSlot](t, r.send(ShardTick{})) // removals are still committed
			}
			r.send(HealthChanged{})
			r.turns[bob] = 0
			coretest.None[TellUser](t, r.ask(bob, inBlock(1)))
			coretest.One[PlacementRecorded](t, sentTo(bob, r.commit()))
		})
	}
}

func TestShardPassesRowsOnAsTheyAre(t *testing.T) {
	read := func(t *testing.T, r *shardRig) ReadRow {
		return coretest.One[ReadRow](t, r.user(RequestRow{User: alice, Generation: r.shard.Generation()}))
	}
	answer := func(r *shardRig, e ReadRow, row store.UserRow) []ShardEffect {
		return r.send(RowRead{Generation: e.Generation, User: alice, Row: row})
	}
	t.Run("while the removal of its placement becomes durable", func(t *testing.T) {
		r := newShardRig(t)
		r.ask(alice, inBlock(0))
		r.commit()
		e, row := read(t, r), r.row(alice)
		r.placed(r.open()...)
		r.commitRemovals()
		if m := coretest.One[RowLoaded](t, sentTo(alice, answer(r, e, row))); m.Row.Sequence != 1 || m.Pending {
			t.Fatalf("loaded %+v, want an applied placement", m)
		}
	})
	t.Run("with its placement pending", func(t *testing.T) {
		r := newShardRig(t)
		e := read(t, r)
		r.ask(alice, inBlock(0))
		r.commit()
		r.nowMs += chargedAfterMs
		r.send(ShardTick{})
		effects := answer(r, e, store.UserRow{})
		if m := coretest.One[RowLoaded](t, sentTo(alice, effects)); m.Row != r.row(alice) || !m.Pending {
			t.Fatalf("loaded %+v, want the stored row, pending", m)
		}
		coretest.One[PlacementDelayed](t, sentTo(alice, effects))
	})
	t.Run("with its placement in flight", func(t *testing.T) {
		r := newShardRig(t)
		r.ask(alice, inBlock(0))
		r.store.Commit(r.seal()) // the answer is not here yet
		m := coretest.Only[RowLoaded](sentTo(alice, answer(r, read(t, r), r.row(alice))))
		if len(m) != 1 || m[0].Row.Turn != 0 || m[0].Pending || m[0].Unrecorded == nil || m[0].Unrecorded.Turn != 1 {
			t.Fatalf("loaded %+v, want the old row, with turn 1 unrecorded", m)
		}
	})
	t.Run("with a ban on its way", func(t *testing.T) {
		r := newShardRig(t)
		r.user(RequestBan{User: alice, Generation: r.shard.Generation(), UntilMs: 5})
		e := read(t, r)
		if m := coretest.One[RowLoaded](t, sentTo(alice, answer(r, e, store.UserRow{}))); m.Row.BannedUntilMs != 5 {
			t.Fatalf("loaded %+v, want the queued ban", m)
		}
		e = read(t, r)
		r.commit()
		if m := coretest.One[RowLoaded](t, sentTo(alice, answer(r, e, store.UserRow{}))); m.Row.BannedUntilMs != 5 {
			t.Fatalf("loaded %+v, want the ban that was written meanwhile", m)
		}
	})
	t.Run("from a newer head", func(t *testing.T) {
		r := newShardRig(t)
		effects := answer(r, read(t, r), store.UserRow{Turn: 4, Nonce: 1, AtMs: 5})
		coretest.None[TellUser](t, effects)
		coretest.One[LoadShard](t, effects)
	})
	t.Run("when the read fails", func(t *testing.T) {
		r := newShardRig(t)
		e := read(t, r)
		coretest.None[ReadRow](t, r.user(RequestRow{User: alice, Generation: r.shard.Generation()}))     // one is on its way
		coretest.None[TellUser](t, r.send(RowRead{Generation: e.Generation, User: alice, Failed: true})) // one store node may be gone
		coretest.One[ReadRow](t, r.send(ShardTick{}))
		if m := coretest.One[RowLoaded](t, sentTo(alice, r.send(RowRead{Generation: e.Generation, User: alice, Failed: true}))); !m.Failed {
			t.Fatalf("loaded %+v, want Failed", m)
		}
		coretest.One[ReadRow](t, r.send(ShardTick{}))
		if effects := r.send(RowRead{Generation: e.Generation - 1, User: alice}); len(effects) != 0 {
			t.Errorf("an answer to an earlier generation caused %+v, want nothing", effects)
		}
	})
	t.Run("once the shard is loaded", func(t *testing.T) {
		r := newShardRig(t)
		r.shard = NewShard(r.index, coretest.NodeA, r.rules, coretest.Random())
		effects := r.user(RequestRow{User: alice, Generation: r.shard.Generation()})
		coretest.None[ReadRow](t, effects)
		coretest.One[ReadRow](t, r.load(effects))
	})
}

// A commit of the previous owner may be applied after this one has loaded. Its placement must not be forgotten.
func TestShardFencesThePreviousOwner(t *testing.T) {
	r := newShardRig(t)
	r.ask(bob, inBlock(0))
	r.commit()
	r.placed(r.open()...)
	r.commitRemovals()
	r.ask(alice, inBlock(0))
	late := r.seal()

	r.restart(coretest.NodeB)
	r.store.Commit(late)
	r.nowMs += partition.HeadCheckMs - 1
	coretest.None[TakeShardSlot](t, r.send(ShardTick{}))
	r.nowMs += partition.HeadCheckMs / 2
	coretest.One[TakeShardSlot](t, r.send(ShardTick{}))
	r.commit()
	r.nowMs += partition.YieldMsMax
	if sent := coretest.One[SendPlacements](t, r.load(r.send(ShardTick{}))).Message; len(sent.Placements) != 1 || sent.Placements[0].User != alice {
		t.Fatalf("sent %+v, want alice's placement", sent)
	}
	r.nowMs += partition.HeadCheckMs + partition.HeadCheckMs/2
	coretest.One[TakeShardSlot](t, r.send(ShardTick{}))
	if c := r.seal(); len(c.Rows) != 0 {
		t.Errorf("the head check wrote %+v, want no rows", c.Rows)
	}
	r.apply(r.sealed)
	r.nowMs += partition.HeadCheckMs
	coretest.None[TakeShardSlot](t, r.send(ShardTick{}))
}

// The shard ignores requests that user actors made before it reloaded.
func TestShardIgnoresEarlierGenerations(t *testing.T) {
	r := newShardRig(t)
	old := r.shard.Generation() - 1
	for _, e := range []Effect{
		RequestRow{User: alice, Generation: old},
		RequestPlacement{User: alice, Generation: old, Turn: 1, At: inBlock(0)},
		RequestBan{User: alice, Generation: old, UntilMs: 5},
	} {
		if effects := r.user(e); len(effects) != 0 {
			t.Errorf("%T caused %+v, want nothing", e, effects)
		}
	}
	if NewShard(3, coretest.NodeA, r.rules, coretest.Random()).Generation() == 0 {
		t.Error("the first generation is the same for every core")
	}
	r.commit()
	coretest.One[DropShardSlot](t, r.send(ShardSlotGranted{})) // requested before the reload
}
