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
	// pluralHeadings has no singular forms, because those may be data, such as "guest" in "Ann;guest".
	pluralHeadings    = []string{"guests", "players", "participants", "attendees", "gäste", "teilnehmer", "invités"}
	firstNameHeadings = []string{
		"first name", "firstname", "given name", "forename", "vorname", "nombre", "prénom", "prenom", "imię", "imie",
	}
	lastNameHeadings = []string{
		"last name", "lastname", "surname", "family name", "nachname", "familienname", "apellidos", "apellido", "nom",
		"nazwisko",
	}
	// loginHeadings mark a column of names only if no other column could have the names.
	loginHeadings = []string{"user name", "username"}
)

var (
	// className matches a line such as "Class 7b" or "7b".
	className = regexp.MustCompile(`(?i)^((class|year|grade|form|klasse|clase|curso|classe|klasa) +\d|\d\d?[a-f]$)`)
	// title matches the other titles, and a mail's headers apart from its recipients.
	title = regexp.MustCompile(`(?i)` + anyOf(
		`^(class list|klassenliste|students?|pupils?|schüler(innen)?|alumn[oa]s?|élèves?|uczeń|uczniowie)$`,
		`^((e[- ]?)?mails?([- ]?address?e?s?|[- ]?adressen?)?|courriel|correo( electrónico)?)$`, // E-mail address
		`:$`, // My guests:
		`^(from|subject|date|sent|von|betreff|datum|gesendet|de|asunto|fecha|objet|od|temat|data) ?: `,
	))
	// titleOrName matches what is probably a title in the first line, and a name elsewhere.
	titleOrName = regexp.MustCompile(
		`(?i)^((guest|player|participant|attendee|invitee|member|user|handle|login|discord|twitch)s?|` +
			`people|gast|spieler)$`)
	// summaryRow matches the joined cells of a row of sums, and of the rows that gradebooks add to those of the pupils.
	summaryRow = regexp.MustCompile(`(?i)` + anyOf(
		`^(grand total|totals?|summe|gesamt|razem):?( +-?\d[\d.,]*)+$`,                       // Total 12 3.5
		`^(date|points|points possible|class average|student, test)($| +[\d(]| +\pL+\.? \d)`, // Points 100, Date Jan 4
	))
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
func isOneOf(cell string, headings []string) bool {
	return slices.Contains(headings, normaliseHeading(cell))
}

// normaliseHeading turns a cell such as "First_Name:" into "first name".
func normaliseHeading(cell string) string {
	return strings.TrimSpace(headingPunctuation.Replace(strings.ToLower(cell)))
}

// isHeadingRow reports whether a row has the heading of a column of names or logins.
func isHeadingRow(cells []string) bool {
	isLogin := func(cell string) bool { return isOneOf(cell, loginHeadings) }
	return nameColumns(cells) != nil || slices.ContainsFunc(cells[:min(len(cells), pasted.ColumnsMax)], isLogin)
}

// nameColumns says for each heading of a row which part of a name its column holds. It returns nil if none does.
func nameColumns(cells []string) []pasted.Column {
	headings := make([]string, min(len(cells), pasted.ColumnsMax))
	for i := range headings {
		headings[i] = normaliseHeading(cells[i])
	}
	find := func(wanted ...string) string { // returns the first wanted heading that the row has, or ""
		for _, heading := range wanted {
			if slices.Contains(headings, heading) {
				return heading
			}
		}
		return ""
	}
	first, last := find(firstNameHeadings...), find(lastNameHeadings...)
	if first == "vorname" && last == "" {
		last = find("name") // in German, this is the last name
	}
	// Without a pair of first and last names, either of them serves as the whole name.
	whole := find(slices.Concat(nameHeadings, pluralHeadings, firstNameHeadings, lastNameHeadings)...)
	kinds := map[string]pasted.Column{} // by heading
	switch {
	case first != "" && last != "":
		kinds[first], kinds[last] = pasted.FirstName, pasted.LastName
	case whole != "":
		kinds[whole] = pasted.Name
	case len(headings) > 1 && headings[0] == "student": // in a later column, "student" is somebody's role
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
