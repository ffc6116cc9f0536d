package place2017

import (
	"context"
	"encoding/binary"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/wire"
)

// fakeBoard has only settings.
type fakeBoard struct {
	Board
	mu       sync.Mutex // guards settings
	settings board.Settings
}

func (b *fakeBoard) Settings() board.SettingsRecord {
	b.mu.Lock()
	defer b.mu.Unlock()
	return board.SettingsRecord{Settings: b.settings}
}

func (b *fakeBoard) change(how func(*board.Settings)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	how(&b.settings)
}

func (b *fakeBoard) Online() int { return 3 }

// fakeConn is a socket with room for some bytes.
type fakeConn struct {
	mu     sync.Mutex // guards what follows
	room   int
	got    []byte
	tail   []byte
	closed int
	writes int
}

func (c *fakeConn) Send(m wire.Prepared) wire.WriteStatus {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.flush() != wire.WriteDone {
		return wire.WriteBusy
	}
	c.writes++
	c.tail = m
	return c.flush()
}

func (c *fakeConn) Flush() wire.WriteStatus {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.flush()
}

func (c *fakeConn) flush() wire.WriteStatus {
	n := min(c.room, len(c.tail))
	c.got, c.tail, c.room = append(c.got, c.tail[:n]...), c.tail[n:], c.room-n
	if len(c.tail) > 0 {
		return wire.WriteKept
	}
	return wire.WriteDone
}

func (c *fakeConn) Close(code int, _ string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = code
}

// closedWith returns the code that the socket was closed with, 0 while it is open.
func (c *fakeConn) closedWith() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.closed
}

// written returns how many writes began.
func (c *fakeConn) written() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.writes
}

// drain makes room for more writes.
func (c *fakeConn) drain() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.room = unlimitedRoom
}

// frames returns the text of each received frame.
func (c *fakeConn) frames(t *testing.T) []string {
	t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	var out []string
	for b := c.got; len(b) > 0; {
		n, header := int(b[1]), 2
		switch n {
		case 126:
			n, header = int(binary.BigEndian.Uint16(b[2:])), 4
		case 127:
			n, header = int(binary.BigEndian.Uint64(b[2:])), 10
		}
		if b[0] != opText || len(b) < header+n {
			t.Fatalf("a frame that begins with % x, of %d bytes", b[:2], len(b))
		}
		out, b = append(out, string(b[header:header+n])), b[header+n:]
	}
	c.got = nil
	return out
}

// fixture is a hub with fake sockets, in virtual time.
type fixture struct {
	*hub
	t *testing.T
	b *fakeBoard
}

// inBubble runs a test with a hub in virtual time.
func inBubble(t *testing.T, do func(r *fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		b, reg := &fakeBoard{settings: board.DefaultSettings()}, prometheus.NewRegistry()
		m, err := newMetrics(reg, &API{})
		if err != nil {
			t.Fatal(err)
		}
		r := &fixture{hub: newHub(b, idsAsNames{}, m), t: t, b: b}
		do(r)
		for conn := range r.sessions {
			r.leave(conn)
		}
		r.advance(time.Second) // its goroutine ends
	})
}

func (r *fixture) connect(room int) *fakeConn {
	r.t.Helper()
	c := &fakeConn{room: room}
	r.join(c, wire.Prepared{})
	synctest.Wait()
	return c
}

// settle waits until pending placements are broadcast.
func (r *fixture) settle() { r.advance(2 * roundEvery) }

