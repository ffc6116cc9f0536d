package shard

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// loseConflict lets another node make the next version.
func (f *fixture) loseConflict(owner partition.Node) []Effect {
	c := f.seal()
	rival := f.store.Rival(store.Shard(f.index), store.Owner{Address: owner.Address, Incarnation: owner.Incarnation, SettingsVersion: 1}, 99)
	f.store.Commit(rival)
	return f.apply(c)
}

func TestShardYields(t *testing.T) {
	place := func(forwarded bool) user.PlaceTile {
		return user.PlaceTile{Request: board.PlaceRequest{User: alice, Turn: 1}, ReplyTo: ref(1), NoForward: forwarded}
	}
	f := newFixture(t)
	f.request(alice, inBlock(0))
	effects := f.loseConflict(coretest.NodeB)
	coretest.One[TellUsers](t, effects)
	coretest.None[Load](t, effects)
	for _, m := range []user.Message{
		place(false), user.RegisterSession{User: alice}, user.ForgetSession{User: alice}, user.SetBan{User: alice},
	} {
		forward := coretest.One[ForwardToWinner](t, f.shard.DeliverToUser(f.nowMs, alice, m))
		if _, again := user.MarkNoForward(forward.Message); forward.Address != coretest.NodeB.Address || !again {
			t.Fatalf("forwarded %+v, want a marked message to node B", forward)
		}
	}
	f.nowMs += partition.YieldMsMax
	coretest.One[Load](t, f.send(Tick{}))

	f = newFixture(t)
	f.request(alice, inBlock(0))
	f.loseConflict(coretest.NodeB)
	effects = slices.Clone(f.shard.DeliverToUser(f.nowMs, alice, place(true)))
	coretest.One[TellUser](t, effects) // once forwarded it is served
	f.load(effects)

	f = newFixture(t)
	f.request(alice, inBlock(0))
	f.loseConflict(coretest.NodeB)
	coretest.One[Load](t, f.shard.StopYielding(f.nowMs))

	f = newFixture(t)
	f.request(alice, inBlock(0))
	f.loseConflict(coretest.NodeB)
	f.nowMs -= 3_600_000
	coretest.One[Load](t, f.send(Tick{})) // the clock jumped back: nobody waits an hour

	f = newFixture(t)
	f.request(alice, inBlock(0))
	coretest.One[Load](t, f.loseConflict(coretest.NodeA)) // an earlier process of this node
}

// While the outcome of a commit is unknown, the shard seals no other.
func TestShardWaitsForAnUnknownCommit(t *testing.T) {
	f := newFixture(t)
	f.request(alice, inBlock(0))
	c := f.seal()
	if e := f.send(CommitDone{Attempt: c.Head.Attempt, Result: store.Result{}}); len(e) != 0 {
		t.Fatalf("got %+v, want no effects", e)
	}
	f.request(bob, inBlock(0))
	coretest.None[MakeCommit](t, f.send(SlotGranted{}))
	coretest.One[user.PlacementRecorded](t, sentTo(alice, f.apply(c)))
	coretest.One[user.PlacementRecorded](t, sentTo(bob, f.commit()))
}

// A user whose placement has waited unknownAfterMs for its commit hears "unknown", once.
func TestShardReportsUnknownOutcomes(t *testing.T) {
	f := newFixture(t)
	f.request(alice, inBlock(0))
	c := f.seal() // its answer does not come
	f.nowMs += 1000
	f.request(bob, inBlock(0))
	f.nowMs += unknownAfterMs - 1001
	coretest.None[user.RecordingIsSlow](t, sentTo(alice, f.send(Tick{})))
	f.nowMs++
	effects := f.send(Tick{})
	if m := coretest.One[user.RecordingIsSlow](t, sentTo(alice, effects)); m.Turn != 1 {
		t.Fatalf("got %+v, want turn 1", m)
	}
	coretest.None[user.RecordingIsSlow](t, sentTo(bob, effects))
	read := coretest.One[ReadRow](t, f.fromUser(user.RequestRow{User: alice, Generation: f.shard.Generation()}))
	effects = f.send(RowRead{Generation: read.Generation, User: alice})
	if m := coretest.One[user.RowLoaded](t, sentTo(alice, effects)); m.UnrecordedPlacement == nil {
		t.Fatalf("a new actor of the user got %+v, want the unrecorded placement", m)
	}
	coretest.One[user.RecordingIsSlow](t, sentTo(alice, effects))
	f.nowMs += 1000
	effects = f.send(Tick{})
	coretest.One[user.RecordingIsSlow](t, sentTo(bob, effects)) // still queued
	coretest.None[user.RecordingIsSlow](t, sentTo(alice, effects))
	coretest.One[user.PlacementRecorded](t, sentTo(alice, f.apply(c)))
}

