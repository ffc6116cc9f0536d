package user

import (
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

func TestShardLimits(t *testing.T) {
	t.Run("one block", func(t *testing.T) {
		r := newShardRig(t)
		for i := range ShardBlockUnconfirmedMax {
			coretest.None[TellUser](t, r.ask(someone(i), inBlock(0)))
		}
		if m := coretest.One[PlacementRejected](t, sentTo(bob, r.ask(bob, inBlock(0)))); m.Code != board.CodeBusy || m.WaitMs != BusyRetryMs {
			t.Fatalf("beyond %d placements of a block: got %+v, want busy", ShardBlockUnconfirmedMax, m)
		}
		coretest.None[TellUser](t, r.ask(alice, inBlock(1)))
	})
	t.Run("the shard", func(t *testing.T) {
		r := newShardRig(t)
		for i := range ShardUnconfirmedMax {
			coretest.None[TellUser](t, r.ask(someone(i), inBlock(i/ShardBlockUnconfirmedMax)))
		}
		if m := coretest.One[PlacementRejected](t, sentTo(bob, r.ask(bob, inBlock(50)))); m.Code != board.CodeBusy {
			t.Fatalf("beyond %d placements: got %+v, want busy", ShardUnconfirmedMax, m)
		}
		for len(r.shard.queue) > 0 { // a commit has room for a limited number of rows
			c := r.seal()
			if err := c.Validate(); err != nil || len(c.Rows) != store.CommitRowsMax {
				t.Fatalf("got %d rows, %v; want a full, valid commit", len(c.Rows), err)
			}
			r.apply(c)
		}
		if n := len(r.open()); n != ShardUnconfirmedMax {
			t.Errorf("got %d pending placements, want %d", n, ShardUnconfirmedMax)
		}
	})
	t.Run("one placement per user", func(t *testing.T) {
		r := newShardRig(t)
		r.ask(alice, inBlock(0))
		if m := coretest.One[PlacementRejected](t, sentTo(alice, r.ask(alice, inBlock(1)))); m.Code != board.CodeBusy {
			t.Fatalf("a second placement got %+v, want busy", m)
		}
	})
	t.Run("tickets above the low-water mark", func(t *testing.T) {
		r := newShardRig(t)
		r.ask(bob, inBlock(0))
		r.commit() // stays pending and holds the low-water mark down
		for i := range shardBlockTicketsMax {
			if refused := coretest.Only[PlacementRejected](sentTo(someone(i), r.ask(someone(i), inBlock(0)))); len(refused) > 0 {
				if tickets := len(r.shard.blocks[0].ticketVersions); i < 200 || tickets+1 > shardBlockTicketsMax {
					t.Fatalf("refused with %d tickets", tickets)
				}
				r.placed(r.open()...)
				r.commitRemovals() // the low-water mark rises above all of them
				coretest.None[TellUser](t, r.ask(alice, inBlock(0)))
				return
			}
			r.commit()
			r.placed(r.open()[1:]...)
		}
		t.Fatal("no placement was refused")
	})
}

// A commit records no placement that its settings or one of its bans forbid.
func TestShardChecksAgainAtSealing(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*shardRig)
		want   board.Code
	}{
		{"frozen since", func(r *shardRig) {
			r.send(SettingsChanged{coretest.Rules(r.rules, func(s *board.Settings) { s.Frozen = true })})
		}, board.CodeFrozen},
		{"shrunk since", func(r *shardRig) {
			r.send(SettingsChanged{coretest.Rules(r.rules, func(s *board.Settings) { s.Width = 50 })})
		}, board.CodeBounds},
		{"banned in the same commit", func(r *shardRig) {
			r.user(RequestBan{User: alice, Generation: r.shard.Generation(), UntilMs: r.nowMs + 1000})
		}, board.CodeBanned},
		{"the wall clock jumps back", func(r *shardRig) { r.nowMs -= 60_000 }, board.CodeOK},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newShardRig(t)
			r.ask(alice, board.Point{X: 60, Y: 60})
			c.change(r)
			effects := r.send(ShardSlotGranted{})
			refused := coretest.Only[PlacementRejected](sentTo(alice, effects))
			if c.want == board.CodeOK {
				if coretest.One[MakeShardCommit](t, effects); len(refused) != 0 {
					t.Fatalf("got %+v, want no refusal", refused)
				}
				return
			}
			if len(refused) != 1 || refused[0].Code != c.want {
				t.Fatalf("refused: %+v, want %v", refused, c.want)
			}
			for _, commit := range coretest.Only[MakeShardCommit](effects) {
				r.apply(commit.Commit)
			}
			if row := r.row(alice); row.Turn != 0 || len(r.open()) != 0 || r.shard.Unfinished() != 0 {
				t.Errorf("the refused placement was recorded: %+v", row)
			}
		})
	}
}

