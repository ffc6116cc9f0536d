package names

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/placed-board/placed/services/people/pasted"
)

// This file reads the words of a Blocklist from a pasted text.

// Limits of a list of blocked words. A list that exceeds one is refused.
const (
	BlockedWordsMax     = 20_000
	BlockedWordCharsMax = 60
	wordLinesMax        = 50_000  // lines, including those with repeated words
	wordCellsMax        = 500_000 // cells, including those in a table's other columns
	leftOutWordsMax     = 1000    // headings, and texts that cannot be words
)

var errTooManyWords = fmt.Errorf("the list has more than %d words: shorten it", BlockedWordsMax)

// Why a part of a list is left out.
const (
	WordIsHeading = "heading"
	WordIsLong    = "long"
	WordIsEmpty   = "not_a_word"
	WordIsSyntax  = "syntax"
)

// syntax matches the patterns and data formats of other filters. Taken literally, such a text would not block the
// words that it stands for. The disguised words "a$$", "sh!t" and "f*ck" do not match.
var syntax = regexp.MustCompile(strings.Join([]string{
	`[\\\[\]{}]`,                // sk[ua]nk, slug\w*, and JSON
	`\pL[?|]|\pL\+([^+]|$)`,     // weasels?, toad|newt, ra+t
	`\(.*\pL|\pL.*\)`,           // weasel(s), rat (mild)
	`^\^\pL|\.[*+]|^/.+/\pL*$`,  // ^rat$, rat.*, /rat/i
	`^%\pL|\pL%$`,               // %rat%
	`[\pL"'] ?[:=] ?[\pL\pN"']`, // rat: 3, "word": "rat"
	`</|(^| )(#|//) `,           // XML, and comments
}, "|"))

// WordList is what a pasted text says.
type WordList struct {
	Words   []string // without repeats
	LeftOut []LeftOutWord
	Table   *pasted.Table // nil if the text is not a table
}

// LeftOutWord is a part of a list that blocks nothing. It is also the error that refuses the list.
type LeftOutWord struct {
	Line   int    `json:"line"`
	Text   string `json:"text"`
	Reason string `json:"reason"`
}

// ParseBlocklist reads a list for a caller that cannot ask the host. It refuses a list that is unclear.
func ParseBlocklist(text string) (*Blocklist, error) {
	list, err := ReadWords(text, nil)
	if err != nil {
		return nil, err
	}
	isSyntax := func(word LeftOutWord) bool { return word.Reason == WordIsSyntax }
	if i := slices.IndexFunc(list.LeftOut, isSyntax); i >= 0 { // its commas may only look like those of a table
		return nil, &list.LeftOut[i]
	}
	if list.Table != nil && slices.Contains(list.Table.Columns, "") {
		const format = "the list is a table, and column %d has no words to block: keep only the words"
		return nil, fmt.Errorf(format, slices.Index(list.Table.Columns, "")+1)
	}
	if len(list.LeftOut) > 0 {
		return nil, &list.LeftOut[0]
	}
	// A list such as "rat toad newt" is probably meant as three words. Two words may well be one phrase.
	isOneUnquotedEntry := len(list.Words) == 1 && !strings.ContainsAny(text, doubleQuotes)
	if isOneUnquotedEntry && len(strings.Fields(list.Words[0])) > 2 {
		const format = "%q may be several words: write each on a line of its own, or put the phrase in quotes"
		return nil, fmt.Errorf(format, list.Words[0])
	}
	return NewBlocklist(list.Words), nil
}

// Error tells the host what to change.
func (w *LeftOutWord) Error() string {
	switch w.Reason {
	case WordIsLong:
		const format = "line %d: %.20q… has more than %d characters: write each word on a line of its own"
		return fmt.Sprintf(format, w.Line, w.Text, BlockedWordCharsMax)
	case WordIsHeading:
		return fmt.Sprintf("line %d: %q looks like headings: remove the line", w.Line, w.Text)
	case WordIsSyntax:
		const format = "line %d: %#q looks like a pattern, a comment or a JSON object, which placed cannot use: " +
			"write only plain words, with a * at an end to block longer forms"
		return fmt.Sprintf(format, w.Line, pasted.Shorten(w.Text))
	}
	return fmt.Sprintf("line %d: %q is not a word: remove it", w.Line, w.Text)
}