func TestShardReportsDelays(t *testing.T) {
	f := newFixture(t)
	f.request(alice, inBlock(0))
	f.commit()
	f.nowMs += chargedAfterMs - 1
	coretest.None[user.ApplyingIsSlow](t, sentTo(alice, f.send(Tick{})))
	f.nowMs++
	if m := coretest.One[user.ApplyingIsSlow](t, sentTo(alice, f.send(Tick{}))); m.Turn != 1 {
		t.Fatalf("got %+v, want turn 1", m)
	}
	f.nowMs += chargedAfterMs
	coretest.None[user.ApplyingIsSlow](t, sentTo(alice, f.send(Tick{})))
}

func TestShardLoads(t *testing.T) {
	f := newFixture(t)
	f.fromUser(user.RequestBan{User: alice, Generation: f.shard.Generation(), UntilMs: f.nowMs - 5})
	f.commit()
	f.request(alice, inBlock(0))
	f.commit()
	lastAt := f.shard.lastAtMs

	f.shard = New(f.index, coretest.NodeB, f.rules, coretest.Random(), testRowsMax)
	f.nowMs -= 5000
	effects := f.load(f.send(Tick{}))
	if sent := coretest.One[SendPlacements](t, effects).Message; len(sent.Placements) != 1 || sent.LowWater != 2 || sent.From != coretest.NodeB.Address {
		t.Fatalf("sent %+v, want one placement from node B with low-water mark 2", sent)
	}
	if now := f.shard.Now(f.nowMs); now != lastAt {
		t.Errorf("Now = %d, want the head's time %d", now, lastAt)
	}
	f.confirm(f.outbox()...)
	f.commitRemovals()
	if row := f.row(alice); row.BannedUntilMs != coretest.StartMs-5 || row.Sequence != 1 {
		t.Errorf("the removal wrote %+v, want the ban and sequence 1", row)
	}

	t.Run("it waits for newer settings", func(t *testing.T) {
		newer := coretest.Rules(f.rules, nil)
		f.send(SettingsChanged{newer})
		f.commit()
		late := New(f.index, coretest.NodeA, f.rules, coretest.Random(), testRowsMax)
		load := coretest.One[Load](t, late.Receive(f.nowMs, Tick{}))
		loaded := Loaded{Generation: load.Generation, Head: f.store.Head(store.Shard(f.index))}
		coretest.None[Load](t, late.Receive(f.nowMs, loaded))
		coretest.None[Load](t, late.Receive(f.nowMs+partition.LoadRetryMs-1, Tick{}))
		load = coretest.One[Load](t, late.Receive(f.nowMs+partition.LoadRetryMs, SettingsChanged{newer}))
		loaded.Generation = load.Generation
		if late.Receive(f.nowMs+partition.LoadRetryMs, loaded); !late.loaded {
			t.Error("not loaded although the settings have arrived")
		}
	})
	t.Run("bytes that do not decode are reported", func(t *testing.T) {
		bad := New(f.index, coretest.NodeA, f.rules, coretest.Random(), testRowsMax)
		load := coretest.One[Load](t, bad.Receive(f.nowMs, Tick{}))
		head := store.Head{Version: 3, State: []byte{77}}
		if p := coretest.One[ReportProblem](t, bad.Receive(f.nowMs, Loaded{Generation: load.Generation, Head: head})); p.Err == nil || bad.loaded {
			t.Errorf("got %+v, want an error and no loaded shard", p)
		}
		bad.HandleUserRequest(f.nowMs, user.RequestRow{User: alice, Generation: load.Generation})
		bad.Receive(f.nowMs, Loaded{Generation: load.Generation, Head: head})
		effects := bad.Receive(f.nowMs, Loaded{Generation: load.Generation, Head: head})
		if m := coretest.One[user.RowLoaded](t, sentTo(alice, effects)); !m.Failed {
			t.Errorf("the waiting user got %+v, want Failed", m)
		}
	})
	t.Run("a failed load is retried", func(t *testing.T) {
		s := New(f.index, coretest.NodeA, f.rules, coretest.Random(), testRowsMax)
		load := coretest.One[Load](t, s.Receive(f.nowMs, Tick{}))
		s.HandleUserRequest(f.nowMs, user.RequestRow{User: alice, Generation: load.Generation, Instance: 7})
		effects := s.Receive(f.nowMs, Loaded{Generation: load.Generation, Failed: true})
		coretest.None[Load](t, effects)
		coretest.None[TellUser](t, effects) // one store node may be gone: the next try goes to another
		coretest.One[Load](t, s.Receive(f.nowMs+partition.LoadRetryMs, Tick{}))
		effects = s.Receive(f.nowMs+partition.LoadRetryMs, Loaded{Generation: load.Generation, Failed: true})
		if m := coretest.One[user.RowLoaded](t, sentTo(alice, effects)); !m.Failed || m.Instance != 7 || m.Generation != load.Generation {
			t.Errorf("the waiting user got %+v, want Failed", m)
		}
		coretest.One[Load](t, s.Receive(f.nowMs+2*partition.LoadRetryMs, Tick{}))
	})
}

