package guestlist

import (
	"errors"
	"regexp"
	"strings"
)

// Reason says why an entry is left out.
type Reason string

// The reasons. The HTTP API shows their values.
const (
	Heading  Reason = "heading"  // the first row has the headings
	Title    Reason = "title"    // it may be a title, another heading, or a row of sums
	Repeated Reason = "repeated" // an earlier row may have the same person
	Empty    Reason = "empty"    // the row has nothing in the chosen columns
	Address  Reason = "address"  // it may be a mail address
	Extra    Reason = "row"      // it may be more than a name: it has a date, a number, or cells without a heading
	Invalid  Reason = "invalid"  // the name is not allowed, or is damaged
)

// What the host must change.
var (
	errTitle    = errors.New("it looks like a title or a sum: keep only the names, and a heading in line 1")
	errRepeated = errors.New("an earlier line has this name: remove the line, or add an initial")
	errEmpty    = errors.New("the column of names is empty here: write a name, or remove the line")
	errAddress  = errors.New("other players would see this mail address: write a name in its place")
	errNumber   = errors.New("other players would see this date or number: keep only the name")
)

// ErrWideRow is the Fault of a row that has more cells than the headings. Its Name may be only a part of the name.
var ErrWideRow = errors.New("the line has more columns than the headings: put a name with a comma in double quotes")

// A match of these patterns only makes the host look at a name, so they may match too much.
// \pL is a letter of any script, \p{Nd} a digit, and \pN any numeral. \P is the opposite of \p.
var (
	dateOrNumber = anyOf(
		`(\p{Nd}.*){4}`,              // four digits, as in a year or a phone number
		numberAsWord+`[^\pL\pN]+\pL`, // a word follows: 4th March, 12 High Street
		numberAsWord+`\PN+\pN`,       // another number follows: 4/3, 4Mar15
		`^\PL*\p{Nd}\PL*$`,           // a digit, and no letter
	)
	titleOrSum = anyOf(
		`:( |$)`, // "My guests:", "Subject: Art"
		`^(guests|players|pupils|students|participants|attendees)$`,
		`^((grand )?totals?|sum|summe|gesamt|razem|date|points|class average)$`, // rows that spreadsheets add
		`^(#|//) `,          // a comment
		`^[[:punct:]]{3,}$`, // a dividing line, such as "-----"
	)
	// otherHeading matches what is probably a heading in the first line, and a name in any other line.
	otherHeading = anyOf(
		`\b(user|nick|first|last|sur|fore|vor|nach)?name[ns]?\b`,
		`^(guest|player|pupil|student|participant|attendee|member|user|e ?mail( address)?)s?$`,
		`^(gast|gäste|teilnehmer|schüler|nombres?|apellidos?|(pré)?noms?|invités|imię|(imię i )?nazwisko)$`,
	)
)

// numberAsWord matches a word that begins with a number, such as "12" or "4th", but not "R2D2".
const numberAsWord = `(^|[^\pL\pN])\pN+\pL*`

// anyOf returns a regular expression that matches any of the patterns, in upper or lower case.
func anyOf(patterns ...string) *regexp.Regexp {
	return regexp.MustCompile("(?i)" + strings.Join(patterns, "|"))
}

// doubtAbout returns why the host must confirm a name in row i, and what the host can change instead.
// The reason is "" if the name raises no doubt.
func (l *List) doubtAbout(i int, name string) (reason Reason, advice error) {
	cells := l.rows[i].Cells
	switch {
	case l.isWiderThanHeadings(cells):
		return Extra, ErrWideRow
	case strings.ContainsAny(name, "@＠"):
		return Address, errAddress
	case dateOrNumber.MatchString(name):
		return Extra, errNumber
	case titleOrSum.MatchString(name):
		return Title, errTitle
	case headingColumns(cells) != nil: // headings below the first row, as when two tables were pasted
		return Title, errTitle
	case i == 0 && otherHeading.MatchString(normaliseHeading(name)):
		return Title, errTitle
	}
	return "", nil
}

// isWiderThanHeadings reports whether the list has headings, and a row has text to the right of them.
func (l *List) isWiderThanHeadings(cells []string) bool {
	width := len(l.rows[0].Cells)
	return l.headings != nil && len(cells) > width && strings.Join(cells[width:], "") != ""
}
