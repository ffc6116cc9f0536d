package transfer

import (
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/unicode/norm"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/secretfile"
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

// plainSpaces replaces the non-breaking spaces of a text that was pasted from a document.
var plainSpaces = strings.NewReplacer("\u00a0", " ", "\u202f", " ")

// readPassphrase returns the passphrase in one form, however it was saved, because it will be typed again on another
// machine. That form is UTF-8 with composed accents and plain spaces, and without blanks around it.
func (f *BucketFlags) readPassphrase() (passphrase string, spellings []string, _ error) {
	if f.BackupPassphraseFile == "" {
		return "", nil, nil
	}
	content, err := textfile.ReadSecret(f.BackupPassphraseFile)
	if err != nil {
		return "", nil, err
	}
	text, err := io.ReadAll(textfile.NewReader(bytes.NewReader(content)))
	if err != nil {
		text = content // random bytes are a good passphrase too
	}
	passphrase = norm.NFC.String(textfile.TrimBlank(plainSpaces.Replace(string(text))))
	if passphrase == "" || strings.ContainsAny(passphrase, "\r\n") {
		return "", nil, errors.New("the file must have one line, with the passphrase")
	}
	spellings = rawSpellings(passphrase, strings.TrimSpace(string(content)))
	return passphrase, spellings, secretfile.Check(f.BackupPassphraseFile, secretfile.Group)
}

// rawSpellings returns the other forms with which release 0.4.0 may have encrypted a key. It used the file's own bytes,
// and that file may be lost.
func rawSpellings(passphrase, saved string) []string {
	windows, err := charmap.Windows1252.NewEncoder().String(passphrase)
	if err != nil {
		windows = passphrase
	}
	var spellings []string
	for _, spelling := range []string{saved, windows, norm.NFD.String(passphrase)} {
		if spelling != passphrase && !slices.Contains(spellings, spelling) {
			spellings = append(spellings, spelling)
		}
	}
	return spellings
}