// ReadWords reads words that line breaks, commas, semicolons or tabs separate. In a table, it reads the given columns.
// If columns is nil, it leaves out the columns of numbers and ratings.
// It refuses only a list that exceeds one of the limits. If too much is left out, the error is a *LeftOutWord.
func ReadWords(text string, columns []pasted.Column) (*WordList, error) {
	lines, err := pasted.Lines(text, wordLinesMax)
	if err != nil {
		return nil, err
	}
	if countFunc(text, separatesWords) > wordCellsMax {
		return nil, errTooManyWords
	}
	list := &WordList{}
	table := findWordTable(lines)
	if table != nil {
		if columns == nil {
			columns = table.columns
		}
		list.Table = pasted.NewTable(table.rows, columns)
	}
	seen := map[string]bool{}
	for _, line := range lines {
		if table != nil && line.Number <= table.headingLine { // a title may stand above the headings
			list.LeftOut = append(list.LeftOut, LeftOutWord{line.Number, pasted.Shorten(line.Text), WordIsHeading})
			continue
		}
		if table != nil {
			line.Text = chosenCells(line.Text, columns)
		}
		for _, word := range wordsIn(line.Text) {
			lower := strings.ToLower(word)
			if !seen[lower] {
				list.add(word, line.Number)
			}
			seen[lower] = true
			if err := list.checkLimits(); err != nil {
				return nil, err
			}
		}
	}
	return list, nil
}

// add puts a word into Words or LeftOut.
func (l *WordList) add(word string, line int) {
	switch {
	case syntax.MatchString(word):
		l.LeftOut = append(l.LeftOut, LeftOutWord{line, word, WordIsSyntax})
	case utf8.RuneCountInString(word) > BlockedWordCharsMax:
		l.LeftOut = append(l.LeftOut, LeftOutWord{line, word, WordIsLong})
	case isEmptyWord(word):
		l.LeftOut = append(l.LeftOut, LeftOutWord{line, word, WordIsEmpty})
	default:
		l.Words = append(l.Words, word)
	}
}

// checkLimits fails if the list has too many words, or too much that is left out.
func (l *WordList) checkLimits() error {
	if len(l.Words) > BlockedWordsMax {
		return errTooManyWords
	}
	if len(l.LeftOut) > leftOutWordsMax {
		return &l.LeftOut[0]
	}
	return nil
}

// doubleQuotes are removed from the ends of a word even if they have no partner, as in `"rat, toad"`.
const doubleQuotes = `"“”„«»`

func separatesWords(r rune) bool {
	return strings.ContainsRune(",;，；、", r) || unicode.IsControl(r)
}

// wordsIn splits a line into its words, and removes their numbers, bullets and quotes.
func wordsIn(line string) (words []string) {
	for word := range strings.FieldsFuncSeq(line, separatesWords) {
		_, word = pasted.CutMarker(strings.TrimSpace(word))
		word = strings.Trim(pasted.Unquote(word), doubleQuotes)
		word = pasted.Unquote(word) // a second pair of quotes may stand inside the first
		if word != "" {
			words = append(words, word)
		}
	}
	return words
}

// isEmptyWord reports whether a word has only asterisks, and characters that the comparison with names ignores.
func isEmptyWord(word string) bool {
	return !slices.ContainsFunc(plainChars(word), func(char rune) bool { return char != '*' && !isWordSeparator(char) })
}

func countFunc(text string, matches func(rune) bool) (count int) {
	for _, r := range text {
		if matches(r) {
			count++
		}
	}
	return count
}