// A placement is recorded under the settings that are in force when its commit is built, not when it was requested.
func TestShardCarriesTheSettingsOfTheSealing(t *testing.T) {
	r := newShardRig(t)
	r.ask(alice, inBlock(0))
	newer := coretest.Rules(r.rules, func(s *board.Settings) { s.CooldownMs = 5000 })
	r.send(SettingsChanged{newer})
	effects := r.commit()
	made := coretest.Only[PlacementRecorded](sentTo(alice, effects))
	if len(made) != 1 || made[0].Row.SettingsVersion != newer.Version() || made[0].Row != r.row(alice) {
		t.Fatalf("got %+v, want the stored row %+v under the new settings", made, r.row(alice))
	}
	if r.store.Head(store.Shard(r.index)).Owner.SettingsVersion != newer.Version() {
		t.Error("the head carries older settings")
	}
	coretest.One[TellUsers](t, effects)
}

// Removals come before new placements, and a commit holds only the newest row of each user.
func TestShardRemovesBeforeItRecords(t *testing.T) {
	r := newShardRig(t)
	r.ask(alice, inBlock(0))
	r.commit()
	r.placed(r.open()...)
	r.ask(alice, inBlock(1))
	c := r.seal()
	if len(c.Rows) != 1 || c.Rows[0].Key != string(alice) {
		t.Fatalf("rows %+v, want only alice's", c.Rows)
	}
	r.apply(c)
	if open := r.open(); len(open) != 1 || open[0].Turn != 2 || r.row(alice).Turn != 2 {
		t.Fatalf("outbox %+v, row %+v; want only turn 2", open, r.row(alice))
	}
	for i := range 3 { // another user gets a separate row
		r.ask(someone(i), inBlock(i))
	}
	if c := r.seal(); len(c.Rows) != 3 {
		t.Errorf("got %d rows, want 3", len(c.Rows))
	}
}

// A placement waits for the removal of the user's last one: otherwise that removal would be written over the newer row.
func TestShardRemovesOnePlacementBeforeTheNext(t *testing.T) {
	r := newShardRig(t)
	r.ask(alice, inBlock(0))
	r.commit()
	r.placed(r.open()...)
	old := r.shard.outbox[0]
	r.ask(bob, inBlock(1))
	r.ask(alice, inBlock(1))
	old.state = entryRecorded // as if the commit were full before its removal
	c := r.seal()
	old.state = entryApplied
	r.apply(c)
	if open := r.open(); len(open) != 2 || open[0].Turn != 1 || open[1].User != bob {
		t.Fatalf("outbox %+v, want alice's first placement and bob's", open)
	}
	r.commit()
	if open := r.open(); len(open) != 2 || open[1].User != alice || open[1].Turn != 2 || r.row(alice).Turn != 2 {
		t.Fatalf("outbox %+v, want bob's placement and alice's second", open)
	}
	if c := r.shard.users[alice]; c.previous != nil {
		t.Error("the entry still points to the previous one, which leaks memory")
	}
	// The same when the placement between the two was refused.
	r.placed(r.open()[1])
	old = r.shard.users[alice]
	r.ask(alice, inBlock(1))
	r.send(HealthChanged{Refusal: board.CodeClock})
	r.send(HealthChanged{})
	r.turns[alice]--
	r.ask(alice, inBlock(1))
	if c := r.shard.users[alice]; c.state != entryQueued || c.previous != old {
		t.Errorf("the applied placement is forgotten: %+v", c)
	}
}

func TestShardEmptiesOutboxWhenIdle(t *testing.T) {
	r := newShardRig(t)
	r.ask(alice, inBlock(0))
	r.commit()
	effects := r.placed(r.open()...)
	if m := coretest.One[PlacementApplied](t, sentTo(alice, effects)); m.Sequence != 1 {
		t.Fatalf("got %+v, want sequence 1", m)
	}
	coretest.None[TakeShardSlot](t, effects)
	r.nowMs += RemoveMs - 1
	coretest.None[TakeShardSlot](t, r.send(ShardTick{}))
	r.nowMs++
	coretest.One[TakeShardSlot](t, r.send(ShardTick{}))
	r.commit()
	if row := r.row(alice); len(r.open()) != 0 || row.Sequence != 1 {
		t.Errorf("outbox %+v, row %+v; want no entry and sequence 1", r.open(), row)
	}
	coretest.None[TakeShardSlot](t, r.send(ShardTick{}))
}

