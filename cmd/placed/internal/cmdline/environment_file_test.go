package cmdline

import (
	"maps"
	"testing"
)

// Root's commands must use the same keys and passphrase as the service, or a restore fails while the backup works.
func TestEnvironmentFileAsSystemdReadsIt(t *testing.T) {
	for text, want := range map[string]string{
		"A=x":                             "x",
		"A=":                              "",
		"\t A \t=  two words \t":          "two words",
		"A=old\nA=x":                      "x",
		"A=x\r":                           "x",
		"A=x\n#A=no\n ; A=no\nA\n\n":      "x",
		"# it's a comment\nA=x # is kept": "x # is kept",
		"A=a=b==":                         "a=b==",
		"A = ' x\\ \"y\" ' ":              ` x\ "y" `,
		"A=\"\\\" \\\\ \\$ \\n\"":         `" \ $ \n`,
		"A=\"one\nC=two\"":                "one\nC=two",
		"A=\"one\\\ntwo\"":                "onetwo",
		"A=one\\\n two":                   "one two",
		`A=a\\b\c\ `:                      `a\bc `,
		`A="a" 'b'c"d"`:                   `abc"d"`,
		"A=it's":                          "it's",
	} {
		got := parseEnvironmentFile("Z=first\n" + text + "\nB=last")
		if !maps.Equal(got, map[string]string{"Z": "first", "A": want, "B": "last"}) {
			t.Errorf("%q gives %q, want A=%q", text, got, want)
		}
	}
	for _, unfinished := range []string{`A="x`, "A='x", `A=x\`} {
		if got := parseEnvironmentFile(unfinished)["A"]; got != "x" {
			t.Errorf("%q gives %q, want x", unfinished, got)
		}
	}
}
