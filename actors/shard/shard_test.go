package shard

import (
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

func TestShardLimits(t *testing.T) {
	t.Run("one block", func(t *testing.T) {
		f := newFixture(t)
		for i := range BlockUnconfirmedMax {
			coretest.None[TellUser](t, f.request(nthUser(i), inBlock(0)))
		}
		if m := coretest.One[user.PlacementRefused](t, sentTo(bob, f.request(bob, inBlock(0)))); m.Code != board.CodeBusy || m.WaitMs != user.BusyRetryMs {
			t.Fatalf("beyond %d placements of a block: got %+v, want busy", BlockUnconfirmedMax, m)
		}
		coretest.None[TellUser](t, f.request(alice, inBlock(1)))
	})
	t.Run("the shard", func(t *testing.T) {
		f := newFixture(t)
		for i := range UnconfirmedMax {
			coretest.None[TellUser](t, f.request(nthUser(i), inBlock(i/BlockUnconfirmedMax)))
		}
		if m := coretest.One[user.PlacementRefused](t, sentTo(bob, f.request(bob, inBlock(50)))); m.Code != board.CodeBusy {
			t.Fatalf("beyond %d placements: got %+v, want busy", UnconfirmedMax, m)
		}
		for len(f.shard.queue) > 0 { // a commit has room for a limited number of rows
			c := f.seal()
			if err := c.Validate(); err != nil || len(c.Rows) != store.CommitRowsMax {
				t.Fatalf("got %d rows, %v; want a full, valid commit", len(c.Rows), err)
			}
			f.apply(c)
		}
		if n := len(f.outbox()); n != UnconfirmedMax {
			t.Errorf("got %d pending placements, want %d", n, UnconfirmedMax)
		}
	})
	t.Run("one placement per user", func(t *testing.T) {
		f := newFixture(t)
		f.request(alice, inBlock(0))
		if m := coretest.One[user.PlacementRefused](t, sentTo(alice, f.request(alice, inBlock(1)))); m.Code != board.CodeBusy {
			t.Fatalf("a second placement got %+v, want busy", m)
		}
	})
	t.Run("tickets above the low-water mark", func(t *testing.T) {
		f := newFixture(t)
		f.request(bob, inBlock(0))
		f.commit() // stays pending and holds the low-water mark down
		for i := range blockTicketsMax {
			if refused := coretest.Only[user.PlacementRefused](sentTo(nthUser(i), f.request(nthUser(i), inBlock(0)))); len(refused) > 0 {
				if tickets := len(f.shard.blocks[0].ticketCommits); i < 200 || tickets+1 > blockTicketsMax {
					t.Fatalf("refused with %d tickets", tickets)
				}
				f.confirm(f.outbox()...)
				f.commitRemovals() // the low-water mark rises above all of them
				coretest.None[TellUser](t, f.request(alice, inBlock(0)))
				return
			}
			f.commit()
			f.confirm(f.outbox()[1:]...)
		}
		t.Fatal("no placement was refused")
	})
}

// A commit records no placement that its settings or one of its bans forbid.
func TestShardChecksAgainAtSealing(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*fixture)
		want   board.Code
	}{
		{"frozen since", func(f *fixture) {
			f.send(SettingsChanged{coretest.Rules(f.rules, func(s *board.Settings) { s.Frozen = true })})
		}, board.CodeFrozen},
		{"shrunk since", func(f *fixture) {
			f.send(SettingsChanged{coretest.Rules(f.rules, func(s *board.Settings) { s.Width = 50 })})
		}, board.CodeBounds},
		{"banned in the same commit", func(f *fixture) {
			f.fromUser(user.RequestBan{User: alice, Generation: f.shard.Generation(), UntilMs: f.nowMs + 1000})
		}, board.CodeBanned},
		{"the wall clock jumps back", func(f *fixture) { f.nowMs -= 60_000 }, board.CodeOK},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFixture(t)
			f.request(alice, board.Point{X: 60, Y: 60})
			c.change(f)
			effects := f.send(SlotGranted{})
			refused := coretest.Only[user.PlacementRefused](sentTo(alice, effects))
			if c.want == board.CodeOK {
				if coretest.One[MakeCommit](t, effects); len(refused) != 0 {
					t.Fatalf("got %+v, want no refusal", refused)
				}
				return
			}
			if len(refused) != 1 || refused[0].Code != c.want {
				t.Fatalf("refused: %+v, want %v", refused, c.want)
			}
			for _, commit := range coretest.Only[MakeCommit](effects) {
				f.apply(commit.Commit)
			}
			if row := f.row(alice); row.Turn != 0 || len(f.outbox()) != 0 || f.shard.Unfinished() != 0 {
				t.Errorf("the refused placement was recorded: %+v", row)
			}
		})
	}
}

