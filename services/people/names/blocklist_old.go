package names

import (
	"encoding/json"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/placed-board/placed/internal/textfile"
)

// This file reads the lists that releases 0.6.0 and 0.7.0 stored. 0.6.0 kept the numbers, bullets and quotes of a
// paste, and 0.7.0 removed them whenever it read a list. These are the rules of 0.7.0, and they must never change.
// That is why this file does not call package pasted.

var (
	// oldDecoration matches Markdown's fences and table rules, and an array's brackets.
	oldDecoration = regexp.MustCompile("^(```\\w*|\\|[-:| ]*-[-:| ]*\\||\\[|\\])$")
	// oldTableRow matches a row in Markdown.
	oldTableRow = regexp.MustCompile(`^\|(.+)\|$`)
	// oldOpening and oldClosing match the brackets around quoted items.
	oldOpening = regexp.MustCompile(`^\[(["']| ")`)
	oldClosing = regexp.MustCompile(`(["']|" )\]$`)
	// oldMarker matches a number or a bullet. Its groups are what follows the marker, and must stay.
	oldMarker = regexp.MustCompile(`^(?:(?:\(?\p{Nd}{1,5}[.)]|[a-z]\)|[-*+–—]|\[[ xX]\])(?:\p{Zs}+|(\t))` +
		`|(?:[(（]?\p{Nd}{1,5}[．）、]|[•◦▪‣⁃·・☐\x{f0b7}\x{f0a7}])\p{Zs}*|\d{1,5}[.)](\pL\p{Ll}))`)
	// oldQuotes has the marks that may close each opening quotation mark.
	oldQuotes = map[rune]string{
		'"': `"`, '\'': "'", '`': "`", '“': "”“", '”': "”", '„': "“”", '‘': "’", '‚': "‘’", '«': "»", '»': "«",
		'「': "」", '『': "』",
	}
)

// oldWords returns the words of a list in the old form. Some of them may be empty.
func oldWords(stored string) (words []string) {
	stored = strings.TrimPrefix(stored, "\ufeff")
	var array []string
	if json.Unmarshal([]byte(stored), &array) == nil && len(array) > 0 {
		stored = strings.Join(array, "\n")
	}
	endsLine := func(r rune) bool { return strings.ContainsRune("\n\r\v\f\u0085\u2028\u2029", r) }
	endsWord := func(r rune) bool { return strings.ContainsRune(",;，；、", r) || unicode.IsControl(r) }
	for line := range strings.FieldsFuncSeq(stored, endsLine) {
		for word := range strings.FieldsFuncSeq(oldLineText(line), endsWord) {
			word = oldUnquote(withoutOldMarker(strings.TrimSpace(word)))
			words = append(words, oldUnquote(strings.Trim(word, `"“”„«»`)))
		}
	}
	return words
}

// oldLineText returns a line without its frame and its marker.
func oldLineText(line string) string {
	line = textfile.TrimBlank(line)
	if oldDecoration.MatchString(line) {
		return ""
	}
	if row := oldTableRow.FindStringSubmatch(line); row != nil {
		return withoutOldMarker(strings.ReplaceAll(row[1], "|", "\t"))
	}
	line = oldOpening.ReplaceAllString(line, "$1")
	return withoutOldMarker(oldClosing.ReplaceAllString(line, "$1"))
}

func withoutOldMarker(text string) string { return oldMarker.ReplaceAllString(text, "$1$2") }

// oldUnquote removes the blanks around a text, and one pair of quotes if they enclose all of it.
func oldUnquote(text string) string {
	text = textfile.TrimBlank(text)
	opening, start := utf8.DecodeRuneInString(text)
	closing, size := utf8.DecodeLastRuneInString(text[start:])
	if size == 0 || !strings.ContainsRune(oldQuotes[opening], closing) {
		return text
	}
	inner := text[start : len(text)-size]
	isApostrophe := closing == '\'' || closing == '’'
	if !isApostrophe && strings.ContainsRune(inner, closing) {
		return text
	}
	return textfile.TrimBlank(inner)
}
