package networks

import "github.com/placed-board/placed/store"

// Protects reports whether a commit of claims closes a network or extends a closure. A backup must get that at once.
func Protects(c *store.Commit) bool {
	if c.Rows[0].Key != stateRow.Key {
		return false
	}
	before := decode[state](c.Expected)
	after := decode[state](c.Rows[0].Value)
	for id, untilMs := range after.Closed {
		if untilMs > before.Closed[id] {
			return true
		}
	}
	return false
}
