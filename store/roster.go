package store

import "context"

// Roster is the part of a shared store in which each running node keeps an entry about itself. So nodes learn of each
// other even when gossip fails. Entries are hints: they may be lost or late, and no backup has them.
type Roster interface {
	// PutRosterEntry replaces the entry of the node at an address. An entry expires after about a minute.
	// An empty one is no entry.
	PutRosterEntry(ctx context.Context, address string, entry []byte) error
	// RosterEntries returns the entries by address, and the store's own time in Unix milliseconds.
	// Without entries, the time may be 0.
	RosterEntries(ctx context.Context) (entries map[string][]byte, nowMs int64, err error)
}
