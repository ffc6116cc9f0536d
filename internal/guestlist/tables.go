package guestlist

import (
	"slices"
	"strings"
	"unicode"

	"github.com/placed-board/placed/internal/pasted"
)

// tableWithHeadings returns nil unless one of the first rows has the heading of a column of names.
func tableWithHeadings(lines []pasted.Line) *List {
	firstLines := lines[:min(len(lines), headingRowsMax)]
	for _, separator := range separators {
		for i, r := range splitRows(firstLines, separator) {
			if len(r.cells) < 2 || !isHeadingRow(r.cells) {
				continue
			}
			list := &List{rows: splitRows(lines, separator), isTable: true, headingRow: i}
			list.columns, list.isCertain = chooseColumns(r, list.rows[i+1:])
			return list
		}
	}
	return nil
}

// chooseColumns returns the columns that probably have the names, and whether that needs no confirmation.
func chooseColumns(headings row, below []row) (columns []pasted.Column, isCertain bool) {
	columns = nameColumns(headings.cells)
	if columns != nil {
		return columns, len(nameSources(columns)) == 1
	}
	// The only known heading is one of loginHeadings. Logins serve as names if no other column has text.
	columns = onlyTextColumn(below)
	if columns == nil {
		return nil, false
	}
	chosen := slices.Index(columns, pasted.Name)
	return columns, isOneOf(headings.cell(chosen), loginHeadings)
}

// tableWithoutHeadings returns nil unless the lines have a common separator.
// It returns a plain list for a single line such as "Ann, Bob, Cy".
func tableWithoutHeadings(lines []pasted.Line) *List {
	dataLines := slices.DeleteFunc(slices.Clone(lines), func(line pasted.Line) bool { return isTitle(line.Text) })
	separator := commonSeparator(dataLines)
	if separator == "" {
		return nil
	}
	rows := splitRows(lines, separator)
	table := &List{rows: rows, isTable: true, headingRow: noHeadingRow, columns: onlyTextColumn(rows)}
	if len(dataLines) > 1 || len(rows) == 0 {
		return table
	}

	// A single line may describe one guest, or name several. Titles stand above it, so it is the last row.
	cells := rows[len(rows)-1].cells
	if slices.ContainsFunc(cells, isPersonalData) {
		return table
	}
	if separator == "\t" && len(cells) <= pasted.ColumnsMax { // a row of a spreadsheet, with a guest in each column
		table.columns = slices.Repeat([]pasted.Column{pasted.Name}, len(cells))
		table.isCertain = true
		return table
	}
	return plainListOfCells(rows)
}

// commonSeparator returns the separator that makes the lines a table, or "".
// One line with tabs is enough. Any other separator may be punctuation, so at least half of the lines must have it.
func commonSeparator(lines []pasted.Line) string {
	linesWith := map[string]int{}
	for _, line := range lines {
		linesWith[separatorOf(line.Text)]++
	}
	if linesWith["\t"] > 0 {
		return "\t"
	}
	for _, separator := range []string{";", ",", spaceBeforeDate} {
		count := linesWith[separator]
		if count > 0 && 2*count >= len(lines) {
			return separator
		}
	}
	return ""
}

// onlyTextColumn chooses a column if all others have only numbers, dates and addresses. Otherwise it returns nil.
func onlyTextColumn(rows []row) []pasted.Column {
	found := -1
	for _, r := range rows {
		for i, cell := range r.cells {
			if i == found || !hasText(cell) {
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
	columns := make([]pasted.Column, found+1)
	columns[found] = pasted.Name
	return columns
}

// hasText reports whether a cell has letters outside its mail addresses, and has no date or phone number.
func hasText(cell string) bool {
	return strings.ContainsFunc(withoutAddresses(cell), unicode.IsLetter) && !dateOrPhone.MatchString(cell)
}
