package place2017

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"github.com/placed-board/placed/board"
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

func (c *fakeConn) Send(m wire.Sealed) wire.WriteStatus {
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
	c.room = roomy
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

// rig is a hub with fake sockets, in virtual time.
type rig struct {
	*hub
	t   *testing.T
	b   *fakeBoard
	reg *prometheus.Registry
}

// inBubble runs a test with a hub in virtual time.
func inBubble(t *testing.T, do func(r *rig)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		b, reg := &fakeBoard{settings: board.DefaultSettings()}, prometheus.NewRegistry()
		m, err := newMetrics(reg, &LegacyAPI{})
		if err != nil {
			t.Fatal(err)
		}
		r := &rig{hub: newHub(b, m), t: t, b: b, reg: reg}
		do(r)
		for len(r.sessions) > 0 {
			for conn := range r.sessions {
				r.leave(conn)
				break
			}
		}
		r.pass(time.Second) // its goroutine ends
	})
}

func (r *rig) joined(room int) *fakeConn {
	r.t.Helper()
	c := &fakeConn{room: room}
	r.join(c, wire.Sealed{})
	synctest.Wait()
	return c
}

// settle waits until pending placements are broadcast.
func (r *rig) settle() { r.pass(2 * roundEvery) }

// pass advances the clock and waits until all goroutines are idle.
func (r *rig) pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func (r *rig) refreshed(cause string) float64 { return value(r.t, r.metrics.refreshes[cause]) }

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

const roomy = 1 << 30

