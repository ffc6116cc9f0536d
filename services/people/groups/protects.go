package groups

import "github.com/placed-board/placed/services/people/groups/internal/event"

// Protects reports whether a stored event is a decision of the staff, which a backup must get at once.
func Protects(value []byte) bool {
	e, err := event.Decode(value)
	return err == nil && e.Staff().By != ""
}
