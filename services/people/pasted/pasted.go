// Package pasted reads the lists that people copy from documents, chats and spreadsheets. It removes numbers, bullets
// and quotes, and splits rows into cells. Lists of guests and lists of blocked words both use it. Begin with Lines.
package pasted

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/placed-board/placed/internal/textfile"
)

// Line is a line that is not blank.
type Line struct {
	Number int    // counted from 1, with the blank lines
	Marker string // the number or bullet that stood before Text, with its spaces
	Text   string // it keeps the tabs at its ends, so that a table keeps its columns
}

const (
	// ambiguousMarker matches "1.", "(1)", "a)", "-" and "[x]". A name may begin like that, so a space must follow.
	ambiguousMarker = `(?:\(?\p{Nd}{1,5}[.)]|[a-z]\)|[-*+–—]|\[[ xX]\])`
	// clearMarker matches East Asian numbering such as "１．", and bullets. The last two are Word's bullets.
	clearMarker = `(?:[(（]?\p{Nd}{1,5}[．）、]|[•◦▪‣⁃·・☐\x{f0b7}\x{f0a7}])`
)

var (
	// lineBreaks turns the line breaks of all systems and of word processors into "\n".
	lineBreaks = strings.NewReplacer(
		"\r\n", "\n", "\r", "\n", "\v", "\n", "\f", "\n", "\u0085", "\n", "\u2028", "\n", "\u2029", "\n",
	)
	// marker matches a number or a bullet, and the spaces after it. Its only group is a tab in place of those spaces.
	marker = regexp.MustCompile(`^(?:` + ambiguousMarker + `(?:\p{Zs}+|(\t))|` + clearMarker + `\p{Zs}*)`)
	// tightNumber matches a number that has no space after it, as in "1.Ann".
	tightNumber = regexp.MustCompile(`^(\d{1,5}[.)])\pL\p{Ll}`)
	// decoration matches the lines that have no content: Markdown's fences and table rules, an array's brackets,
	// and Excel's "sep=;".
	decoration = regexp.MustCompile("^(```\\w*|\\|[-:| ]*-[-:| ]*\\||\\[|\\]|sep=.?)$")
)

// Lines returns the lines of a text that are not blank. It also reads a JSON array of strings, and a table in Markdown.
// It returns an error as soon as it has found more than limit lines.
func Lines(text string, limit int) ([]Line, error) {
	text = strings.TrimPrefix(text, "\ufeff")
	var array []string
	if json.Unmarshal([]byte(text), &array) == nil && len(array) > 0 {
		text = strings.Join(array, "\n")
	}
	var lines []Line
	number := 0
	for line := range strings.SplitSeq(lineBreaks.Replace(text), "\n") {
		number++
		content := textfile.TrimBlank(line)
		if content == "" || decoration.MatchString(content) {
			continue
		}
		if len(lines) == limit {
			return nil, fmt.Errorf("the list has more than %d lines: shorten it", limit)
		}
		before, after, _ := strings.Cut(line, content)
		mark, rest := CutMarker(tabsIn(before) + withoutFrame(content) + tabsIn(after))
		lines = append(lines, Line{Number: number, Marker: mark, Text: rest})
	}
	return lines, nil
}

func tabsIn(text string) string { return strings.Repeat("\t", strings.Count(text, "\t")) }

// withoutFrame turns the bars of a row in Markdown into tabs, and removes the brackets around quoted items.
func withoutFrame(line string) string {
	if len(line) > 2 && strings.HasPrefix(line, "|") && strings.HasSuffix(line, "|") {
		return strings.ReplaceAll(line[1:len(line)-1], "|", "\t")
	}
	if strings.HasPrefix(line, `["`) || strings.HasPrefix(line, "['") || strings.HasPrefix(line, `[ "`) {
		line = line[1:]
	}
	if strings.HasSuffix(line, `"]`) || strings.HasSuffix(line, "']") || strings.HasSuffix(line, `" ]`) {
		line = line[:len(line)-1]
	}
	return line
}

// CutMarker splits a text into the number or bullet at its start, and the rest. A tab after the marker is in the rest.
func CutMarker(text string) (mark, rest string) {
	if match := marker.FindStringSubmatch(text); match != nil {
		whole, tab := match[0], match[1]
		mark = strings.TrimSuffix(whole, tab)
	} else if match := tightNumber.FindStringSubmatch(text); match != nil {
		mark = match[1]
	}
	return mark, text[len(mark):]
}

// closingQuotes has the marks that may close each opening quotation mark.
var closingQuotes = map[rune]string{
	'"': `"`, '\'': "'", '`': "`", '“': "”“", '”': "”", '„': "“”", '‘': "’", '‚': "‘’", '«': "»", '»': "«",
	'「': "」", '『': "』",
}

// Unquote removes the blanks around a text, and one pair of quotes if they enclose all of it.
func Unquote(text string) string {
	text = textfile.TrimBlank(text)
	opening, start := utf8.DecodeRuneInString(text)
	closing, size := utf8.DecodeLastRuneInString(text[start:])
	if size == 0 || !strings.ContainsRune(closingQuotes[opening], closing) {
		return text
	}
	inner := text[start : len(text)-size]
	isApostrophe := closing == '\'' || closing == '’'
	const escapedQuote = `""`                                                                 // as in CSV
	hasTwoPairs := strings.ContainsRune(strings.ReplaceAll(inner, escapedQuote, ""), closing) // "Ann" and "Bob"
	if hasTwoPairs && !isApostrophe {
		return text
	}
	return textfile.TrimBlank(strings.ReplaceAll(inner, escapedQuote, `"`))
}
