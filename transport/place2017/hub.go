package place2017

// The hub encodes the feed's placements once for all sessions.
// Each user placement is a separate "place" message, the only kind that most 2017 clients know.
// Operators' changes become "batch-place" messages.
// Writes never block: a session with a full socket misses messages, and gets a "refresh" when it recovers.

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// Bounds of a hub.
const (
	// pendingMax is how many placements may wait to be encoded. On overflow, they are dropped and all sessions get a refresh.
	pendingMax = 65_536
	// writeBytesMax is how much goes out in one write.
	writeBytesMax = 64 * 1024
	// roundEvery is how often the hub retries full sockets and checks its timers.
	roundEvery = 50 * time.Millisecond
)

// hub fans frames out to the sessions. Its goroutine lives while there are sessions.
type hub struct {
	cfg     *Config
	board   Board
	metrics *metrics
	joined  atomic.Int64  // number of sessions, readable without a lock
	wake    chan struct{} // something is pending

	pendingMu sync.Mutex // guards the fields below; held for moments only
	pending   []board.PlacedTile
	lost      bool

	mu       sync.Mutex // guards the fields below; held during a round of writes
	members  map[wire.Conn]*member
	lagging  map[*member]struct{} // with bytes unsent or frames missed
	wipes    wipes
	running  bool
	width    int       // of the board that the sessions know
	height   int       //
	activeAt time.Time // when "activity" was last sent
}

// member is a session.
type member struct {
	conn   wire.Conn
	missed bool      // it missed a frame and needs a refresh
	since  time.Time // when its socket became full
}

func newHub(cfg *Config, b Board, m *metrics) *hub {
	return &hub{
		cfg: cfg, board: b, metrics: m, wake: make(chan struct{}, 1),
		members: map[wire.Conn]*member{}, lagging: map[*member]struct{}{},
	}
}

// count returns the number of sessions.
func (h *hub) count() int { return int(h.joined.Load()) }

// told queues placements from the feed.
func (h *hub) told(placed []board.PlacedTile, lost bool) {
	if h.count() == 0 {
		return // later sessions find these placements in the bitmap
	}
	h.pendingMu.Lock()
	if len(h.pending)+len(placed) > pendingMax {
		h.pending, placed, lost = nil, nil, true
	}
	h.pending = append(h.pending, placed...)
	h.lost = h.lost || lost
	h.pendingMu.Unlock()
	h.awake()
}

func (h *hub) awake() {
	select {
	case h.wake <- struct{}{}:
	default:
	}
}

// join adds a session and sends its handshake response. The session receives all later broadcasts.
func (h *hub) join(conn wire.Conn, answer wire.Sealed) {
	h.joined.Add(1) // count first, so that told keeps placements that arrive during the handshake
	h.mu.Lock()
	defer h.mu.Unlock()
	h.members[conn] = &member{conn: conn}
	if !h.running {
		h.running = true
		s := h.board.Settings()
		h.width, h.height, h.activeAt = s.Width, s.Height, time.Now()
		go h.run()
	}
	conn.Send(answer)
}

func (h *hub) leave(conn wire.Conn) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if m, ok := h.members[conn]; ok {
		h.forgetLocked(m)
	}
}

func (h *hub) forgetLocked(m *member) {
	delete(h.members, m.conn)
	delete(h.lagging, m)
	h.joined.Add(-1)
}

// dropLocked closes and removes a session.
func (h *hub) dropLocked(m *member, cause string, code int, reason string) {
	h.metrics.closed[cause].Inc()
	h.forgetLocked(m)
	m.conn.Close(code, reason)
}

// wipe says that a rectangle is about to be cleared.
func (h *hub) wipe(rect board.Rect) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.wipes.begin(rect, time.Now())
}

// wiped stops waiting for a rectangle. done reports whether it was cleared.
func (h *hub) wiped(rect board.Rect, done bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if done {
		h.wipes.end(rect, time.Now())
	} else {
		h.wipes.drop(rect, time.Now())
	}
	if !h.running {
		h.wipes = wipes{}
	}
}

// refresh tells every session to reload.
func (h *hub) refresh() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.refreshLocked(causeOperator)
}

func (h *hub) run() {
	ticker := time.NewTicker(roundEvery)
	defer ticker.Stop()
	for h.round(time.Now()) {
		select {
		case <-h.wake:
		case <-ticker.C:
		}
	}
}

