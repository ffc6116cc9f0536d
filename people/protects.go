package people

import "github.com/placed-board/placed/board"

// Protects reports whether an event of the journal is a protection, which a backup must get at once.
// A ban's event follows its row. An erasure's or a removal's event comes first, and any node does the rest.
func Protects(value []byte) bool {
	e, err := decode(value)
	if err != nil {
		return false
	}
	switch e.Kind {
	case kindErased, kindRenamed, kindBanned, kindBulk, kindRole, kindRevoked, kindNewLink, kindRoom, kindEventCorrected:
		return true
	case kindCreated: // an entry with a role replaces the user's old link, and may lower their role
		return e.Role != board.RoleNone
	}
	return false
}
