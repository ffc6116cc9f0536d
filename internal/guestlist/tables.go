package guestlist

import (
	"slices"
	"strings"
	"unicode"

	"github.com/placed-board/placed/internal/pasted"
)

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
