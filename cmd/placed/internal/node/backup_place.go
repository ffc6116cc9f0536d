package node

import (
	"context"
	"os"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/store/backup/bucket"
)

// This file opens the key of the continuous backup, and warns if its place is a poor choice.

const (
	// keyTimeout is how long a start waits for the bucket to open the key.
	// After that, the backup's first round does it.
	keyTimeout = 5 * time.Second
	// LookTimeout is how long the node waits for a look at the backup's folder. A share may never answer.
	// The node then goes on without the answer, and the backup's own calls report the share.
	LookTimeout = 2 * time.Second

	sameDiskWarning = "the backup is on the same disk as the board, so it does not protect against losing that disk. " +
		"If its own disk is not mounted, mount it. Otherwise set --backup-to to a bucket, or to a folder on another disk"
	unmountedWarning = "the backup's folder is no longer mounted, so this node's copies would stay on its own disk. " +
		"Mount the folder again"
)

// openBackupKey opens the key before the board loads, because a memory limit may have no room for both.
func (n *Node) openBackupKey(ctx context.Context) error {
	if n.backup.bucket == nil || n.config.Memory == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, keyTimeout)
	defer cancel()
	_ = bucket.PrepareKey(ctx, n.backup.bucket) // the backup reports a failure that lasts
	return nil
}

// placeWatch is what a node has learned about the place of its backup.
type placeWatch struct {
	looking  atomic.Bool // a look at the folder has not returned
	sameDisk atomic.Bool // the folder is on the disk of the data directory, and should not be
	versions atomic.Bool // the bucket keeps deleted objects

	otherDiskAt atomic.Pointer[time.Time] // when the folder was last seen on another disk; nil if never
}

// unmountedFor returns how long ago the folder left another disk for the board's, or 0 if it has not.
// Writes to the bare mount point succeed, so the sender does not count that time as being behind.
func (w *placeWatch) unmountedFor() time.Duration {
	otherDiskAt := w.otherDiskAt.Load()
	if otherDiskAt == nil || !w.sameDisk.Load() {
		return 0
	}
	return time.Since(*otherDiskAt)
}

// look runs call, and waits for it until LookTimeout or the end of ctx. While an earlier call hangs, it does nothing.
func (w *placeWatch) look(ctx context.Context, call func()) {
	if w.looking.Swap(true) {
		return
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer w.looking.Store(false)
		call()
	}()
	select {
	case <-done:
	case <-time.After(LookTimeout):
	case <-ctx.Done():
	}
}

// inspectBackupPlace runs after each round of the backup, because a mount can go away.
func (n *Node) inspectBackupPlace(ctx context.Context) {
	watch, location := &n.backup.place, n.backup.bucket.String()
	note := func(state *atomic.Bool, found bool, warning string) {
		was := state.Swap(found)
		if found && !was {
			n.log.Warn(warning, "location", location)
		}
	}
	note(&watch.versions, bucket.KeepsVersions(ctx, n.backup.bucket), bucket.VersionsWarning)
	watch.look(ctx, func() {
		sameDisk := datadir.SameDisk(location, n.config.DataDir)
		// A board on Cassandra is not on this disk. There, only a folder that has left another disk is a fault.
		isFault := sameDisk && (n.config.Store != storeCassandra || watch.otherDiskAt.Load() != nil)
		note(&watch.sameDisk, isFault, n.diskWarning())
		if _, err := os.Stat(location); err == nil && !sameDisk {
			watch.otherDiskAt.Store(new(time.Now()))
		}
	})
}

// diskWarning is the warning for a folder on the disk of the data directory.
func (n *Node) diskWarning() string {
	if n.config.Store == storeCassandra {
		return unmountedWarning
	}
	return sameDiskWarning
}

// backupPlaceWarnings says why the place of the backup is a poor choice.
func (n *Node) backupPlaceWarnings() (warnings []string) {
	if n.backup.place.sameDisk.Load() {
		warnings = append(warnings, n.diskWarning())
	}
	if n.backup.place.versions.Load() {
		warnings = append(warnings, bucket.VersionsWarning)
	}
	return warnings
}
