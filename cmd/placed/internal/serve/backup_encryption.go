package serve

import (
	"os"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/memlimit"
)

// This file checks that a node can encrypt its continuous backup as the operator has asked.

const (
	// encryptionMemoryMin is the smallest memory limit with a passphrase.
	// Opening the key takes 64 MiB beside the program.
	encryptionMemoryMin memlimit.Limit = 128 << 20
	// storedPassphrase is where the manual tells operators to put the passphrase of the service.
	storedPassphrase = "/etc/credstore/placed.backup-passphrase-file"
)

// checkMemoryForEncryption refuses a memory limit that the node would exceed when it opens the backup's key.
func (c *Command) checkMemoryForEncryption() error {
	if c.BackupPassphraseFile == "" || c.MemoryLimit == 0 || c.MemoryLimit >= encryptionMemoryMin {
		return nil
	}
	return terminal.Usagef("%v of memory are too little to encrypt the backup: raise %s to at least %v",
		c.MemoryLimit, c.memorySource, encryptionMemoryMin)
}

// checkPassphraseArrived refuses to start a service without the passphrase that the operator has stored for it.
// Old versions of systemd ignore that file, and the node would send the board's keys unencrypted.
func (c *Command) checkPassphraseArrived(stored string) error {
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
