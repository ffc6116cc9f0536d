package guestlist

import (
	"slices"
	"strings"

	"github.com/placed-board/placed/internal/pasted"
)

// separators are those of tables, in the order in which they are tried.
var separators = []string{";", "\t", ","}

// filled returns the cells that are not empty.
func filled(cells []string) []string {
	return slices.DeleteFunc(slices.Clone(cells), func(cell string) bool { return cell == "" })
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
