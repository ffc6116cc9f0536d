package transfer

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/store/backup/bucket"
)

// BucketFlags are shared by the commands that write and read a continuous backup.
type BucketFlags struct {
	BackupPassphraseFile string `type:"path" placeholder:"FILE" help:"File with the passphrase that encrypts the continuous backup."`
}

// CleanLocation returns the typed location of a backup without the spaces, line ends and quotes around it.
// It also expands a leading "~", which shells leave as it is after "=" and in files of variables.
func CleanLocation(typed string) (string, error) {
	location := textfile.TrimValue(typed)
	if location != "~" && !strings.HasPrefix(filepath.ToSlash(location), "~/") {
		return location, nil
	}
	home, err := os.UserHomeDir()
	if err != nil {
		return "", terminal.Usagef("the home folder is not known (%w): write the whole path of %s", err, location)
	}
	return filepath.Join(home, location[1:]), nil
}

// OpenBucket checks the location of a continuous backup, and reads its passphrase. It sends no request.
// The location must come from CleanLocation.
func (f *BucketFlags) OpenBucket(location string) (bucket.Bucket, error) {
	passphrase, spellings, err := f.readPassphrase()
	if err != nil {
		return nil, terminal.Usagef("--backup-passphrase-file %s: %w", f.BackupPassphraseFile, err)
	}
	b, err := bucket.Open(location, passphrase, spellings...)
	if err != nil {
		return nil, terminal.UsageError(err)
	}
	return b, nil
}
