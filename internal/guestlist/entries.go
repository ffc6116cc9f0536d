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
	Row      Reason = "row"      // several cells, or a name with a date
	Invalid  Reason = "invalid"  // nobody may have this name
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

// Entries returns at least one entry for each row, column by column. It returns none if no column is chosen, and an
// error if there are more names than the list may have lines.
func (l *List) Entries(columns []pasted.Column) ([]Entry, error) {
	if !l.isTable {
		columns = l.columns
	}
	groups := groupsOf(columns)
	count := 0
	for _, r := range l.rows {
		for _, group := range groups {
			if r.textIn(group) != "" {
				count++
			}
		}
	}
	if count > l.limit {
		return nil, fmt.Errorf("the list has more than %d names: shorten it", l.limit)
	}
	if len(groups) == 0 {
		return nil, nil
	}
	byGroup := make([][]Entry, len(groups))
	seen := map[[2]string]bool{} // by name and address
	inOtherTable := false
	for i, r := range l.rows {
		if reason := l.reasonForRow(i, groups); reason != "" {
			byGroup[0] = append(byGroup[0], l.leftOutRow(r, reason))
			if i > l.heading && l.isHeadingAt(i) {
				inOtherTable = !slices.Equal(r.cells, l.rows[l.heading].cells)
			}
			continue
		}
		mail := addressIn(strings.Join(r.cells, " "))
		for g, group := range groups {
			if r.textIn(group) == "" {
				continue
			}
			entry := l.entryOf(r, r.textIn(group))
			if i == 0 && entry.LeftOut == "" && vagueHeading.MatchString(entry.Text) {
				entry.LeftOut = Title
			}
			// Two guests may share a name, but not an address too. An attendance report lists everybody twice.
			person := [2]string{string(entry.Name), mail}
			if entry.LeftOut == "" && seen[person] && (mail != "" || inOtherTable) {
				entry.LeftOut = Repeated
			}
			seen[person] = true
			byGroup[g] = append(byGroup[g], entry)
		}
	}
	return slices.Concat(byGroup...), nil
}

// textIn joins the cells of some columns.
func (r row) textIn(columns []int) string {
	var cells []string
	for _, column := range columns {
		cells = append(cells, r.cell(column))
	}
	return strings.TrimSpace(strings.Join(cells, " "))
}

// isHeadingAt reports whether a table's row has headings. They may be repeated, or begin another table.
func (l *List) isHeadingAt(i int) bool {
	if !l.isTable || !l.HasHeading() || i >= len(l.rows) || len(l.rows[i].cells) < 2 {
		return false
	}
	columns := nameColumns(l.rows[i].cells)
	return columns != nil && slices.EqualFunc(groupsOf(columns), groupsOf(l.columns), slices.Equal)
}

// reasonForRow returns why a whole row is left out, or "".
func (l *List) reasonForRow(i int, groups [][]int) Reason {
	r := l.rows[i]
	switch {
	case i <= l.heading:
		return Heading
	case !l.isTable:
		return ""
	case l.isHeadingAt(i), summaryRow.MatchString(strings.Join(filled(r.cells), " ")):
		return Heading
	case len(r.cells) == 1 && l.isHeadingAt(i+1) && r.line > l.rows[i-1].line+1: // the title of the next table
		return Heading
	case !slices.ContainsFunc(groups, func(group []int) bool { return r.textIn(group) != "" }):
		return Empty
	}
	return ""
}

// leftOutRow offers a name only for a line above a plain list's heading, because that may be a guest after all.
func (l *List) leftOutRow(r row, reason Reason) Entry {
	entry := Entry{Line: r.line, Text: strings.Join(filled(r.cells), " · "), LeftOut: reason}
	if !l.isTable && !isHeadingRow(r.cells) {
		entry.Name = l.entryOf(r, r.cells[0]).Name
	}
	return entry
}

// entryOf makes a name of an item, or of the chosen cells of a row.
func (l *List) entryOf(r row, text string) Entry {
	entry := Entry{Line: r.line, Marker: r.marker, Text: text}
	refuse := func(reason Reason, fault error) Entry {
		entry.LeftOut, entry.fault = reason, fault
		return entry
	}
	// Invisible characters and other spaces must not hide an address or a date.
	name := withoutAddresses(strings.Join(strings.FieldsFunc(names.Visible(text), isSpace), " "))
	isChosenByHeading := l.isTable && l.HasHeading()
	switch {
	case name == "":
		return refuse(Address, errAddress)
	case date.MatchString(name), !isChosenByHeading && cellBoundary.MatchString(name):
		return refuse(Row, errRow)
	case strings.ContainsRune(name, '\ufffd'):
		return refuse(Invalid, errLostLetters)
	case strings.HasPrefix(name, `"`) && strings.Count(name, `"`) == 1:
		return refuse(Invalid, errOpenQuote)
	}
	chosen, err := names.Choose(strings.Join(strings.Fields(name), " "))
	entry.Name = chosen
	switch {
	case isTitle(name) && (!isChosenByHeading || len(r.cells) == 1):
		entry.LeftOut = Title
	case err != nil:
		return refuse(Invalid, err)
	}
	return entry
}

// isSpace leaves out the tab, which separates cells.
func isSpace(r rune) bool { return r != '\t' && unicode.IsSpace(r) }
