package names

import (
	"regexp"
	"slices"
	"strings"

	"github.com/placed-board/placed/internal/pasted"
)

// This file finds the columns of words in a pasted table, which may also have ratings or categories.

var (
	// wordHeading matches the heading of a column of words, in the languages of the page.
	wordHeading = regexp.MustCompile(
		`(?i)^((bad |blocked )?words?|terms?|text|phrases?|wort|wörter|palabras?|mots?|słow[oa])$`)
	// rating matches what tables say about a word.
	rating = regexp.MustCompile(`(?i)^([\d.,/%]+|mild|medium|moderate|strong|severe|low|high|yes|no|true|false)$`)
)

// wordTable has the lines of a list that have several cells.
type wordTable struct {
	rows        [][]string
	headingLine int             // 0 if it has no headings
	columns     []pasted.Column // those that probably have words
}

// cellsOf splits a line at the first kind of separator that it has. It returns nil unless two cells are filled.
func cellsOf(line string) []string {
	for _, separator := range []string{"\t", ";", ","} {
		if !strings.Contains(line, separator) {
			continue
		}
		cells := pasted.Cells(line, separator)
		if slices.IndexFunc(cells, func(cell string) bool { return cell != "" }) < len(cells)-1 {
			return cells
		}
	}
	return nil
}

// chosenCells returns a row with only the chosen cells. It returns any other line as it is.
func chosenCells(line string, columns []pasted.Column) string {
	cells := cellsOf(line)
	if cells == nil {
		return line
	}
	for i := range cells {
		if i >= len(columns) || columns[i] == "" {
			cells[i] = ""
		}
	}
	return strings.Join(cells, "\t")
}

// findWordTable returns nil unless several lines have cells. Lines with different numbers of words are no table.
func findWordTable(lines []pasted.Line) *wordTable {
	table, firstLine := &wordTable{}, 0
	narrowest, widest := pasted.ColumnsMax, 0
	for _, line := range lines {
		if cells := cellsOf(line.Text); cells != nil {
			if firstLine == 0 {
				firstLine = line.Number
			}
			table.rows = append(table.rows, cells)
			narrowest, widest = min(narrowest, len(cells)), max(widest, len(cells))
		}
	}
	if len(table.rows) < 2 || widest > pasted.ColumnsMax {
		return nil
	}
	table.columns = make([]pasted.Column, widest)
	first := table.rows[0]
	hasWordHeading := slices.ContainsFunc(first, wordHeading.MatchString)
	for i := range table.columns {
		hasWords := !hasRatings(table.rows, i)
		if hasWordHeading {
			hasWords = i < len(first) && wordHeading.MatchString(first[i])
		}
		if hasWords {
			table.columns[i] = pasted.Word
		}
	}
	if hasWordHeading {
		table.headingLine = firstLine
	}
	if narrowest != widest && !slices.Contains(table.columns, "") {
		return nil
	}
	return table
}

// hasRatings reports whether a column has only ratings, or only a few values that repeat, such as categories.
// Most rows must have a cell in it. The first row may have its heading.
func hasRatings(rows [][]string, column int) bool {
	values := map[string]bool{}
	count, ratings := 0, 0
	for i, cells := range rows {
		if column >= len(cells) || cells[column] == "" {
			continue
		}
		count++
		values[cells[column]] = true
		if rating.MatchString(cells[column]) || i == 0 && len(rows) > 2 {
			ratings++
		}
	}
	repeats := column > 0 && 2*len(values) <= count
	return 2*count > len(rows) && (ratings == count || repeats)
}