// Each session gets a round's placements in one write. Tiles off the board and unknown colours are skipped.
func TestRound(t *testing.T) {
	inBubble(t, func(r *rig) {
		c := r.joined(roomy)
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
	inBubble(t, func(r *rig) {
		slow, quick := r.joined(10), r.joined(roomy)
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
			t.Errorf("%q", got)
		}
		if r.refreshed(causeSlow) != 1 || len(r.lagging) != 0 {
			t.Error("refreshed again, or lagging still")
		}
	})
}

// A session whose socket was full for a moment misses nothing and is not refreshed.
func TestShortLag(t *testing.T) {
	inBubble(t, func(r *rig) {
		c := r.joined(10)
		r.enqueue([]board.PlacedTile{at(1, 0, 1, "ann")}, false)
		r.pass(roundEvery / 2)
		c.drain()
		r.settle()
		r.enqueue([]board.PlacedTile{at(2, 0, 1, "ann")}, false)
		r.settle()
		if got := c.frames(t); len(got) != 2 || r.refreshed(causeSlow) != 0 {
			t.Errorf("%q", got)
		}
	})
}

// A session whose socket stays full for stalledMax is closed. An idle one is not.
func TestStalledSession(t *testing.T) {
	inBubble(t, func(r *rig) {
		stalled, quiet := r.joined(0), r.joined(roomy)
		r.enqueue([]board.PlacedTile{at(1, 0, 1, "ann")}, false)
		r.pass(stalledMax - time.Second)
		if stalled.closedWith() != 0 || r.count() != 2 {
			t.Error("closed early")
		}
		r.pass(2 * time.Second)
		if stalled.closedWith() != wire.CloseSilent || quiet.closedWith() != 0 || r.count() != 1 || value(t, r.metrics.closed[causeStalled]) != 1 {
			t.Errorf("closed with %d, the quiet one with %d", stalled.closedWith(), quiet.closedWith())
		}
	})
}

// Every session gets a refresh when the queue overflows or the feed loses placements.
func TestLost(t *testing.T) {
	inBubble(t, func(r *rig) {
		c := r.joined(roomy)
		r.mu.Lock() // a long round
		many := make([]board.PlacedTile, pendingMax/2+1)
		r.enqueue(many, false)
		r.enqueue(many, false)
		pending := len(r.pending)
		r.mu.Unlock()
		r.settle()
		if got := c.frames(t); len(got) != 1 || !strings.Contains(got[0], "refresh") || pending != 0 {
			t.Errorf("%d pending, %d frames", pending, len(got))
		}
		r.enqueue([]board.PlacedTile{at(1, 0, 1, "ann")}, true)
		r.settle()
		if got := c.frames(t); len(got) != 2 || !strings.Contains(got[1], "refresh") || r.refreshed(causeLost) != 2 {
			t.Errorf("%q", got)
		}
	})
}

// A hub without sessions queues nothing. With sessions, it sends the number of people periodically.
func TestActivity(t *testing.T) {
	inBubble(t, func(r *rig) {
		r.enqueue(make([]board.PlacedTile, 100), false)
		if r.pending != nil {
			t.Error("kept for nobody")
		}
		c := r.joined(roomy)
		r.pass(2*activityEvery + time.Second)
		if got, want := c.frames(t), `{"type":"activity","payload":{"count":4}}`; !slices.Equal(got, []string{want, want}) {
			t.Errorf("%q", got)
		}
	})
}

// A new size is a refresh; a palette of more than 16 colours ends the sessions.
func TestSettingsOfTheBoard(t *testing.T) {
	inBubble(t, func(r *rig) {
		c := r.joined(roomy)
		r.mu.Lock()
		r.b.change(func(s *board.Settings) { s.Height = 900 })
		r.mu.Unlock()
		r.settle()
		if got := c.frames(t); len(got) != 1 || !strings.Contains(got[0], "refresh") {
			t.Errorf("%q", got)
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

// points decodes a "batch-place".
func points(t *testing.T, frame string) (out []board.Point) {
	t.Helper()
	var m struct {
		Type    string
		Payload []struct {
			Author      string
			X, Y, Color int
		}
	}
	if err := json.Unmarshal([]byte(frame), &m); err != nil || m.Type != frameBatch {
		t.Fatalf("%s: %v", frame, err)
	}
	for _, p := range m.Payload {
		if p.Author != "" || p.Color != 0 {
			t.Errorf("%+v", p)
		}
		out = append(out, board.Point{X: p.X, Y: p.Y})
	}
	return out
}

// Cleared tiles are sent in one batch after a pause, except those that a user has placed since.
func TestClearedTilesAreGathered(t *testing.T) {
	inBubble(t, func(r *rig) {
		c := r.joined(roomy)
		for i := range 4 {
			r.enqueue([]board.PlacedTile{cleared(i, 0), cleared(i, 1)}, false)
			r.pass(batchQuiet / 2)
		}
		r.enqueue([]board.PlacedTile{at(2, 1, 7, "ann")}, false)
		r.pass(2 * batchQuiet)
		got := c.frames(t)
		if len(got) != 2 || !strings.Contains(got[0], "ann") {
			t.Fatalf("%q", got)
		}
		tiles := points(t, got[1])
		slices.SortFunc(tiles, func(a, b board.Point) int { return 10*(a.Y-b.Y) + a.X - b.X })
		if want := "[(0,0) (1,0) (2,0) (3,0) (0,1) (1,1) (3,1)]"; fmt.Sprint(tiles) != want {
			t.Errorf("%v, want %s", tiles, want)
		}
	})
}

// Continuous clearing is still broadcast, in messages of bounded size.
func TestGatheringEnds(t *testing.T) {
	inBubble(t, func(r *rig) {
		c := r.joined(roomy)
		for i := range 30 {
			r.enqueue([]board.PlacedTile{cleared(i, 0)}, false)
			r.pass(batchDelayMax / 20)
		}
		if got := c.frames(t); len(got) != 1 {
			t.Errorf("%d messages", len(got))
		}
		r.settle()
		r.pass(batchDelayMax)
		c.frames(t)
		var many []board.PlacedTile
		for i := range 2*batchTilesMax + 1 {
			many = append(many, cleared(i%1000, i/1000))
		}
		r.enqueue(many, false)
		r.settle()
		told := 0
		for _, frame := range c.frames(t) {
			told += len(points(t, frame))
		}
		if told != len(many) {
			t.Errorf("%d of %d tiles", told, len(many))
		}
	})
}

// A drawrect rectangle is sent whole, except tiles that users have placed since.
func TestWipe(t *testing.T) {
	inBubble(t, func(r *rig) {
		c := r.joined(roomy)
		rect := board.Rect{X: 10, Y: 10, Width: 2, Height: 2}
		r.beginClear(rect)
		r.enqueue([]board.PlacedTile{at(10, 10, 5, "ann"), cleared(10, 10), at(11, 11, 5, "ann")}, false)
		r.settle()
		if got := c.frames(t); len(got) != 2 {
			t.Errorf("%q", got)
		}
		r.endClear(rect, true)
		r.pass(2 * batchQuiet)
		got := c.frames(t)
		if len(got) != 1 || fmt.Sprint(points(t, got[0])) != "[(10,10) (10,11) (11,10)]" {
			t.Errorf("%q", got)
		}
	})
}

// Clearing a rectangle drops an operator's earlier, unsent change within it.
func TestWipeOvertakesATile(t *testing.T) {
	inBubble(t, func(r *rig) {
		c := r.joined(roomy)
		rect := board.Rect{X: 10, Y: 10, Width: 1, Height: 2}
		r.enqueue([]board.PlacedTile{{At: board.Point{X: 10, Y: 10}, Colour: 7, Kind: board.KindRollback, User: "admin"}}, false)
		r.beginClear(rect)
		r.enqueue([]board.PlacedTile{cleared(10, 10), cleared(10, 11)}, false)
		r.endClear(rect, true)
		r.pass(time.Minute)
		got := slices.DeleteFunc(c.frames(t), func(frame string) bool { return strings.Contains(frame, `"activity"`) })
		if len(got) != 1 || len(points(t, got[0])) != 2 || strings.Contains(got[0], `"color":7`) {
			t.Errorf("%q", got)
		}
	})
}

// operatorOnly lets everybody be an operator.
type operatorOnly struct{ Host }

func (operatorOnly) Operator(*http.Request) (string, bool, time.Duration) { return "admin", true, 0 }

// fakeClearer has one job, or none.
type fakeClearer struct {
	err  error
	done atomic.Bool
}

func (c *fakeClearer) Clear(context.Context, board.Rect, string, string) (board.Job, error) {
	return board.Job{ID: "1"}, c.err
}

func (c *fakeClearer) Jobs(context.Context) ([]board.Job, error) {
	return []board.Job{{ID: "1", Done: c.done.Load()}}, nil
}

// If a clear fails or times out, only the tiles that were really cleared are broadcast.
func TestDrawRectThatIsNotDone(t *testing.T) {
	for name, c := range map[string]struct {
		err    error
		status int
		body   string
	}{
		"refused": {errors.New("too many jobs"), http.StatusServiceUnavailable, "was not cleared: too many jobs"},
		"unknown": {fmt.Errorf("store: %w", board.ErrUnknown), http.StatusServiceUnavailable, "Nobody knows yet"},
		"slow":    {nil, http.StatusAccepted, `{"json":{"errors":[]}}`},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(r *rig) {
				session := r.joined(roomy)
				api := &LegacyAPI{cfg: DefaultConfig(), hub: r.hub, metrics: r.metrics, deps: Deps{Board: r.b, Host: operatorOnly{}, Clearer: &fakeClearer{err: c.err}}}
				answered := make(chan *httptest.ResponseRecorder)
				go func() {
					w := httptest.NewRecorder()
					api.postDrawRect(w, httptest.NewRequest("POST", "/api/place/drawrect.json?x=10&y=10&width=3&height=2", nil))
					answered <- w
				}()
				synctest.Wait()
				if c.err == nil { // some tiles are cleared meanwhile, and some of those are repainted
					r.enqueue([]board.PlacedTile{cleared(10, 10), cleared(11, 10), cleared(12, 10)}, false)
					r.settle()
					r.enqueue([]board.PlacedTile{at(12, 10, 5, "ann"), {At: board.Point{X: 11, Y: 10}, Colour: 7, Kind: board.KindRollback, User: "admin"}}, false)
				}
				w := <-answered
				if w.Code != c.status || !strings.Contains(w.Body.String(), c.body) {
					t.Errorf("%d %s", w.Code, w.Body)
				}
				r.pass(time.Minute)
				var want []string
				if c.err == nil {
					want = []string{
						`{"type":"place","payload":{"author":"ann","x":12,"y":10,"color":5}}`,
						`{"type":"batch-place","payload":[{"author":"","x":11,"y":10,"color":7}]}`,
						`{"type":"batch-place","payload":[{"author":"","x":10,"y":10,"color":0}]}`,
					}
				}
				got := slices.DeleteFunc(session.frames(t), func(frame string) bool { return strings.Contains(frame, `"activity"`) })
				if !slices.Equal(got, want) {
					t.Errorf("told %q, want %q", got, want)
				}
				r.enqueue([]board.PlacedTile{cleared(10, 11), cleared(11, 11)}, false) // the rest of a slow one
				r.pass(2 * batchQuiet)
				if got := session.frames(t); len(got) != 1 || len(points(t, got[0])) != 2 {
					t.Errorf("the rest is told as %q", got)
				}
			})
		})
	}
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

// A signature is valid for an hour, and only with its key. A modhash is valid only for its user.
func TestSignature(t *testing.T) {
	api := &LegacyAPI{cfg: Config{Key: make([]byte, KeyBytesMin)}, deps: Deps{Host: authHost{auth: "open"}}}
	now := time.Unix(1_490_979_533, 0)
	m := api.signURL(now)
	for _, c := range []struct {
		after time.Duration
		want  string
	}{{0, ""}, {urlTTL - time.Second, ""}, {urlTTL, reasonExpired}, {24 * time.Hour, reasonExpired}} {
		if got := api.checkURL(m, now.Add(c.after)); got != c.want {
			t.Errorf("after %v: %q, want %q", c.after, got, c.want)
		}
	}
	other := &LegacyAPI{cfg: Config{Key: append(make([]byte, KeyBytesMin), 1)}, deps: api.deps}
	if other.checkURL(m, now) != reasonSignature || other.validModhash("ann", api.Modhash("ann")) || !api.validModhash("ann", api.Modhash("ann")) ||
		api.validModhash("bob", api.Modhash("ann")) || api.validModhash("ann", "") || len(api.Modhash("ann")) != 50 {
		t.Error("a signature of another kind, key or user is taken")
	}
}

// authHost is a Host that implements only Auth.
type authHost struct {
	Host
	auth string
}

func (h authHost) Auth() string { return h.auth }

// A modhash is valid only in the sign-in mode that issued it. The modhash for open sign-in is unchanged.
func TestModhashIsOfOneWayToSignIn(t *testing.T) {
	given := map[string]string{}
	for _, auth := range []string{"open", "invite", "jwt", "proxy"} {
		api := &LegacyAPI{cfg: Config{Key: make([]byte, KeyBytesMin)}, deps: Deps{Host: authHost{auth: auth}}}
		modhash := api.Modhash("ann")
		if before := given[modhash]; before != "" || !api.validModhash("ann", modhash) {
			t.Errorf("the modhash with --auth=%s is that with --auth=%s, or not good", auth, before)
		}
		given[modhash] = auth
	}
	if given["83e6ea71665cfaa62872ae07f8ca2c93bc6c6d57fe66def7a7"] != "open" {
		t.Errorf("programs that signed in before cannot go on: %v", given)
	}
}