func TestShardSendsUntilPlaced(t *testing.T) {
	r := newShardRig(t)
	r.ask(alice, inBlock(0))
	r.ask(bob, inBlock(3))
	first := coretest.Only[SendPlacements](r.commit())
	if len(first) != 2 || len(first[0].Message.Placements) != 1 || first[0].Message.LowWater != 1 || first[0].Message.From != coretest.NodeA.Address {
		t.Fatalf("sent %+v, want one delivery to each block", first)
	}
	r.nowMs += ResendMs - 1
	coretest.None[SendPlacements](t, r.send(ShardTick{}))
	r.nowMs++
	if again := coretest.Only[SendPlacements](r.send(ShardTick{})); len(again) != 2 || again[0].Message.Placements[0] != first[0].Message.Placements[0] {
		t.Fatalf("resent %+v, want the same two deliveries", again)
	}
	r.nowMs -= 3_600_000 // the wall clock jumps back, which must not delay resends
	if again := coretest.Only[SendPlacements](r.send(ShardTick{})); len(again) != 2 {
		t.Fatalf("after a jump back: resent %+v, want two deliveries", again)
	}
	r.placed(first[0].Message.Placements...)
	r.nowMs += ResendMs
	if again := coretest.Only[SendPlacements](r.send(ShardTick{})); len(again) != 1 || again[0].Message.Block != inBlock(3).Block() {
		t.Errorf("resent %+v, want only the unconfirmed placement", again)
	}
	if e := r.placed(first[0].Message.Placements...); len(coretest.Only[TellUser](e)) != 0 {
		t.Errorf("a duplicate confirmation caused %+v, want no message to the user", e)
	}
}

// The low-water mark comes from the committed head. An applied placement holds it down until its removal is durable.
func TestShardLowWater(t *testing.T) {
	r := newShardRig(t)
	lowWater := func() uint64 { return r.shard.lowWater(0) }
	r.ask(alice, inBlock(0))
	r.commit() // commit 1
	r.ask(bob, inBlock(0))
	r.commit() // commit 2
	open := r.open()
	r.placed(open[0])
	if lowWater() != 1 {
		t.Fatalf("low-water mark %d with the removal still in memory, want 1", lowWater())
	}
	r.nowMs += RemoveMs
	r.send(ShardTick{})
	c := r.seal()
	if lowWater() != 1 {
		t.Fatalf("low-water mark %d with the removal in flight, want 1", lowWater())
	}
	r.apply(c) // commit 3
	if lowWater() != 2 {
		t.Fatalf("low-water mark %d with ticket 2 pending, want 2", lowWater())
	}
	r.placed(open[1])
	r.commitRemovals() // commit 4
	if lowWater() != 5 || len(r.shard.blocks) != 0 {
		t.Errorf("low-water mark %d and %d blocks with an empty outbox, want 5 and 0", lowWater(), len(r.shard.blocks))
	}
}

// If a block reports a pending ticket as below the low-water mark, another owner has committed.
func TestShardReloadsWhenSettled(t *testing.T) {
	r := newShardRig(t)
	r.ask(alice, inBlock(0))
	r.commit()
	before := r.shard.Generation()
	effects := r.send(PlacementsConfirmed{Shard: r.index, Results: []ConfirmedTicket{{Ticket: r.open()[0].Ticket, BelowLowWater: true}}})
	if m, ok := coretest.One[TellUsers](t, effects).Message.(Reload); !ok || m.Generation != before+1 || r.shard.Generation() != before+1 {
		t.Fatalf("got %+v, want Reload with the next generation", effects)
	}
	if e := r.send(ShardLoaded{Generation: before}); len(e) != 0 || r.shard.loaded {
		t.Fatal("an answer to an earlier generation was accepted")
	}
	coretest.One[LoadShard](t, effects)
}

func TestShardReportsActiveSettings(t *testing.T) {
	r := newShardRig(t)
	r.ask(alice, inBlock(0))
	r.commit()
	open := r.open()
	newer := coretest.Rules(r.rules, nil)
	coretest.One[TakeShardSlot](t, r.send(SettingsChanged{newer}))
	if e := coretest.One[ShardObeys](t, r.commit()); e.Version != newer.Version() || e.PendingUnderOlder != 1 || e.Shard != r.index {
		t.Fatalf("got %+v, want the new version and one older placement", e)
	}
	r.placed(open...)
	r.nowMs += RemoveMs
	r.send(ShardTick{})
	if e := coretest.One[ShardObeys](t, r.commit()); e.PendingUnderOlder != 0 {
		t.Fatalf("got %+v, want no older placement", e)
	}
	r.ask(bob, inBlock(0))
	coretest.None[ShardObeys](t, r.commit())
	coretest.None[TakeShardSlot](t, r.send(SettingsChanged{r.rules})) // older ones change nothing
}
