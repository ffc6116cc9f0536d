package cmdline

import (
	"regexp"
	"strings"
)

// This file reads an EnvironmentFile as systemd does. systemd.exec(5) describes the form.

// The parts of a value. Any number of quoted parts may come first. A quote after other text is an ordinary character.
const (
	singleQuoted = `'([^']*)'?`
	doubleQuoted = `"((?:[^"\\]|\\(?s:.))*)"?`
	unquoted     = `((?:[^\\\r\n]|\\(?s:.))*)`
)

var (
	// assignmentStart matches a line up to its "=". It does not match a comment.
	assignmentStart = regexp.MustCompile(`^[ \t]*([^#; \t\r\n=][^=\r\n]*)=`)
	valuePart       = regexp.MustCompile(`^[ \t]*(?:` + singleQuoted + `|` + doubleQuoted + `|` + unquoted + `)`)
	// In both of these, the group is the character that stays.
	doubleQuotedEscape = regexp.MustCompile("\\\\(?:\n|([\"\\\\`$]))")
	unquotedEscape     = regexp.MustCompile(`\\(?:[\r\n]|(.))|[ \t]+$`)
)

// parseEnvironmentFile returns the variables of a file. It skips comments and lines without "=".
func parseEnvironmentFile(text string) map[string]string {
	variables := map[string]string{}
	for text != "" {
		start := assignmentStart.FindStringSubmatch(text)
		if start != nil {
			name := strings.TrimRight(start[1], " \t")
			variables[name], text = cutValue(text[len(start[0]):])
		}
		end := strings.IndexAny(text, "\r\n")
		if end < 0 {
			break
		}
		text = text[end+1:]
	}
	return variables
}

// cutValue returns the value at the start of text, and the text from the end of its last line.
func cutValue(text string) (value, rest string) {
	for {
		part := valuePart.FindStringSubmatch(text) // always matches, because the unquoted part may be empty
		if part[0] == "" {
			return value, text
		}
		value += part[1] // at most one of the three parts has text
		value += doubleQuotedEscape.ReplaceAllString(part[2], "$1")
		value += unquotedEscape.ReplaceAllString(part[3], "$1")
		text = text[len(part[0]):]
	}
}
