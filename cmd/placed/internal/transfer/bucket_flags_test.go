package transfer

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
)

// The same passphrase, as different editors save it.
const (
	typedPassphrase     = "Grüße vom Pixelclub"
	windowsPassphrase   = "Gr\xfc\xdfe vom Pixelclub"
	combiningPassphrase = "Gru\u0308ße vom Pixelclub"
)

// littleEndian returns text of Windows-1252 in UTF-16.
func littleEndian(text string) string {
	var wide []byte
	for _, b := range []byte(text) {
		wide = append(wide, b, 0)
	}
	return string(wide)
}

func savePassphrase(t *testing.T, content string) *BucketFlags {
	t.Helper()
	path := filepath.Join(t.TempDir(), "passphrase")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return &BucketFlags{BackupPassphraseFile: path}
}

// After the server is lost, somebody types the passphrase again in another editor.
func TestPassphraseAsPeopleSaveIt(t *testing.T) {
	for content, want := range map[string]string{
		typedPassphrase + "\n":                                  typedPassphrase,
		"\ufeff " + typedPassphrase + "\u200b \r\n\r\n":         typedPassphrase,
		windowsPassphrase + "\r\n":                              typedPassphrase,
		combiningPassphrase + "\n":                              typedPassphrase,
		"\xff\xfe" + littleEndian(windowsPassphrase+"\r\n"):     typedPassphrase,
		littleEndian(windowsPassphrase + "\r\n"):                typedPassphrase,
		"\xff\xfe\x3f\x04\x30\x04\x40\x04" + littleEndian("\n"): "пар",
		`"quotes  stay"`:                                        `"quotes  stay"`,
		"\x81\x8d\xff random bytes\n":                           "\x81\x8d\xff random bytes",
		"Grüße vom\u00a0Pixelclub":                              typedPassphrase,
		" \r\n":                                                 "",
		"two\nlines":                                            "",
	} {
		got, _, err := savePassphrase(t, content).readPassphrase()
		if got != want || (err != nil) != (want == "") {
			t.Errorf("%q gives %q, %v; want %q", content, got, err, want)
		}
	}
}

// A file that gave other bytes would lock its backup. Release 0.7.0 read these files like this, mistakes included.
func TestPassphraseKeepsItsBytes(t *testing.T) {
	for content, want := range map[string]string{
		"Ji\xf8\xed":               "Jiøí", // Jiří in Windows-1250
		"Ay\xfee":                  "Ayþe", // Ayşe in Windows-1254
		"\xe9 \xc4\x8c":            "é ÄŒ",
		"\x00k\x00\xe9":            "ké",
		"\xc0\xed\xed\xe0":         "\xc0\xed\xed\xe0", // Анна in Windows-1251
		"Jos\x8e":                  "Jos\x8e",          // José on an old Mac
		"é and \xe9":               "é and \xe9",
		"\xe9 and é":               "\xe9 and é",
		"\xe9\xe9\x00":             "\xe9\xe9\x00",
		"k\x00\x00\x00":            "k\x00\x00\x00",
		"\xfe\xff\x04\x3f\x04\x30": "па",
	} {
		got, _, err := savePassphrase(t, content).readPassphrase()
		if got != want || err != nil {
			t.Errorf("%q gives %q, %v; want %q", content, got, err, want)
		}
	}
}

// The folder is a whole backup that release 0.7.0 has made, with a passphrase file in Windows-1252.
func TestCopyOfRelease070Opens(t *testing.T) {
	folder := filepath.Join("testdata", "release-0.7.0", "windows-1252")
	const format = "bcebfe311eec8865/6b3c20d3c92a788f/20270104T224435.988Z-FORMAT-25-18f7b25a0cdfb4ea.file"
	for name, content := range map[string]string{
		"the same file": string(testfile.Read(t, folder+".txt")),
		"typed again":   "Grüße vom Pixelclub – 5 €\n",
	} {
		t.Run(name, func(t *testing.T) { wantFormatFile(t, content, folder, format) })
	}
}

// wantFormatFile checks that a passphrase file with this content decrypts the object of the file FORMAT.
func wantFormatFile(t *testing.T, content, folder, object string) {
	t.Helper()
	b, err := savePassphrase(t, content).OpenBucket(folder)
	if err != nil {
		t.Fatal(err)
	}
	body, err := b.Get(t.Context(), object)
	if err != nil {
		t.Fatal(err)
	}
	defer body.Close()
	if text, err := io.ReadAll(body); err != nil || !strings.Contains(string(text), "format") {
		t.Errorf("got %q, %v", text, err)
	}
}

// Each folder has the key and the object of the file FORMAT from a backup that release 0.4.0 has made.
func TestCopiesOfRelease040Open(t *testing.T) {
	for folder, content := range map[string]string{
		"windows-1252":    typedPassphrase,
		"combining":       typedPassphrase,
		"utf-16-unmarked": littleEndian(windowsPassphrase),
	} {
		t.Run(folder, func(t *testing.T) {
			wantFormatFile(t, content, filepath.Join("testdata", "release-0.4.0", folder), "object")
		})
	}
}

// A copy under a misread name is not found after the server is lost.
func TestCleanLocation(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
	for typed, want := range map[string]string{
		"~":                           home,
		"~/copy":                      filepath.Join(home, "copy"),
		"\"~/my copy\"\r\n":           filepath.Join(home, "my copy"),
		"\ufeff s3://club/board/\r\n": "s3://club/board/",
		"~board.tar":                  "~board.tar",
		"./~/copy":                    "./~/copy",
		"-":                           "-",
	} {
		if got, err := CleanLocation(typed); err != nil || got != want {
			t.Errorf("CleanLocation(%q) = %q, %v; want %q", typed, got, err, want)
		}
	}
	t.Setenv("HOME", "")
	t.Setenv("USERPROFILE", "")
	if got, err := CleanLocation("~/copy"); err == nil {
		t.Errorf("got %q without a home folder", got)
	}
}
