package guestlist

import (
	"slices"
	"strings"

	"github.com/placed-board/placed/internal/pasted"
)

// This file splits lines into rows and cells.

// cellLinesMax is how many lines a quoted cell may span. A quote that closes later is an ordinary character.
const cellLinesMax = 20

// separators are the characters that may separate cells, in the order in which they are tried.
var separators = []string{";", "\t", ","}

// spaceBeforeDate is the separator of a table that has only spaces between its columns, such as one from a PDF.
// Names have spaces too, so it splits a line only once: before its first date or phone number.
const spaceBeforeDate = " "

// separatorOf returns what separates the cells of a line, or "" if the line is one item or a mail's recipients.
func separatorOf(line string) string {
	splitsAt := func(separator string) bool { return len(nonEmpty(splitCells(line, separator))) > 1 }
	switch {
	case splitsAt("\t"):
		return "\t"
	case recipientsOf(line) != nil:
		return ""
	case splitsAt(";"):
		return ";"
	case splitsAt(",") && !isLastNameFirst(line):
		return ","
	case splitsAt(spaceBeforeDate):
		return spaceBeforeDate
	}
	return ""
}

// isLastNameFirst reports whether a line looks like "Lovelace, Ada". CSV has no space after its commas.
func isLastNameFirst(line string) bool {
	cells := nonEmpty(pasted.Cells(line, ","))
	if len(cells) != 2 {
		return false
	}
	last, first := cells[0], cells[1]
	return strings.Contains(line, last+", ") && !strings.ContainsAny(first, "@0123456789")
}

// splitCells is pasted.Cells, but also knows the separator spaceBeforeDate.
func splitCells(line, separator string) []string {
	if separator != spaceBeforeDate {
		return pasted.Cells(line, separator)
	}
	match := dateOrPhone.FindStringIndex(line)
	if match == nil {
		return []string{strings.TrimSpace(line)}
	}
	start := match[0]
	return nonEmpty([]string{strings.TrimSpace(line[:start]), line[start:]})
}

// splitRows splits lines into cells. It joins the lines of a quoted cell, and drops the rows without cells.
func splitRows(lines []pasted.Line, separator string) []row {
	var rows []row
	for len(lines) > 0 {
		count := linesInFirstRow(lines, separator)
		var texts []string
		for _, line := range lines[:count] {
			texts = append(texts, line.Text)
		}
		if cells := splitCells(strings.Join(texts, " "), separator); len(cells) > 0 {
			rows = append(rows, row{line: lines[0].Number, cells: cells})
		}
		lines = lines[count:]
	}
	return rows
}

// linesInFirstRow returns 1, unless the first line opens a quoted cell that a later line closes.
func linesInFirstRow(lines []pasted.Line, separator string) int {
	// A quote opens a cell at the line's start or after a separator. It closes one at the end or before a separator.
	opensCell := strings.Contains(separator+lines[0].Text, separator+`"`)
	if !opensCell || !hasUnpairedQuote(lines[0]) {
		return 1
	}
	for i := 1; i < min(len(lines), cellLinesMax); i++ {
		if !hasUnpairedQuote(lines[i]) {
			continue
		}
		closesCell := strings.Contains(lines[i].Text+separator, `"`+separator)
		if closesCell {
			return i + 1
		}
		break
	}
	return 1
}

func hasUnpairedQuote(line pasted.Line) bool { return strings.Count(line.Text, `"`)%2 == 1 }

// nonEmpty returns the cells that are not empty.
func nonEmpty(cells []string) []string {
	return slices.DeleteFunc(slices.Clone(cells), func(cell string) bool { return cell == "" })
}
