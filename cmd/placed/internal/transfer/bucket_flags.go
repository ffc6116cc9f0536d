package transfer

import (
	"errors"
	"strings"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/secretfile"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/store/backup/bucket"
)

// BucketFlags are shared by the commands that write and read a continuous backup.
type BucketFlags struct {
	BackupPassphraseFile string `type:"path" placeholder:"FILE" help:"File with the passphrase that encrypts the continuous backup."`
}

// OpenBucket checks the location of a continuous backup, and reads its passphrase. It sends no request.
func (f *BucketFlags) OpenBucket(location string) (bucket.Bucket, error) {
	passphrase, err := f.readPassphrase()
	if err != nil {
		return nil, terminal.Usagef("--backup-passphrase-file %s: %w", f.BackupPassphraseFile, err)
	}
	b, err := bucket.Open(location, passphrase)
	if err != nil {
		return nil, terminal.UsageError(err)
	}
	return b, nil
}

// readPassphrase ignores the spaces and line ends around the passphrase, because it will be typed again on another machine.
func (f *BucketFlags) readPassphrase() (string, error) {
	if f.BackupPassphraseFile == "" {
		return "", nil
	}
	content, err := textfile.ReadSecret(f.BackupPassphraseFile)
	if err != nil {
		return "", err
	}
	passphrase := strings.TrimSpace(string(content))
	if passphrase == "" || strings.ContainsAny(passphrase, "\r\n") {
		return "", errors.New("the file must have one line, with the passphrase")
	}
	return passphrase, secretfile.Check(f.BackupPassphraseFile, secretfile.Group)
}
