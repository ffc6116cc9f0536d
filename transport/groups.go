package transport

import (
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/people/groups"
	"github.com/placed-board/placed/wire"
)

// groupMessages implements ws.Groups. It adds the settings to what the groups know.
type groupMessages struct {
	groups   *groups.Service
	settings func() board.SettingsRecord
}

func (g groupMessages) Progress() uint64 {
	if progress := g.groups.Progress(); progress > 0 {
		return progress + g.settings().Version
	}
	return 0
}

func (g groupMessages) Message(user board.UserID) (m wire.Groups) {
	if settings := g.settings(); !settings.GroupsOff {
		m.Followed, m.Pinned = g.groups.Versions(user, settings.PinnedGroup)
	}
	return m
}

// Edited is for the live feed. It names no group while groups are off.
func (g groupMessages) Edited(sinceMs int64) []board.GroupVersion {
	if g.settings().GroupsOff {
		return nil
	}
	return g.groups.Edited(sinceMs)
}
