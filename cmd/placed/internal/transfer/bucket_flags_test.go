package transfer

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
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

// Each folder has the key and the object of the file FORMAT from a backup that release 0.4.0 has made.
func TestCopiesOfRelease040Open(t *testing.T) {
	for folder, content := range map[string]string{
		"windows-1252":    typedPassphrase,
		"combining":       typedPassphrase,
		"utf-16-unmarked": littleEndian(windowsPassphrase),
	} {
		t.Run(folder, func(t *testing.T) {
			b, err := savePassphrase(t, content).OpenBucket(filepath.Join("testdata", "release-0.4.0", folder))
			if err != nil {
				t.Fatal(err)
			}
			body, err := b.Get(t.Context(), "object")
			if err != nil {
				t.Fatal(err)
			}
			defer body.Close()
			if text, err := io.ReadAll(body); err != nil || !strings.Contains(string(text), "format") {
				t.Errorf("got %q, %v", text, err)
			}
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
