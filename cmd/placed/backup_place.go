package main

import (
	"context"
	"errors"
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
	// lookTimeout is how long the node waits for a look at the backup's folder. A share may never answer.
	// The node then goes on without the answer, and the backup's own calls report the share.
	lookTimeout = 2 * time.Second

	sameDiskWarning = "the backup is on the same disk as the board, so it does not protect against losing that disk. " +
		"Set --backup-to to a bucket, or to a folder on another disk"
)

// continuousFlags turn on the continuous backup.
type continuousFlags struct {
	BackupTo      string        `placeholder:"PLACE" help:"Keep a current copy of the board and its keys in a folder or at s3://BUCKET/PREFIX. The value none turns off the warning that there is no copy."`
	BackupToEvery time.Duration `default:"10s" help:"Interval at which changes are sent to --backup-to."`

	transfer.BucketFlags `embed:""`
}

// openBackupBucket checks the flags of the continuous backup.
// It sends no request, so a bucket that is down does not stop the start.
func (c *serveCommand) openBackupBucket() (bucket.Bucket, error) {
	location, err := transfer.CleanLocation(c.BackupTo)
	if err != nil {
		return nil, fmt.Errorf("--backup-to: %w", err)
	}
	c.BackupTo = location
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
	if err := errors.Join(c.checkMemoryForEncryption(), c.checkPassphraseArrived(storedPassphrase)); err != nil {
		return nil, err
	}
	b, err := c.OpenBucket(c.BackupTo)
	if err != nil {
		return nil, fmt.Errorf("--backup-to: %w", err)
	}
	place := b.String()
	if isFile(place) {
		return nil, terminal.Usagef("--backup-to %s is a file: name a folder", place)
	}
	if inside, err := filepath.Rel(c.DataDir, place); err == nil && (inside == "." || strings.HasPrefix(inside, "board")) {
		return nil, terminal.Usagef("--backup-to %s would mix the copy with the board's own files: name a folder on another disk", place)
	}
	return b, nil
}

// isFile reports whether something other than a folder is at a path. It returns false after lookTimeout.
func isFile(path string) bool {
	answer := make(chan bool, 1)
	go func() {
		info, err := os.Stat(path)
		answer <- err == nil && !info.IsDir()
	}()
	select {
	case found := <-answer:
		return found
	case <-time.After(lookTimeout):
		return false
	}
}

// describeBackup tells the operator where the copy goes, and whether it is encrypted.
func (c *serveCommand) describeBackup() string {
	encryption := "encrypted"
	if c.BackupPassphraseFile == "" {
		encryption = "not encrypted"
	}
	return fmt.Sprintf("%s, every %v, %s", c.BackupTo, c.BackupToEvery, encryption)
}

// placeWatch is what a node has learned about the place of its backup.
type placeWatch struct {
	looking  atomic.Bool // a look at the folder has not returned
	sameDisk atomic.Bool // the folder is on the board's disk
	versions atomic.Bool // the bucket keeps deleted objects
}

// look runs call, and waits for it until lookTimeout or the end of ctx. While an earlier call hangs, it does nothing.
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
	case <-time.After(lookTimeout):
	case <-ctx.Done():
	}
}

// inspectBackupPlace runs after each round of the backup, because a mount can go away.
func (n *node) inspectBackupPlace(ctx context.Context) {
	watch, location := &n.backup.place, n.backup.bucket.String()
	note := func(state *atomic.Bool, found bool, warning string) {
		was := state.Swap(found)
		if found && !was {
			n.log.Warn(warning, "location", location)
		}
	}
	note(&watch.versions, bucket.KeepsVersions(ctx, n.backup.bucket), bucket.VersionsWarning)
	watch.look(ctx, func() { note(&watch.sameDisk, datadir.SameDisk(location, n.DataDir), sameDiskWarning) })
}

// backupPlaceWarnings says why the place of the backup is a poor choice.
func (n *node) backupPlaceWarnings() (warnings []string) {
	if n.backup.place.sameDisk.Load() {
		warnings = append(warnings, sameDiskWarning)
	}
	if n.backup.place.versions.Load() {
		warnings = append(warnings, bucket.VersionsWarning)
	}
	return warnings
}
