package guestlist

import (
	"errors"

	"github.com/placed-board/placed/internal/pasted"
)

// headingRowsMax is how many rows are searched for the headings, which may follow a title.
const headingRowsMax = 20

// noHeadingRow is the headingRow of a List without headings.
const noHeadingRow = -1

// ErrNoNames means that a list has nothing that could be a name.
var ErrNoNames = errors.New("there are no names in it: write one name per line")

// List is a text that has been split into rows and cells.
type List struct {
	rows       []row
	namesMax   int             // Entries refuses a list with more names
	isTable    bool            // otherwise it is a plain list
	headingRow int             // the index of the row with the headings, or noHeadingRow
	columns    []pasted.Column // says for each column which part of a name it probably holds, if any
	isCertain  bool            // the host need not confirm columns
}

// row is a row of a table, or an item of a plain list. It has at least one cell.
type row struct {
	line   int    // where the row begins in the text, counted from 1
	marker string // the number or bullet before an item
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
// The limit also applies to the number of names, which Entries checks.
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
		list = plainListOfLines(lines)
	}
	if len(list.rows) == 0 {
		return nil, ErrNoNames
	}
	list.namesMax = limit
	return list, nil
}

// HasHeading reports whether a heading such as "name" stands above the names.
func (l *List) HasHeading() bool { return l.headingRow != noHeadingRow }

// Columns says for each column which part of a name it probably holds. It returns nil if the host must choose.
func (l *List) Columns() []pasted.Column { return l.columns }

// Table returns a preview of the first rows in which the given columns are chosen, or nil for a plain list.
func (l *List) Table(columns []pasted.Column) *pasted.Table {
	if !l.isTable {
		return nil
	}
	var rows [][]string
	for _, r := range l.rows[max(l.headingRow, 0):] {
		rows = append(rows, r.cells)
	}
	return pasted.NewTable(rows, columns)
}
