package pasted

import (
	"encoding/csv"
	"strings"

	"github.com/placed-board/placed/internal/textfile"
)

// Separators are the characters that may separate cells. The first is the least likely to be part of a cell.
var Separators = []string{"\t", ";", ","}

// Row is a row of a table.
type Row struct {
	Line  int // where the row begins
	Cells []string
}

// Rows reads lines as CSV with one of the Separators. It drops the rows whose cells are all empty.
//
// A row may span several lines only if it is valid CSV. With csv.Reader.LazyQuotes alone, one stray quote would
// turn all later rows into a cell.
func Rows(lines []Line, separator string) []Row {
	var all strings.Builder
	for _, line := range lines {
		all.WriteString(line.Marker + line.Text + "\n")
	}
	var rows []Row
	for text := all.String(); text != ""; {
		strict := newReader(text, separator)
		length := strings.Index(text, "\n") + 1
		if _, err := strict.Read(); err == nil {
			length = int(strict.InputOffset())
		}
		if cells := Cells(text[:length], separator); strings.Join(cells, "") != "" {
			rows = append(rows, Row{Line: lines[0].Number, Cells: cells})
		}
		lines, text = lines[strings.Count(text[:length], "\n"):], text[length:]
	}
	return rows
}

// Cells splits one row of CSV at one of the Separators, and cleans the cells. It tolerates stray quotes.
func Cells(row, separator string) []string {
	reader := newReader(row, separator)
	reader.LazyQuotes = true
	cells, _ := reader.Read() // with lazy quotes, the only error is that the row is empty
	for i, cell := range cells {
		cells[i] = CleanCell(cell)
	}
	return cells
}

func newReader(text, separator string) *csv.Reader {
	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma = rune(separator[0])
	reader.TrimLeadingSpace = separator != "\t" // it would also remove the tabs of empty cells
	return reader
}

// CleanCell removes the blanks and quotes around a cell, and the apostrophe that keeps it from being a formula.
func CleanCell(cell string) string { return textfile.UnescapeCell(Unquote(cell)) }
