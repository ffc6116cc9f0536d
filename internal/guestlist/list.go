// Package guestlist finds the guests' names in a list, a table or the recipients of a mail.
// Names are public, so no mail address and no whole row of a table ever becomes one.
// Begin with Read. List.Entries is for a host who checks the result, and List.Certain for callers that cannot ask.
package guestlist

import (
	"errors"
	"slices"
	"strings"
	"unicode"

	"github.com/placed-board/placed/internal/pasted"
)

const (
	// headingRowsMax is how many rows are searched for the headings, which may follow a title.
	headingRowsMax = 20
	// cellLinesMax is how many lines a quoted cell may span. A quote that closes later is an ordinary character.
	cellLinesMax = 20
)

// separators are those of tables, in the order in which they are tried.
var separators = []string{";", "\t", ","}

// ErrNoNames means that a list has nothing that could be a name.
var ErrNoNames = errors.New("there are no names in it: write one name per line")

// List is a text that has been split into rows and cells.
type List struct {
	rows    []row
	limit   int
	isTable bool            // otherwise each row has one cell
	heading int             // the index of the row with the headings, or -1
	columns []pasted.Column // the columns that probably have the names
	certain bool            // the columns need no confirmation
}

// row is a row of a table, or an item of a list. It has at least one cell.
type row struct {
	line   int
	marker string
	cells  []string
}

// cell returns the text in a column, or "" if the row does not have it.
func (r row) cell(column int) string {
	if column >= len(r.cells) {
		return ""
	}
	return r.cells[column]
}

// filled returns the cells that are not empty.
func filled(cells []string) []string {
	return slices.DeleteFunc(slices.Clone(cells), func(cell string) bool { return cell == "" })
}

// Read splits a text into rows and cells. It refuses a text with more than limit lines, or with none.
func Read(text string, limit int) (*List, error) {
	lines, err := pasted.Lines(text, limit)
	if err != nil {
		return nil, err
	}
	list := tableWithHeadings(lines)
	if list == nil {
		list = tableWithoutHeadings(lines)
	}
	if list == nil {
		list = plainList(lines)
	}
	if len(list.rows) == 0 {
		return nil, ErrNoNames
	}
	list.limit = limit
	return list, nil
}

// HasHeading reports whether a heading such as "name" stands above the names.
func (l *List) HasHeading() bool { return l.heading >= 0 }

// Columns returns the columns that probably have the names. It may be none.
func (l *List) Columns() []pasted.Column { return l.columns }

// Table returns the beginning of the table with a choice of columns, or nil if the list is not a table.
func (l *List) Table(columns []pasted.Column) *pasted.Table {
	if !l.isTable {
		return nil
	}
	var rows [][]string
	for _, r := range l.rows[max(l.heading, 0):] {
		rows = append(rows, r.cells)
	}
	return pasted.NewTable(rows, columns)
}

// tableWithHeadings returns nil unless one of the first rows has the heading of a column of names.
func tableWithHeadings(lines []pasted.Line) *List {
	for _, separator := range separators {
		for i, r := range splitRows(lines[:min(len(lines), headingRowsMax)], separator) {
			if len(r.cells) < 2 || !isHeadingRow(r.cells) {
				continue
			}
			list := &List{rows: splitRows(lines, separator), isTable: true, heading: i, columns: nameColumns(r.cells)}
			list.certain = len(groupsOf(list.columns)) == 1
			if list.columns == nil {
				list.columns = onlyTextColumn(list.rows[i+1:])
				list.certain = list.columns != nil && isOneOf(r.cell(len(list.columns)-1), loginHeadings)
			}
			return list
		}
	}
	return nil
}

// tableWithoutHeadings returns nil unless a line has tabs between cells, or half of the lines have several cells.
func tableWithoutHeadings(lines []pasted.Line) *List {
	counts, total := map[string]int{}, 0
	for _, line := range lines {
		if !isTitle(line.Text) {
			counts[separatorOf(line.Text)]++
			total++
		}
	}
	for _, separator := range []string{"\t", ";", ",", beforeDate} {
		count := counts[separator]
		if count == 0 || separator != "\t" && 2*count < total {
			continue
		}
		list := &List{rows: splitRows(lines, separator), isTable: true, heading: -1}
		list.columns = onlyTextColumn(list.rows)
		if total > 1 || len(list.rows) == 0 {
			return list
		}
		// A single line is a list of names, unless it has other data too.
		cells := list.rows[len(list.rows)-1].cells
		if slices.ContainsFunc(cells, isPersonalData) {
			return list
		}
		if separator == "\t" && len(cells) <= pasted.ColumnsMax {
			list.columns, list.certain = slices.Repeat([]pasted.Column{pasted.Name}, len(cells)), true
			return list
		}
		return listOnOneLine(list.rows)
	}
	return nil
}

