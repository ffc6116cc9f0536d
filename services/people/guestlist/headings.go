package guestlist

import (
	"slices"
	"strings"

	"github.com/placed-board/placed/services/people/pasted"
)

// The headings that docs/data.md lists, in order of preference.
var (
	// headingPairs are the headings of first and last names, in the languages of the page.
	headingPairs = [][2]string{
		{"first name", "last name"},
		{"first name", "surname"},
		{"vorname", "nachname"},
		{"vorname", "name"},
		{"nombre", "apellidos"},
		{"prénom", "nom"},
		{"imię", "nazwisko"},
	}
	// singleHeadings mark the column of whole names in a table that has no such pair.
	singleHeadings = []string{"name", "first name", "last name"}
)

var headingPunctuation = strings.NewReplacer("_", " ", "-", " ", ":", " ")

// normaliseHeading turns a cell such as "First_Name:" into "first name".
func normaliseHeading(cell string) string {
	return strings.Join(strings.Fields(headingPunctuation.Replace(strings.ToLower(normaliseText(cell)))), " ")
}

// headingColumns reads a row as headings, and returns what each column holds. It returns nil if the row has no heading
// for names.
func headingColumns(cells []string) []pasted.Column {
	headings := make([]string, min(len(cells), pasted.ColumnsMax))
	for i := range headings {
		headings[i] = normaliseHeading(cells[i])
	}
	meanings := nameHeadings(headings)
	if meanings == nil {
		return nil
	}
	columns := make([]pasted.Column, len(headings))
	for i, heading := range headings {
		columns[i] = meanings[heading]
	}
	return columns
}

// nameHeadings picks the headings under which the names are, and returns what each of them means, or nil.
// The meaning depends on the other headings: "name" is a whole name, but beside "vorname" it is a last name.
func nameHeadings(headings []string) map[string]pasted.Column {
	for _, pair := range headingPairs {
		first, last := pair[0], pair[1]
		if slices.Contains(headings, first) && slices.Contains(headings, last) {
			return map[string]pasted.Column{first: pasted.FirstName, last: pasted.LastName}
		}
	}
	for _, heading := range singleHeadings {
		if slices.Contains(headings, heading) {
			return map[string]pasted.Column{heading: pasted.Name}
		}
	}
	return nil
}

// nameSource has the indexes of the columns that make up one name: a single column, or a first and a last name.
type nameSource []int

// nameSources returns the sources in a choice of columns, from left to right.
// The nth column of first names belongs to the nth column of last names. A column without a partner stands alone.
func nameSources(columns []pasted.Column) []nameSource {
	indexes := map[pasted.Column][]int{}
	for i, column := range columns {
		indexes[column] = append(indexes[column], i)
	}
	firsts, lasts := indexes[pasted.FirstName], indexes[pasted.LastName]
	pairs := min(len(firsts), len(lasts))
	var sources []nameSource
	for i := range pairs {
		sources = append(sources, nameSource{firsts[i], lasts[i]})
	}
	for _, column := range slices.Concat(indexes[pasted.Name], firsts[pairs:], lasts[pairs:]) {
		sources = append(sources, nameSource{column})
	}
	slices.SortFunc(sources, func(a, b nameSource) int { return a[0] - b[0] })
	return sources
}
