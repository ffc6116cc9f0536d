package model

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// eventOf returns the finished event that has a write, or nil for the current one.
func (m *model) eventOf(w write) *event {
	for _, e := range m.finished {
		if w.at <= e.end {
			return e
		}
	}
	return nil
}

// opened reports whether a write's tile lay in the open area at some time from the write to the end of its event.
// A clear always counts, because it only takes colours away.
func (m *model) opened(w write) bool {
	e := m.eventOf(w)
	return w.clears || slices.ContainsFunc(m.settings, func(s settings) bool {
		return m.settingsAt(w.at).at <= s.at && (e == nil || s.at < e.end) && s.shown().Contains(w.tile)
	})
}

// exported reports whether a public export has a player's write.
func (m *model) exported(w write) bool {
	e := m.eventOf(w)
	return m.public(w) && (e == nil || !e.hidden)
}

// publicPictureAt is like pictureAt, without the tiles that never opened.
func (m *model) publicPictureAt(at int64) func(board.Point) board.Colour {
	writes := filter(m.eventWrites(at), m.opened)
	return func(tile board.Point) board.Colour { return last(onTile(writes, tile)).colour }
}
