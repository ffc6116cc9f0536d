package client

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

var testPoint = board.Point{X: 3, Y: 4}

func TestPlace(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		s := n.session(Options{Name: "ada", Whole: true, Mirror: true})
		if s.User() != "ada" {
			t.Fatalf("signed in as %q", s.User())
		}
		o, err := s.Place(context.Background(), testPoint, 5)
		if err != nil || o.Verdict != board.VerdictAccepted || o.Sequence != 1 || o.Turn != 1 {
			t.Fatalf("got %+v, %v; want accepted, sequence 1, turn 1", o, err)
		}
		if turn, ok := s.Turn(); turn != 2 || !ok {
			t.Errorf("Turn = %d, %t; want 2, true", turn, ok)
		}
		n.tick(0)
		synctest.Wait()
		if c, _ := s.Tile(testPoint); c != 5 {
			t.Errorf("got colour %d, want 5", c)
		}
	})
}

// TestPlaceSurvivesLostAnswers: whatever happens to the answer, the placement is applied once and accepted.
func TestPlaceSurvivesLostAnswers(t *testing.T) {
	for _, c := range []struct {
		name    string
		fail    func(*fakeNode)
		restore func(*fakeNode)
		within  time.Duration
		retry   time.Duration
	}{
		{"no answer", func(n *fakeNode) { n.omitReplies = true }, func(n *fakeNode) { n.omitReplies = false }, 2*retryAfterDefault + time.Second, 0},
		{"broken answer", func(n *fakeNode) { n.breakReplies = true }, func(n *fakeNode) { n.breakReplies = false }, time.Minute, time.Hour},
		{"no node", func(n *fakeNode) { n.breakReplies, n.down = true, true }, func(n *fakeNode) { n.breakReplies, n.down = false, false }, time.Minute, time.Hour},
	} {
		t.Run(c.name, func(t *testing.T) {
			withNode(t, func(t *testing.T, n *fakeNode) {
				s := n.session(Options{Name: "ada", RetryAfter: c.retry})
				n.do(func() { c.fail(n) })
				restore := time.AfterFunc(7*time.Second, func() { n.do(func() { c.restore(n) }) })
				defer restore.Stop()
				ctx, cancel := context.WithTimeout(context.Background(), c.within)
				defer cancel()
				o, err := s.Place(ctx, testPoint, 5)
				if err != nil || o.Verdict != board.VerdictAccepted {
					t.Fatalf("got %+v, %v; want accepted", o, err)
				}
				if n.applied != 1 || n.placeMessages < 2 {
					t.Errorf("applied %d times, sent %d times", n.applied, n.placeMessages)
				}
				if st := s.Stats(); st.PlacesResent != uint64(n.placeMessages-1) {
					t.Errorf("%d sent again, the node got %d", st.PlacesResent, n.placeMessages)
				}
			})
		})
	}
}

func TestPlaceCharged(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.script = func(*wire.Place) (board.PlaceOutcome, bool) {
			return board.PlaceOutcome{Verdict: board.VerdictCharged, NextTurn: 2, WaitMs: 60_000}, true
		}
		var received []board.Verdict
		s := n.session(Options{Name: "ada", Hooks: Hooks{OnPlaced: func(o board.PlaceOutcome) { received = append(received, o.Verdict) }}})
		ctx, cancel := context.WithTimeout(context.Background(), 8*time.Second)
		defer cancel()
		o, err := s.Place(ctx, testPoint, 5)
		synctest.Wait()
		if !errors.Is(err, context.DeadlineExceeded) || o.Verdict != board.VerdictCharged {
			t.Fatalf("got %+v, %v; want charged, DeadlineExceeded", o, err)
		}
		if n.placeMessages != 2 || s.ReadyIn() == 0 {
			t.Errorf("sent %d times in 8 s, ready in %s", n.placeMessages, s.ReadyIn())
		}
		n.do(func() { n.users["ada"].turn = 2; n.script = nil })
		o, err = s.Place(context.Background(), testPoint, 5) // turn 2
		if err != nil || o.Verdict != board.VerdictAccepted || o.Turn != 2 {
			t.Fatalf("got %+v, %v; want accepted, turn 2", o, err)
		}
		synctest.Wait() // the hook may run after Place has returned
		if len(received) != 3 || received[0] != board.VerdictCharged {
			t.Errorf("OnPlaced got %v, want three verdicts, the first one charged", received)
		}
	})
}

