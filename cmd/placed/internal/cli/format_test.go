package cli

import "testing"

func TestShellQuote(t *testing.T) {
	for path, want := range map[string]string{"a/b-1.csv": "a/b-1.csv", "my file": "'my file'", "it's": `'it'\''s'`} {
		if got := ShellQuote(path); got != want {
			t.Errorf("%s: got %s, want %s", path, got, want)
		}
	}
}
