package client

import (
	"errors"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// ErrEpoch means that a board body and the mirror have different epochs.
var ErrEpoch = errors.New("client: board of another epoch")

// Mirror is a copy of a board, or of a rectangle of its chunks, updated from a node's messages. It does no I/O and is
// not safe for concurrent use: a Session guards its own.
//
// It keeps two sequence numbers per chunk: held is that of its tiles, and sent is how far the node's frames have got
// (the "position" of docs/protocol.md). A run in an ordinary frame begins at sent. A fetched board may be older or
// newer than the frames. If held < sent, the chunk is behind, and Behind lists it for repair. If held > sent, it skips
// placements that it already has. The mirror is Settled when held == sent in all chunks.
type Mirror struct {
	epoch         uint64
	settings      board.Settings
	watched       wire.ChunkRect // the subscribed chunks, unless whole is set
	whole         bool
	area          wire.ChunkRect // watched chunks that overlap the board
	chunks        []mirrorChunk  // the chunks in area, row by row
	tick          uint64
	complete      uint64       // every frame up to this tick has been applied; the newest may be partial
	loaded        bool         // the initial fetch is over, or was not needed
	sequencesOnly bool         // tracks sequences but no tiles, for a session with OnSection and no Mirror
	hashes        board.Hashes // of what is held

	unsettled   int    // chunks with held != sent, of unknown position or dirty
	needsRepair int    // chunks that Behind would return
	unknown     int    // chunks of unknown position
	requested   int    // chunks returned by Behind whose repair is pending
	repeats     uint64 // duplicate sections that were skipped
}

type mirrorChunk struct {
	tiles         *board.Tiles // nil: blank
	held          uint64
	sent          uint64
	tick          uint64 // of the last section
	requestedFrom uint64 // the sequence that Behind returned
	known         bool   // sent is known
	started       bool   // held is set; with sequencesOnly it starts at the node's sequence, not at 0
	requested     bool
	dirty         bool // the tiles are wrong: only a repair from sequence 0 or an image helps
	stalled       bool // a repair left it behind; Behind skips it until Retry
}

func (c *mirrorChunk) unsettled() bool { return !c.known || c.held != c.sent || c.dirty }

func (c *mirrorChunk) needsRepair() bool {
	return c.known && (c.held < c.sent || c.dirty) && !c.requested && !c.stalled
}

// NewMirror returns an empty mirror of a whole board.
func NewMirror(epoch uint64, s *board.Settings) *Mirror {
	m := &Mirror{whole: true}
	m.Reset(epoch, s)
	return m
}

// Reset forgets everything and starts again with another epoch.
func (m *Mirror) Reset(epoch uint64, s *board.Settings) {
	*m = Mirror{epoch: epoch, settings: *s, watched: m.watched, whole: m.whole, sequencesOnly: m.sequencesOnly, repeats: m.repeats}
	m.resize()
}

// Watch changes what is mirrored: the whole board, or a rectangle of chunks. Chunks in both the old and the new area
// keep their state.
func (m *Mirror) Watch(whole bool, rect wire.ChunkRect) {
	m.whole, m.watched = whole, rect
	m.resize()
}

// ApplySettings adopts new settings. It drops chunks outside the board and adds new ones. Their position is unknown
// until a Base, an image or ChunkHashes gives it; see Unknown.
func (m *Mirror) ApplySettings(s *board.Settings) {
	m.settings = *s
	m.resize()
}

// Settings returns the settings that apply at Tick.
func (m *Mirror) Settings() board.Settings { return m.settings }

// Epoch returns the board's epoch.
func (m *Mirror) Epoch() uint64 { return m.epoch }

// Tick returns the tick of the newest frame or base.
func (m *Mirror) Tick() uint64 { return m.tick }

// ResumeTick returns the newest tick whose frames have all arrived. A node may split a tick over several frames, so the
// newest frame's tick may be requested again. Sections that were already applied are then skipped.
func (m *Mirror) ResumeTick() uint64 { return m.complete }

func (m *Mirror) advance(tick uint64) {
	if tick > m.tick {
		m.complete, m.tick = m.tick, tick
	}
}

// Reached records that all frames up to a tick have arrived, as a heartbeat confirms.
func (m *Mirror) Reached(tick uint64) {
	m.tick = max(m.tick, tick)
	m.complete = m.tick
}

// Hashes returns the hashes of the mirror's content. They equal the board's at Tick when Settled.
func (m *Mirror) Hashes() board.Hashes { return m.hashes }

// Settled reports whether the mirror equals the node's board at Tick.
func (m *Mirror) Settled() bool { return m.unsettled == 0 }

// Counts returns how many chunks are mirrored, how many are not settled, and how many are behind and not asked for yet.
func (m *Mirror) Counts() (chunks, unsettled, behind int) {
	return len(m.chunks), m.unsettled, m.needsRepair
}

// Tile returns the colour of a tile; false when the tile is not mirrored or not on the board.
func (m *Mirror) Tile(p board.Point) (board.Colour, bool) {
	if !m.settings.Bounds().Contains(p) {
		return 0, false
	}
	c := m.at(p.Chunk())
	if c == nil {
		return 0, false
	}
	if c.tiles == nil {
		return 0, true
	}
	return c.tiles[p.Tile()], true
}

// Chunk copies a chunk's tiles into dst and returns the sequence held; false when the chunk is not mirrored.
func (m *Mirror) Chunk(id board.ChunkID, dst *board.Tiles) (sequence uint64, ok bool) {
	c := m.at(id)
	if c == nil {
		return 0, false
	}
	if c.tiles == nil {
		*dst = board.Tiles{}
	} else {
		*dst = *c.tiles
	}
	return c.held, true
}

// Apply applies an encoded frame. If the frame is malformed, it applies the sections before the damage and returns an
// error.
func (m *Mirror) Apply(frame []byte) error {
	tick, repair, err := frameTick(frame)
	if err != nil {
		return err
	}
	if _, _, err := wire.DecodeFrame(frame, func(s *wire.Section) error { m.ApplySection(tick, repair, s); return nil }); err != nil {
		return err
	}
	if !repair {
		m.advance(tick)
	}
	return nil
}

// ApplyFrame applies a decoded frame.
func (m *Mirror) ApplyFrame(f *wire.Frame) {
	for i := range f.Sections {
		m.ApplySection(f.Tick, f.Repair, &f.Sections[i])
	}
	if !f.Repair {
		m.advance(f.Tick)
	}
}

// ApplySection applies one section of a frame with the given tick; repair is the frame's flag. It ignores chunks that
// are not mirrored, and ordinary sections of a tick that the chunk has already seen.
func (m *Mirror) ApplySection(tick uint64, repair bool, s *wire.Section) {
	c := m.at(s.Chunk)
	if c == nil {
		return
	}
	if !repair && tick <= c.tick {
		m.repeats++
		return
	}
	m.count(c, -1)
	switch {
	case s.Kind == wire.SectionSet:
		m.applySet(s.Chunk, c, s, repair)
	case repair:
		m.applyRepair(s.Chunk, c, s)
	case c.known:
		start := c.sent
		c.sent += placementCount(s)
		m.applyTiles(s.Chunk, c, start, s)
	}
	c.tick = max(c.tick, tick) // a repair carries the tick of the newest frame that it replaces
	m.count(c, +1)
}

// ApplyBase sets the chunks' positions from a Base. A resumed Base moves only the chunks that it lists.
func (m *Mirror) ApplyBase(b *wire.Base) {
	for i := range m.chunks {
		c := &m.chunks[i]
		m.count(c, -1)
		c.tick, c.requested, c.stalled = b.Tick, false, false
		if !b.Resumed {
			c.known, c.sent = true, 0
		}
		m.count(c, +1)
	}
	for _, at := range b.Chunks {
		if c := m.at(at.Chunk); c != nil {
			m.count(c, -1)
			c.known, c.sent = true, at.Sequence
			m.count(c, +1)
		}
	}
	m.tick, m.complete = b.Tick, b.Tick
	m.startNewChunks()
}

// ApplyBody adopts every chunk of a fetched board that is newer than what is held. It returns ErrEpoch for another board.
func (m *Mirror) ApplyBody(b *wire.BoardBody) error {
	if b.Epoch != m.epoch {
		return ErrEpoch
	}
	for i := range b.Chunks {
		from := &b.Chunks[i]
		c := m.at(from.Chunk)
		if c == nil || (c.held >= from.Sequence && !c.dirty) {
			continue
		}
		m.count(c, -1)
		if m.setTiles(from.Chunk, c, from.Image, b.ColourWidth) {
			m.setHeld(from.Chunk, c, from.Sequence)
			c.dirty = false
		}
		m.count(c, +1)
	}
	m.loaded = true
	return nil
}

// ApplyHashes compares the chunks of rect with the answer to GetHashes for it, and sets their positions. It marks
// chunks that differ for repair (see Behind), and returns their number.
func (m *Mirror) ApplyHashes(rect wire.ChunkRect, h *wire.ChunkHashes) (different int) {
	m.each(rect, func(id board.ChunkID, c *mirrorChunk) {
		var want wire.ChunkHash
		if i, ok := slices.BinarySearchFunc(h.Chunks, id, func(e wire.ChunkHash, id board.ChunkID) int { return int(e.Chunk) - int(id) }); ok {
			want = h.Chunks[i]
		}
		m.count(c, -1)
		if m.sequencesOnly {
			c.known, c.sent, c.tick = true, want.Sequence, max(c.tick, h.Tick)
			if c.held > c.sent {
				m.setHeld(id, c, c.sent)
			}
			m.count(c, +1)
			return
		}
		if c.known && c.sent != want.Sequence {
			c.dirty = true // a run was missed, so the tiles do not match their sequence
		}
		c.known, c.sent, c.tick = true, want.Sequence, max(c.tick, h.Tick)
		switch {
		case c.dirty:
			different++
		case c.held < want.Sequence:
		case c.held > want.Sequence, c.tileHash(id) != want.Tiles:
			different++
			c.dirty = true
		}
		if c.dirty && want.Sequence == 0 {
			m.clearTiles(id, c)
			m.setHeld(id, c, 0)
			c.dirty = false
		}
		m.count(c, +1)
	})
	m.startNewChunks()
	return different
}

// Behind returns up to limit chunks that need a repair, with their held sequences (0 if the tiles are wrong). It
// marks them as requested, so later calls skip them until the repair arrives.
func (m *Mirror) Behind(limit int) []wire.ChunkAt {
	if m.needsRepair == 0 {
		return nil
	}
	list := make([]wire.ChunkAt, 0, min(limit, m.needsRepair))
	for i := 0; i < len(m.chunks) && len(list) < limit; i++ {
		c := &m.chunks[i]
		if !c.needsRepair() {
			continue
		}
		m.count(c, -1)
		c.requested, c.requestedFrom = true, c.held
		if c.dirty {
			c.requestedFrom = 0
		}
		m.count(c, +1)
		list = append(list, wire.ChunkAt{Chunk: m.id(i), Sequence: c.requestedFrom})
	}
	return list
}

// Retry lets Behind list again the chunks whose last repair did not bring them up to date.
func (m *Mirror) Retry() {
	for i := range m.chunks {
		m.count(&m.chunks[i], -1)
		m.chunks[i].stalled = false
		m.count(&m.chunks[i], +1)
	}
}

// Unknown returns rectangles that cover all chunks of unknown position, each with at most limit chunks. Send
// GetHashes for each to learn the positions.
func (m *Mirror) Unknown(limit int) []wire.ChunkRect {
	if m.unknown == 0 {
		return nil
	}
	first, last := wire.ChunkRect{Col: 1 << 16, Row: 1 << 16}, wire.ChunkRect{}
	for i := range m.chunks {
		if id := m.id(i); !m.chunks[i].known {
			first.Col, first.Row = min(first.Col, id.Col()), min(first.Row, id.Row())
			last.Col, last.Row = max(last.Col, id.Col()), max(last.Row, id.Row())
		}
	}
	return split(wire.ChunkRect{Col: first.Col, Row: first.Row, Cols: last.Col - first.Col + 1, Rows: last.Row - first.Row + 1}, limit)
}

// Body returns the mirror's content as a board body, for comparisons and dumps.
func (m *Mirror) Body() *wire.BoardBody {
	b := &wire.BoardBody{
		Epoch: m.epoch, Tick: m.tick, Width: m.settings.Width, Height: m.settings.Height, ColourWidth: m.settings.ColourWidth(),
	}
	for i := range m.chunks {
		c := &m.chunks[i]
		if c.held == 0 {
			continue
		}
		var tiles board.Tiles
		if c.tiles != nil {
			tiles = *c.tiles
		}
		b.Chunks = append(b.Chunks, wire.BodyChunk{Chunk: m.id(i), Sequence: c.held, Image: tiles.AppendImage(nil, b.ColourWidth)})
	}
	return b
}

// Diff returns the mirrored chunks whose sequence or tiles are not those of a board body.
func (m *Mirror) Diff(b *wire.BoardBody) []board.ChunkID {
	want := make(map[board.ChunkID]*wire.BodyChunk, len(b.Chunks))
	for i := range b.Chunks {
		want[b.Chunks[i].Chunk] = &b.Chunks[i]
	}
	var out []board.ChunkID
	for i := range m.chunks {
		id, have := m.id(i), board.Tiles{}
		sequence, _ := m.Chunk(id, &have)
		var tiles board.Tiles
		var at uint64
		if w := want[id]; w != nil {
			at = w.Sequence
			if tiles.SetImage(w.Image, b.ColourWidth) != nil {
				at = sequence + 1
			}
		}
		if at != sequence || tiles != have {
			out = append(out, id)
		}
	}
	return out
}