// A shard that may not accept placements refuses them at once. It commits nothing while its clock is not trusted.
func TestShardHealth(t *testing.T) {
	for _, code := range []board.Code{board.CodeStore, board.CodeClock, board.CodeDraining} {
		t.Run(code.String(), func(t *testing.T) {
			f := newFixture(t)
			f.request(alice, inBlock(0))
			f.commit()
			f.request(bob, inBlock(0))
			effects := f.send(HealthChanged{Refusal: code})
			if m := coretest.One[user.PlacementRefused](t, sentTo(bob, effects)); m.Code != code || m.WaitMs != user.StoreRetryMs {
				t.Fatalf("a queued placement got %+v, want %v", m, code)
			}
			if m := coretest.One[user.PlacementRefused](t, sentTo(bob, f.request(bob, inBlock(0)))); m.Code != code {
				t.Fatalf("a new placement got %+v, want %v", m, code)
			}
			effects = f.send(SlotGranted{})
			coretest.One[DropSlot](t, effects)
			coretest.None[TakeSlot](t, effects) // no busy loop
			f.confirm(f.outbox()...)
			f.nowMs += RemovalDelayMs
			if code == board.CodeClock {
				coretest.None[TakeSlot](t, f.send(Tick{}))
			} else {
				coretest.One[TakeSlot](t, f.send(Tick{})) // removals are still committed
			}
			f.send(HealthChanged{})
			f.turns[bob] = 0
			coretest.None[TellUser](t, f.request(bob, inBlock(1)))
			coretest.One[user.PlacementRecorded](t, sentTo(bob, f.commit()))
		})
	}
}

func TestShardSendsCurrentRows(t *testing.T) {
	read := func(t *testing.T, f *fixture) ReadRow {
		request := user.RequestRow{User: alice, Generation: f.shard.Generation(), Fresh: true}
		return coretest.One[ReadRow](t, f.fromUser(request))
	}
	answer := func(f *fixture, e ReadRow, row store.UserRow) []Effect {
		return f.send(RowRead{Generation: e.Generation, User: alice, Row: row})
	}
	t.Run("while the removal of its placement becomes durable", func(t *testing.T) {
		f := newFixture(t)
		f.request(alice, inBlock(0))
		f.commit()
		e, row := read(t, f), f.row(alice)
		f.confirm(f.outbox()...)
		f.commitRemovals()
		if m := coretest.One[user.RowLoaded](t, sentTo(alice, answer(f, e, row))); m.Row.Sequence != 1 || m.AwaitsBlock {
			t.Fatalf("loaded %+v, want an applied placement", m)
		}
	})
	t.Run("with its placement pending", func(t *testing.T) {
		f := newFixture(t)
		e := read(t, f)
		f.request(alice, inBlock(0))
		f.commit()
		f.nowMs += chargedAfterMs
		f.send(Tick{})
		effects := answer(f, e, store.UserRow{})
		if m := coretest.One[user.RowLoaded](t, sentTo(alice, effects)); m.Row != f.row(alice) || !m.AwaitsBlock {
			t.Fatalf("loaded %+v, want the stored row, pending", m)
		}
		coretest.One[user.ApplyingIsSlow](t, sentTo(alice, effects))
	})
	t.Run("with its placement in flight", func(t *testing.T) {
		f := newFixture(t)
		f.request(alice, inBlock(0))
		f.store.Commit(f.seal()) // the answer is not here yet
		m := coretest.Only[user.RowLoaded](sentTo(alice, answer(f, read(t, f), f.row(alice))))
		if len(m) != 1 || m[0].Row.Turn != 0 || m[0].AwaitsBlock || m[0].UnrecordedPlacement == nil || m[0].UnrecordedPlacement.Turn != 1 {
			t.Fatalf("loaded %+v, want the old row, with turn 1 unrecorded", m)
		}
	})
	t.Run("with a ban on its way", func(t *testing.T) {
		f := newFixture(t)
		f.fromUser(user.RequestBan{User: alice, Generation: f.shard.Generation(), UntilMs: 5})
		e := read(t, f)
		if m := coretest.One[user.RowLoaded](t, sentTo(alice, answer(f, e, store.UserRow{}))); m.Row.BannedUntilMs != 5 {
			t.Fatalf("loaded %+v, want the queued ban", m)
		}
		e = read(t, f)
		f.commit()
		if m := coretest.One[user.RowLoaded](t, sentTo(alice, answer(f, e, store.UserRow{}))); m.Row.BannedUntilMs != 5 {
			t.Fatalf("loaded %+v, want the ban that was written meanwhile", m)
		}
	})
	t.Run("from a newer head", func(t *testing.T) {
		f := newFixture(t)
		effects := answer(f, read(t, f), store.UserRow{Turn: 4, Nonce: 1, AtMs: 5})
		coretest.None[TellUser](t, effects)
		coretest.One[Load](t, effects)
	})
	t.Run("when the read fails", func(t *testing.T) {
		f := newFixture(t)
		e := read(t, f)
		coretest.None[ReadRow](t, f.fromUser(user.RequestRow{User: alice, Generation: f.shard.Generation()})) // one is on its way
		coretest.None[TellUser](t, f.send(RowRead{Generation: e.Generation, User: alice, Failed: true}))      // one store node may be gone
		coretest.One[ReadRow](t, f.send(Tick{}))
		if m := coretest.One[user.RowLoaded](t, sentTo(alice, f.send(RowRead{Generation: e.Generation, User: alice, Failed: true}))); !m.Failed {
			t.Fatalf("loaded %+v, want Failed", m)
		}
		coretest.One[ReadRow](t, f.send(Tick{}))
		if effects := f.send(RowRead{Generation: e.Generation - 1, User: alice}); len(effects) != 0 {
			t.Errorf("an answer to an earlier generation caused %+v, want nothing", effects)
		}
	})
	t.Run("once the shard is loaded", func(t *testing.T) {
		f := newFixture(t)
		f.shard = New(f.index, coretest.NodeA, f.rules, coretest.Random(), testRowsMax)
		effects := f.fromUser(user.RequestRow{User: alice, Generation: f.shard.Generation()})
		coretest.None[ReadRow](t, effects)
		coretest.One[ReadRow](t, f.load(effects))
	})
}