func TestPlaceRefused(t *testing.T) {
	refusal := func(code board.Code, waitMs int64) func(*wire.Place) (board.PlaceOutcome, bool) {
		return func(*wire.Place) (board.PlaceOutcome, bool) {
			return board.PlaceOutcome{Verdict: board.VerdictRefused, Code: code, WaitMs: waitMs, NextTurn: 1}, true
		}
	}
	withNode(t, func(t *testing.T, n *fakeNode) {
		s := n.session(Options{Name: "ada"})
		n.script = refusal(board.CodeCooldown, 60_000)
		o, err := s.Place(context.Background(), testPoint, 5)
		if err != nil || o.Verdict != board.VerdictRefused || o.Code != board.CodeCooldown {
			t.Fatalf("got %+v, %v; want refused, code CodeCooldown", o, err)
		}
		if left := s.ReadyIn(); left != time.Minute {
			t.Errorf("ReadyIn = %s, want 1m", left)
		}
		start := time.Now()
		if err := s.WaitReady(context.Background()); err != nil || time.Since(start) != time.Minute {
			t.Errorf("waited %s, %v", time.Since(start), err)
		}
		n.script = refusal(board.CodeBusy, 50)
		if o, err = s.Place(context.Background(), testPoint, 5); err != nil || o.Code != board.CodeBusy || n.placeMessages != 2 {
			t.Fatalf("got %+v, %v; want busy without a retry", o, err)
		}
		if s.ReadyIn() != 0 {
			t.Errorf("ReadyIn = %s after busy, want 0", s.ReadyIn())
		}
		// A temporary refusal of a retry says nothing about the first attempt, which is still in flight.
		n.delayNext = true
		o, err = s.Place(context.Background(), testPoint, 5)
		if err != nil || o.Verdict != board.VerdictAccepted || n.applied != 1 {
			t.Fatalf("%+v, %v, applied %d times", o, err, n.applied)
		}
	})
}

func TestPlaceUnknown(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		s := n.session(Options{Name: "ada"})
		n.script = func(*wire.Place) (board.PlaceOutcome, bool) {
			return board.PlaceOutcome{Verdict: board.VerdictUnknown, WaitMs: 1000}, n.placeMessages < 4
		}
		start := time.Now()
		o, err := s.Place(context.Background(), testPoint, 5) // the unknown outcomes do not repeat the colour
		if err != nil || o.Verdict != board.VerdictAccepted || o.Colour != 5 || n.placeMessages != 4 || time.Since(start) != 3*time.Second {
			t.Fatalf("%+v, %v, after %s and %d messages", o, err, time.Since(start), n.placeMessages)
		}
	})
}

// TestPlaceStaysCharged: once charged it stays charged, whatever the answers to later retries.
func TestPlaceStaysCharged(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		s := n.session(Options{Name: "ada"})
		n.script = func(*wire.Place) (board.PlaceOutcome, bool) {
			if n.placeMessages == 1 {
				return board.PlaceOutcome{Verdict: board.VerdictCharged, NextTurn: 2}, true
			}
			return board.PlaceOutcome{Verdict: board.VerdictUnknown, WaitMs: 1000}, true
		}
		ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
		defer cancel()
		o, err := s.Place(ctx, testPoint, 5)
		synctest.Wait()
		if !errors.Is(err, context.DeadlineExceeded) || o.Verdict != board.VerdictCharged || n.placeMessages < 10 {
			t.Fatalf("%+v, %v, after %d messages", o, err, n.placeMessages)
		}
	})
}

