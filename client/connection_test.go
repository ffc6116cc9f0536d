package client

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/wire"
)

// TestSessionWatchdog: a connection that is silent for two and a half heartbeats is closed.
func TestSessionWatchdog(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.noHeartbeats = true
		s := n.session(mirrorAll)
		n.awaitSynced(s)
		advance(fakeHeartbeat*5/2 - time.Second)
		if st := s.Stats(); st.Losses != 0 {
			t.Fatal("the connection timed out too early")
		}
		advance(3 * time.Second)
		if st := s.Stats(); st.Losses != 1 || st.Connects != 2 {
			t.Fatalf("got %+v, want Losses 1, Connects 2", st)
		}
	})
}

func TestSessionBacksOff(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		var states []State
		o := mirrorAll
		o.Hooks.OnState = func(s State) { states = append(states, s) }
		s := n.session(o)
		n.awaitSynced(s)
		dials := 0
		n.do(func() { n.down, dials = true, n.dials })
		n.disconnectAll()
		advance(10 * time.Minute)
		tries := 0
		n.do(func() { tries = n.dials - dials })
		if tries < 20 || tries > 120 {
			t.Errorf("%d attempts in ten minutes, want one in 12.5 s on average", tries)
		}
		n.do(func() { n.down = false })
		advance(DefaultBackoff.Max + time.Second)
		n.awaitSynced(s)
		if states[len(states)-1] != StateLive {
			t.Errorf("states %v", states)
		}
	})
}

// A session must be live within 30 s after an outage, even if its last attempt hangs until it times out.
func TestSessionCountsAHungAttemptAsWaiting(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.awaitSynced(n.session(mirrorAll))
		n.do(func() { n.hanging = true })
		n.disconnectAll()
		before := 0
		for range 100 {
			n.do(func() { before = n.dials })
			advance(25 * time.Second)
			n.do(func() {
				if attempts := n.dials - before; attempts < 1 || attempts > 2 {
					t.Errorf("%d attempts in 25 s, want 1 or 2", attempts)
				}
			})
		}
	})
}

// Some balancers end every websocket after 30 s. A node that fails at once must still get a growing pause.
func TestSessionTrustsAConnectionThatHasWorked(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		s := n.session(mirrorAll)
		const cuts = 20
		for range cuts {
			advance(20 * time.Second)
			n.disconnectAll()
			advance(DefaultBackoff.Base)
			if state := s.State(); state != StateLive {
				t.Fatalf("the state is %v, want a quick return", state)
			}
		}
		before := s.Stats().Connects
		for range 600 {
			n.disconnectAll()
			advance(time.Second)
		}
		if connects := s.Stats().Connects - before; connects > 120 {
			t.Errorf("%d short connections in ten minutes, want one in 12.5 s on average", connects)
		}
	})
}

// TestLoadingIsReportedBeforeLive: the board's download cannot overtake the hook that announces it.
func TestLoadingIsReportedBeforeLive(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.tick(3, n.onePerChunk()...) // an empty board needs no download
		var last atomic.Value
		o := mirrorAll
		o.Hooks.OnState = func(s State) {
			if s == StateLoading {
				time.Sleep(time.Second) // virtual time: every other goroutine runs first
			}
			last.Store(s)
		}
		s := n.session(o)
		advance(2 * time.Second)
		n.awaitSynced(s)
		if got := last.Load(); got != StateLive {
			t.Errorf("got %v as the last state, want %v", got, StateLive)
		}
	})
}

func TestBackoff(t *testing.T) {
	b := Backoff{Base: time.Second, Max: 10 * time.Second}
	for n, limit := range []time.Duration{time.Second, 2 * time.Second, 4 * time.Second, 8 * time.Second, 10 * time.Second, 10 * time.Second} {
		var longest, shortest time.Duration = 0, limit
		for range 1000 {
			d := b.delay(n, 0)
			longest, shortest = max(longest, d), min(shortest, d)
		}
		if longest > limit || longest < limit*9/10 || shortest > limit/10 {
			t.Errorf("attempt %d waits %s to %s, want 0 to %s", n, shortest, longest, limit)
		}
	}
	if d := b.delay(1000, 0); d > b.Max || d < 0 {
		t.Errorf("attempt 1000 waits %s", d)
	}
}

