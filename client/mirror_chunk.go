package client

import (
	"errors"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// This file updates single chunks of a Mirror. To keep the mirror's counters right, every change of held, sent or a flag happens between
// count(c, -1) and count(c, +1).

// count adds or subtracts a chunk's share of the mirror's counts.
func (m *Mirror) count(c *mirrorChunk, by int) {
	if c.unsettled() {
		m.unsettled += by
	}
	if c.needsRepair() {
		m.needsRepair += by
	}
	if !c.known {
		m.unknown += by
	}
	if c.requested {
		m.requested += by
	}
}

// at returns the chunk, nil when it is not mirrored.
func (m *Mirror) at(id board.ChunkID) *mirrorChunk {
	col, row := id.Col()-m.area.Col, id.Row()-m.area.Row
	if col < 0 || row < 0 || col >= m.area.Cols || row >= m.area.Rows {
		return nil
	}
	return &m.chunks[row*m.area.Cols+col]
}

// id returns the id of the chunk at index i.
func (m *Mirror) id(i int) board.ChunkID {
	return board.NewChunkID(m.area.Col+i%m.area.Cols, m.area.Row+i/m.area.Cols)
}

func (m *Mirror) each(rect wire.ChunkRect, f func(board.ChunkID, *mirrorChunk)) {
	rect = intersect(rect, m.area)
	for row := rect.Row; row < rect.Row+rect.Rows; row++ {
		for col := rect.Col; col < rect.Col+rect.Cols; col++ {
			id := board.NewChunkID(col, row)
			f(id, m.at(id))
		}
	}
}

// resize resizes m.chunks to the watched part of the board. Chunks that remain keep their state.
func (m *Mirror) resize() {
	cols, rows := board.ChunkGrid(m.settings.Width, m.settings.Height)
	area := wire.ChunkRect{Cols: cols, Rows: rows}
	if !m.whole {
		area = intersect(m.watched, area)
	}
	if area == m.area && m.chunks != nil {
		return
	}
	old := *m
	m.area, m.chunks = area, make([]mirrorChunk, area.Cols*area.Rows)
	m.hashes, m.unsettled, m.needsRepair, m.unknown, m.requested = board.Hashes{}, 0, 0, 0, 0
	for i := range m.chunks {
		c, id := &m.chunks[i], m.id(i)
		if was := old.at(id); was != nil {
			*c = *was
			m.hashes.Tiles ^= c.tileHash(id)
			m.hashes.Sequences ^= board.SequenceHash(id, c.held)
		}
		m.count(c, +1)
	}
}

// rehash recomputes the hashes from scratch.
func (m *Mirror) rehash() {
	m.hashes = board.Hashes{}
	for i := range m.chunks {
		id := m.id(i)
		m.hashes.Tiles ^= m.chunks[i].tileHash(id)
		m.hashes.Sequences ^= board.SequenceHash(id, m.chunks[i].held)
	}
}

func (c *mirrorChunk) tileHash(id board.ChunkID) uint64 {
	if c.tiles == nil {
		return 0
	}
	return c.tiles.Hash(id)
}

// placementCount returns by how much a run or patch moves its chunk's sequence.
func placementCount(s *wire.Section) uint64 {
	if s.Kind == wire.SectionPatch {
		return s.Advance
	}
	return uint64(len(s.Tiles))
}

// applyTiles applies the tiles of a run or patch that begins after the sequence start, skipping those already held. A patch
// whose first part is held already is applied whole: it has the last colour of every tile that it touches.
func (m *Mirror) applyTiles(id board.ChunkID, c *mirrorChunk, start uint64, s *wire.Section) {
	end := start + placementCount(s)
	if c.held < start || c.held >= end {
		return
	}
	if m.sequencesOnly {
		m.setHeld(id, c, end)
		return
	}
	tiles := s.Tiles
	if s.Kind == wire.SectionRun {
		tiles = tiles[c.held-start:]
	}
	if c.tiles == nil {
		c.tiles = new(board.Tiles)
	}
	for _, t := range tiles {
		if old := c.tiles[t.Index]; old != t.Colour {
			p := id.Point(int(t.Index))
			m.hashes.Tiles ^= board.TileHash(p, old) ^ board.TileHash(p, t.Colour)
			c.tiles[t.Index] = t.Colour
		}
	}
	m.setHeld(id, c, end)
}

// applySet applies an image of the chunk. The next frames continue from its sequence. The image also satisfies a
// Repair that is still unanswered. Repairs may overlap, so a repair never moves a chunk back.
func (m *Mirror) applySet(id board.ChunkID, c *mirrorChunk, s *wire.Section, repair bool) {
	if !repair || !c.known || s.Sequence > c.sent {
		c.known, c.sent = true, s.Sequence
	}
	c.requested = false
	if c.held > s.Sequence && !c.dirty {
		return
	}
	if m.setTiles(id, c, s.Image, s.Width) {
		m.setHeld(id, c, s.Sequence)
		c.dirty = false
	}
}

// applyRepair applies a run or patch of a repair frame. The node sends these on request, and on its own after a session has
// lagged. The two may overlap, so a repair never moves a chunk back.
func (m *Mirror) applyRepair(id board.ChunkID, c *mirrorChunk, s *wire.Section) {
	if c.requested && s.Sequence == c.requestedFrom {
		c.requested = false
	}
	if c.dirty && s.Sequence == 0 {
		m.clearTiles(id, c)
		m.setHeld(id, c, 0)
		c.dirty = false
	}
	m.applyTiles(id, c, s.Sequence, s)
	if end := s.Sequence + placementCount(s); end > c.sent || !c.known {
		c.known, c.sent = true, end
	}
	c.stalled = !c.requested && c.held < c.sent
}

// startNewChunks starts new chunks of a sequencesOnly mirror at the node's position, so that older placements are not repaired.
func (m *Mirror) startNewChunks() {
	if !m.sequencesOnly {
		return
	}
	for i := range m.chunks {
		c := &m.chunks[i]
		if c.known && !c.started {
			m.count(c, -1)
			m.setHeld(m.id(i), c, c.sent)
			m.count(c, +1)
		}
	}
}

// trimToNew removes from a section the placements that the mirror already has, and reports whether any are left. A
// patch or an image cannot be cut: Advance then says how many new placements it covers.
func (m *Mirror) trimToNew(tick uint64, repair bool, s *wire.Section) bool {
	c := m.at(s.Chunk)
	if c == nil || !repair && tick <= c.tick {
		return false
	}
	if s.Kind == wire.SectionSet {
		s.Advance = s.Sequence - min(c.held, s.Sequence)
		return s.Advance > 0
	}
	start := c.sent
	if repair {
		start = s.Sequence
	}
	end := start + placementCount(s)
	if c.held < start || c.held >= end {
		return false
	}
	if s.Kind == wire.SectionRun {
		s.Tiles = s.Tiles[c.held-start:]
	} else {
		s.Advance = end - c.held
	}
	if repair {
		s.Sequence = c.held
	}
	return true
}

// setHeld sets a chunk's held sequence and updates the hash.
func (m *Mirror) setHeld(id board.ChunkID, c *mirrorChunk, sequence uint64) {
	m.hashes.Sequences ^= board.SequenceHash(id, c.held) ^ board.SequenceHash(id, sequence)
	c.held, c.started = sequence, true
}

// setTiles replaces a chunk's tiles with a packed image. It returns false if the image is invalid.
func (m *Mirror) setTiles(id board.ChunkID, c *mirrorChunk, image []byte, w board.Width) bool {
	if m.sequencesOnly {
		return true
	}
	var tiles board.Tiles
	if tiles.SetImage(image, w) != nil {
		return false
	}
	if c.tiles == nil {
		c.tiles = new(board.Tiles)
	}
	for i, colour := range tiles {
		if old := c.tiles[i]; old != colour {
			p := id.Point(i)
			m.hashes.Tiles ^= board.TileHash(p, old) ^ board.TileHash(p, colour)
			c.tiles[i] = colour
		}
	}
	return true
}

func (m *Mirror) clearTiles(id board.ChunkID, c *mirrorChunk) {
	m.hashes.Tiles ^= c.tileHash(id)
	c.tiles = nil
}

// intersect returns the chunks that lie in both rectangles.
func intersect(a, b wire.ChunkRect) wire.ChunkRect {
	col, row := max(a.Col, b.Col), max(a.Row, b.Row)
	cols := min(a.Col+a.Cols, b.Col+b.Cols) - col
	rows := min(a.Row+a.Rows, b.Row+b.Rows) - row
	if cols <= 0 || rows <= 0 {
		return wire.ChunkRect{}
	}
	return wire.ChunkRect{Col: col, Row: row, Cols: cols, Rows: rows}
}

// split cuts a rectangle into bands of whole rows. Each has at most limit chunks, but at least one row.
func split(r wire.ChunkRect, limit int) []wire.ChunkRect {
	var out []wire.ChunkRect
	for rows := max(1, limit/max(1, r.Cols)); r.Rows > 0; {
		band := r
		band.Rows = min(rows, r.Rows)
		out = append(out, band)
		r.Row, r.Rows = r.Row+band.Rows, r.Rows-band.Rows
	}
	return out
}

var errStop = errors.New("stop")

// frameTick reads the header of a frame.
func frameTick(b []byte) (tick uint64, repair bool, err error) {
	tick, repair, err = wire.DecodeFrame(b, func(*wire.Section) error { return errStop })
	if err == errStop {
		err = nil
	}
	return tick, repair, err
}