// advance advances the clock and waits until all goroutines are idle.
func (r *fixture) advance(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func (r *fixture) refreshed(cause string) float64 { return value(r.t, r.metrics.refreshes[cause]) }

func value(t *testing.T, c prometheus.Counter) float64 {
	t.Helper()
	var m dto.Metric
	if err := c.Write(&m); err != nil {
		t.Fatal(err)
	}
	return m.GetCounter().GetValue()
}

func at(x, y int, colour board.Colour, user board.UserID) board.PlacedTile {
	return board.PlacedTile{At: board.Point{X: x, Y: y}, Colour: colour, User: user}
}

func cleared(x, y int) board.PlacedTile {
	return board.PlacedTile{At: board.Point{X: x, Y: y}, Kind: board.KindClear, User: "admin"}
}

const unlimitedRoom = 1 << 30

// Each session gets a round's placements in one write. Tiles off the board and unknown colours are skipped.
func TestRound(t *testing.T) {
	inBubble(t, func(r *fixture) {
		c := r.connect(unlimitedRoom)
		r.enqueue([]board.PlacedTile{at(1, 2, 3, `a"<`), at(1000, 0, 3, "b"), at(4, 5, 16, "b"), at(4, 5, 15, "b")}, false)
		r.settle()
		want := []string{
			`{"type":"place","payload":{"author":"a\"\u003c","x":1,"y":2,"color":3}}`,
			`{"type":"place","payload":{"author":"b","x":4,"y":5,"color":15}}`,
		}
		if got := c.frames(t); !slices.Equal(got, want) || c.written() != 2 { // one write is the handshake
			t.Errorf("%d writes: %s", c.written(), got)
		}
	})
}

// A full socket gets no further frames. When it recovers, it gets the rest of its frame, a refresh, and new frames.
// Other sessions miss nothing.
func TestSlowSession(t *testing.T) {
	inBubble(t, func(r *fixture) {
		slow, quick := r.connect(10), r.connect(unlimitedRoom)
		for i := range 5 {
			r.enqueue([]board.PlacedTile{at(i, 0, 1, "ann")}, false)
			r.settle()
		}
		if got := quick.frames(t); len(got) != 5 {
			t.Errorf("the quick one got %d", len(got))
		}
		if value(t, r.metrics.skipped) != 4 || slow.written() != 2 {
			t.Errorf("%v skipped, %d writes", value(t, r.metrics.skipped), slow.written())
		}
		slow.drain()
		r.settle()
		r.enqueue([]board.PlacedTile{at(7, 0, 1, "ann")}, false)
		r.settle()
		if got := slow.frames(t); len(got) != 3 || got[1] != `{"type":"refresh","payload":{}}` || !strings.Contains(got[2], `"x":7`) {
			t.Errorf("unexpected frames: %q", got)
		}
		if r.refreshed(causeSlow) != 1 || len(r.lagging) != 0 {
			t.Error("refreshed again, or lagging still")
		}
	})
}

// A session whose socket was full for a moment misses nothing and is not refreshed.
func TestShortLag(t *testing.T) {
	inBubble(t, func(r *fixture) {
		c := r.connect(10)
		r.enqueue([]board.PlacedTile{at(1, 0, 1, "ann")}, false)
		r.advance(roundEvery / 2)
		c.drain()
		r.settle()
		r.enqueue([]board.PlacedTile{at(2, 0, 1, "ann")}, false)
		r.settle()
		if got := c.frames(t); len(got) != 2 || r.refreshed(causeSlow) != 0 {
			t.Errorf("unexpected frames: %q", got)
		}
	})
}

// A session whose socket stays full for stalledMax is closed. An idle one is not.
func TestStalledSession(t *testing.T) {
	inBubble(t, func(r *fixture) {
		stalled, quiet := r.connect(0), r.connect(unlimitedRoom)
		r.enqueue([]board.PlacedTile{at(1, 0, 1, "ann")}, false)
		r.advance(stalledMax - time.Second)
		if stalled.closedWith() != 0 || r.count() != 2 {
			t.Error("closed early")
		}
		r.advance(2 * time.Second)
		if stalled.closedWith() != wire.CloseSilent || quiet.closedWith() != 0 || r.count() != 1 || value(t, r.metrics.closed[causeStalled]) != 1 {
			t.Errorf("closed with %d, the quiet one with %d", stalled.closedWith(), quiet.closedWith())
		}
	})
}

// Every session gets a refresh when the queue overflows or the feed loses placements.
func TestLostPlacementsCauseRefresh(t *testing.T) {
	inBubble(t, func(r *fixture) {
		c := r.connect(unlimitedRoom)
		slow := idsAsNames{release: make(chan struct{})}
		synctest.Wait()
		r.names = slow
		worker.Wake(r.wake) // a long round
		synctest.Wait()
		many := make([]board.PlacedTile, pendingMax/2+1)
		r.enqueue(many, false)
		r.enqueue(many, false)
		pending := len(r.pending)
		close(slow.release)
		r.settle()
		if got := c.frames(t); len(got) != 1 || !strings.Contains(got[0], "refresh") || pending != 0 {
			t.Errorf("%d pending, %d frames", pending, len(got))
		}
		r.enqueue([]board.PlacedTile{at(1, 0, 1, "ann")}, true)
		r.settle()
		if got := c.frames(t); len(got) != 2 || !strings.Contains(got[1], "refresh") || r.refreshed(causeLost) != 2 {
			t.Errorf("unexpected frames: %q", got)
		}
	})
}

// A hub without sessions queues nothing. With sessions, it sends the number of people periodically.
func TestActivity(t *testing.T) {
	inBubble(t, func(r *fixture) {
		r.enqueue(make([]board.PlacedTile, 100), false)
		if r.pending != nil {
			t.Error("placements were queued without sessions")
		}
		c := r.connect(unlimitedRoom)
		r.advance(2*activityEvery + time.Second)
		if got, want := c.frames(t), `{"type":"activity","payload":{"count":4}}`; !slices.Equal(got, []string{want, want}) {
			t.Errorf("unexpected frames: %q", got)
		}
	})
}

// A new size is a refresh; a palette of more than 16 colours ends the sessions.
func TestSettingsOfTheBoard(t *testing.T) {
	inBubble(t, func(r *fixture) {
		c := r.connect(unlimitedRoom)
		r.mu.Lock()
		r.b.change(func(s *board.Settings) { s.Height = 900 })
		r.mu.Unlock()
		r.settle()
		if got := c.frames(t); len(got) != 1 || !strings.Contains(got[0], "refresh") {
			t.Errorf("unexpected frames: %q", got)
		}
		r.mu.Lock()
		r.b.change(func(s *board.Settings) { s.Palette = append(s.Palette, board.PaletteEntry{Name: "gold"}) })
		r.mu.Unlock()
		r.settle()
		if c.closedWith() != wire.CloseTryLater || r.count() != 0 || value(t, r.metrics.closed[causeColours]) != 1 {
			t.Errorf("closed with %d", c.closedWith())
		}
	})
}

// Frames of every size have the correct header, and writes are split between frames.
func TestFramesAndWrites(t *testing.T) {
	for _, n := range []int{0, 1, 125, 126, 65_535, 65_536, 70_000} {
		text := strings.Repeat("x", n)
		c := &fakeConn{got: appendFrame([]byte{}, func(dst []byte) []byte { return append(dst, text...) })}
		if got := c.frames(t); len(got) != 1 || got[0] != text {
			t.Errorf("a frame of %d bytes", n)
		}
	}
	var e encoded
	sizes := []int{writeBytesMax / 2, writeBytesMax / 2, 1, 3 * writeBytesMax, 5, 6}
	for _, n := range sizes {
		e.add(func(dst []byte) []byte { return append(dst, make([]byte, n)...) })
	}
	var got []int
	for _, w := range splitWrites(e) {
		got = append(got, len(w))
	}
	if want := []int{writeBytesMax, 1, 3 * writeBytesMax, 11}; !slices.Equal(got, want) {
		t.Errorf("writes of %v, want %v", got, want)
	}
	if splitWrites(encoded{}) != nil {
		t.Error("a write of nothing")
	}
}

// idsAsNames is a directory in which every user is called by their ID.
type idsAsNames struct {
	release chan struct{} // if not nil, lookups wait until it is closed
}

func (d idsAsNames) NamesOf(_ context.Context, users []board.UserID) (map[board.UserID]board.Name, error) {
	if d.release != nil {
		<-d.release
	}
	found := map[board.UserID]board.Name{}
	for _, user := range users {
		found[user] = board.Name(user)
	}
	return found, nil
}