// A commit of the previous owner may be applied after this one has loaded. Its placement must not be forgotten.
func TestShardFencesThePreviousOwner(t *testing.T) {
	f := newFixture(t)
	f.request(bob, inBlock(0))
	f.commit()
	f.confirm(f.outbox()...)
	f.commitRemovals()
	f.request(alice, inBlock(0))
	late := f.seal()

	f.restart(coretest.NodeB)
	f.store.Commit(late)
	f.nowMs += partition.HeadCheckMs - 1
	coretest.None[TakeSlot](t, f.send(Tick{}))
	f.nowMs += partition.HeadCheckMs / 2
	coretest.One[TakeSlot](t, f.send(Tick{}))
	f.commit()
	f.nowMs += partition.YieldMsMax
	if sent := coretest.One[SendPlacements](t, f.load(f.send(Tick{}))).Message; len(sent.Placements) != 1 || sent.Placements[0].User != alice {
		t.Fatalf("sent %+v, want alice's placement", sent)
	}
	f.nowMs += partition.HeadCheckMs + partition.HeadCheckMs/2
	coretest.One[TakeSlot](t, f.send(Tick{}))
	if c := f.seal(); len(c.Rows) != 0 {
		t.Errorf("the head check wrote %+v, want no rows", c.Rows)
	}
	f.apply(f.sealed)
	f.nowMs += partition.HeadCheckMs
	coretest.None[TakeSlot](t, f.send(Tick{}))
}

// The shard ignores requests that user actors made before it reloaded.
func TestShardIgnoresEarlierGenerations(t *testing.T) {
	f := newFixture(t)
	old := f.shard.Generation() - 1
	for _, e := range []user.Effect{
		user.RequestRow{User: alice, Generation: old},
		user.RequestPlacement{User: alice, Generation: old, Turn: 1, At: inBlock(0)},
		user.RequestBan{User: alice, Generation: old, UntilMs: 5},
	} {
		if effects := f.fromUser(e); len(effects) != 0 {
			t.Errorf("%T caused %+v, want nothing", e, effects)
		}
	}
	if New(3, coretest.NodeA, f.rules, coretest.Random(), testRowsMax).Generation() == 0 {
		t.Error("the first generation is the same for every core")
	}
	f.commit()
	coretest.One[DropSlot](t, f.send(SlotGranted{})) // requested before the reload
}
