package guestlist

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/services/people/pasted"
)

// Entry is a guest, or a part of the list that is left out.
type Entry struct {
	Line    int
	Text    string     // what the list says
	Marker  string     // the number or bullet at the start of Text, which Name does not have
	Name    board.Name // "" if Text cannot be a name. A left-out entry may have a name, which the host can confirm
	LeftOut Reason     // "" for a guest
	Fault   error      // LeftOut as a sentence that says what to change. It is nil for a guest and for the headings
}

// Entries returns at least one entry for each row. columns says what each column of a table holds. A plain list
// ignores it. If the rows have several names side by side, all entries of the leftmost name come first.
// Entries returns none if no column is chosen, and an error if the list has more names than the limit of Read.
func (l *List) Entries(columns []pasted.Column) ([]Entry, error) {
	if !l.isTable {
		columns = l.Columns()
	}
	sources := nameSources(columns)
	chosenColumns := slices.Concat(sources...)
	var entries []Entry
	guests := nameSet{}
	for s, source := range sources {
		isFirstPass := s == 0 // a row without names gets one entry, and not one for each source
		for i, row := range l.rows {
			isHeadings := i == 0 && l.headings != nil
			text := textIn(row, source)
			switch {
			case !isHeadings && text != "":
				entries = append(entries, l.entryOf(i, text, guests))
			case isFirstPass && isHeadings:
				entries = append(entries, leftOutRow(row, Heading, nil))
			case isFirstPass && textIn(row, chosenColumns) == "":
				entries = append(entries, leftOutRow(row, Empty, errEmpty))
			}
			if len(entries) > l.namesMax {
				return nil, fmt.Errorf("the list has more than %d names: shorten it", l.namesMax)
			}
		}
	}
	return entries, nil
}

// nameSet is a set of names in which names that look alike are equal.
type nameSet map[string]bool

func (s nameSet) add(name board.Name)      { s[names.Key(name)] = true }
func (s nameSet) has(name board.Name) bool { return s[names.Key(name)] }

// textIn joins a row's cells in some columns.
func textIn(row pasted.Row, columns []int) string {
	var cells []string
	for _, column := range columns {
		if column < len(row.Cells) {
			cells = append(cells, row.Cells[column])
		}
	}
	return normaliseText(strings.Join(cells, " "))
}

// normaliseText removes invisible characters, composes accents, and turns each run of spaces into one plain space.
func normaliseText(text string) string {
	return strings.Join(strings.Fields(norm.NFC.String(names.Visible(text))), " ")
}

// leftOutRow returns an entry whose text is a whole row.
func leftOutRow(row pasted.Row, reason Reason, fault error) Entry {
	filled := slices.DeleteFunc(slices.Clone(row.Cells), func(cell string) bool { return cell == "" })
	return Entry{Line: row.Line, Text: strings.Join(filled, " · "), LeftOut: reason, Fault: fault}
}

// addressAfterName matches the address in "Ann <ann@example.org>" and in "Ann (ann@example.org)".
var addressAfterName = regexp.MustCompile(` ?<[^<>]*@[^<>]*>$| \([^ ()]+@[^ ()]+\)$`)

// entryOf returns the entry for a text in row i. If the entry is a guest, entryOf adds its name to guests.
func (l *List) entryOf(i int, text string, guests nameSet) Entry {
	marker, unmarked := pasted.CutMarker(text)
	withoutAddress := pasted.Unquote(addressAfterName.ReplaceAllString(unmarked, ""))
	written := cmp.Or(withoutAddress, unmarked) // an address without a name stays, so that the host sees the reason
	name, nameErr := chooseName(written)
	doubt, advice := l.doubtAbout(i, written)
	// Exports and mails often list a person twice. But a host who types a name on two lines means two guests.
	isExportOrMail := l.isTable || addressAfterName.MatchString(unmarked)

	entry := Entry{Line: l.rows[i].Line, Text: text, Marker: marker, Name: name}
	switch {
	case doubt != "":
		entry.LeftOut, entry.Fault = doubt, advice
	case nameErr != nil:
		entry.LeftOut, entry.Fault = Invalid, nameErr
	case isExportOrMail && guests.has(name):
		entry.LeftOut, entry.Fault = Repeated, errRepeated
	default:
		guests.add(name)
	}
	return entry
}

// chooseName is names.Choose, but also refuses a name that was damaged in a file.
func chooseName(text string) (board.Name, error) {
	if strings.ContainsRune(text, unicode.ReplacementChar) {
		return "", errors.New("letters were lost when the file was saved: write them again, and save it as UTF-8")
	}
	if strings.Count(text, `"`)%2 == 1 {
		return "", errors.New("a quote has no partner: remove the quotes, and write each name on one line")
	}
	return names.Choose(text)
}

// EntriesByHeadings returns the entries for a caller that cannot ask the host to choose columns.
// It refuses a table whose headings do not say where the names are.
func (l *List) EntriesByHeadings() ([]Entry, error) {
	columns := l.Columns()
	hasOneNamePerRow := len(nameSources(columns)) == 1
	if hasOneNamePerRow {
		return l.Entries(columns)
	}
	widest := slices.MaxFunc(l.rows, func(a, b pasted.Row) int { return len(a.Cells) - len(b.Cells) })
	const format = `line %d has %d columns, and it is unclear which one has the names: begin the list with headings, ` +
		`and call only that column "name". If the whole line is one name, put it in double quotes`
	return nil, fmt.Errorf(format, widest.Line, len(widest.Cells))
}

// faultsMax is how many entries the error of Guests describes. It counts the others.
const faultsMax = 3

// Guests returns the entries that are guests. If any entry has a Fault, it returns an error that names those lines.
func Guests(entries []Entry) ([]Entry, error) {
	var guests []Entry
	var faults []string
	for _, entry := range entries {
		if entry.Fault != nil {
			faults = append(faults, fmt.Sprintf("%s (%v)", entry.Place(), entry.Fault))
		} else if entry.LeftOut == "" {
			guests = append(guests, entry)
		}
	}
	if len(faults) > faultsMax {
		faults = append(faults[:faultsMax], fmt.Sprintf("and %d more", len(faults)-faultsMax))
	}
	if len(faults) > 0 {
		return nil, fmt.Errorf("check %s", strings.Join(faults, ", "))
	}
	if len(guests) == 0 {
		return nil, ErrNoNames
	}
	return guests, nil
}

// Place returns the entry's text and line for an error message, such as `"Ann" in line 3`.
func (e Entry) Place() string { return fmt.Sprintf("%q in line %d", pasted.Shorten(e.Text), e.Line) }
