package cassandra

import (
	"context"

	"github.com/placed-board/placed/store"
)

// knownFormat reports whether this release can serve a keyspace with that format number.
func knownFormat(format int) bool {
	return format == store.FormatVersion || format == store.FormatUpgraded
}

// ExcludeOldReleases changes the keyspace's format number. Nodes of 0.2.0 then fail before they join the cluster.
// A running one refuses placements after its next probe. After any error it can be called again.
func (s *Store) ExcludeOldReleases(ctx context.Context) error {
	// Every start of a node calls this. Conditional writes of nodes that start together would compete, and time out.
	if m, err := s.readMeta(ctx); err == nil && m.Format == store.FormatUpgraded {
		return nil
	}
	return s.request(ctx, requestKind{op: opMeta}, "change the board's format number", func() error {
		var found int
		_, err := s.query(ctx, formatWrite, store.FormatUpgraded, boardID, store.FormatVersion).ScanCAS(&found)
		return err
	})
}
