package parse

import (
	"encoding/csv"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/internal/textfile"
)

// guest is a name from a file, with its line number.
type guest struct {
	name string
	line int
}

// NamesFile reads names from a list with one per line, or from a table with headings. It also returns the file's encoding.
func NamesFile(path string) (list []string, encoding textfile.Encoding, err error) {
	if path == "" {
		return nil, "", nil
	}
	text, encoding, err := textfile.ReadFile(path)
	if err != nil {
		return nil, "", err
	}
	guests, err := parseGuests(string(text))
	if err == nil && len(guests) == 0 {
		err = errors.New("there are no names in it: write one name per line")
	}
	if err != nil {
		return nil, "", fmt.Errorf("%s: %w", path, err)
	}
	var duplicates, invalid []string
	seen, lines := names.NewIndex(), map[board.Name]int{}
	for _, g := range guests {
		user, err := names.Choose(g.name)
		if strings.ContainsRune(g.name, '\ufffd') {
			err = errors.New("letters were lost when the file was saved: write them again, and save it as UTF-8")
		}
		if err != nil {
			invalid = append(invalid, fmt.Sprintf("%q in line %d (%v)", g.name, g.line, err))
			continue
		}
		if like := seen.Like(user); len(like) > 0 {
			duplicates = append(duplicates, fmt.Sprintf("%q in line %d (first in line %d)", g.name, g.line, lines[like[0]]))
			continue
		}
		seen.Add(user)
		lines[user] = g.line
		list = append(list, string(user))
	}
	if len(invalid) > 0 {
		return nil, "", fmt.Errorf("%s: invalid names: %s", path, terminal.FormatList(invalid))
	}
	if len(duplicates) > 0 {
		return nil, "", fmt.Errorf("%s: duplicate names, or names that look alike: %s", path, terminal.FormatList(duplicates))
	}
	return list, encoding, nil
}

var (
	// codeFence matches the lines that Markdown puts around a list copied from a chat.
	codeFence = regexp.MustCompile("(?m)^```\\w* *$")
	// totalRow matches the joined cells of a row of sums.
	totalRow = regexp.MustCompile(`(?i)^(grand total|totals?|summe|gesamt|razem):?( +-?\d[\d.,]*)+$`)
)

// parseGuests returns the names of a list or table.
func parseGuests(text string) ([]guest, error) {
	text = codeFence.ReplaceAllString(text, "")
	for _, separator := range ";\t," {
		rows, err := parseRows(text, separator)
		for i := range min(len(rows), headingRowsMax) {
			if columns := nameColumns(rows[i].cells); columns != nil && len(rows[i].cells) > 1 {
				return guestsOfTable(columns, rows[i+1:]), err
			}
		}
	}
	lines := strings.Split(text, "\n")
	for i := range min(len(lines), headingRowsMax) {
		if nameColumns([]string{strings.Trim(lines[i], "\";,:\t ")}) != nil {
			return guestsOfList(lines, i+1)
		}
	}
	guests, err := guestsOfList(lines, 0)
	if g, found := strayHeading(guests); found {
		return nil, fmt.Errorf(`line %d: %q looks like a heading: if the lines below it are the names that everybody will see, replace it with "name". `+
			`If it is a guest, write "name" above the list`, g.line, g.name)
	}
	return guests, err
}

var (
	// mailHeading matches the headings of mail addresses, which nobody has as a name.
	mailHeading = regexp.MustCompile(`^((e ?)?mails?( ?address?e?s?| ?adressen?)?|courriel|correo( electrónico)?|adres(se)? e ?mail)$`)
	// vagueHeading matches what is probably a heading in the first line, and a name elsewhere.
	vagueHeading = regexp.MustCompile(`^((guest|player|participant|attendee|invitee|member|user|student|handle|login|discord|twitch)s?|people|gast|spieler)$|:$`)
)

// strayHeading finds a heading in a list that has none of nameHeadings.
func strayHeading(guests []guest) (guest, bool) {
	lacksAddress := func(g guest) bool { return strings.Index(g.name, "@") < 1 }
	for i, g := range guests[:min(len(guests), headingRowsMax)] {
		aboveAddresses := len(guests) > 2 && lacksAddress(g) && !slices.ContainsFunc(guests[1:], lacksAddress)
		if heading := headingOf(g.name); mailHeading.MatchString(heading) || i == 0 && (vagueHeading.MatchString(heading) || aboveAddresses) {
			return g, true
		}
	}
	return guest{}, false
}