// A placement is recorded under the settings that are active when its commit is built, not when it was requested.
func TestShardRecordsUnderTheNewestSettings(t *testing.T) {
	f := newFixture(t)
	f.request(alice, inBlock(0))
	newer := coretest.Rules(f.rules, func(s *board.Settings) { s.CooldownMs = 5000 })
	f.send(SettingsChanged{newer})
	effects := f.commit()
	recorded := coretest.Only[user.PlacementRecorded](sentTo(alice, effects))
	if len(recorded) != 1 || recorded[0].Row.SettingsVersion != newer.Version() || recorded[0].Row != f.row(alice) {
		t.Fatalf("got %+v, want the stored row %+v under the new settings", recorded, f.row(alice))
	}
	if f.store.Head(store.Shard(f.index)).Owner.SettingsVersion != newer.Version() {
		t.Error("the head carries older settings")
	}
	coretest.One[TellUsers](t, effects)
}

// Removals come before new placements, and a commit holds only the newest row of each user.
func TestShardRemovesBeforeItRecords(t *testing.T) {
	f := newFixture(t)
	f.request(alice, inBlock(0))
	f.commit()
	f.confirm(f.outbox()...)
	f.request(alice, inBlock(1))
	c := f.seal()
	if len(c.Rows) != 1 || c.Rows[0].Key != string(alice) {
		t.Fatalf("rows %+v, want only alice's", c.Rows)
	}
	f.apply(c)
	if outbox := f.outbox(); len(outbox) != 1 || outbox[0].Turn != 2 || f.row(alice).Turn != 2 {
		t.Fatalf("outbox %+v, row %+v; want only turn 2", outbox, f.row(alice))
	}
	for i := range 3 { // another user gets a separate row
		f.request(nthUser(i), inBlock(i))
	}
	if c := f.seal(); len(c.Rows) != 3 {
		t.Errorf("got %d rows, want 3", len(c.Rows))
	}
}

// A placement waits for the removal of the user's last one: otherwise that removal would be written over the newer row.
func TestShardRemovesOnePlacementBeforeTheNext(t *testing.T) {
	f := newFixture(t)
	f.request(alice, inBlock(0))
	f.commit()
	f.confirm(f.outbox()...)
	old := f.shard.outbox[0]
	f.request(bob, inBlock(1))
	f.request(alice, inBlock(1))
	old.state = entryPending // as if the commit were full before its removal
	c := f.seal()
	old.state = entryApplied
	f.apply(c)
	if outbox := f.outbox(); len(outbox) != 2 || outbox[0].Turn != 1 || outbox[1].User != bob {
		t.Fatalf("outbox %+v, want alice's first placement and bob's", outbox)
	}
	f.commit()
	if outbox := f.outbox(); len(outbox) != 2 || outbox[1].User != alice || outbox[1].Turn != 2 || f.row(alice).Turn != 2 {
		t.Fatalf("outbox %+v, want bob's placement and alice's second", outbox)
	}
	if c := f.shard.newestEntry[alice]; c.previous != nil {
		t.Error("the entry still points to the previous one, which leaks memory")
	}
	// The same when the placement between the two was refused.
	f.confirm(f.outbox()[1])
	old = f.shard.newestEntry[alice]
	f.request(alice, inBlock(1))
	f.send(HealthChanged{Refusal: board.CodeClock})
	f.send(HealthChanged{})
	f.turns[alice]--
	f.request(alice, inBlock(1))
	if c := f.shard.newestEntry[alice]; c.state != entryQueued || c.previous != old {
		t.Errorf("the applied placement is forgotten: %+v", c)
	}
}

func TestShardEmptiesOutboxWhenIdle(t *testing.T) {
	f := newFixture(t)
	f.request(alice, inBlock(0))
	f.commit()
	effects := f.confirm(f.outbox()...)
	if m := coretest.One[user.PlacementApplied](t, sentTo(alice, effects)); m.Sequence != 1 {
		t.Fatalf("got %+v, want sequence 1", m)
	}
	coretest.None[TakeSlot](t, effects)
	f.nowMs += RemovalDelayMs - 1
	coretest.None[TakeSlot](t, f.send(Tick{}))
	f.nowMs++
	coretest.One[TakeSlot](t, f.send(Tick{}))
	f.commit()
	if row := f.row(alice); len(f.outbox()) != 0 || row.Sequence != 1 {
		t.Errorf("outbox %+v, row %+v; want no entry and sequence 1", f.outbox(), row)
	}
	coretest.None[TakeSlot](t, f.send(Tick{}))
}

