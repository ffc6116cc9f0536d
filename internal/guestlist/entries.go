package guestlist

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/internal/pasted"
)

// Reason says why an entry is left out.
type Reason string

// The reasons. An entry that is left out as a Heading, a Title or Repeated may still have a Name.
const (
	Heading  Reason = "heading"  // the headings, a row above them, or a row of sums
	Title    Reason = "title"    // a line such as "Class 7b" among the names
	Repeated Reason = "repeated" // an earlier row has the same person
	Empty    Reason = "empty"    // the row has nothing in the chosen columns
	Address  Reason = "address"  // a mail address without a name
	Row      Reason = "row"      // several cells, or a name with a date or a phone number
	Invalid  Reason = "invalid"  // the name is not allowed, or is damaged
)

// What the host must change.
var (
	errAddress     = errors.New("everybody can see the names, so write a name in place of the mail address")
	errRow         = errors.New("this is more than a name: remove the rest")
	errLostLetters = errors.New("letters were lost when the file was saved: write them again, and save it as UTF-8")
	errOpenQuote   = errors.New("the quote is not closed: write each name on one line")
)

// Entry is a guest, or a part of the list that is left out.
type Entry struct {
	Line    int
	Marker  string     // the number or bullet before a name in a plain list
	Text    string     // what the list says
	Name    board.Name // "" if Text cannot be a name
	LeftOut Reason     // "" for a guest
	fault   error      // what the host must change, for Address, Row and Invalid
}

// Entries returns at least one entry for each row. The entries of the leftmost name source come first.
// It returns none if no column is chosen, and an error if the list has more names than the limit of Read.
// A plain list ignores the choice of columns.
func (l *List) Entries(columns []pasted.Column) ([]Entry, error) {
	if !l.isTable {
		columns = l.columns
	}
	sources := nameSources(columns)
	if len(sources) == 0 {
		return nil, nil
	}
	if l.countNames(sources) > l.namesMax {
		return nil, fmt.Errorf("the list has more than %d names: shorten it", l.namesMax)
	}

	bySource := make([][]Entry, len(sources))
	repeats := repeatFinder{seen: map[person]bool{}}
	for i, r := range l.rows {
		if i > l.headingRow && l.hasHeadingsAt(i) {
			repeats.isInOtherTable = !slices.Equal(r.cells, l.rows[l.headingRow].cells)
		}
		if reason := l.reasonForRow(i, sources); reason != "" {
			bySource[0] = append(bySource[0], l.leftOutRow(r, reason))
			continue
		}
		mailAddress := addressIn(strings.Join(r.cells, " "))
		for s, source := range sources {
			text := r.textIn(source)
			if text == "" {
				continue
			}
			entry := l.entryOf(r, text)
			if i == 0 && entry.LeftOut == "" && titleOrName.MatchString(text) {
				entry.LeftOut = Title
			}
			isRepeat := repeats.add(person{name: entry.Name, mailAddress: mailAddress})
			if entry.LeftOut == "" && isRepeat {
				entry.LeftOut = Repeated
			}
			bySource[s] = append(bySource[s], entry)
		}
	}
	return slices.Concat(bySource...), nil
}

// countNames returns how many texts the sources have in all rows, including those that will be left out.
func (l *List) countNames(sources []nameSource) int {
	count := 0
	for _, r := range l.rows {
		for _, source := range sources {
			if r.textIn(source) != "" {
				count++
			}
		}
	}
	return count
}

// textIn joins the row's cells in the columns of a source.
func (r row) textIn(source nameSource) string {
	var cells []string
	for _, column := range source {
		cells = append(cells, r.cell(column))
	}
	return strings.TrimSpace(strings.Join(cells, " "))
}

// person is what tells the guests of a list apart.
type person struct {
	name        board.Name
	mailAddress string // "" if the row has none
}

// repeatFinder finds the rows that list a guest again.
type repeatFinder struct {
	seen map[person]bool
	// isInOtherTable is set below a row with other headings than the first table's.
	// A meeting's attendance report, for example, lists everybody again in its second table.
	isInOtherTable bool
}

