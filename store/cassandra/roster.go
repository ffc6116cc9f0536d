package cassandra

import (
	"bytes"
	"context"
	"hash/crc32"
	"slices"
)

// In the roster, each running placed node keeps an entry about itself, so that the nodes find each other.
//
// The roster is a partition of the table snapshots, under a number that no block has. A table of its own would need a
// change of the schema, and a node may lack the permission for that.
//
// The column slot holds a hash of the node's address. The column data holds the address, a line break and the entry.
// A row expires after 60 seconds, so the entry of a dead node disappears.
const (
	rosterBlock = -1

	rosterWrite = "UPDATE KEYSPACE.snapshots USING TTL 60 SET data = ? WHERE block = ? AND slot = ?"
	rosterRead  = "SELECT data, currentTimestamp() FROM KEYSPACE.snapshots WHERE block = ?"
)

var rosterSeparator = []byte("\n")

// PutRosterEntry implements store.Roster.
func (s *Store) PutRosterEntry(ctx context.Context, address string, entry []byte) error {
	slot := int32(crc32.Checksum([]byte(address), castagnoli))
	data := slices.Concat([]byte(address), rosterSeparator, entry)
	return s.request(ctx, requestKind{op: opRoster}, "write to the roster", func() error {
		return s.query(ctx, rosterWrite, data, rosterBlock, slot).Exec()
	})
}

// RosterEntries implements store.Roster. nowMs is the clock of the host that answered, or 0 if the roster is empty.
func (s *Store) RosterEntries(ctx context.Context) (entries map[string][]byte, nowMs int64, err error) {
	entries = map[string][]byte{}
	err = s.request(ctx, requestKind{op: opRoster}, "read the roster", func() error {
		rows := s.query(ctx, rosterRead, rosterBlock).Consistency(s.quorumLevel()).Iter()
		var data []byte
		for rows.Scan(&data, &nowMs) {
			address, entry, _ := bytes.Cut(data, rosterSeparator)
			if len(entry) > 0 { // a node removes its entry by writing an empty one
				entries[string(address)] = bytes.Clone(entry)
			}
		}
		return rows.Close()
	})
	return entries, nowMs, err
}
