package names

import (
	"regexp"
	"slices"
	"strings"

	"github.com/placed-board/placed/services/people/pasted"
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
	for _, separator := range pasted.Separators {
		if !strings.Contains(line, separator) {
			continue
		}
		cells := pasted.Cells(line, separator)
		for len(cells) > 0 && cells[len(cells)-1] == "" {
			cells = cells[:len(cells)-1]
		}
		firstFilled := slices.IndexFunc(cells, func(cell string) bool { return cell != "" })
		if firstFilled < len(cells)-1 { // the last cell is not empty, so that is a second one
			return cells
		}
	}
	return nil
}

// chosenCells returns a row with only the chosen cells, separated by tabs. A line without cells stays as it is.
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

// findWordTable returns nil unless several lines have cells. It also returns nil if the lines differ in their number
// of cells and every column has words, because such a text is only a list with several words on each line.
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
	if slices.ContainsFunc(table.rows[0], wordHeading.MatchString) {
		table.headingLine = firstLine
	}
	for i := range table.columns {
		if table.hasWords(i) {
			table.columns[i] = pasted.Word
		}
	}
	hasOnlyWords := !slices.Contains(table.columns, "")
	if hasOnlyWords && narrowest != widest {
		return nil
	}
	return table
}

// hasWords reports whether a column probably has words. If the table has headings, they decide.
func (t *wordTable) hasWords(column int) bool {
	if t.headingLine == 0 {
		return !hasRatings(t.rows, column)
	}
	headings := t.rows[0]
	return column < len(headings) && wordHeading.MatchString(headings[column])
}

// hasRatings reports whether a column has only ratings, or only a few values that repeat, such as categories.
// Most rows must have a cell in it. The first row may have its heading.
func hasRatings(rows [][]string, column int) bool {
	values := map[string]bool{}
	filled, ratings := 0, 0
	for i, cells := range rows {
		if column >= len(cells) || cells[column] == "" {
			continue
		}
		filled++
		values[cells[column]] = true
		mayBeHeading := i == 0 && len(rows) > 2
		if mayBeHeading || rating.MatchString(cells[column]) {
			ratings++
		}
	}
	isMostlyFilled := 2*filled > len(rows)
	hasCategories := column > 0 && 2*len(values) <= filled // on average, each value stands there twice or more
	return isMostlyFilled && (ratings == filled || hasCategories)
}