// TestPlaceRetriesAfterNotice: after a Notice, Place retries with the Notice's delay.
func TestPlaceRetriesAfterNotice(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		var received []wire.Notice
		s := n.session(Options{Name: "ada", Hooks: Hooks{OnNotice: func(m wire.Notice) { received = append(received, m) }}})
		n.rateLimited = 1
		start := time.Now()
		o, err := s.Place(context.Background(), testPoint, 5)
		if took := time.Since(start); err != nil || o.Verdict != board.VerdictAccepted || took != 300*time.Millisecond || len(received) != 1 {
			t.Fatalf("%+v, %v, after %s and %v", o, err, took, received)
		}
	})
}

// TestPlaceIgnoresOtherSessions: Place ignores the outcomes of the user's other sessions.
func TestPlaceIgnoresOtherSessions(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		s := n.session(Options{Name: "ada"})
		n.omitReplies = true
		time.AfterFunc(time.Second, func() {
			n.do(func() {
				for f := range n.sessions {
					f.send(&wire.Placed{PlaceOutcome: board.PlaceOutcome{Verdict: board.VerdictAccepted, Turn: 1, Nonce: 99, NextTurn: 2}})
					f.send(&wire.Placed{PlaceOutcome: board.PlaceOutcome{Verdict: board.VerdictAccepted, Turn: 2, Nonce: 98, NextTurn: 3}})
				}
			})
		})
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		defer cancel()
		if o, err := s.Place(ctx, testPoint, 5); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("got %+v, %v; want DeadlineExceeded", o, err)
		}
		if turn, _ := s.Turn(); turn != 3 {
			t.Errorf("got turn %d, want 3", turn)
		}
	})
}

func TestPlaceErrors(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		spectator := n.session(Options{Whole: true, Mirror: true})
		if _, err := spectator.Place(context.Background(), testPoint, 5); !errors.Is(err, ErrNotSignedIn) {
			t.Errorf("a spectator: %v", err)
		}
		n.omitReplies = true
		s := n.session(Options{Anonymous: true})
		if s.User() != "anon-1" || s.Token() == "" {
			t.Errorf("anonymous: %q, token %q", s.User(), s.Token())
		}
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		if o, err := s.Place(ctx, testPoint, 5); !errors.Is(err, context.DeadlineExceeded) || o.Verdict != board.VerdictUnknown {
			t.Errorf("no answer: %+v, %v", o, err)
		}
		var done sync.WaitGroup
		done.Go(func() {
			if o, err := s.Place(context.Background(), testPoint, 5); !errors.Is(err, ErrEpochChanged) {
				t.Errorf("another board: %+v, %v", o, err)
			}
		})
		synctest.Wait()
		n.do(func() { n.b.epoch++ })
		n.disconnectAll()
		done.Wait()
		done.Go(func() {
			if o, err := s.Place(context.Background(), testPoint, 5); !errors.Is(err, ErrClosed) {
				t.Errorf("closed: %+v, %v", o, err)
			}
		})
		synctest.Wait()
		_ = s.Close()
		done.Wait()
		if err := s.PlaceAs(1, 1, testPoint, 5); !errors.Is(err, ErrNotConnected) {
			t.Errorf("PlaceAs after Close: %v", err)
		}
	})
}

// TestPlaceQueues: calls on one session take one turn each.
func TestPlaceQueues(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		s := n.session(Options{Name: "ada"})
		var all sync.WaitGroup
		for i := range 20 {
			all.Go(func() {
				o, err := s.Place(context.Background(), board.Point{X: i}, 5)
				if err != nil || o.Verdict != board.VerdictAccepted {
					t.Errorf("got %+v, %v; want accepted", o, err)
				}
			})
		}
		all.Wait()
		if turn, _ := s.Turn(); turn != 21 || n.placeMessages != 20 {
			t.Errorf("turn %d after %d messages", turn, n.placeMessages)
		}
	})
}