func listOnOneLine(rows []row) *List {
	var items []row
	for _, r := range rows {
		for _, cell := range filled(r.cells) {
			_, name := pasted.CutMarker(cell)
			items = append(items, row{line: r.line, cells: []string{name}})
		}
	}
	return newList(items)
}

// plainList has a row for each line, and for each recipient of a mail.
func plainList(lines []pasted.Line) *List {
	var rows []row
	for _, line := range lines {
		for _, item := range itemsOf(line.Text) {
			rows = append(rows, row{line.Number, line.Marker, []string{item}})
		}
	}
	return newList(rows)
}

func newList(rows []row) *List {
	list := &List{rows: rows, heading: -1, columns: []pasted.Column{pasted.Name}, certain: true}
	for i, r := range rows[:min(len(rows), headingRowsMax)] {
		// A line such as "Guests" may also begin the second part of a list.
		if isHeadingRow(r.cells) && (i == 0 || !isOneOf(r.cells[0], groupHeadings)) {
			list.heading = i
			break
		}
	}
	return list
}

// itemsOf returns the recipients in a line of a list, or else its text without quotes and empty cells.
func itemsOf(line string) []string {
	if recipients := recipientsOf(line); recipients != nil {
		return recipients
	}
	for _, separator := range separators {
		cells := filled(pasted.Cells(line, separator))
		if len(cells) > 1 {
			break
		}
		if len(cells) == 0 || separator == "," || strings.HasPrefix(strings.TrimSpace(line), `"`) && cells[0] != line {
			return cells
		}
		line = cells[0]
	}
	return []string{pasted.Unquote(line)}
}

// beforeDate stands for the separator of a table that has only spaces between its columns, such as one from a PDF.
const beforeDate = " "

// separatorOf returns what separates the cells of a line, or "" if it is one item or a mail's recipients.
func separatorOf(line string) string {
	if len(filled(pasted.Cells(line, "\t"))) > 1 {
		return "\t"
	}
	if recipientsOf(line) != nil {
		return ""
	}
	if len(filled(pasted.Cells(line, ";"))) > 1 {
		return ";"
	}
	cells := filled(pasted.Cells(line, ","))
	isLastNameFirst := len(cells) == 2 && strings.Contains(line, cells[0]+", ") &&
		!strings.ContainsAny(cells[1], "@0123456789")
	if len(cells) > 1 && !isLastNameFirst {
		return ","
	}
	if len(splitCells(line, beforeDate)) > 1 {
		return beforeDate
	}
	return ""
}

func splitCells(line, separator string) []string {
	if separator != beforeDate {
		return pasted.Cells(line, separator)
	}
	if at := date.FindStringIndex(line); at != nil {
		return filled([]string{strings.TrimSpace(line[:at[0]]), line[at[0]:]})
	}
	return []string{strings.TrimSpace(line)}
}

// splitRows splits lines into cells. It joins the lines of a quoted cell.
func splitRows(lines []pasted.Line, separator string) []row {
	hasOpenQuote := func(line pasted.Line) bool { return strings.Count(line.Text, `"`)%2 == 1 }
	var rows []row
	for i := 0; i < len(lines); i++ {
		first := lines[i]
		text := first.Text
		if hasOpenQuote(first) && strings.Contains(separator+text, separator+`"`) {
			following := lines[i+1 : min(len(lines), i+cellLinesMax)]
			last := slices.IndexFunc(following, hasOpenQuote)
			if last >= 0 && strings.Contains(following[last].Text+separator, `"`+separator) {
				for _, line := range following[:last+1] {
					text += " " + line.Text
					i++
				}
			}
		}
		if cells := splitCells(text, separator); len(cells) > 0 {
			rows = append(rows, row{line: first.Number, cells: cells})
		}
	}
	return rows
}

// onlyTextColumn chooses a column if all others have only numbers, dates and addresses. Otherwise it returns nil.
func onlyTextColumn(rows []row) []pasted.Column {
	found := -1
	for _, r := range rows {
		for i, cell := range r.cells {
			if i == found || !strings.ContainsFunc(withoutAddresses(cell), unicode.IsLetter) || date.MatchString(cell) {
				continue
			}
			if found >= 0 {
				return nil
			}
			found = i
		}
	}
	if found < 0 {
		return nil
	}
	return append(make([]pasted.Column, found), pasted.Name)
}
