package guestlist

import (
	"strings"

	"github.com/placed-board/placed/internal/pasted"
)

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
