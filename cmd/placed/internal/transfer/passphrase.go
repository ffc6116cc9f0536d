package transfer

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/unicode/norm"

	"github.com/placed-board/placed/internal/secretfile"
	"github.com/placed-board/placed/internal/textfile"
)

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
