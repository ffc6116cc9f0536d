package actors

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// lose lets another node make the next version.
func (r *shardRig) lose(owner Node) []ShardEffect {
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
	effects := r.lose(nodeB)
	one[TellUsers](t, effects)
	none[LoadShard](t, effects)
	for _, m := range []UserMessage{
		place(false), RegisterSession{User: alice}, ForgetSession{User: alice}, SetBan{User: alice},
	} {
		forward := one[ForwardToOwner](t, r.shard.ForUser(r.nowMs, alice, m))
		if _, again := forwarded(forward.Message); forward.Address != nodeB.Address || !again {
			t.Fatalf("forwarded %+v", forward)
		}
	}
	r.nowMs += YieldMsMax
	one[LoadShard](t, r.send(ShardTick{}))

	r = newShardRig(t)
	r.ask(alice, inBlock(0))
	r.lose(nodeB)
	effects = slices.Clone(r.shard.ForUser(r.nowMs, alice, place(true)))
	one[TellUser](t, effects) // once forwarded it is served
	r.load(effects)

	r = newShardRig(t)
	r.ask(alice, inBlock(0))
	r.lose(nodeB)
	one[LoadShard](t, r.shard.ViewChanged(r.nowMs))

	r = newShardRig(t)
	r.ask(alice, inBlock(0))
	r.lose(nodeB)
	r.nowMs -= 3_600_000
	one[LoadShard](t, r.send(ShardTick{})) // the clock jumped back: nobody waits an hour

	r = newShardRig(t)
	r.ask(alice, inBlock(0))
	one[LoadShard](t, r.lose(nodeA)) // an earlier process of this node
}

// While the outcome of a commit is unknown, the shard seals no other.
func TestShardWaitsForAnUnknownCommit(t *testing.T) {
	r := newShardRig(t)
	r.ask(alice, inBlock(0))
	c := r.seal()
	if e := r.send(ShardCommitDone{Attempt: c.Head.Attempt, Result: store.Result{}}); len(e) != 0 {
		t.Fatalf("effects %+v", e)
	}
	r.ask(bob, inBlock(0))
	none[MakeShardCommit](t, r.send(ShardSlotGranted{}))
	if made := told[PlacementRecorded](r.apply(c), alice); len(made) != 1 {
		t.Fatalf("made %+v", made)
	}
	if made := told[PlacementRecorded](r.commit(), bob); len(made) != 1 {
		t.Fatalf("made %+v", made)
	}
}

// A user whose placement has waited UnknownMs for its commit hears "unknown", once.
func TestShardReportsUnknownOutcomes(t *testing.T) {
	r := newShardRig(t)
	r.ask(alice, inBlock(0))
	c := r.seal() // its answer does not come
	r.nowMs += 1000
	r.ask(bob, inBlock(0))
	r.nowMs += UnknownMs - 1001
	if m := told[OutcomeUnknown](r.send(ShardTick{}), alice); len(m) != 0 {
		t.Fatal("too early")
	}
	r.nowMs++
	effects := r.send(ShardTick{})
	if m := told[OutcomeUnknown](effects, alice); len(m) != 1 || m[0].Turn != 1 || len(told[OutcomeUnknown](effects, bob)) != 0 {
		t.Fatalf("in flight: %+v", effects)
	}
	read := one[ReadRow](t, r.user(AskRow{User: alice, Generation: r.shard.Generation()}))
	effects = r.send(RowRead{Generation: read.Generation, User: alice})
	if loaded, unsure := told[UserRowLoaded](effects, alice), told[OutcomeUnknown](effects, alice); len(loaded) != 1 || loaded[0].Placing == nil || len(unsure) != 1 {
		t.Fatalf("a new actor of the user hears %+v", effects)
	}
	r.nowMs += 1000
	effects = r.send(ShardTick{})
	if m := told[OutcomeUnknown](effects, bob); len(m) != 1 || len(told[OutcomeUnknown](effects, alice)) != 0 {
		t.Fatalf("queued: %+v", effects)
	}
	if m := told[PlacementRecorded](r.apply(c), alice); len(m) != 1 {
		t.Errorf("made %+v", m)
	}
}

