package place2017

// The hub encodes the feed's placements once for all sessions.
// Each user placement is a separate "place" message, the only kind that most 2017 clients know.
// Operators' changes become "batch-place" messages.
// Writes never block: a session with a full socket misses messages, and gets a "refresh" when it recovers.

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/wire"
)

// Bounds of a hub.
const (
	// pendingMax is how many placements may wait to be encoded.
	// On overflow, they are dropped and all sessions get a refresh.
	pendingMax = 65_536
	// writeBytesMax is how much goes out in one write.
	writeBytesMax = 64 * 1024
	// roundEvery is how often the hub retries full sockets and checks its timers.
	roundEvery = 50 * time.Millisecond
	// namesTimeout is how long a round waits for the names of authors. The others then show as anonymous.
	namesTimeout = 100 * time.Millisecond
	// activityEvery is the time between "activity" messages.
	activityEvery = 15 * time.Second
	// stalledMax is how long a socket may stay full before its session is closed.
	stalledMax = 5 * time.Minute
)

// hub fans frames out to the sessions. Its goroutine lives while there are sessions.
type hub struct {
	board   Board
	names   naming.Directory
	metrics *metrics
	joined  atomic.Int64  // number of sessions, readable without a lock
	wake    chan struct{} // something is pending

	pendingMu sync.Mutex // guards the fields below; held for moments only
	pending   []board.PlacedTile
	lost      bool

	mu             sync.Mutex // guards the fields below; held during a round of writes
	sessions       map[wire.Conn]*session
	lagging        map[*session]struct{} // with bytes unsent or frames missed
	batcher        batcher
	running        bool
	width          int // of the board that the sessions know
	height         int
	activitySentAt time.Time // when "activity" was last sent
}

// session is a websocket and the state of its writes.
type session struct {
	conn   wire.Conn
	missed bool      // it missed a frame and needs a refresh
	since  time.Time // when its socket became full
}

func newHub(b Board, names naming.Directory, m *metrics) *hub {
	return &hub{
		board: b, names: names, metrics: m, wake: make(chan struct{}, 1),
		sessions: map[wire.Conn]*session{}, lagging: map[*session]struct{}{},
	}
}

// count returns the number of sessions.
func (h *hub) count() int { return int(h.joined.Load()) }

// enqueue queues placements from the feed.
func (h *hub) enqueue(placed []board.PlacedTile, lost bool) {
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
	worker.Wake(h.wake)
}

// join adds a session and sends its handshake response. The session receives all later broadcasts.
func (h *hub) join(conn wire.Conn, handshake wire.Prepared) {
	h.joined.Add(1) // count first, so that enqueue keeps placements that arrive during the handshake
	h.mu.Lock()
	defer h.mu.Unlock()
	h.sessions[conn] = &session{conn: conn}
	if !h.running {
		h.running = true
		settings := h.board.Settings()
		h.width, h.height, h.activitySentAt = settings.Width, settings.Height, time.Now()
		go h.run()
	}
	conn.Send(handshake)
}

func (h *hub) leave(conn wire.Conn) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if s, ok := h.sessions[conn]; ok {
		h.removeLocked(s)
	}
}

func (h *hub) removeLocked(s *session) {
	delete(h.sessions, s.conn)
	delete(h.lagging, s)
	h.joined.Add(-1)
}

// dropLocked closes and removes a session.
func (h *hub) dropLocked(s *session, cause string, code int, reason string) {
	h.metrics.closed[cause].Inc()
	h.removeLocked(s)
	s.conn.Close(code, reason)
}

// beginClear says that a rectangle is about to be cleared.
func (h *hub) beginClear(rect board.Rect) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.batcher.begin(rect, time.Now())
}

// endClear stops waiting for a rectangle. done reports whether it was cleared.
func (h *hub) endClear(rect board.Rect, done bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if done {
		h.batcher.end(rect, time.Now())
	} else {
		h.batcher.drop(rect, time.Now())
	}
	if !h.running {
		h.batcher = batcher{}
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
	placed, lost := h.takePending()
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.sessions) == 0 {
		h.running, h.batcher = false, batcher{}
		return false
	}
	h.checkSettings()
	h.retryLagging(now)
	frames := h.encode(placed, now)
	for _, write := range splitWrites(frames) {
		h.sendLocked(write, now)
	}
	if lost {
		h.refreshLocked(causeLost)
	}
	if now.Sub(h.activitySentAt) >= activityEvery {
		h.activitySentAt = now
		h.metrics.frames[frameActivity].Inc()
		h.sendLocked(activityFrame(h.board.Online()+len(h.sessions)), now)
	}
	return true
}

