package groups

import "encoding/json"

// Protects reports whether an event of the journal is a decision of the staff, which a backup must get at once.
func Protects(value []byte) bool {
	var e event
	err := json.Unmarshal(value, &e)
	return err == nil && e.staff() != ""
}
