package transport

import (
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/groups"
	"github.com/placed-board/placed/wire"
)

// groupMessages tells sessions and the live feed which groups have changed. It implements ws.Groups.
// It adds what the settings say: whether groups are on, and which one is pinned.
type groupMessages struct {
	groups   *groups.Service
	settings func() board.SettingsRecord
}

// Progress returns a number that grows when a group or the settings change. It is 0 until the groups are loaded.
func (g groupMessages) Progress() uint64 {
	progress := g.groups.Progress()
	if progress == 0 {
		return 0
	}
	return progress + g.settings().Version
}

// Message returns the versions of the group that a user follows, and of the pinned group.
func (g groupMessages) Message(user board.UserID) wire.Groups {
	settings := g.settings()
	if settings.GroupsOff {
		return wire.Groups{}
	}
	followed, pinned := g.groups.Versions(user, settings.PinnedGroup)
	return wire.Groups{Followed: followed, Pinned: pinned}
}

// Edited returns the groups that were edited since a Unix time in milliseconds, or none while groups are off.
func (g groupMessages) Edited(sinceMs int64) []board.GroupVersion {
	if g.settings().GroupsOff {
		return nil
	}
	return g.groups.Edited(sinceMs)
}
