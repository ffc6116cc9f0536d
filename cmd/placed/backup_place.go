package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/cmd/placed/internal/transfer"
	"github.com/placed-board/placed/store/backup/bucket"
)

// This file opens the place of the continuous backup, and warns if that place is a poor choice.

const (
	// noBackup is the value of --backup-to for a board that needs no backup, and no warning about that.
	noBackup = "none"

	sameDiskWarning = "the backup is on the same disk as the board, so it does not protect against losing that disk. " +
		"Set --backup-to to a bucket, or to a folder on another disk"
)

// continuousFlags turn on the continuous backup.
type continuousFlags struct {
	BackupTo      string        `placeholder:"PLACE" help:"Keep a current copy of the board and its keys in a folder or at s3://BUCKET/PREFIX. The value none turns off the warning that there is no copy."`
	BackupToEvery time.Duration `default:"10s" help:"Interval at which changes are sent to --backup-to."`

	transfer.BucketFlags `embed:""`
}

// openBackupBucket checks the flags of the continuous backup. It sends no request, so a bucket that is down does not stop the start.
func (c *serveCommand) openBackupBucket() (bucket.Bucket, error) {
	switch {
	case c.BackupTo == "" || c.BackupTo == noBackup:
		return nil, nil
	case c.EdgeOf != "":
		return nil, terminal.Usagef("an edge has no data to back up: set --backup-to on its owner")
	case c.Store == "cassandra":
		return nil, terminal.Usagef("--backup-to copies the files of the embedded store, and Cassandra keeps copies itself: use --backup-every")
	case c.Store == "mem":
		return nil, terminal.Usagef("--backup-to copies the files of the embedded store: leave out --store mem")
	case c.BackupToEvery < time.Second || c.BackupToEvery > time.Hour:
		return nil, terminal.Usagef("--backup-to-every %v: use 1s to 1h", c.BackupToEvery)
	}
	b, err := c.OpenBucket(c.BackupTo)
	if err != nil {
		return nil, fmt.Errorf("--backup-to: %w", err)
	}
	place := b.String()
	if info, err := os.Stat(place); err == nil && !info.IsDir() {
		return nil, terminal.Usagef("--backup-to %s is a file: name a folder", place)
	}
	if inside, err := filepath.Rel(c.DataDir, place); err == nil && (inside == "." || strings.HasPrefix(inside, "board")) {
		return nil, terminal.Usagef("--backup-to %s would mix the copy with the board's own files: name a folder on another disk", place)
	}
	return b, nil
}

// placeWatch is what a node has learned about the place of its backup.
type placeWatch struct {
	sameDisk atomic.Bool // the folder is on the board's disk
}

// inspectBackupPlace runs after each round of the backup, because a mount can go away.
func (n *node) inspectBackupPlace(context.Context) {
	same := datadir.SameDisk(n.backup.bucket.String(), n.DataDir)
	was := n.backup.place.sameDisk.Swap(same)
	if same && !was {
		n.log.Warn(sameDiskWarning, "folder", n.backup.bucket.String())
	}
}

// backupPlaceWarnings says why the place of the backup is a poor choice.
func (n *node) backupPlaceWarnings() (warnings []string) {
	if n.backup.place.sameDisk.Load() {
		warnings = append(warnings, sameDiskWarning)
	}
	return warnings
}
