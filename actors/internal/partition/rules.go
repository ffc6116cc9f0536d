package partition

import "github.com/placed-board/placed/board"

// Rules holds one version of the settings, and the history of the cooldown up to that version. A Rules value never
// changes, so actors share pointers to it.
type Rules struct {
	Record   board.SettingsRecord
	Throttle board.Throttle // computes a user's wait from the cooldowns of all versions, including Record
}

// Settings returns the settings.
func (r *Rules) Settings() *board.Settings { return &r.Record.Settings }

// Version returns the settings' version, 0 for nil rules.
func (r *Rules) Version() uint64 {
	if r == nil {
		return 0
	}
	return r.Record.Version
}

// Next returns the rules for record, which must be the version after r. For the first version, r is nil.
func (r *Rules) Next(record board.SettingsRecord) *Rules {
	next := &Rules{Record: record}
	if r != nil {
		next.Throttle = r.Throttle
	}
	next.Throttle = next.Throttle.With(&record)
	return next
}

// Node identifies the node and process on which a core runs.
type Node struct {
	ID          uint64 // a hash of the node's address; stored with every placement
	Address     string // where other nodes reach this one
	Incarnation uint64 // random ID of this process
	Shared      bool   // other nodes may commit to the same shards and blocks; false for edges and their owner
}
