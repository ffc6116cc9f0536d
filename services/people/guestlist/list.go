package guestlist

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/placed-board/placed/services/people/pasted"
)

// ErrNoNames means that a list has nothing that could be a name.
var ErrNoNames = errors.New("there are no names in it: write one name per line")

// List is a text that has been split into rows and cells.
type List struct {
	rows     []pasted.Row // each row of a plain list has one cell
	isTable  bool
	headings []pasted.Column // what the first row says about each column, or nil if that row has no headings
	namesMax int             // Entries refuses a list with more names
}

// Read splits a text into rows and cells. It refuses a text with more than limit lines, or with none.
// The limit also applies to the number of names, which Entries checks.
func Read(text string, limit int) (*List, error) {
	lines, err := pasted.Lines(text, limit)
	if err != nil {
		return nil, err
	}
	lines = slices.DeleteFunc(lines, func(line pasted.Line) bool { return trimCell(line.Text) == "" })
	if len(lines) == 0 {
		return nil, ErrNoNames
	}
	list := &List{namesMax: limit}
	if separator := tableSeparator(lines); separator != "" {
		list.rows, list.isTable = pasted.Rows(lines, separator), true
	} else {
		list.rows = plainRows(lines)
	}
	if len(list.rows) == 0 {
		return nil, ErrNoNames
	}
	list.headings = headingColumns(list.rows[0].Cells)
	return list, nil
}

// Columns returns what the headings say about each column. It returns nil for a table without headings.
// A plain list has one column of names.
func (l *List) Columns() []pasted.Column {
	if !l.isTable {
		return []pasted.Column{pasted.Name}
	}
	return l.headings
}

// Table returns a preview of the first rows in which the given columns are chosen, or nil for a plain list.
func (l *List) Table(columns []pasted.Column) *pasted.Table {
	if !l.isTable {
		return nil
	}
	var rows [][]string
	for _, row := range l.rows {
		rows = append(rows, row.Cells)
	}
	return pasted.NewTable(rows, columns)
}

// tableSeparator returns the separator of the headings, or else the one that splits the most lines.
// It returns "" for a plain list.
func tableSeparator(lines []pasted.Line) string {
	for _, separator := range pasted.Separators {
		cells := pasted.Cells(lines[0].Text, separator)
		if len(cells) > 1 && headingColumns(cells) != nil {
			return separator
		}
	}
	linesWith := map[string]int{}
	for _, line := range lines {
		// The commas between a mail's recipients separate people, and not columns.
		if recipientsOf(line.Text, len(lines) == 1) == nil {
			linesWith[separatorOf(line.Text)]++
		}
	}
	commonest := slices.MaxFunc(pasted.Separators, func(a, b string) int { return linesWith[a] - linesWith[b] })
	if linesWith[commonest] == 0 {
		return ""
	}
	return commonest
}

var (
	// quotedOrWink matches the places where a separator separates nothing: between quotes, and in "Bob ;)".
	quotedOrWink = regexp.MustCompile(`"[^"]*"|;-?\)`)
	// lastNameFirst matches a name such as "Lovelace, Ada". CSV has no space after its commas.
	lastNameFirst = regexp.MustCompile(`^[^,@\d]+,\p{Zs}[^,@\d]+$`)
)

// separatorOf returns the first of pasted.Separators that stands between two cells of a line, or "".
func separatorOf(line string) string {
	const placeholder = "text" // not "", because the separators around an empty cell would be trimmed
	line = trimCell(quotedOrWink.ReplaceAllString(line, placeholder))
	for _, separator := range pasted.Separators {
		isPartOfName := separator == "," && lastNameFirst.MatchString(line)
		if strings.Contains(line, separator) && !isPartOfName {
			return separator
		}
	}
	return ""
}

// plainRows returns a row for each of a mail's recipients, and for each other line.
func plainRows(lines []pasted.Line) []pasted.Row {
	var rows []pasted.Row
	for _, line := range lines {
		items := recipientsOf(line.Text, len(lines) == 1)
		if items == nil {
			items = []string{line.Text}
		}
		marker := line.Marker // the line's number or bullet stays with its first item
		for _, item := range items {
			if cell := pasted.CleanCell(trimCell(item)); cell != "" {
				rows = append(rows, pasted.Row{Line: line.Number, Cells: []string{marker + cell}})
				marker = ""
			}
		}
	}
	return rows
}

// trimCell removes the separators of empty cells around a text, as in "Ann;;".
func trimCell(text string) string { return strings.Trim(text, " \t;,") }

var (
	// recipientsHeader matches the start of a mail's line of recipients, in the languages of the page.
	recipientsHeader = regexp.MustCompile(`(?i)^(to|cc|bcc|an|kopie|para|cco|à|cci|do|dw|udw) ?: +`)
	// recipient matches one recipient, and the separator after it.
	recipient = regexp.MustCompile(` *(` + bareAddress + `|` + nameWithAddress + `) *([,;]|$)`)
)

// The two forms of a recipient.
const (
	bareAddress     = `[^\s,;"<>]+@[^\s,;"<>]+`  // ann@example.org
	nameWithAddress = `[^\t;<>]*<[^<>]*@[^<>]*>` // Lee, Ann <ann@example.org>
)

// recipientsOf splits a line of a mail's recipients, and returns nil for any other line.
func recipientsOf(line string, isOnlyLine bool) []string {
	header := recipientsHeader.FindString(line)
	line = strings.TrimPrefix(line, header)
	allHaveAddresses := strings.Contains(line, "@") && recipient.ReplaceAllString(line, "") == ""
	if allHaveAddresses {
		return recipient.FindAllString(line, -1)
	}
	// "Ann, Bob" could also be a row of a table. It names two people only after "To:", or as the only line.
	if header == "" && !isOnlyLine {
		return nil
	}
	switch separator := separatorOf(line); separator {
	case "\t": // a row of a spreadsheet
		return nil
	case "":
		return []string{line}
	default:
		return pasted.Cells(line, separator)
	}
}
