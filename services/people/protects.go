package people

import (
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
)

// Protects reports whether a stored event protects people, so that a backup must get it at once.
// The event is the right signal for a ban, because the ban itself is stored before it.
// For an erasure or a removal the event is all that a backup needs, because any node can do the rest from it.
func Protects(value []byte) bool {
	e, err := event.Decode(value)
	if err != nil {
		return false
	}
	switch body := e.Body.(type) {
	case event.Erased, event.Renamed, event.RoleSet, event.Revoked, event.LinkReplaced,
		event.Banned, event.BulkBegun, event.RoomSet, event.Corrected:
		return true
	case event.Created: // an entry with a role replaces the user's old link, and may lower their role
		return body.Role != board.RoleNone
	case event.LinkUsed, event.Claimed, event.FirstHost, event.Upgraded,
		event.Reported, event.ReportHandled, event.BansFound, event.BulkFinished:
		// These can wait for the backup's next interval.
	}
	return false
}
