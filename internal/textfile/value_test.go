package textfile

import "testing"

// A key that keeps its line end or its quotes is refused by the service, and nobody sees why.
func TestTrimValue(t *testing.T) {
	for typed, want := range map[string]string{
		"":                      "",
		"key\r\n":               "key",
		"\ufeffkey":             "key",
		"\u00a0key\u200b ":      "key",
		"\ufeff\" key \" \r\n":  "key",
		"'two words'":           "two words",
		"“key”":                 "key",
		`"`:                     `"`,
		`"key'`:                 `"key'`,
		`a "quoted" word`:       `a "quoted" word`,
		"wJal/K7MD+bPx==\n\n\t": "wJal/K7MD+bPx==",
	} {
		if got := TrimValue(typed); got != want {
			t.Errorf("TrimValue(%q) = %q, want %q", typed, got, want)
		}
	}
}