// A Backoff with one field, or a long one, must still wait. Otherwise a bot would flood a node that is down.
func TestBackoffAlwaysWaits(t *testing.T) {
	for _, b := range []Backoff{{}, {Base: time.Second}, {Max: time.Second}, {Base: time.Minute}, {Base: time.Minute, Max: time.Hour}} {
		s, err := newSession("http://node", Options{Backoff: b})
		if err != nil {
			t.Fatal(err)
		}
		for n := range 70 {
			longest := time.Duration(0)
			for range 100 {
				longest = max(longest, s.options.Backoff.delay(n, time.Hour))
			}
			if longest < DefaultBackoff.Base/2 {
				t.Fatalf("%+v: attempt %d waits at most %v", b, n, longest)
			}
		}
	}
}

func TestSessionMoves(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		o, waited := mirrorAll, false
		o.Hooks.OnState = func(s State) { waited = waited || s == StateWaiting }
		s := n.session(o)
		n.awaitSynced(s)
		n.do(func() {
			for f := range n.sessions {
				f.send(&wire.Move{WithinMs: 3000})
			}
		})
		advance(3100 * time.Millisecond)
		n.awaitSynced(s)
		if waited {
			t.Error("the session backed off after a Move, want an immediate reconnect")
		}
		if st := s.Stats(); st.Connects != 2 || st.Resumes != 1 {
			t.Errorf("got %+v, want Connects 2, Resumes 1", st)
		}
	})
}

func TestSessionRefused(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		n.refuseStatus = http.StatusServiceUnavailable
		if _, err := n.trySession(mirrorAll); err == nil {
			t.Fatal("Dial succeeded, want status 503")
		} else if p, ok := errors.AsType[*Problem](err); !ok || p.Status != 503 {
			t.Fatalf("got %v, want status 503", err)
		}
		n.refuseStatus = 0
		s := n.session(mirrorAll)
		n.do(func() { n.refuseStatus = http.StatusServiceUnavailable })
		n.disconnectAll()
		dials := 0
		n.do(func() { dials = n.dials })
		advance(10 * time.Minute)
		if s.State() == StateClosed {
			t.Fatal("the session ended after a temporary refusal")
		}
		n.do(func() {
			if tries := n.dials - dials; tries > 7 {
				t.Errorf("%d attempts in ten minutes, despite a Retry-After of 100 s", tries)
			}
		})
		n.do(func() { n.refuseStatus = http.StatusForbidden })
		advance(3 * time.Minute)
		select {
		case <-s.Done():
		default:
			t.Fatalf("got state %s, want closed", s.State())
		}
		if p, ok := errors.AsType[*Problem](s.Err()); !ok || p.Status != 403 {
			t.Fatalf("got %v, want status 403", s.Err())
		}
		if err := s.Live(context.Background()); err == nil {
			t.Fatal("Live succeeded after the session had ended")
		}
	})
}

func TestSessionCloses(t *testing.T) {
	withNode(t, func(t *testing.T, n *fakeNode) {
		s := n.session(mirrorAll)
		n.awaitSynced(s)
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if s.State() != StateClosed || !errors.Is(s.Err(), ErrClosed) {
			t.Fatalf("got %s, %v; want closed, ErrClosed", s.State(), s.Err())
		}
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if st := s.Stats(); st.Losses != 0 {
			t.Fatalf("got %+v, want Losses 0", st)
		}
	})
}

// CDNs refuse requests without a User-Agent of their own. A websocket must not use the HTTP/2 that other requests get.
func TestRequestsToAServerWithHTTP2(t *testing.T) {
	requests := make(chan string, 2)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests <- r.Proto + " " + r.UserAgent(); r.Method == http.MethodGet {
			w.WriteHeader(http.StatusForbidden)
		}
		w.Write([]byte(`{"token": "t"}`))
	}))
	server.EnableHTTP2 = true
	server.StartTLS()
	defer server.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	shared := server.Client().Transport.(*http.Transport).TLSClientConfig
	shared.NextProtos = []string{"h2", "http/1.1"} // as net/http leaves it after a request
	_, err := Dial(ctx, server.URL, Options{Name: "ann", HTTPClient: server.Client(), TLS: shared})
	if len(requests) != 2 || <-requests != "HTTP/2.0 placed-go-client" || <-requests != "HTTP/1.1 placed-go-client" {
		t.Errorf("want a sign-in over HTTP/2 and a handshake over HTTP/1.1, both with the User-Agent: %v", err)
	}
}