// Headings of name columns, in the languages of the page and in order of preference.
var (
	// nameHeadings omits words that may appear as data, such as "guest" in "Ann;guest".
	nameHeadings = []string{
		"name", "names", "full name", "guest name", "display name", "player name", "user name", "username", "nickname", "guests", "players",
		"participants", "attendees", "namen", "gäste", "teilnehmer", "nombre", "nombres", "nom", "noms", "invités", "imię i nazwisko",
		"student name", "pupil name",
	}
	firstHeadings = []string{"first name", "firstname", "given name", "forename", "vorname", "nombre", "prénom", "prenom", "imię", "imie"}
	lastHeadings  = []string{"last name", "lastname", "surname", "family name", "nachname", "familienname", "apellidos", "apellido", "nom", "nazwisko"}
)

// nameColumns returns the columns that make up a name if the row has the headings of a table.
func nameColumns(cells []string) []int {
	find := func(headings []string) int { return findColumn(cells, headings...) }
	if first, last := find(firstHeadings), find(lastHeadings); first >= 0 && last >= 0 {
		return []int{first, last}
	}
	if first, last := find([]string{"vorname"}), find([]string{"name"}); first >= 0 && last >= 0 { // in German, this is the last name
		return []int{first, last}
	}
	if at := find(slices.Concat(nameHeadings, firstHeadings, lastHeadings)); at >= 0 {
		return []int{at}
	}
	return nil
}

// guestsOfTable joins the columns of each row. It skips rows without a name, and a last row of sums.
func guestsOfTable(columns []int, rows []row) []guest {
	if last := len(rows) - 1; last > 0 && totalRow.MatchString(strings.TrimSpace(strings.Join(rows[last].cells, " "))) {
		rows = rows[:last]
	}
	var guests []guest
	for _, r := range rows {
		var parts []string
		for _, column := range columns {
			if part := r.cell(column); part != "" {
				parts = append(parts, part)
			}
		}
		if len(parts) > 0 {
			guests = append(guests, guest{strings.Join(parts, " "), r.line})
		}
	}
	return guests
}

// guestsOfList returns the names in lines[from:], one per line. It rejects a table without headings, because any column could hold the names.
// A table with a single row, or one filled cell per row, is accepted.
func guestsOfList(lines []string, from int) ([]guest, error) {
	var rows []row
	guests, table := []guest{}, true
	for i, line := range lines[from:] {
		line = strings.Trim(line, " ")
		if strings.HasPrefix(line, `"`) && strings.Count(line, `"`) == 1 {
			return nil, fmt.Errorf("line %d has a quote that is not closed: write each name on one line", from+i+1)
		}
		cells := lineCells(line)
		filled := slices.DeleteFunc(slices.Clone(cells), func(cell string) bool { return cell == "" })
		if len(filled) == 0 {
			continue
		}
		if len(cells) == 1 {
			line, table = cells[0], false
		}
		guests = append(guests, guest{strings.TrimSpace(line), from + i + 1})
		rows = append(rows, row{from + i + 1, filled})
	}
	if !table {
		return guests, nil
	}
	guests = guests[:0]
	for _, r := range rows {
		if len(r.cells) > 1 && len(rows) > 1 {
			return nil, fmt.Errorf("line %d has %d columns, and it is unclear which one has the names: write the heading \"name\" above that column, or write one name per line", r.line, len(r.cells))
		}
		for _, cell := range r.cells {
			guests = append(guests, guest{cell, r.line})
		}
	}
	return guests, nil
}

// lineCells splits a line of a list into its columns. A name may hold a comma, as "Lovelace, Ada".
func lineCells(line string) []string {
	for _, separator := range ";\t," {
		r := csv.NewReader(strings.NewReader(line))
		r.Comma = separator
		cells, err := r.Read()
		if err != nil {
			cells = strings.Split(line, string(separator)) // quotes within a name
		}
		for i := range cells {
			cells[i] = strings.TrimSpace(textfile.UnescapeCell(cells[i]))
		}
		fullName := separator == ',' && len(cells) == 2 && strings.Contains(line, ", ") && !strings.ContainsAny(cells[1], "@0123456789")
		switch {
		case fullName:
			return []string{line}
		case len(cells) > 1 || separator == ',':
			return cells
		}
	}
	return nil
}