// add notes a person, and reports whether an earlier row had the same guest.
// Two guests may share a name, so within one table the name alone does not make a repeat.
func (f *repeatFinder) add(p person) (isRepeat bool) {
	wasSeen := f.seen[p]
	f.seen[p] = true
	return wasSeen && (p.mailAddress != "" || f.isInOtherTable)
}

// hasHeadingsAt reports whether row i of a table has headings with the same name sources as the table's own headings.
// Such a row repeats the headings, or begins another table.
func (l *List) hasHeadingsAt(i int) bool {
	if !l.isTable || !l.HasHeading() {
		return false
	}
	if i >= len(l.rows) || len(l.rows[i].cells) < 2 {
		return false
	}
	columns := nameColumns(l.rows[i].cells)
	return columns != nil && slices.EqualFunc(nameSources(columns), nameSources(l.columns), slices.Equal)
}

// hasTableTitleAt reports whether row i is the title of another table: one cell, between a blank line and headings.
func (l *List) hasTableTitleAt(i int) bool {
	if len(l.rows[i].cells) != 1 || !l.hasHeadingsAt(i+1) {
		return false
	}
	followsBlankLine := l.rows[i].line > l.rows[i-1].line+1
	return followsBlankLine
}

// reasonForRow returns why all of row i is left out, or "".
func (l *List) reasonForRow(i int, sources []nameSource) Reason {
	if i <= l.headingRow {
		return Heading
	}
	if !l.isTable {
		return ""
	}
	r := l.rows[i]
	isSummary := summaryRow.MatchString(strings.Join(nonEmpty(r.cells), " "))
	if isSummary || l.hasHeadingsAt(i) || l.hasTableTitleAt(i) {
		return Heading
	}
	hasName := slices.ContainsFunc(sources, func(source nameSource) bool { return r.textIn(source) != "" })
	if !hasName {
		return Empty
	}
	return ""
}

// leftOutRow returns the entry for a row that is left out as a whole.
// The entry has a Name only for a line above a plain list's heading, because that line may be a guest after all.
func (l *List) leftOutRow(r row, reason Reason) Entry {
	entry := Entry{Line: r.line, Text: strings.Join(nonEmpty(r.cells), " · "), LeftOut: reason}
	if !l.isTable && !isHeadingRow(r.cells) {
		entry.Name = l.entryOf(r, r.cells[0]).Name
	}
	return entry
}

// entryOf returns the entry for a text that should be a name: an item, or the cells of one name source.
func (l *List) entryOf(r row, text string) Entry {
	entry := Entry{Line: r.line, Marker: r.marker, Text: text}
	name := withoutAddresses(normaliseText(text))
	// Below a heading such as "Name", the text is known to be one cell, and is unlikely to be a title.
	isBelowHeading := l.isTable && l.HasHeading()
	entry.LeftOut, entry.fault = findFault(name, isBelowHeading)
	if entry.fault != nil {
		return entry
	}

	var err error
	entry.Name, err = names.Choose(strings.Join(strings.Fields(name), " "))
	mayBeTitle := !isBelowHeading || len(r.cells) == 1
	switch {
	case mayBeTitle && isTitle(name):
		entry.LeftOut = Title
	case err != nil:
		entry.LeftOut, entry.fault = Invalid, err
	}
	return entry
}

// findFault returns why a text cannot be a name, and what the host must change. The text has no mail addresses left.
func findFault(name string, isOneCell bool) (Reason, error) {
	switch {
	case name == "":
		return Address, errAddress
	case dateOrPhone.MatchString(name):
		return Row, errRow
	case !isOneCell && cellBoundary.MatchString(name):
		return Row, errRow
	case strings.ContainsRune(name, unicode.ReplacementChar):
		return Invalid, errLostLetters
	case strings.HasPrefix(name, `"`) && strings.Count(name, `"`) == 1:
		return Invalid, errOpenQuote
	}
	return "", nil
}

// normaliseText removes invisible characters, and turns each run of spaces into one plain space.
// Otherwise they could hide an address or a date. Tabs stay, because they separate cells.
func normaliseText(text string) string {
	isSpace := func(r rune) bool { return r != '\t' && unicode.IsSpace(r) }
	return strings.Join(strings.FieldsFunc(names.Visible(text), isSpace), " ")
}
