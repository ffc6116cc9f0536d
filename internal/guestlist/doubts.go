package guestlist

import (
	"errors"
	"regexp"
	"strings"
)

// Reason says why an entry is left out.
type Reason string

// The reasons.
const (
	Heading  Reason = "heading"  // the first row has the headings
	Title    Reason = "title"    // it may be a title, another heading, or a row of sums
	Repeated Reason = "repeated" // an earlier row may have the same person
	Empty    Reason = "empty"    // the row has nothing in the chosen columns
	Address  Reason = "address"  // it may be a mail address
	Row      Reason = "row"      // it may have a date or a number, or its row has more cells than the headings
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
var (
	number = anyOf(
		`(\p{Nd}.*){4}`, // four digits, as in a year or a phone number
		`(^|[^\pL\pN])\pN+\pL*([^\pL\pN]+\pL|\PN+\pN)`, // a number with more after it: 4th March, 4/3, 12 High Street
		`^\PL*\p{Nd}\PL*$`, // no letter
	)
	title = anyOf(
		`:( |$)`, // "My guests:", "Subject: Art"
		`^(guests|players|pupils|students|participants|attendees)$`,
		`^((grand )?totals?|sum|summe|gesamt|razem|date|points|class average)$`, // rows that spreadsheets add
		`^(#|//) |^[[:punct:]]{3,}$`,                                            // a comment or a rule
	)
	// otherHeading matches what is probably a heading in the first line, and a name in any other line.
	otherHeading = anyOf(
		`\b(user|nick|first|last|sur|fore|vor|nach)?name[ns]?\b`,
		`^(guest|player|pupil|student|participant|attendee|member|user|e ?mail( address)?)s?$`,
		`^(gast|gäste|teilnehmer|schüler|nombres?|apellidos?|(pré)?noms?|invités|imię|(imię i )?nazwisko)$`,
	)
)

// anyOf returns a regular expression that matches any of the patterns, in upper or lower case.
func anyOf(patterns ...string) *regexp.Regexp {
	return regexp.MustCompile("(?i)" + strings.Join(patterns, "|"))
}

// doubtAbout returns why the host must confirm a name in row i, and what to change otherwise. Or it returns "", nil.
func (l *List) doubtAbout(i int, name string) (Reason, error) {
	cells := l.rows[i].Cells
	beyondHeadings := cells[min(len(cells), len(l.rows[0].Cells)):]
	switch {
	case l.headings != nil && strings.Join(beyondHeadings, "") != "":
		return Row, ErrWideRow
	case strings.ContainsAny(name, "@＠"):
		return Address, errAddress
	case number.MatchString(name):
		return Row, errNumber
	case title.MatchString(name), headingColumns(cells) != nil:
		return Title, errTitle
	case i == 0 && otherHeading.MatchString(normaliseHeading(name)):
		return Title, errTitle
	}
	return "", nil
}
