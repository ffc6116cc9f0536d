package model

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// This file says what public exports, films, atlases and past boards leave out, besides what moderation hides.

// eventOf returns the finished event that has a write. For the current one, it has only an end: forever.
func (m *model) eventOf(w write) event {
	for _, e := range m.finished {
		if w.at <= e.end {
			return e
		}
	}
	return event{end: forever}
}

// opened reports whether a write's tile lay in the open area at some time from the write to the end of its event.
// A clear always counts, because it only takes colours away.
func (m *model) opened(w write) bool {
	since, until := m.settingsAt(w.at).at, m.eventOf(w).end
	return w.clears || slices.ContainsFunc(m.settings, func(s settings) bool {
		return since <= s.at && s.at < until && s.shown().Contains(w.tile)
	})
}

// exported reports whether a public export has a player's write.
func (m *model) exported(w write) bool { return m.public(w) && !m.corrected(m.eventOf(w)).hidden }

// publicPictureAt is like pictureAt, without the tiles that never opened.
func (m *model) publicPictureAt(at int64) func(board.Point) board.Colour {
	writes := filter(m.eventWrites(at), m.opened)
	return func(tile board.Point) board.Colour { return last(onTile(writes, tile)).colour }
}