// takePending returns the placements that wait, with names in the place of IDs, and whether some were lost.
func (h *hub) takePending() ([]board.PlacedTile, bool) {
	h.pendingMu.Lock()
	placed, lost := h.pending, h.lost
	h.pending, h.lost = nil, false
	h.pendingMu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), namesTimeout)
	defer cancel()
	_ = naming.Apply(ctx, h.names, func(n naming.Namer) {
		naming.Each(placed, func(p *board.PlacedTile) { n.User(&p.User) })
	})
	return placed, lost
}

// checkSettings sends a refresh when the board's size changes.
// It closes all sessions when colours no longer fit in four bits.
func (h *hub) checkSettings() {
	settings := h.board.Settings()
	if len(settings.Palette) > coloursMax {
		for _, s := range h.sessions {
			h.dropLocked(s, causeColours, wire.CloseTryLater, "the board has more colours than this protocol")
		}
	}
	if settings.Width != h.width || settings.Height != h.height {
		h.width, h.height = settings.Width, settings.Height
		h.refreshLocked(causeResized)
	}
}

// retryLagging retries unsent bytes, refreshes sessions that missed a frame, and closes stalled ones.
func (h *hub) retryLagging(now time.Time) {
	for s := range h.lagging {
		if s.conn.Flush() != wire.WriteDone {
			if now.Sub(s.since) >= stalledMax {
				h.dropLocked(s, causeStalled, wire.CloseSilent, "nothing was read for too long")
			}
			continue
		}
		delete(h.lagging, s)
		if s.missed {
			s.missed = false
			h.metrics.refreshes[causeSlow].Inc()
			h.recordWrite(s, s.conn.Send(refreshFrame), now)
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
		case p.User != "" && naming.ByPlayer(p.Kind.String()):
			h.batcher.userPlaced(p.At)
			frames.add(func(dst []byte) []byte { return appendPlace(dst, p) })
			h.metrics.frames[framePlace].Inc()
		default:
			h.batcher.operatorPlaced(*p, now)
		}
	}
	for _, tiles := range h.batcher.due(now) {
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

// splitWrites cuts a round's frames into writes of at most writeBytesMax. It cuts only between frames, so a larger
// frame is a write of its own.
func splitWrites(e encoded) (writes []wire.Prepared) {
	start, end := 0, 0
	for _, next := range e.ends {
		if next-start > writeBytesMax && end > start {
			writes = append(writes, slices.Clip(wire.Prepared(e.bytes[start:end])))
			start = end
		}
		end = next
	}
	if end > start {
		writes = append(writes, slices.Clip(wire.Prepared(e.bytes[start:end])))
	}
	return writes
}

func (h *hub) sendLocked(frames wire.Prepared, now time.Time) {
	for _, s := range h.sessions {
		if s.missed {
			h.metrics.skipped.Inc()
			continue
		}
		h.recordWrite(s, s.conn.Send(frames), now)
	}
}

func (h *hub) refreshLocked(cause string) {
	h.metrics.frames[frameRefresh].Inc()
	now := time.Now()
	for _, s := range h.sessions {
		if s.missed {
			continue // it gets a refresh when it recovers
		}
		h.metrics.refreshes[cause].Inc()
		h.recordWrite(s, s.conn.Send(refreshFrame), now)
	}
}

// recordWrite records the result of a write.
func (h *hub) recordWrite(s *session, status wire.WriteStatus, now time.Time) {
	switch status {
	case wire.WriteDone, wire.WriteClosed: // a closed session is removed by leave
	case wire.WriteKept:
		h.markLagging(s, now)
	case wire.WriteBusy:
		s.missed = true
		h.metrics.skipped.Inc()
		h.markLagging(s, now)
	}
}

func (h *hub) markLagging(s *session, now time.Time) {
	if _, ok := h.lagging[s]; !ok {
		h.lagging[s] = struct{}{}
		s.since = now
	}
}
