package main

import (
	"context"
	"os"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/store/backup/bucket"
)

// This file checks that a node can encrypt its continuous backup as the operator has asked.

const (
	// encryptionMemoryMin is the smallest memory limit with a passphrase.
	// Opening the key takes 64 MiB beside the program.
	encryptionMemoryMin memlimit.Limit = 128 << 20
	// keyTimeout is how long a start waits for the bucket to open the key.
	// After that, the backup's first round does it.
	keyTimeout = 5 * time.Second
	// storedPassphrase is where the manual tells operators to put the passphrase of the service.
	storedPassphrase = "/etc/credstore/placed.backup-passphrase-file"
)

// checkMemoryForEncryption refuses a memory limit that the node would exceed when it opens the backup's key.
func (c *serveCommand) checkMemoryForEncryption() error {
	if c.BackupPassphraseFile == "" || c.MemoryLimit == 0 || c.MemoryLimit >= encryptionMemoryMin {
		return nil
	}
	return terminal.Usagef("%v of memory are too little to encrypt the backup: raise %s to at least %v",
		c.MemoryLimit, c.memorySource, encryptionMemoryMin)
}

// openBackupKey opens the key before the board loads, because a memory limit may have no room for both.
func (n *node) openBackupKey(ctx context.Context) error {
	if n.backup.bucket == nil || n.MemoryLimit == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, keyTimeout)
	defer cancel()
	_ = bucket.PrepareKey(ctx, n.backup.bucket) // the backup reports a failure that lasts
	return nil
}

// checkPassphraseArrived refuses to start a service without the passphrase that the operator has stored for it.
// Old versions of systemd ignore that file, and the node would send the board's keys unencrypted.
func (c *serveCommand) checkPassphraseArrived(stored string) error {
	if c.BackupPassphraseFile != "" || os.Getenv(notifyVariable) == "" {
		return nil
	}
	if _, err := os.Stat(stored); err != nil {
		return nil
	}
	return terminal.Usagef("systemd has not passed %[1]s to placed, so the backup would not be encrypted. "+
		"Run systemctl edit placed, and add LoadCredential=placed.backup-passphrase-file:%[1]s under [Service]. "+
		"Before systemd 247, set PLACED_BACKUP_PASSPHRASE_FILE to a copy that the service's user can read", stored)
}
