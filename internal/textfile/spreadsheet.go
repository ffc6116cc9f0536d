package textfile

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

// Guests choose their names, so a name must never run as a spreadsheet formula.
// A leading apostrophe marks a cell as text. Some spreadsheets split at semicolons, so text after a separator is escaped too.
var (
	formula     = regexp.MustCompile(`(^|[;,\t])('*[=+\-@\t\r＝＋－＠])`)
	safeFormula = regexp.MustCompile(`(^|[;,\t])'('*[=+\-@\t\r＝＋－＠])`)
)

// EscapeCell escapes text that a spreadsheet would run as a formula.
func EscapeCell(text string) string {
	// An export asks for millions of cells, and few of them can match.
	first, _ := utf8.DecodeRuneInString(text)
	if !strings.ContainsRune("'=+-@\r＝＋－＠", first) && !strings.ContainsAny(text, ";,\t") {
		return text
	}
	return formula.ReplaceAllString(text, "${1}'${2}")
}

// UnescapeCell reverses EscapeCell.
func UnescapeCell(cell string) string {
	if !strings.Contains(cell, "'") { // an import asks for millions of cells
		return cell
	}
	return safeFormula.ReplaceAllString(cell, "${1}${2}")
}
