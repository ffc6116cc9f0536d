package pasted

import (
	"fmt"
	"slices"
)

// Limits of a Table. It leaves out further rows and columns, and cuts longer cells.
const (
	ColumnsMax          = 100
	previewRowsMax      = 5
	previewCellCharsMax = 60
)

// Column says what a column of a table holds.
type Column string

// The kinds of columns. The zero value leaves a column out.
const (
	Name      Column = "name"
	FirstName Column = "first_name"
	LastName  Column = "last_name"
	Word      Column = "word"
)

// CheckColumns returns an error if a choice has too many columns, or one of a kind that is not allowed.
func CheckColumns(columns []Column, allowed ...Column) error {
	if len(columns) > ColumnsMax {
		return fmt.Errorf("choose among the first %d columns", ColumnsMax)
	}
	for _, column := range columns {
		if column != "" && !slices.Contains(allowed, column) {
			return fmt.Errorf("%.20q is not a kind of column: use one of %q, or leave it empty", column, allowed)
		}
	}
	return nil
}

// Table is the beginning of a pasted table, in which the host chooses the columns.
type Table struct {
	Rows    [][]string `json:"rows"` // each has a cell for every column
	Columns []Column   `json:"columns"`
}

// NewTable returns a preview of the first rows.
// If the rows have more cells than columns has elements, the further columns are not chosen.
func NewTable(rows [][]string, columns []Column) *Table {
	width := 0
	for _, row := range rows {
		width = max(width, min(len(row), ColumnsMax))
	}
	table := &Table{Columns: make([]Column, width)}
	copy(table.Columns, columns)
	for _, row := range rows[:min(len(rows), previewRowsMax)] {
		cells := make([]string, width)
		for i := range min(len(row), width) {
			cells[i] = Shorten(row[i])
		}
		table.Rows = append(table.Rows, cells)
	}
	return table
}

// Shorten cuts a text to the length that a preview shows.
func Shorten(text string) string {
	short := fmt.Sprintf("%.*s", previewCellCharsMax, text)
	if short != text {
		return short + "…"
	}
	return text
}