// round retries slow sessions and broadcasts pending placements. It returns false when no sessions are left.
func (h *hub) round(now time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.pendingMu.Lock()
	placed, lost := h.pending, h.lost
	h.pending, h.lost = nil, false
	h.pendingMu.Unlock()
	if len(h.members) == 0 {
		h.running, h.wipes = false, wipes{}
		return false
	}
	h.lookAtSettings()
	h.lookAtLagging(now)
	frames := h.encode(placed, now)
	for _, write := range splitWrites(frames) {
		h.sendLocked(write, now)
	}
	if lost {
		h.refreshLocked(causeLost)
	}
	if now.Sub(h.activeAt) >= h.cfg.ActivityEvery {
		h.activeAt = now
		h.metrics.frames[frameActivity].Inc()
		h.sendLocked(activityFrame(h.board.Online()+len(h.members)), now)
	}
	return true
}

// lookAtSettings sends a refresh when the board's size changes. It closes all sessions when colours no longer fit in four bits.
func (h *hub) lookAtSettings() {
	s := h.board.Settings()
	if len(s.Palette) > coloursMax {
		for _, m := range h.members {
			h.dropLocked(m, causeColours, wire.CloseTryLater, "the board has more colours than this protocol")
		}
	}
	if s.Width != h.width || s.Height != h.height {
		h.width, h.height = s.Width, s.Height
		h.refreshLocked(causeResized)
	}
}

// lookAtLagging retries unsent bytes, refreshes sessions that missed a frame, and closes stalled ones.
func (h *hub) lookAtLagging(now time.Time) {
	for m := range h.lagging {
		if m.conn.Flush() != wire.WriteDone {
			if now.Sub(m.since) >= h.cfg.StalledMax {
				h.dropLocked(m, causeStalled, wire.CloseSilent, "nothing was read for too long")
			}
			continue
		}
		delete(h.lagging, m)
		if m.missed {
			m.missed = false
			h.metrics.refreshes[causeSlow].Inc()
			h.note(m, m.conn.Send(refreshFrame), now)
		}
	}
}

// encode returns the concatenated frames of a round.
func (h *hub) encode(placed []board.PlacedTile, now time.Time) (frames encoded) {
	bounds := board.Rect{Width: h.width, Height: h.height}
	for i := range placed {
		p := &placed[i]
		switch {
		case !bounds.Contains(p.At) || p.Colour >= coloursMax:
		case p.User != "" && ofUser(p.Kind.String()):
			h.wipes.user(p.At)
			frames.add(func(dst []byte) []byte { return appendPlace(dst, p) })
			h.metrics.frames[framePlace].Inc()
		default:
			h.wipes.operator(*p, now)
		}
	}
	for _, tiles := range h.wipes.due(now) {
		frames.add(func(dst []byte) []byte { return appendBatch(dst, tiles) })
		h.metrics.frames[frameBatch].Inc()
	}
	return frames
}

// encoded is a sequence of frames.
type encoded struct {
	bytes []byte
	ends  []int
}

func (e *encoded) add(appendTo func([]byte) []byte) {
	e.bytes = appendTo(e.bytes)
	e.ends = append(e.ends, len(e.bytes))
}

// splitWrites cuts a round's frames into writes of at most writeBytesMax, between frames; a frame above that is a write of its
// own.
func splitWrites(e encoded) (writes []wire.Sealed) {
	start, end := 0, 0
	for _, next := range e.ends {
		if next-start > writeBytesMax && end > start {
			writes = append(writes, slices.Clip(wire.Sealed(e.bytes[start:end])))
			start = end
		}
		end = next
	}
	if end > start {
		writes = append(writes, slices.Clip(wire.Sealed(e.bytes[start:end])))
	}
	return writes
}

func (h *hub) sendLocked(frames wire.Sealed, now time.Time) {
	for _, m := range h.members {
		if m.missed {
			h.metrics.skipped.Inc()
			continue
		}
		h.note(m, m.conn.Send(frames), now)
	}
}

func (h *hub) refreshLocked(cause string) {
	h.metrics.frames[frameRefresh].Inc()
	now := time.Now()
	for _, m := range h.members {
		if m.missed {
			continue // it gets a refresh when it recovers
		}
		h.metrics.refreshes[cause].Inc()
		h.note(m, m.conn.Send(refreshFrame), now)
	}
}

// note records the result of a write.
func (h *hub) note(m *member, status wire.WriteStatus, now time.Time) {
	switch status {
	case wire.WriteDone, wire.WriteClosed: // a closed session is removed by leave
	case wire.WriteKept:
		h.lag(m, now)
	case wire.WriteBusy:
		m.missed = true
		h.metrics.skipped.Inc()
		h.lag(m, now)
	}
}

func (h *hub) lag(m *member, now time.Time) {
	if _, ok := h.lagging[m]; !ok {
		h.lagging[m] = struct{}{}
		m.since = now
	}
}
