package client

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// Calls that wait for a session return an error as soon as the wait is pointless.

// TestSessionThatHasEnded: every waiting call returns why the session ended, even when the user's cooldown is long
// over.
func TestSessionThatHasEnded(t *testing.T) {
	for name, c := range map[string]struct {
		end  func(*fakeNode, *Session)
		want func(error) bool
	}{
		"closed": {
			func(_ *fakeNode, s *Session) { _ = s.Close() },
			func(err error) bool { return errors.Is(err, ErrClosed) },
		},
		"refused permanently": {
			func(n *fakeNode, s *Session) {
				n.do(func() { n.refuseStatus = http.StatusForbidden })
				n.disconnectAll()
				<-s.Done()
			},
			func(err error) bool {
				p, ok := errors.AsType[*Problem](err)
				return ok && p.Status == http.StatusForbidden
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			withNode(t, func(t *testing.T, n *fakeNode) {
				s := n.session(Options{Name: "ada", Whole: true, Mirror: true})
				n.awaitSynced(s)
				if err := s.WaitReady(t.Context()); err != nil {
					t.Fatalf("a user who may place: %v", err)
				}
				c.end(n, s)
				_, placed := s.Place(t.Context(), testPoint, 5)
				for what, err := range map[string]error{"WaitReady": s.WaitReady(t.Context()), "Live": s.Live(t.Context()), "Place": placed} {
					if !c.want(err) {
						t.Errorf("%s returns %v", what, err)
					}
				}
			})
		})
	}
}

// TestSessionSignsInAgain: when its token has expired, a user comes back as the same one, even if the node cannot sign
// anybody in at first.
func TestSessionSignsInAgain(t *testing.T) {
	for name, o := range map[string]Options{"by name": {Name: "ada"}, "by invite": {Invite: "http://node/#invite=code"}} {
		t.Run(name, func(t *testing.T) {
			withNode(t, func(t *testing.T, n *fakeNode) {
				s := n.session(o)
				user := s.User()
				n.do(func() { n.expired, n.failedLogins = true, 2 })
				n.disconnectAll()
				advance(10 * time.Minute)
				if s.State() != StateLive || s.User() != user || user == "" {
					t.Errorf("%s as %q, was %q: %v", s.State(), s.User(), user, s.Err())
				}
			})
		})
	}
}

// TestWaitReadyOfASpectator: a session without a user never gets a turn.
func TestWaitReadyOfASpectator(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		if err := n.session(mirrorAll).WaitReady(ctx); !errors.Is(err, ErrNotSignedIn) {
			t.Errorf("%v, want ErrNotSignedIn", err)
		}
	})
}

// TestSessionTooLarge: a node does not send all of a large board. Live reports that, and placing still works.
func TestSessionTooLarge(t *testing.T) {
	for name, o := range map[string]Options{
		"whole":                   {Name: "ada", Whole: true, Mirror: true},
		"whole, without a mirror": {Name: "ada", Whole: true},
		"more chunks than fit":    {Name: "ada", Chunks: wire.ChunkRect{Cols: 41, Rows: 40}, Mirror: true},
	} {
		t.Run(name, func(t *testing.T) {
			withNode(t, func(t *testing.T, n *fakeNode) {
				n.b.settings.Width, n.b.settings.Height = 2100, 2000
				s := n.session(o)
				ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
				defer cancel()
				if err := s.Live(ctx); !errors.Is(err, ErrTooLarge) {
					t.Errorf("Live returns %v", err)
				}
				if outcome, err := s.Place(ctx, testPoint, 5); err != nil || outcome.Verdict != board.VerdictAccepted {
					t.Errorf("got %+v, %v; want accepted", outcome, err)
				}
				advance(time.Minute) // a subscribed session would reconnect after 25 s without heartbeats
				if st := s.Stats(); st.Losses != 0 {
					t.Errorf("got %+v, want Losses 0", st)
				}
				if err := s.Subscribe(true, wire.ChunkRect{}); !errors.Is(err, ErrTooLarge) {
					t.Errorf("Subscribe to the whole board returns %v", err)
				}
				if err := s.Subscribe(false, wire.ChunkRect{Cols: 2, Rows: 2}); err != nil {
					t.Error(err)
				}
				if err := s.Live(ctx); err != nil {
					t.Errorf("Live with four chunks: %v", err)
				}
			})
		})
	}
}

// TestSessionSubscribesLater: a mirror may begin empty.
func TestSessionSubscribesLater(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.tick(3, n.onePerChunk()...)
		s := n.session(Options{Mirror: true})
		if err := s.Live(t.Context()); err != nil {
			t.Fatal(err)
		}
		if err := s.Subscribe(false, wire.ChunkRect{Col: 2, Row: 2, Cols: 3, Rows: 2}); err != nil {
			t.Fatal(err)
		}
		n.awaitChunks(s, 6)
		if c, ok := s.Tile(board.Point{X: 100, Y: 100}); c != 3 || !ok {
			t.Errorf("tile (100,100) is %d, %t", c, ok)
		}
	})
}

// A session that could not subscribe to a large board gets frames once the board has shrunk.
func TestSessionSubscribesWhenTheBoardShrinks(t *testing.T) {
	for _, mirror := range []bool{true, false} {
		withNode(t, func(t *testing.T, n *fakeNode) {
			n.b.settings.Width, n.b.settings.Height = 2100, 2000
			s := n.session(Options{Whole: true, Mirror: mirror})
			n.do(func() {
				before := n.b.settings
				changed := n.b.resize(500, 500)
				for f := range n.sessions {
					f.resize(changed, before)
				}
			})
			synctest.Wait()
			n.tick(3, testPoint)
			synctest.Wait()
			if state, frames := s.State(), s.Stats().Frames; state != StateLive || frames != 1 {
				t.Errorf("with Mirror = %t the session is %v after %d frames, want live after 1", mirror, state, frames)
			}
		})
	}
}

// Without a mirror too, Live waits for the answer to a new subscription.
func TestSubscribeEndsTheLiveState(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		var states []State
		s := n.session(Options{Hooks: Hooks{OnState: func(state State) { states = append(states, state) }}})
		if err := s.Subscribe(true, wire.ChunkRect{}); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if want := []State{StateLive, StateSubscribing, StateLive}; !slices.Equal(states, want) {
			t.Errorf("got the states %v, want %v", states, want)
		}
	})
}
