// Package textfile reads the text files that people give to placed. Text is UTF-8, or UTF-16 with a byte order mark.
// Other files are refused, because a guess at their encoding would garble names. Begin with Decode.
package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// BytesMax is the size of the largest file that ReadFile accepts.
const BytesMax = 16 << 20

// ErrEncoding says that a file is in another encoding, or is not text at all.
var ErrEncoding = errors.New("this is not text in UTF-8: save it as UTF-8 (in Excel: CSV UTF-8)")

// NewReader removes a byte order mark, and converts UTF-16 to UTF-8. The caller checks that the result is text.
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// Decode returns a file's text in UTF-8, without a byte order mark, and with "\n" as the only line end.
// If the content is not text, the error wraps ErrEncoding and names the line.
func Decode(content []byte) ([]byte, error) {
	decoded, err := io.ReadAll(NewReader(bytes.NewReader(content)))
	if err != nil {
		return nil, err
	}
	text := lineEnds.Replace(string(decoded))
	number := 0
	for line := range strings.Lines(text) {
		number++
		// A zero is valid UTF-8, but it shows a binary file, or UTF-16 without its mark.
		if !utf8.ValidString(line) || strings.Contains(line, "\x00") {
			return nil, fmt.Errorf("line %d: %w", number, ErrEncoding)
		}
	}
	return []byte(text), nil
}

// ReadFile returns the text of a file of at most BytesMax, decoded by Decode. Errors name the file.
func ReadFile(path string) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	content, err := io.ReadAll(io.LimitReader(file, BytesMax+1))
	if err != nil {
		return nil, err
	}
	if len(content) > BytesMax {
		return nil, fmt.Errorf("%s: the file has more than %d MiB", path, BytesMax>>20)
	}
	text, err := Decode(content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return text, nil
}

// DecodeBOM decodes a key or password that a program on Windows has saved with a byte order mark. It returns other
// content as it is, because a secret may have any bytes.
//
// Its results must never change: another session key would sign everybody out, and another passphrase locks a backup.
func DecodeBOM(content []byte) ([]byte, error) {
	isUTF8 := bytes.HasPrefix(content, []byte("\xef\xbb\xbf"))
	// Random bytes may begin like the mark of UTF-16, so a Latin letter must follow it.
	isLittleEndian := len(content) >= 4 && string(content[:2]) == "\xff\xfe" && content[3] == 0
	isBigEndian := len(content) >= 4 && string(content[:2]) == "\xfe\xff" && content[2] == 0
	if !isUTF8 && !isLittleEndian && !isBigEndian {
		return content, nil
	}
	return Decode(content)
}

// ReadSecret returns the content of a file with a key, certificate, token or password, decoded by DecodeBOM.
func ReadSecret(path string) ([]byte, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if content, err = DecodeBOM(content); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return content, nil
}