func TestShardResendsUntilConfirmed(t *testing.T) {
	f := newFixture(t)
	f.request(alice, inBlock(0))
	f.request(bob, inBlock(3))
	first := coretest.Only[SendPlacements](f.commit())
	if len(first) != 2 || len(first[0].Message.Placements) != 1 || first[0].Message.LowWater != 1 || first[0].Message.From != coretest.NodeA.Address {
		t.Fatalf("sent %+v, want one delivery to each block", first)
	}
	f.nowMs += ResendMs - 1
	coretest.None[SendPlacements](t, f.send(Tick{}))
	f.nowMs++
	if again := coretest.Only[SendPlacements](f.send(Tick{})); len(again) != 2 || again[0].Message.Placements[0] != first[0].Message.Placements[0] {
		t.Fatalf("resent %+v, want the same two deliveries", again)
	}
	f.nowMs -= 3_600_000 // the wall clock jumps back, which must not delay resends
	if again := coretest.Only[SendPlacements](f.send(Tick{})); len(again) != 2 {
		t.Fatalf("after a jump back: resent %+v, want two deliveries", again)
	}
	f.confirm(first[0].Message.Placements...)
	f.nowMs += ResendMs
	if again := coretest.Only[SendPlacements](f.send(Tick{})); len(again) != 1 || again[0].Message.Block != inBlock(3).Block() {
		t.Errorf("resent %+v, want only the unconfirmed placement", again)
	}
	if e := f.confirm(first[0].Message.Placements...); len(coretest.Only[TellUser](e)) != 0 {
		t.Errorf("a duplicate confirmation caused %+v, want no message to the user", e)
	}
}

// The low-water mark comes from the committed head. An applied placement holds it down until its removal is durable.
func TestShardLowWater(t *testing.T) {
	f := newFixture(t)
	lowWater := func() uint64 { return f.shard.lowWater(0) }
	f.request(alice, inBlock(0))
	f.commit() // commit 1
	f.request(bob, inBlock(0))
	f.commit() // commit 2
	outbox := f.outbox()
	f.confirm(outbox[0])
	if lowWater() != 1 {
		t.Fatalf("low-water mark %d with the removal still in memory, want 1", lowWater())
	}
	f.nowMs += RemovalDelayMs
	f.send(Tick{})
	c := f.seal()
	if lowWater() != 1 {
		t.Fatalf("low-water mark %d with the removal in flight, want 1", lowWater())
	}
	f.apply(c) // commit 3
	if lowWater() != 2 {
		t.Fatalf("low-water mark %d with ticket 2 pending, want 2", lowWater())
	}
	f.confirm(outbox[1])
	f.commitRemovals() // commit 4
	if lowWater() != 5 || len(f.shard.blocks) != 0 {
		t.Errorf("low-water mark %d and %d blocks with an empty outbox, want 5 and 0", lowWater(), len(f.shard.blocks))
	}
}

// If a block reports a pending ticket as below the low-water mark, another owner has committed.
func TestShardReloadsBelowTheLowWaterMark(t *testing.T) {
	f := newFixture(t)
	f.request(alice, inBlock(0))
	f.commit()
	before := f.shard.Generation()
	effects := f.send(PlacementsConfirmed{Shard: f.index, Results: []ConfirmedTicket{{Ticket: f.outbox()[0].Ticket, BelowLowWater: true}}})
	if m, ok := coretest.One[TellUsers](t, effects).Message.(user.Reload); !ok || m.Generation != before+1 || f.shard.Generation() != before+1 {
		t.Fatalf("got %+v, want Reload with the next generation", effects)
	}
	if e := f.send(Loaded{Generation: before}); len(e) != 0 || f.shard.loaded {
		t.Fatal("an answer to an earlier generation was accepted")
	}
	coretest.One[Load](t, effects)
}

func TestShardReportsActiveSettings(t *testing.T) {
	f := newFixture(t)
	f.request(alice, inBlock(0))
	f.commit()
	outbox := f.outbox()
	newer := coretest.Rules(f.rules, nil)
	coretest.One[TakeSlot](t, f.send(SettingsChanged{newer}))
	if e := coretest.One[SettingsApplied](t, f.commit()); e.Version != newer.Version() || e.PendingWithOldSettings != 1 || e.Shard != f.index {
		t.Fatalf("got %+v, want the new version and one older placement", e)
	}
	f.confirm(outbox...)
	f.nowMs += RemovalDelayMs
	f.send(Tick{})
	if e := coretest.One[SettingsApplied](t, f.commit()); e.PendingWithOldSettings != 0 {
		t.Fatalf("got %+v, want no older placement", e)
	}
	f.request(bob, inBlock(0))
	coretest.None[SettingsApplied](t, f.commit())
	coretest.None[TakeSlot](t, f.send(SettingsChanged{f.rules})) // older ones change nothing
}
