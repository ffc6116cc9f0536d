package serve

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/node"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/cmd/placed/internal/transfer"
	"github.com/placed-board/placed/store/backup/bucket"
)

// NoBackup is the value of --backup-to for a board that needs no backup, and no warning about that.
const NoBackup = "none"

// The default and the longest --backup-to-every on Cassandra, where each copy has the whole board.
const (
	fullCopyEvery    = time.Hour
	fullCopyEveryMax = 24 * time.Hour
)

// backupFlags turn on scheduled backups.
type backupFlags struct {
	BackupEvery time.Duration `placeholder:"DURATION" help:"Back the board up at this interval, such as 6h (default: never)."`
	BackupDir   string        `type:"path" placeholder:"DIR" help:"Directory of the scheduled backups (default: backups in --data-dir)."`
	BackupKeep  int           `default:"7" placeholder:"N" help:"Number of scheduled backups to keep (default: 7)."`
}

// checkBackups validates the flags before anything is written.
func (c *Command) checkBackups() error {
	switch {
	case c.BackupEvery == 0 && c.BackupDir != "":
		return terminal.Usagef("--backup-dir does nothing without an interval: add one, such as --backup-every 6h")
	case c.BackupEvery == 0:
		return nil
	case c.EdgeOf != "":
		return terminal.Usagef("an edge has no data to back up: set --backup-every on its owner")
	case c.BackupEvery < time.Second:
		return terminal.Usagef("--backup-every %v: use at least 1s", c.BackupEvery)
	case c.BackupKeep < 1:
		return terminal.Usagef("--backup-keep %d: keep at least 1", c.BackupKeep)
	}
	return nil
}

// continuousFlags turn on the continuous backup.
type continuousFlags struct {
	BackupTo      string        `placeholder:"PLACE" help:"Keep a current copy of the board and its keys in a folder or at s3://BUCKET/PREFIX. On Cassandra, give every node the same. The value none turns off the warning that there is no copy."`
	BackupToEvery time.Duration `default:"10s" help:"Interval at which changes are sent to --backup-to. On Cassandra, the whole board is sent, by default every 1h."`

	transfer.BucketFlags `embed:""`
}

// cleanBackupTo removes what a shell or a file of variables has left around --backup-to.
func (f *continuousFlags) cleanBackupTo() error {
	location, err := transfer.CleanLocation(f.BackupTo)
	if err != nil {
		return fmt.Errorf("--backup-to: %w", err)
	}
	f.BackupTo = location
	return nil
}

// openBackupBucket checks the flags of the continuous backup.
// It sends no request, so a bucket that is down does not stop the start.
func (c *Command) openBackupBucket() (bucket.Bucket, error) {
	everyMax := time.Hour
	if c.Store == "cassandra" {
		everyMax = fullCopyEveryMax
	}
	switch {
	case c.BackupTo == "" || c.BackupTo == NoBackup:
		return nil, nil
	case c.EdgeOf != "":
		return nil, terminal.Usagef("an edge has no data to back up: set --backup-to on its owner")
	case c.Store == "mem":
		return nil, terminal.Usagef("--backup-to copies the files of the embedded store: leave out --store mem")
	case c.BackupToEvery < time.Second || c.BackupToEvery > everyMax:
		return nil, terminal.Usagef("--backup-to-every %v: use 1s to %.0fh", c.BackupToEvery, everyMax.Hours())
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

// isFile reports whether something other than a folder is at a path. It returns false after node.LookTimeout.
func isFile(path string) bool {
	answer := make(chan bool, 1)
	go func() {
		info, err := os.Stat(path)
		answer <- err == nil && !info.IsDir()
	}()
	select {
	case found := <-answer:
		return found
	case <-time.After(node.LookTimeout):
		return false
	}
}

// describeBackup tells the operator where the copy goes, and whether it is encrypted.
func (c *Command) describeBackup() string {
	encryption := "encrypted"
	if c.BackupPassphraseFile == "" {
		encryption = "not encrypted"
	}
	return fmt.Sprintf("%s, every %v, %s", c.BackupTo, c.BackupToEvery, encryption)
}
