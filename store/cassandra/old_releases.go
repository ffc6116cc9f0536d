package cassandra

import (
	"context"

	"github.com/placed-board/placed/store"
)

// knownFormat reports whether this release can serve a keyspace with that format number.
func knownFormat(format int) bool {
	return format == store.FormatVersion || format == store.FormatUpgraded
}

// ExcludeOldReleases keeps release 0.2.0 of placed away from a board with data that 0.2.0 would misread. It changes
// the keyspace's layout number to store.FormatUpgraded, which 0.2.0 does not know. A node of 0.2.0 then fails to start.
// A running node of 0.2.0 refuses placements after its next health check. The call can be repeated after any error.
func (s *Store) ExcludeOldReleases(ctx context.Context) error {
	// Read first, because each node calls this when it starts. The conditional writes of nodes that start together
	// would compete, and time out.
	if m, err := s.readMeta(ctx); err == nil && m.Format == store.FormatUpgraded {
		return nil
	}
	return s.request(ctx, requestKind{op: opMeta}, "change the board's format number", func() error {
		var found int
		_, err := s.query(ctx, formatWrite, store.FormatUpgraded, boardID, store.FormatVersion).ScanCAS(&found)
		return err
	})
}
