package textfile

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/transform"
)

// decoder turns bytes in UTF-8 or Windows-1252 into UTF-8 with "\n" as the only line end. The first byte beyond ASCII decides
// which of the two it is. A later contradiction is an error, because a wrong guess would silently change people's names.
type decoder struct {
	utf8, windows1252 bool // the encoding detected so far
	lines             int  // complete lines so far
	before            byte // the last byte of Windows-1252
	run               int  // consecutive accented letters up to that byte
}

// Reset implements transform.Transformer.
func (d *decoder) Reset() {}

// Transform implements transform.Transformer.
func (d *decoder) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	for read < len(src) {
		if n := plainPrefix(src[read:]); n > 0 {
			n = copy(dst[written:], src[read:read+n])
			if n == 0 {
				return written, read, transform.ErrShortDst
			}
			d.lines += bytes.Count(src[read:read+n], []byte{'\n'})
			d.before, d.run = src[read+n-1], 0
			read, written = read+n, written+n
			continue
		}
		if len(dst)-written < utf8.UTFMax {
			return written, read, transform.ErrShortDst
		}
		r, size, err := d.next(src[read:], atEOF)
		if err != nil {
			return written, read, err
		}
		read += size
		written += utf8.EncodeRune(dst[written:], r)
	}
	return written, read, nil
}

// plainPrefix returns how many bytes at the start of src are ASCII that stays as it is.
func plainPrefix(src []byte) int {
	for i, b := range src {
		if b >= utf8.RuneSelf || b == '\r' || b == 0 {
			return i
		}
	}
	return len(src)
}

// next decodes a character that plainPrefix stopped at.
func (d *decoder) next(src []byte, atEOF bool) (r rune, size int, err error) {
	switch src[0] {
	case 0:
		return 0, 0, fmt.Errorf("line %d: %w", d.lines+1, ErrNoText)
	case '\r':
		if len(src) == 1 && !atEOF {
			return 0, 0, transform.ErrShortSrc
		}
		d.lines++
		d.before, d.run = '\n', 0
		if len(src) > 1 && src[1] == '\n' {
			return '\n', 2, nil
		}
		return '\n', 1, nil
	}
	if !atEOF && !utf8.FullRune(src) {
		return 0, 0, transform.ErrShortSrc
	}
	r, size = utf8.DecodeRune(src)
	valid := r != utf8.RuneError || size > 1
	switch {
	case valid && !d.windows1252:
		d.utf8 = true
		return r, size, nil
	case d.utf8, valid && src[0] == 0xc3, !d.plausible(src[0]): // 0xc3 begins the accented letters of UTF-8
		return 0, 0, fmt.Errorf("line %d: %w", d.lines+1, ErrEncoding)
	}
	d.windows1252 = true
	return charmap.Windows1252.DecodeByte(src[0]), 1, nil
}

// plausible reports whether a byte makes sense as Windows-1252 after the ones before it. It rejects most texts in
// Cyrillic, Greek or Chinese encodings, which have words of accented letters alone, and those of old Macs, where "é" is
// Windows' "Ž".
func (d *decoder) plausible(b byte) bool {
	if b >= 0xc0 {
		d.run++
	} else {
		d.run = 0
	}
	lower := 'a' <= d.before && d.before <= 'z'
	d.before = b
	switch b {
	case 0x81, 0x8d, 0x8f, 0x90, 0x9d: // not defined
		return false
	case 0x8a, 0x8c, 0x8e, 0x9f: // Š Œ Ž Ÿ
		return !lower
	}
	return d.run < 3
}
