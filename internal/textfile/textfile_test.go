package textfile

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"github.com/placed-board/placed/test/kit/testfile"
)

func encode(t testing.TB, e encoding.Encoding, text string) string {
	t.Helper()
	out, err := e.NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// TestEncodingsAndLineEnds: the same names come out of every form in which editors and spreadsheets save Unicode.
func TestEncodingsAndLineEnds(t *testing.T) {
	const names = "José\nJiří Dvořák\n\nAyşe Yılmaz\n李四 🎨\nJos\ufffd\n"
	little := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)
	big := unicode.UTF16(unicode.BigEndian, unicode.UseBOM)
	windows := strings.ReplaceAll(names, "\n", "\r\n")
	plain := strings.Repeat("Ann\n", 10_000)
	for name, c := range map[string]struct{ saved, want string }{
		"UTF-8":                 {names, names},
		"with a mark":           {"\ufeff" + windows, names},
		"old Mac line ends":     {strings.ReplaceAll(names, "\n", "\r"), names},
		"UTF-16 of Windows":     {encode(t, little, windows), names},
		"UTF-16, big endian":    {encode(t, big, names), names},
		"a late first accent":   {plain + names, plain + names},
		"ASCII in Windows-1250": {encode(t, charmap.Windows1250, "Ann\r\n"), "Ann\n"},
		"one letter":            {"A", "A"},
		"only a mark":           {"\xff\xfe", ""},
	} {
		if text, err := Decode([]byte(c.saved)); err != nil || string(text) != c.want {
			t.Errorf("%s: got %.80q, %v; want %.80q", name, text, err, c.want)
		}
	}
}

// TestOtherEncodingsAreRefused: a guess would garble names, so Decode fails with the line number.
func TestOtherEncodingsAreRefused(t *testing.T) {
	unmarked := unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	for name, c := range map[string]struct{ saved, line string }{
		"Czech":                  {encode(t, charmap.Windows1250, "Ann\r\nJiří\r\n"), "line 2"},
		"Turkish":                {encode(t, charmap.Windows1254, "Ayşe"), "line 1"},
		"Windows-1252":           {"Ann\nJosé\n" + encode(t, charmap.Windows1252, "Zoë\n"), "line 3"},
		"behind a mark of UTF-8": {"\ufeffAnn\nJos\xe9\n", "line 2"},
		"Cyrillic":               {encode(t, charmap.Windows1251, "Анна\n"), "line 1"},
		"Greek":                  {encode(t, charmap.ISO8859_7, "Νίκος\n"), "line 1"},
		"Chinese":                {encode(t, simplifiedchinese.GBK, "Ann\n李四\n"), "line 2"},
		"an old Mac":             {encode(t, charmap.Macintosh, "Ann\rJosé\r"), "line 2"},
		"UTF-16 without a mark":  {encode(t, unmarked, "Ann\n"), "line 1"},
		"UTF-32":                 {"\xff\xfe\x00\x00A\x00\x00\x00", "line 1"},
		"a workbook":             {"PK\x03\x04\x14\x00\x06\x00", "line 1"},
		"zeros":                  {strings.Repeat("\x00", 1000), "line 1"},
	} {
		text, err := Decode([]byte(c.saved))
		if !errors.Is(err, ErrEncoding) || !strings.HasPrefix(err.Error(), c.line+":") {
			t.Errorf("%s: %q, %v; want a refusal in %s", name, text, err, c.line)
		}
	}
}

// TestReadFileIsBounded: a huge file passed by mistake does not fill the memory.
func TestReadFileIsBounded(t *testing.T) {
	path := filepath.Join(t.TempDir(), "names.txt")
	for size, good := range map[int]bool{0: true, 1: true, BytesMax: true, BytesMax + 1: false} {
		testfile.Write(t, path, strings.Repeat("a", size))
		text, err := ReadFile(path)
		if (err == nil) != good || good && len(text) != size {
			t.Errorf("%d bytes: %d read, %v", size, len(text), err)
		}
		if !good && !strings.Contains(err.Error(), path) {
			t.Errorf("the error does not name the file: %v", err)
		}
	}
	testfile.Write(t, path, "\r\n"+strings.Repeat("a", BytesMax))
	if text, err := ReadFile(path); err == nil {
		t.Errorf("an oversized file with a Windows line end was truncated to %d bytes, want an error", len(text))
	}
	if _, err := ReadFile(t.TempDir()); err == nil {
		t.Error("a folder was read")
	}
}

// FuzzDecode: whatever the bytes are, the text is valid UTF-8 without other line ends, or an error.
func FuzzDecode(f *testing.F) {
	for _, s := range []string{"José\r\n", "Jos\xe9\r", "\xff\xfeA\x00", "\xef\xbb\xbfA", "\x00A", "\xc3"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		text, _ := Decode([]byte(s))
		if !utf8.Valid(text) || strings.ContainsAny(string(text), "\r\x00") {
			t.Errorf("%q became %q", s, text)
		}
	})
}

// A secret that gave other bytes would sign everybody out, or lock a backup.
func TestUnmark(t *testing.T) {
	for content, want := range map[string]string{
		"key": "key", "\xef\xbb\xbfkey\r\n": "key\n", "\xff\xfek\x00e\x00y\x00": "key", "\xfe\xff\x00k\x00e\x00y": "key",
		"\xff\xfe\x01\x02\x03": "\xff\xfe\x01\x02\x03", "\xff\xfe": "\xff\xfe", "a\r\nb\x00\xe9": "a\r\nb\x00\xe9", "": "", // secrets of any bytes
	} {
		if got, err := DecodeBOM([]byte(content)); err != nil || string(got) != want {
			t.Errorf("%q: %q, %v; want %q", content, got, err, want)
		}
	}
}
