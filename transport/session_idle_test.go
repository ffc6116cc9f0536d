package transport

import (
	"encoding/binary"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/wire"
)

// TestIdleTimeout watches a session over virtual minutes: it is pinged after 30 s of silence, every answer counts, and 75 s after
// the last sign of life it is closed.
func TestIdleTimeout(t *testing.T) {
	bubble(t, nil, func(t *testing.T, b *bubbleServer) {
		r := b.dial(t)
		r.readFrame() // hello
		began := time.Now()
		for i := range 4 { // each pong keeps the session open
			op, _, err := r.awaitFrame()
			if err != nil || op != opPing {
				t.Fatalf("ping %d: %x, %v", i, op, err)
			}
			if at := time.Since(began); at != time.Duration(i+1)*30*time.Second {
				t.Errorf("ping %d after %v", i, at)
			}
			r.Write(frame(0x8a, nil))
		}
		synctest.Wait()
		last := time.Now()
		for i := range 2 { // pings without an answer
			if op, _, _ := r.awaitFrame(); op != opPing {
				t.Fatalf("unanswered ping %d: %x", i, op)
			}
		}
		op, payload, err := r.awaitFrame()
		if err != nil || op != opClose || int(binary.BigEndian.Uint16(payload)) != wire.CloseSilent {
			t.Fatalf("got %x %x, %v; want a close", op, payload, err)
		}
		if at := time.Since(last); at != 75*time.Second {
			t.Errorf("closed after %v, want 75s", at)
		}
		r.Close()
		synctest.Wait()
		b.wantCount(1, "placed_ws_bad_messages_total", "silent")
		b.wantCount(1, "placed_ws_closes_total", "4001")
		b.wantCount(6, "placed_ws_pings_total")
	})
}

// In a crowd, a write costs the same at any size, so a ping of its own would cost as much as a round of frames.
func TestPingSharesTheWriteOfAMessage(t *testing.T) {
	want := []time.Duration{24, 48, 72, 102} // seconds, if a message comes every 8 s
	bubble(t, nil, func(t *testing.T, b *bubbleServer) {
		r := b.dial(t)
		r.readFrame() // hello
		synctest.Wait()
		began, conn := time.Now(), b.fake.conns[1]
		go func() {
			for conn.Send(wire.Prepare(&wire.Heartbeat{})) != wire.WriteClosed {
				<-time.After(8 * time.Second)
			}
		}()
		var pingedAt []time.Duration
		for op := byte(0); op != opClose; {
			var err error
			if op, _, err = r.awaitFrame(); err != nil {
				t.Fatal(err)
			}
			if op != opPing {
				continue
			}
			if pingedAt = append(pingedAt, time.Since(began)/time.Second); len(pingedAt) <= 2 {
				r.Write(frame(0x8a, nil))
			}
		}
		// The peer answers the first two pings. Messages to it must not keep its session open after that.
		if !slices.Equal(pingedAt, want) {
			t.Errorf("pings at seconds %d, want %d", pingedAt, want)
		}
		if at := time.Since(began); at != (want[1]+75)*time.Second {
			t.Errorf("closed after %v, want 75 s after the last pong", at)
		}
		r.Close()
		<-time.After(8 * time.Second)
	})
}

// TestHalfOpen simulates a peer that vanishes: no reads, no writes, no close. The session ends by itself.
func TestHalfOpen(t *testing.T) {
	bubble(t, nil, func(t *testing.T, b *bubbleServer) {
		b.fake.hello = nil
		b.dial(t)
		synctest.Wait()
		if n := b.sessions.Count(); n != 1 {
			t.Fatalf("%d sessions, want 1", n)
		}
		<-time.After(74 * time.Second)
		if n := b.sessions.Count(); n != 1 {
			t.Errorf("%d sessions after 74 s, want 1", n)
		}
		<-time.After(2 * time.Second)
		synctest.Wait()
		if n := b.sessions.Count(); n != 0 || len(b.fake.disconnected) != 1 {
			t.Errorf("%d sessions after 76 s, %d disconnected", n, len(b.fake.disconnected))
		}
	})
}

// TestLinger has a peer that does not answer a close: its connection is cut after Linger.
func TestLinger(t *testing.T) {
	bubble(t, nil, func(t *testing.T, b *bubbleServer) {
		r := b.dial(t)
		r.readFrame()
		began := time.Now()
		b.fake.conns[1].Close(wire.CloseRestart, "")
		r.awaitFrame() // the close
		if _, _, err := r.awaitFrame(); err == nil {
			t.Error("something followed the close")
		}
		if took := time.Since(began); took != b.cfg.Linger {
			t.Errorf("cut after %v, want %v", took, b.cfg.Linger)
		}
	})
}

// TestIdleSessions measures the goroutines, heap and stacks of 1,000 sessions that are idle after exchanging messages.
//
// A session takes 4.5 to 5.2 KB, depending on how many records of ended goroutines the runtime can reuse.
// A grown stack or a buffer adds at least 2 KB. Other goroutines count too, but would need 0.9 MB to cross the limit.
func TestIdleSessions(t *testing.T) {
	const sessions, othersMax, bytesMax = 1000, 20, 6 << 10
	// Each processor keeps spare stacks. With one, the figures do not depend on the machine.
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	h := start(t, nil)
	clients := make([]*rawConn, sessions)
	before := measure()
	oneGoroutineEach := func() bool { return runtime.NumGoroutine() < before.goroutines+sessions+othersMax }
	for i := range clients {
		clients[i] = h.rawDial()
		clients[i].br = nil // the peer's memory is not the point
	}
	eventually(t, "the upgrades' goroutines to end", oneGoroutineEach)
	// A collection sets the size of new stacks to the average in use. Without this one, earlier tests would set it.
	runtime.GC()
	for _, r := range clients {
		r.Write(frame(0x82, []byte{1, 1}))
	}
	h.awaitMessages(sessions)
	eventually(t, "each session to be back at one goroutine", oneGoroutineEach)
	if raceEnabled {
		return // the detector's own memory is in the figures
	}
	after := measure()
	heap, stack := (after.heap-before.heap)/sessions, (after.stack-before.stack)/sessions
	t.Logf("per session: %d bytes of heap (both ends), %d of stack", heap, stack)
	if heap+stack > bytesMax {
		t.Errorf("%d bytes of heap and stack per session, want at most %d", heap+stack, bytesMax)
	}
	runtime.KeepAlive(clients)
}

type memory struct {
	goroutines  int
	heap, stack int // bytes
}

func measure() memory {
	runtime.GC()
	runtime.GC() // stacks shrink in the first, and it takes two to empty a sync.Pool
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return memory{runtime.NumGoroutine(), int(m.HeapAlloc), int(m.StackInuse)}
}