// TestPlaceAs: the same turn and nonce from two sessions is one placement; another nonce is superseded.
func TestPlaceAs(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		var received []board.PlaceOutcome
		hooks := Hooks{OnPlaced: func(o board.PlaceOutcome) { received = append(received, o) }}
		a := n.session(Options{Name: "ada", Hooks: hooks})
		b := n.session(Options{Token: a.Token(), Hooks: hooks})
		if b.User() != "ada" {
			t.Fatalf("signed in as %q, want ada", b.User())
		}
		for _, send := range []struct {
			s     *Session
			nonce uint64
		}{{a, 7}, {b, 7}, {a, 8}} {
			if err := send.s.PlaceAs(1, send.nonce, testPoint, 5); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
		}
		if len(received) != 3 || received[0] != received[1] || received[2].Code != board.CodeSuperseded || n.applied != 1 {
			t.Errorf("got %+v, want two equal outcomes and then superseded", received)
		}
	})
}

// TestTurnComesLater: a node that must look up the user says so in the hello and sends the turn when it knows it.
func TestTurnComesLater(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.unknownTurns = true
		s := n.session(Options{Name: "ada"})
		if _, known := s.Turn(); known {
			t.Fatal("the turn is known before the node has sent it")
		}
		time.AfterFunc(3*time.Second, func() {
			n.do(func() {
				n.users["ada"].turn = 9
				for f := range n.sessions {
					f.send(&wire.Me{Turn: 9, WaitMs: 0})
				}
			})
		})
		o, err := s.Place(context.Background(), testPoint, 5)
		if err != nil || o.Turn != 9 || o.Verdict != board.VerdictAccepted {
			t.Fatalf("got %+v, %v; want accepted, turn 9", o, err)
		}
	})
}

// TestReconnectSignalNeverBlocks races reconnects with a reader. If one blocked, the session would hang; synctest reports that as a deadlock.
func TestReconnectSignalNeverBlocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &pendingPlace{reconnects: make(chan bool, 1)}
		p.connected(true)
		p.connected(false)
		if !<-p.reconnects {
			t.Error("a second reconnect hid the change of epoch")
		}
		go func() {
			for range p.reconnects {
			}
		}()
		for range 200_000 {
			p.connected(true)
		}
		close(p.reconnects)
	})
}

func TestTurnState(t *testing.T) {
	now := time.Now()
	outcome := func(v board.Verdict, c board.Code, next uint64, waitMs int64) *board.PlaceOutcome {
		return &board.PlaceOutcome{Verdict: v, Code: c, NextTurn: next, WaitMs: waitMs}
	}
	for _, c := range []struct {
		name string
		o    *board.PlaceOutcome
		turn uint64
		wait time.Duration
	}{
		{"accepted", outcome(board.VerdictAccepted, 0, 6, 1000), 6, time.Second},
		{"charged", outcome(board.VerdictCharged, 0, 6, 1000), 6, time.Second},
		{"an older answer", outcome(board.VerdictAccepted, 0, 4, 1000), 5, 9 * time.Second},
		{"an answer without a turn", outcome(board.VerdictUnknown, 0, 0, 1000), 5, 9 * time.Second},
		{"cooldown", outcome(board.VerdictRefused, board.CodeCooldown, 5, 2000), 5, 2 * time.Second},
		{"busy", outcome(board.VerdictRefused, board.CodeBusy, 5, 100), 5, 9 * time.Second},
		{"superseded", outcome(board.VerdictRefused, board.CodeSuperseded, 7, 0), 7, 9 * time.Second},
		{"turn too high", outcome(board.VerdictRefused, board.CodeTurn, 3, 0), 3, 9 * time.Second},
	} {
		s := turnState{known: true, turn: 5, readyAt: now.Add(9 * time.Second)}
		s.placed(c.o, now)
		if s.turn != c.turn || s.readyAt.Sub(now) != c.wait {
			t.Errorf("%s: turn %d in %s, want %d in %s", c.name, s.turn, s.readyAt.Sub(now), c.turn, c.wait)
		}
	}
}