func TestShardReportsDelays(t *testing.T) {
	r := newShardRig(t)
	r.ask(alice, inBlock(0))
	r.commit()
	r.nowMs += OverdueMs - 1
	if m := told[PlacementDelayed](r.send(ShardTick{}), alice); len(m) != 0 {
		t.Fatal("too early")
	}
	r.nowMs++
	if m := told[PlacementDelayed](r.send(ShardTick{}), alice); len(m) != 1 || m[0].Turn != 1 {
		t.Fatalf("overdue %+v", m)
	}
	r.nowMs += OverdueMs
	if m := told[PlacementDelayed](r.send(ShardTick{}), alice); len(m) != 0 {
		t.Fatal("told twice")
	}
}

func TestShardLoads(t *testing.T) {
	r := newShardRig(t)
	r.user(AskBan{User: alice, Generation: r.shard.Generation(), UntilMs: r.nowMs - 5})
	r.commit()
	r.ask(alice, inBlock(0))
	r.commit()
	lastAt := r.shard.lastAtMs

	r.shard = NewShard(r.index, nodeB, r.rules, testRandom())
	r.nowMs -= 5000
	effects := r.load(r.send(ShardTick{}))
	if sent := one[SendPlacements](t, effects).Message; len(sent.Placements) != 1 || sent.LowWater != 2 || sent.From != nodeB.Address {
		t.Fatalf("sent %+v", sent)
	}
	if now := r.shard.Now(r.nowMs); now != lastAt {
		t.Errorf("the clock stands at %d, the head at %d", now, lastAt)
	}
	r.placed(r.open()...)
	r.nowMs += RemoveMs
	r.send(ShardTick{})
	r.commit()
	if row := r.row(alice); row.BannedUntilMs != testStartMs-5 || row.Sequence != 1 {
		t.Errorf("the removal wrote %+v", row)
	}

	t.Run("newer settings are waited for", func(t *testing.T) {
		newer := testRules(r.rules, nil)
		r.send(SettingsChanged{newer})
		r.commit()
		late := NewShard(r.index, nodeA, r.rules, testRandom())
		load := one[LoadShard](t, slices.Clone(late.Receive(r.nowMs, ShardTick{})))
		loaded := ShardLoaded{Generation: load.Generation, Head: r.store.Head(store.Shard(r.index))}
		none[LoadShard](t, late.Receive(r.nowMs, loaded))
		none[LoadShard](t, late.Receive(r.nowMs+LoadRetryMs-1, ShardTick{}))
		load = one[LoadShard](t, slices.Clone(late.Receive(r.nowMs+LoadRetryMs, SettingsChanged{newer})))
		loaded.Generation = load.Generation
		if late.Receive(r.nowMs+LoadRetryMs, loaded); !late.loaded {
			t.Error("not loaded with the settings at hand")
		}
	})
	t.Run("bytes that do not decode are reported", func(t *testing.T) {
		bad := NewShard(r.index, nodeA, r.rules, testRandom())
		load := one[LoadShard](t, slices.Clone(bad.Receive(r.nowMs, ShardTick{})))
		head := store.Head{Version: 3, State: []byte{77}}
		if p := one[ReportProblem](t, bad.Receive(r.nowMs, ShardLoaded{Generation: load.Generation, Head: head})); p.Err == nil || bad.loaded {
			t.Errorf("report %+v", p)
		}
	})
	t.Run("a store that is away is asked again", func(t *testing.T) {
		away := NewShard(r.index, nodeA, r.rules, testRandom())
		load := one[LoadShard](t, slices.Clone(away.Receive(r.nowMs, ShardTick{})))
		away.FromUser(r.nowMs, AskRow{User: alice, Generation: load.Generation, Instance: 7})
		effects := away.Receive(r.nowMs, ShardLoaded{Generation: load.Generation, Failed: true})
		none[LoadShard](t, effects)
		none[TellUser](t, effects) // one store node may be gone: the next try goes to another
		one[LoadShard](t, away.Receive(r.nowMs+LoadRetryMs, ShardTick{}))
		effects = away.Receive(r.nowMs+LoadRetryMs, ShardLoaded{Generation: load.Generation, Failed: true})
		if m := told[UserRowLoaded](effects, alice); len(m) != 1 || !m[0].Failed || m[0].Instance != 7 || m[0].Generation != load.Generation {
			t.Errorf("whoever waits for the shard hears %+v", m) // and refuses placements, I8
		}
		one[LoadShard](t, away.Receive(r.nowMs+2*LoadRetryMs, ShardTick{}))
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
			effects := r.send(HealthChanged{Refuse: code})
			if m := told[PlacementRejected](effects, bob); len(m) != 1 || m[0].Code != code || m[0].WaitMs != StoreRetryMs {
				t.Fatalf("queued: %+v", m)
			}
			if m := told[PlacementRejected](r.ask(bob, inBlock(0)), bob); len(m) != 1 || m[0].Code != code {
				t.Fatalf("new: %+v", m)
			}
			effects = r.send(ShardSlotGranted{})
			one[DropShardSlot](t, effects)
			none[TakeShardSlot](t, effects) // no busy loop
			r.placed(r.open()...)
			r.nowMs += RemoveMs
			if got, want := len(only[TakeShardSlot](r.send(ShardTick{}))), 1; code == board.CodeClock && got != 0 || code != board.CodeClock && got != want {
				t.Fatalf("pending placements land: asked for %d slots", got)
			}
			r.send(HealthChanged{})
			r.turns[bob] = 0
			none[TellUser](t, r.ask(bob, inBlock(1)))
			if made := told[PlacementRecorded](r.commit(), bob); len(made) != 1 {
				t.Errorf("once all is well: %+v", made)
			}
		})
	}
}

