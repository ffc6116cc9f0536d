package subscriber

import (
	"testing"

	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/wire"
)

// TestSubscriberRegistersAgain: a registration is retried until it is answered. The shard may have been paused or moved.
func TestSubscriberRegistersAgain(t *testing.T) {
	f := newFixture(t)
	want := func(step string, registrations int, got []ToShard) {
		t.Helper()
		for _, e := range got {
			if m, ok := e.Message.(user.RegisterSession); !ok || m.Session.Session != 3 || e.User != alice {
				t.Errorf("%s: got %+v, want a registration of session 3", step, e)
			}
		}
		if len(got) != registrations {
			t.Errorf("%s: %d registrations, want %d", step, len(got), registrations)
		}
	}
	want("opened", 1, f.toSubscriber(SessionOpened{Session: 3, Conn: &testConn{}, Person: player.Session{User: alice}}))
	f.toSubscriber(SessionOpened{Session: 4, Conn: &testConn{}}) // a spectator
	f.nowMs += HeartbeatMs - 1
	want("before the timeout", 0, f.toSubscriber(Tick{}))
	for range 2 {
		f.nowMs += HeartbeatMs
		want("after the timeout", 1, f.toSubscriber(Tick{}))
	}
	want("at the answer", 0, f.toSubscriber(StatusChanged{Session: 3, Status: board.UserStatus{User: alice, Turn: 1}}))
	f.nowMs += HeartbeatMs
	want("after the answer", 0, f.toSubscriber(Tick{}))
	want("after a change of owner", 1, f.toSubscriber(RegisterAgain{Shard: alice.Shard()}))
	f.nowMs += HeartbeatMs
	want("without an answer from the new owner", 1, f.toSubscriber(Tick{}))
}

// A shard's new owner may read the user's row just before the old owner records a placement.
func TestSubscriberDropsAStatusFromBeforeAPlacement(t *testing.T) {
	f := newFixture(t)
	c := f.open(3, alice)
	f.toSubscriber(Answered{Session: 3, Outcome: board.PlaceOutcome{Verdict: board.VerdictAccepted, Turn: 4, NextTurn: 5}})
	c.take(t)
	f.toSubscriber(StatusChanged{Session: 3, Status: board.UserStatus{User: alice, Turn: 4}})
	if got := c.take(t); len(got) != 0 {
		t.Errorf("got %+v, want nothing", got)
	}
	f.nowMs += HeartbeatMs
	if sent := f.toSubscriber(Tick{}); len(sent) != 1 {
		t.Errorf("got %+v, want another registration", sent)
	}
	c.take(t)
	f.toSubscriber(StatusChanged{Session: 3, Status: board.UserStatus{User: alice, Turn: 5, WaitMs: 7}})
	if me := onlyMessage[*wire.Me](t, c.take(t)); me.Turn != 5 || me.WaitMs != 7 {
		t.Errorf("got %+v, want turn 5 in 7 ms", me)
	}
}

// If a crowd registered all at once, a restarted owner would answer no placement until it had read every user.
func TestSubscriberSpreadsTheRegistrationsOfACrowd(t *testing.T) {
	const crowd = 500
	f := newFixture(t)
	for id := range wire.SessionID(crowd) {
		f.open(id, alice)
		f.toSubscriber(StatusChanged{Session: id})
	}
	f.toSubscriber(Tick{})
	f.open(crowd, alice)
	if sent := f.toSubscriber(RegisterAgain{Shard: alice.Shard()}); len(sent) != 1 {
		t.Fatalf("%d registrations at once, want only that of the session that does not know its turn", len(sent))
	}
	f.toSubscriber(StatusChanged{Session: crowd})
	registered := map[wire.SessionID]bool{}
	for tick := range registerSpreadMs / TickMs {
		f.nowMs += TickMs
		sent := f.toSubscriber(Tick{})
		if len(sent) > 2 {
			t.Fatalf("%d registrations in tick %d", len(sent), tick)
		}
		if tick < 100 {
			continue // the owner is still away
		}
		for _, e := range sent {
			id := e.Message.(user.RegisterSession).Session.Session
			registered[id] = true
			f.toSubscriber(StatusChanged{Session: id})
		}
	}
	if len(registered) != crowd {
		t.Errorf("%d of %d sessions are registered again", len(registered), crowd)
	}
}

// When a node dies, thousands of its sessions arrive within moments. The owner must still have time for placements.
func TestSubscriberLimitsFirstRegistrations(t *testing.T) {
	f := newCrowdFixture(t)
	const sessions = 5 * firstRegistrationsMax
	var sent []ToShard
	for id := range wire.SessionID(sessions) {
		sent = append(sent, f.toSubscriber(SessionOpened{Session: id, Conn: &testConn{}, Person: player.Session{User: alice}})...)
	}
	for _, step := range []string{"first registrations", "their retries"} {
		for next := wire.SessionID(0); next < sessions; {
			if len(sent) != firstRegistrationsMax {
				t.Fatalf("%s: %d in one tick, want %d", step, len(sent), firstRegistrationsMax)
			}
			for _, e := range sent {
				if got := e.Message.(user.RegisterSession).Session.Session; got != next {
					t.Fatalf("%s: session %d came before session %d", step, got, next)
				}
				next++
			}
			sent = f.toSubscriber(Tick{})
		}
		f.nowMs += HeartbeatMs
		sent = f.toSubscriber(Tick{})
	}
}
