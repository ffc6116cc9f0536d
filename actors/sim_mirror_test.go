package actors

import (
	"fmt"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// simMirror is a board as one session sees it.
type simMirror struct {
	s            *simSession
	settings     board.Settings
	chunks       map[board.ChunkID]*simChunk
	tick         uint64
	complete     uint64 // no frame up to here is missing
	incarnation  uint64
	hasBase      bool // this connection has got its base, or resumes
	hadBase      bool
	positioned   bool // the chunks' positions come from this incarnation
	loading      bool
	repairing    bool
	repairAtMs   int64
	awaitsHashes bool
}

type simChunk struct {
	tiles    board.Tiles
	held     uint64 // the sequence of tiles
	position uint64 // the sequence that the stream of frames has reached
	tick     uint64 // the tick of the newest section; sections up to it are duplicates
	wrong    bool   // its hash differs from the node's
}

func newSimMirror(s *simSession, settings board.Settings) *simMirror {
	return &simMirror{s: s, settings: settings, chunks: map[board.ChunkID]*simChunk{}}
}

// each visits the chunks that the session sees, ascending.
func (m *simMirror) each(visit func(board.ChunkID, *simChunk)) {
	cols, rows := board.ChunkGrid(m.settings.Width, m.settings.Height)
	for row := range rows {
		for col := range cols {
			id := board.NewChunkID(col, row)
			if !m.follows(id) {
				continue
			}
			if m.chunks[id] == nil {
				m.chunks[id] = new(simChunk)
			}
			visit(id, m.chunks[id])
		}
	}
}

func (m *simMirror) follows(id board.ChunkID) bool {
	r := m.s.part
	return m.settings.HasChunk(id) &&
		(r.Cols == 0 || id.Col() >= r.Col && id.Col() < r.Col+r.Cols && id.Row() >= r.Row && id.Row() < r.Row+r.Rows)
}

func (m *simMirror) disconnected() {
	m.loading, m.repairing, m.awaitsHashes, m.hasBase = false, false, false, false
}

func (m *simMirror) hello(h *wire.Hello) {
	m.applySettings(h.Settings) // may be older than those of the previous node; the session uses them anyway
	subscribe := &wire.Subscribe{Whole: m.s.part.Cols == 0, Chunks: m.s.part}
	m.positioned = m.positioned && m.incarnation == h.Incarnation
	if m.positioned {
		subscribe.Resume = &wire.Resume{Epoch: h.Epoch, Incarnation: h.Incarnation, Tick: m.complete}
		m.hasBase = true // the frames that follow continue where the last connection ended
	} else if m.hadBase {
		missedMs := uint64(m.s.c.w.between(0, 5000)) // only a hint, so any value must do
		subscribe.Resume = wire.ResumeAfter(h.Epoch, missedMs)
	}
	m.incarnation = h.Incarnation
	m.s.send(subscribe)
}

// applySettings applies new settings. It forgets chunks that leave the board; new ones start at sequence 0.
func (m *simMirror) applySettings(s board.Settings) {
	m.settings = s
	for id := range m.chunks {
		if !s.HasChunk(id) {
			delete(m.chunks, id)
		}
	}
}

func (m *simMirror) receive(message wire.ServerMessage) {
	switch x := message.(type) {
	case *wire.Base:
		m.base(x)
	case *wire.Frame:
		m.frame(x)
	case *wire.SettingsChanged:
		m.applySettings(x.Settings) // active for all that follows
	case *wire.ChunkHashes:
		m.hashes(x)
	case *wire.Heartbeat:
		m.heartbeat(x)
	}
	m.requestRepair()
}

func (m *simMirror) base(b *wire.Base) {
	if !b.Resumed {
		m.each(func(_ board.ChunkID, c *simChunk) { c.position = 0 })
	}
	m.each(func(_ board.ChunkID, c *simChunk) { c.tick = b.Tick })
	for _, at := range b.Chunks {
		if c := m.chunks[at.Chunk]; c != nil && m.follows(at.Chunk) {
			c.position = at.Sequence
		}
	}
	first := !m.hadBase
	m.tick, m.complete, m.hasBase, m.hadBase, m.positioned = b.Tick, b.Tick, true, true, true
	if first && m.s.part.Cols == 0 && m.s.c.w.chance(0.7) {
		m.fetch()
	}
}

// fetch gets the whole board over HTTP, from the node's feed as it is then.
func (m *simMirror) fetch() {
	m.loading = true
	s, id := m.s, m.s.id
	s.n.feed.mailbox.put(feed.GetBody{Reply: func(b feed.PublishedBody) {
		s.c.w.after(s.c.w.delay(), "board body", func() {
			if s.id == id && !s.conn.closed {
				s.mailbox.put(simBody{b.Body})
			}
		})
	}})
}

func (m *simMirror) body(b []byte) {
	body, err := wire.DecodeBoard(b)
	if err != nil {
		m.s.c.w.fail("wire", "board body: %v", err)
	}
	if !m.loading {
		return
	}
	m.loading = false
	for _, from := range body.Chunks {
		c := m.chunks[from.Chunk]
		if c == nil || !m.follows(from.Chunk) || c.held >= from.Sequence {
			continue
		}
		if err := c.tiles.SetImage(from.Image, body.ColourWidth); err != nil {
			panic(err)
		}
		c.held = from.Sequence
	}
}

func (m *simMirror) frame(f *wire.Frame) {
	if !m.hasBase {
		return
	}
	if f.Repair {
		m.repairing = false
	}
	m.each(func(board.ChunkID, *simChunk) {}) // creates missing chunks
	for i := range f.Sections {
		x := &f.Sections[i]
		if c := m.chunks[x.Chunk]; c != nil && m.follows(x.Chunk) {
			c.apply(f, x)
		}
	}
	if !f.Repair && f.Tick > m.tick {
		m.complete, m.tick = m.tick, f.Tick
	}
}

// apply follows the four rules of docs/protocol.md, section 8.
func (c *simChunk) apply(f *wire.Frame, x *wire.Section) {
	begin, end := c.position, c.position+uint64(len(x.Tiles))
	if f.Repair {
		begin, end = x.Sequence, x.Sequence+uint64(len(x.Tiles))
	} else if f.Tick <= c.tick {
		return
	}
	switch x.Kind {
	case wire.SectionPatch:
		end = begin + x.Advance
	case wire.SectionSet:
		end = x.Sequence
	case wire.SectionRun:
	}
	c.tick = max(c.tick, f.Tick)
	if !f.Repair || end > c.position {
		c.position = end
	}
	if x.Kind == wire.SectionSet {
		if end >= c.held || c.wrong {
			if err := c.tiles.SetImage(x.Image, x.Width); err != nil {
				panic(err)
			}
			c.held, c.wrong = end, false
		}
		return
	}
	if c.wrong && f.Repair && begin == 0 {
		c.tiles, c.held, c.wrong = board.Tiles{}, 0, false
	}
	if begin > c.held || c.held >= end {
		return
	}
	tiles := x.Tiles
	if x.Kind == wire.SectionRun {
		tiles = tiles[c.held-begin:]
	}
	for _, t := range tiles {
		c.tiles[t.Index] = t.Colour
	}
	c.held = end
}

// requestRepair asks for what is missing.
func (m *simMirror) requestRepair() {
	if !m.hasBase || m.loading || m.repairing {
		return
	}
	var behind []wire.ChunkAt
	m.each(func(id board.ChunkID, c *simChunk) {
		switch {
		case c.wrong:
			behind = append(behind, wire.ChunkAt{Chunk: id})
		case c.held < c.position:
			behind = append(behind, wire.ChunkAt{Chunk: id, Sequence: c.held})
		}
	})
	switch w := m.s.c.w; {
	case len(behind) == 0:
	case m.repairAtMs == w.nowMs: // a restarted feed cannot help before its next frame, so time has to pass
		w.after(1, "client asks again", m.requestRepair)
	default:
		m.repairing, m.repairAtMs = true, w.nowMs
		m.s.send(&wire.Repair{Chunks: behind})
	}
}

// String describes the mirror's position.
func (m *simMirror) String() string {
	if m == nil {
		return "no Hello yet"
	}
	text := fmt.Sprintf("has base %v, loading %v, repairing %v;", m.hasBase, m.loading, m.repairing)
	m.each(func(id board.ChunkID, c *simChunk) {
		if c.held != c.position || c.wrong {
			text += fmt.Sprintf(" chunk %v: held %d, position %d, wrong %v;", id, c.held, c.position, c.wrong)
		}
	})
	return text
}

// settled reports whether the mirror should equal the node's board.
func (m *simMirror) settled() bool {
	settled := m.hasBase && !m.loading && !m.repairing
	m.each(func(_ board.ChunkID, c *simChunk) { settled = settled && c.held == c.position && !c.wrong })
	return settled
}

func (m *simMirror) heartbeat(h *wire.Heartbeat) {
	if !m.hasBase {
		return
	}
	m.tick, m.complete = max(m.tick, h.Tick), max(m.tick, h.Tick)
	if m.loading {
		m.fetch() // the answer was lost with the feed
		return
	}
	if m.repairing {
		m.repairing = false // the answer was dropped, or is still in flight
		return
	}
	if !m.settled() || m.awaitsHashes {
		return
	}
	var own board.Hashes
	m.each(func(id board.ChunkID, c *simChunk) {
		own.Tiles ^= c.tiles.Hash(id)
		own.Sequences ^= board.SequenceHash(id, c.held)
	})
	if own == h.Hashes {
		m.s.c.w.check.heartbeats++
		return
	}
	m.s.c.w.check.diverged(m)
	m.awaitsHashes = true
	cols, rows := board.ChunkGrid(m.settings.Width, m.settings.Height)
	m.s.send(&wire.GetHashes{Chunks: wire.ChunkRect{Cols: cols, Rows: rows}})
}

func (m *simMirror) hashes(h *wire.ChunkHashes) {
	m.awaitsHashes = false
	want := map[board.ChunkID]wire.ChunkHash{}
	for _, x := range h.Chunks {
		want[x.Chunk] = x
	}
	m.each(func(id board.ChunkID, c *simChunk) {
		x := want[id]
		if c.held != x.Sequence || c.tiles.Hash(id) != x.Tiles {
			c.wrong = true
		}
		c.position = x.Sequence
		if x.Sequence == 0 {
			c.tiles, c.held, c.wrong = board.Tiles{}, 0, false
		}
	})
}