func TestShardPassesRowsOnAsTheyAre(t *testing.T) {
	read := func(t *testing.T, r *shardRig) ReadRow {
		return one[ReadRow](t, r.user(AskRow{User: alice, Generation: r.shard.Generation()}))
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
		r.nowMs += RemoveMs
		r.send(ShardTick{})
		r.commit()
		if m := told[UserRowLoaded](answer(r, e, row), alice); len(m) != 1 || m[0].Row.Sequence != 1 || m[0].Open {
			t.Fatalf("loaded %+v", m)
		}
	})
	t.Run("with its placement open", func(t *testing.T) {
		r := newShardRig(t)
		e := read(t, r)
		r.ask(alice, inBlock(0))
		r.commit()
		r.nowMs += OverdueMs
		r.send(ShardTick{})
		effects := answer(r, e, store.UserRow{})
		if m := told[UserRowLoaded](effects, alice); len(m) != 1 || m[0].Row != r.row(alice) || !m[0].Open {
			t.Fatalf("loaded %+v", m)
		}
		if m := told[PlacementDelayed](effects, alice); len(m) != 1 {
			t.Error("not told that the placement is overdue")
		}
	})
	t.Run("with its placement in flight", func(t *testing.T) {
		r := newShardRig(t)
		r.ask(alice, inBlock(0))
		r.store.Commit(r.seal()) // the answer is not here yet
		m := told[UserRowLoaded](answer(r, read(t, r), r.row(alice)), alice)
		if len(m) != 1 || m[0].Row.Turn != 0 || m[0].Open || m[0].Placing == nil || m[0].Placing.Turn != 1 {
			t.Fatalf("loaded %+v", m)
		}
	})
	t.Run("with a ban on its way", func(t *testing.T) {
		r := newShardRig(t)
		r.user(AskBan{User: alice, Generation: r.shard.Generation(), UntilMs: 5})
		e := read(t, r)
		if m := told[UserRowLoaded](answer(r, e, store.UserRow{}), alice); len(m) != 1 || m[0].Row.BannedUntilMs != 5 {
			t.Fatalf("queued: %+v", m)
		}
		e = read(t, r)
		r.commit()
		if m := told[UserRowLoaded](answer(r, e, store.UserRow{}), alice); len(m) != 1 || m[0].Row.BannedUntilMs != 5 {
			t.Fatalf("written meanwhile: %+v", m)
		}
	})
	t.Run("from a newer head", func(t *testing.T) {
		r := newShardRig(t)
		effects := answer(r, read(t, r), store.UserRow{Turn: 4, Nonce: 1, AtMs: 5})
		none[TellUser](t, effects)
		one[LoadShard](t, effects)
	})
	t.Run("not at all", func(t *testing.T) {
		r := newShardRig(t)
		e := read(t, r)
		none[ReadRow](t, r.user(AskRow{User: alice, Generation: r.shard.Generation()}))         // one is on its way
		none[TellUser](t, r.send(RowRead{Generation: e.Generation, User: alice, Failed: true})) // one store node may be gone
		one[ReadRow](t, r.send(ShardTick{}))
		if m := told[UserRowLoaded](r.send(RowRead{Generation: e.Generation, User: alice, Failed: true}), alice); len(m) != 1 || !m[0].Failed {
			t.Fatalf("loaded %+v", m)
		}
		one[ReadRow](t, r.send(ShardTick{}))
		if effects := r.send(RowRead{Generation: e.Generation - 1, User: alice}); len(effects) != 0 {
			t.Errorf("an answer to the life before is passed on: %+v", effects)
		}
	})
	t.Run("once the shard is loaded", func(t *testing.T) {
		r := newShardRig(t)
		r.shard = NewShard(r.index, nodeA, r.rules, testRandom())
		effects := r.user(AskRow{User: alice, Generation: r.shard.Generation()})
		none[ReadRow](t, effects)
		one[ReadRow](t, r.load(effects))
	})
}

