// Package guestlist finds the guests' names in a list, a table or the recipients of a mail.
// Names are public, so no mail address and no whole row of a table ever becomes one.
// Begin with Read. List.Entries is for a host who checks the result, and List.Certain for callers that cannot ask.
package guestlist

import (
	"errors"

	"github.com/placed-board/placed/internal/pasted"
)

const (
	// headingRowsMax is how many rows are searched for the headings, which may follow a title.
	headingRowsMax = 20
	// cellLinesMax is how many lines a quoted cell may span. A quote that closes later is an ordinary character.
	cellLinesMax = 20
)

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
