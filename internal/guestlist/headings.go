package guestlist

import (
	"regexp"
	"slices"
	"strings"

	"github.com/placed-board/placed/internal/pasted"
)

// Headings of columns, in the languages of the page and in order of preference.
var (
	nameHeadings = []string{
		"name", "names", "full name", "guest name", "display name", "player name", "student name", "pupil name",
		"nickname", "namen", "nombre", "nombres", "nom", "noms", "imię i nazwisko",
	}
	// groupHeadings omits words that may appear as data, such as "guest" in "Ann;guest".
	groupHeadings = []string{"guests", "players", "participants", "attendees", "gäste", "teilnehmer", "invités"}
	firstHeadings = []string{
		"first name", "firstname", "given name", "forename", "vorname", "nombre", "prénom", "prenom", "imię", "imie",
	}
	lastHeadings = []string{
		"last name", "lastname", "surname", "family name", "nachname", "familienname", "apellidos", "apellido", "nom",
		"nazwisko",
	}
	// loginHeadings stand above names only if no other column could have them.
	loginHeadings = []string{"user name", "username"}
)

var (
	// className matches a line such as "Class 7b" or "7b".
	className = regexp.MustCompile(`(?i)^((class|year|grade|form|klasse|clase|curso|classe|klasa) +\d|\d\d?[a-f]$)`)
	// title matches other lines that stand above names, such as "Students" or "My guests:", and a mail's other headers.
	title = regexp.MustCompile(`(?i)^(class list|klassenliste|students?|pupils?|schüler(innen)?|alumn[oa]s?|élèves?|` +
		`uczeń|uczniowie|(e[- ]?)?mails?([- ]?address?e?s?|[- ]?adressen?)?|courriel|correo( electrónico)?)$|:$|` +
		`^(from|subject|date|sent|von|betreff|datum|gesendet|de|asunto|fecha|objet|od|temat|data) ?: `)
	// vagueHeading matches what is probably a heading in the first line, and a name elsewhere.
	vagueHeading = regexp.MustCompile(
		`(?i)^((guest|player|participant|attendee|invitee|member|user|handle|login|discord|twitch)s?|` +
			`people|gast|spieler)$`)
	// summaryRow matches the joined cells of a row of sums, and of the rows that gradebooks add to the pupils'.
	summaryRow = regexp.MustCompile(`(?i)^((grand total|totals?|summe|gesamt|razem):?( +-?\d[\d.,]*)+$|` +
		`(date|points|points possible|class average|student, test)($| +[\d(]| +\pL+\.? \d))`)
)

// IsClassName reports whether a text names a school class. It may be a title, or a guest for which a class paints.
func IsClassName(text string) bool { return className.MatchString(text) }

// isTitle reports whether a line or a name probably says what the names below it are.
func isTitle(text string) bool {
	text = strings.TrimSpace(text)
	isClass := IsClassName(text) && !strings.ContainsAny(text, "\t;,")
	return isClass || title.MatchString(text) || isHeadingRow([]string{text})
}

var headingPunctuation = strings.NewReplacer("_", " ", "-", " ", ":", "")

// isOneOf reports whether a cell is one of the headings, in any case and with any punctuation.
func isOneOf(cell string, headings []string) bool { return slices.Contains(headings, headingOf(cell)) }

func headingOf(cell string) string {
	return strings.TrimSpace(headingPunctuation.Replace(strings.ToLower(cell)))
}

func isHeadingRow(cells []string) bool {
	isLogin := func(cell string) bool { return isOneOf(cell, loginHeadings) }
	return nameColumns(cells) != nil || slices.ContainsFunc(cells[:min(len(cells), pasted.ColumnsMax)], isLogin)
}

// nameColumns returns the columns of names that a row of headings has, or nil.
func nameColumns(cells []string) []pasted.Column {
	headings := make([]string, min(len(cells), pasted.ColumnsMax))
	for i := range headings {
		headings[i] = headingOf(cells[i])
	}
	find := func(wanted ...string) string {
		for _, heading := range wanted {
			if slices.Contains(headings, heading) {
				return heading
			}
		}
		return ""
	}
	kinds := map[string]pasted.Column{}
	first, last := find(firstHeadings...), find(lastHeadings...)
	if first == "vorname" && last == "" {
		last = find("name") // in German, this is the last name
	}
	whole := find(slices.Concat(nameHeadings, groupHeadings, firstHeadings, lastHeadings)...)
	switch {
	case first != "" && last != "":
		kinds[first], kinds[last] = pasted.FirstName, pasted.LastName
	case whole != "":
		kinds[whole] = pasted.Name
	case len(headings) > 1 && headings[0] == "student": // in a later column, it is somebody's role
		kinds["student"] = pasted.Name
	default:
		return nil
	}
	columns := make([]pasted.Column, len(headings))
	for i, heading := range headings {
		columns[i] = kinds[heading]
	}
	return columns
}

// groupsOf returns the columns that make up each name of a row. The nth first name belongs to the nth last name.
func groupsOf(columns []pasted.Column) [][]int {
	indexes := map[pasted.Column][]int{}
	for i, column := range columns {
		indexes[column] = append(indexes[column], i)
	}
	firsts, lasts := indexes[pasted.FirstName], indexes[pasted.LastName]
	pairs := min(len(firsts), len(lasts))
	var groups [][]int
	for i := range pairs {
		groups = append(groups, []int{firsts[i], lasts[i]})
	}
	for _, column := range slices.Concat(indexes[pasted.Name], firsts[pairs:], lasts[pairs:]) {
		groups = append(groups, []int{column})
	}
	slices.SortFunc(groups, func(a, b []int) int { return a[0] - b[0] })
	return groups
}