// A commit of the previous owner may be applied after this one has loaded. Its placement must not be forgotten.
func TestShardFencesThePreviousOwner(t *testing.T) {
	r := newShardRig(t)
	r.ask(bob, inBlock(0))
	r.commit()
	r.placed(r.open()...)
	r.nowMs += RemoveMs
	r.send(ShardTick{})
	r.commit()
	r.ask(alice, inBlock(0))
	late := r.seal()

	r.restart(nodeB)
	r.store.Commit(late)
	r.nowMs += HeadCheckMs - 1
	none[TakeShardSlot](t, r.send(ShardTick{}))
	r.nowMs += HeadCheckMs / 2
	one[TakeShardSlot](t, r.send(ShardTick{}))
	r.commit()
	r.nowMs += YieldMsMax
	if sent := one[SendPlacements](t, r.load(r.send(ShardTick{}))).Message; len(sent.Placements) != 1 || sent.Placements[0].User != alice {
		t.Fatalf("sent %+v", sent)
	}
	r.nowMs += HeadCheckMs + HeadCheckMs/2
	one[TakeShardSlot](t, r.send(ShardTick{}))
	if c := r.seal(); len(c.Rows) != 0 {
		t.Errorf("the fence writes %+v", c.Rows)
	}
	r.apply(r.sealed)
	r.nowMs += HeadCheckMs
	none[TakeShardSlot](t, r.send(ShardTick{}))
}

// The shard ignores requests that user actors made before it reloaded.
func TestShardIgnoresEarlierGenerations(t *testing.T) {
	r := newShardRig(t)
	old := r.shard.Generation() - 1
	for _, e := range []UserEffect{
		AskRow{User: alice, Generation: old},
		RequestPlacement{User: alice, Generation: old, Turn: 1, At: inBlock(0)},
		AskBan{User: alice, Generation: old, UntilMs: 5},
	} {
		if effects := r.user(e); len(effects) != 0 {
			t.Errorf("%T: %+v", e, effects)
		}
	}
	if NewShard(3, nodeA, r.rules, testRandom()).Generation() == 0 {
		t.Error("the first generation is the same for every core")
	}
	r.commit()
	one[DropShardSlot](t, r.send(ShardSlotGranted{})) // requested before the reload
}
