package bans

import "github.com/placed-board/placed/board"

func (b *Bulk) RemovalsInEffect() map[string][]*board.BulkAction {
	b.journal.RLock()
	defer b.journal.RUnlock()
	return b.state.removalsInEffect()
}
