package transfer

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/unicode/norm"

	"github.com/placed-board/placed/internal/secretfile"
	"github.com/placed-board/placed/internal/textfile"
)

// This file reads the passphrase. Stored backups are encrypted with the result, so no rule here may ever change.
// That is why it guesses encodings, unlike package textfile. A wrong guess does no harm if it is always the same.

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
	passphrase = norm.NFC.String(textfile.TrimBlank(plainSpaces.Replace(decodePassphrase(content))))
	if passphrase == "" || strings.ContainsAny(passphrase, "\r\n") {
		return "", nil, errors.New("the file must have one line, with the passphrase")
	}
	spellings = rawSpellings(passphrase, strings.TrimSpace(string(content)))
	return passphrase, spellings, secretfile.Check(f.BackupPassphraseFile, secretfile.Group)
}

// decodePassphrase decodes content that looks like UTF-16 or Windows-1252. It returns other content as it is, because
// random bytes are a good passphrase too.
func decodePassphrase(content []byte) string {
	var text []byte
	var err error
	switch order, isUTF16 := utf16Order(content); {
	case isUTF16:
		text, err = unicode.UTF16(order, unicode.UseBOM).NewDecoder().Bytes(content)
	case isWindows1252(content):
		text, err = charmap.Windows1252.NewDecoder().Bytes(content)
	default:
		return string(content)
	}
	if err != nil || bytes.Contains(text, []byte{0}) {
		return string(content)
	}
	return string(text)
}

// utf16Order recognises UTF-16 by its byte order mark, or by the zero beside its first letter.
func utf16Order(content []byte) (order unicode.Endianness, ok bool) {
	if len(content) < 2 {
		return order, false
	}
	head := string(content[:2])
	if head == "\xff\xfe" || head[0] != 0 && head[1] == 0 {
		return unicode.LittleEndian, true
	}
	return unicode.BigEndian, head == "\xfe\xff" || head[0] == 0 && head[1] != 0
}

// isWindows1252 reports whether content has bytes beyond ASCII, and all of them make sense in Windows-1252.
func isWindows1252(content []byte) bool {
	found := false
	accented := 0 // letters in a row
	for i, b := range content {
		if b >= 0xc0 {
			accented++
		} else {
			accented = 0
		}
		if b < utf8.RuneSelf {
			continue
		}
		_, size := utf8.DecodeRune(content[i:])
		isUTF8 := size > 1 && (!found || b == 0xc3) // 0xc3 begins the accented letters of UTF-8
		isUndefined := strings.IndexByte("\x81\x8d\x8f\x90\x9d", b) >= 0
		isCapital := strings.IndexByte("\x8a\x8c\x8e\x9f", b) >= 0 // Š Œ Ž Ÿ
		followsLowerCase := i > 0 && 'a' <= content[i-1] && content[i-1] <= 'z'
		if isUTF8 || isUndefined || isCapital && followsLowerCase || accented > 2 {
			return false
		}
		found = true
	}
	return found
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
