package textfile

import (
	"errors"
	"io"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"github.com/placed-board/placed/internal/testkit/testfile"
)

func encode(t testing.TB, e encoding.Encoding, text string) string {
	t.Helper()
	out, err := e.NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// TestEncodingsAndLineEnds: the same names come out of every form in which editors and spreadsheets save them.
func TestEncodingsAndLineEnds(t *testing.T) {
	const names = "José\nZoë O’Brien\n\nÅsa Škoda\n"
	little, big := unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	windows := strings.ReplaceAll(names, "\n", "\r\n")
	for name, c := range map[string]struct {
		saved string
		want  Encoding
	}{
		"UTF-8":                  {names, UTF8},
		"with a mark":            {"\ufeff" + windows, UTF8},
		"old Mac line ends":      {strings.ReplaceAll(names, "\n", "\r"), UTF8},
		"Windows-1252":           {encode(t, charmap.Windows1252, windows), Windows1252},
		"UTF-16 of Windows":      {"\xff\xfe" + encode(t, little, windows), UTF16},
		"UTF-16, big endian":     {"\xfe\xff" + encode(t, big, names), UTF16},
		"UTF-16 without a mark":  {encode(t, little, windows), UTF16},
		"big endian without one": {encode(t, big, names), UTF16},
	} {
		for way, in := range map[string]io.Reader{
			"at once": strings.NewReader(c.saved), "byte by byte": iotest.OneByteReader(strings.NewReader(c.saved)),
		} {
			r := NewReader(in)
			text, err := io.ReadAll(r)
			if err != nil || string(text) != names || r.Encoding() != c.want {
				t.Errorf("%s, %s: got %q in %s, %v; want %q in %s", name, way, text, r.Encoding(), err, names, c.want)
			}
		}
	}
}

// TestAmbiguousEncodings: guessing could corrupt names, so the reader fails with the line number.
func TestAmbiguousEncodings(t *testing.T) {
	for name, c := range map[string]struct {
		saved string
		want  error
		line  string
	}{
		"UTF-8 joined to Windows-1252": {"Ann\nJosé\n" + encode(t, charmap.Windows1252, "Zoë\n"), ErrEncoding, "line 3"},
		"and the other way round":      {"Ann\r\n" + encode(t, charmap.Windows1252, "Zoë\r\n") + "José\r\n", ErrEncoding, "line 3"},
		"Cyrillic":                     {encode(t, charmap.Windows1251, "Анна\n"), ErrEncoding, "line 1"},
		"Greek":                        {encode(t, charmap.ISO8859_7, "Νίκος\n"), ErrEncoding, "line 1"},
		"Chinese":                      {encode(t, simplifiedchinese.GBK, "Ann\n李四\n"), ErrEncoding, "line 2"},
		"an old Mac":                   {encode(t, charmap.Macintosh, "Ann\rJosé\r"), ErrEncoding, "line 2"},
		"a workbook":                   {"PK\x03\x04\x14\x00\x06\x00", ErrNoText, "line 1"},
		"zeros":                        {strings.Repeat("\x00", 1000), ErrNoText, "line 1"},
	} {
		text, err := io.ReadAll(NewReader(strings.NewReader(c.saved)))
		if !errors.Is(err, c.want) || !strings.HasPrefix(err.Error(), c.line+":") {
			t.Errorf("%s: %q, %v; want %v in %s", name, text, err, c.want, c.line)
		}
	}
}

// TestReadFileIsBounded: a huge file passed by mistake does not fill the memory.
func TestReadFileIsBounded(t *testing.T) {
	path := filepath.Join(t.TempDir(), "names.txt")
	for size, good := range map[int]bool{0: true, 1: true, BytesMax: true, BytesMax + 1: false} {
		testfile.Write(t, path, strings.Repeat("a", size))
		text, encoding, err := ReadFile(path)
		if (err == nil) != good || good && (len(text) != size || encoding != UTF8) {
			t.Errorf("%d bytes: %d read, %v", size, len(text), err)
		}
		if !good && !strings.Contains(err.Error(), path) {
			t.Errorf("the error does not name the file: %v", err)
		}
	}
	testfile.Write(t, path, "\r\n"+strings.Repeat("a", BytesMax))
	if text, _, err := ReadFile(path); err == nil {
		t.Errorf("an oversized file with a Windows line end was truncated to %d bytes, want an error", len(text))
	}
	if _, _, err := ReadFile(t.TempDir()); err == nil {
		t.Error("a folder was read")
	}
}

// FuzzReader: whatever the bytes are, the text is valid UTF-8 without other line ends, or an error.
func FuzzReader(f *testing.F) {
	for _, s := range []string{"José\r\n", "Jos\xe9\r", "\xff\xfeA\x00", "\xef\xbb\xbfA", "\x00A", "\xc3"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		text, err := io.ReadAll(NewReader(strings.NewReader(s)))
		if strings.ToValidUTF8(string(text), "") != string(text) || strings.Contains(string(text), "\r") {
			t.Errorf("%q became %q", s, text)
		}
		slow, slowErr := io.ReadAll(NewReader(iotest.OneByteReader(strings.NewReader(s))))
		if string(slow) != string(text) || (slowErr == nil) != (err == nil) {
			t.Errorf("%q: %q, %v at once; %q, %v byte by byte", s, text, err, slow, slowErr)
		}
	})
}

func BenchmarkReader(b *testing.B) {
	rows := strings.Repeat("1490979533000,abcdefghijklmnop==,999,999,15\n", 1<<16)
	b.SetBytes(int64(len(rows)))
	for b.Loop() {
		if _, err := io.Copy(io.Discard, struct{ io.Reader }{NewReader(strings.NewReader(rows))}); err != nil {
			b.Fatal(err)
		}
	}
}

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
