package guestlist

import (
	"strings"

	"github.com/placed-board/placed/internal/pasted"
)

// plainListOfLines returns a list with an item for each line, and for each recipient of a mail.
func plainListOfLines(lines []pasted.Line) *List {
	var items []row
	for _, line := range lines {
		for _, item := range itemsOf(line.Text) {
			items = append(items, row{line: line.Number, marker: line.Marker, cells: []string{item}})
		}
	}
	return newPlainList(items)
}

// plainListOfCells returns a list with an item for each cell that is not empty.
func plainListOfCells(rows []row) *List {
	var items []row
	for _, r := range rows {
		for _, cell := range nonEmpty(r.cells) {
			_, name := pasted.CutMarker(cell)
			items = append(items, row{line: r.line, cells: []string{name}})
		}
	}
	return newPlainList(items)
}

// newPlainList returns a list of items, and finds its heading.
func newPlainList(items []row) *List {
	list := &List{rows: items, headingRow: noHeadingRow, columns: []pasted.Column{pasted.Name}, isCertain: true}
	for i, item := range items[:min(len(items), headingRowsMax)] {
		// Below the first line, "Guests" may begin the second part of a list. The names above it must stay.
		mayBeginPart := i > 0 && isOneOf(item.cells[0], pluralHeadings)
		if isHeadingRow(item.cells) && !mayBeginPart {
			list.headingRow = i
			break
		}
	}
	return list
}

// itemsOf returns the items in a line of a plain list. Those are a mail's recipients, or else the line's text without
// its quotes and without the separators of empty cells, as in "Ann;;". A line with only separators has no item.
func itemsOf(line string) []string {
	if recipients := recipientsOf(line); recipients != nil {
		return recipients
	}
	for i, separator := range separators { // each round removes one kind of separator
		cells := nonEmpty(pasted.Cells(line, separator))
		if len(cells) == 0 {
			return nil
		}
		if len(cells) > 1 {
			break // the line stays whole, and List.entryOf decides whether it is a name
		}
		// Separators between quotes belong to the name, so no further round may remove them.
		wasQuoted := strings.HasPrefix(strings.TrimSpace(line), `"`) && cells[0] != line
		if wasQuoted || i == len(separators)-1 {
			return cells
		}
		line = cells[0]
	}
	return []string{pasted.Unquote(line)}
}
