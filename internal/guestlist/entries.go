package guestlist

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/internal/pasted"
)

// Entry is a guest, or a part of the list that is left out.
type Entry struct {
	Line    int
	Text    string     // what the list says
	Marker  string     // the number or bullet at the start of Text, which Name does not have
	Name    board.Name // "" if Text cannot be a name. The host may confirm the Name of an entry that is left out
	LeftOut Reason     // "" for a guest
	Fault   error      // why the entry is left out, and what to change. It is nil for a guest and for the headings
}

// Entries returns at least one entry for each row. The entries of the leftmost chosen column come first.
// It returns none if no column is chosen, and an error if the list has more names than the limit of Read.
// A plain list ignores the choice of columns.
func (l *List) Entries(columns []pasted.Column) ([]Entry, error) {
	if !l.isTable {
		columns = l.Columns()
	}
	sources := nameSources(columns)
	var entries []Entry
	seen := map[string]bool{} // by names.Key
	for s, source := range sources {
		for i, row := range l.rows {
			isHeadings := i == 0 && l.headings != nil
			text := textIn(row, source)
			switch {
			case isHeadings && s == 0:
				entries = append(entries, leftOutRow(row, Heading, nil))
			case !isHeadings && text != "":
				entries = append(entries, l.entryOf(i, text, seen))
			case s == 0 && textIn(row, slices.Concat(sources...)) == "":
				entries = append(entries, leftOutRow(row, Empty, errEmpty))
			}
			if len(entries) > l.namesMax {
				return nil, fmt.Errorf("the list has more than %d names: shorten it", l.namesMax)
			}
		}
	}
	return entries, nil
}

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

func leftOutRow(row pasted.Row, reason Reason, fault error) Entry {
	filled := slices.DeleteFunc(slices.Clone(row.Cells), func(cell string) bool { return cell == "" })
	return Entry{Line: row.Line, Text: strings.Join(filled, " · "), LeftOut: reason, Fault: fault}
}

// addressAfterName matches the address in "Ann <ann@example.org>" and in "Ann (ann@example.org)".
var addressAfterName = regexp.MustCompile(` ?<[^<>]*@[^<>]*>$| \([^ ()]+@[^ ()]+\)$`)

// entryOf returns the entry for a text in row i. seen has the names of the earlier entries, and gets this one's.
func (l *List) entryOf(i int, text string, seen map[string]bool) Entry {
	entry := Entry{Line: l.rows[i].Line, Text: text}
	entry.Marker, text = pasted.CutMarker(text)
	name := pasted.Unquote(addressAfterName.ReplaceAllString(text, ""))
	if name == "" {
		name = text
	}
	entry.LeftOut, entry.Fault = l.doubtAbout(i, name)

	var err error
	entry.Name, err = chooseName(name)
	// Exports and mails often list a person twice. A host who writes a name on two lines means two guests.
	mayBeRepeat := l.isTable || addressAfterName.MatchString(text)
	key := names.Key(entry.Name)
	switch {
	case entry.LeftOut != "":
	case err != nil:
		entry.LeftOut, entry.Fault = Invalid, err
	case mayBeRepeat && seen[key]:
		entry.LeftOut, entry.Fault = Repeated, errRepeated
	default:
		seen[key] = true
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
	if len(nameSources(l.Columns())) == 1 {
		return l.Entries(l.Columns())
	}
	widest := slices.MaxFunc(l.rows, func(a, b pasted.Row) int { return len(a.Cells) - len(b.Cells) })
	const format = `line %d has %d columns, and it is unclear which one has the names: begin the list with headings, ` +
		`and call only that column "name". If the whole line is one name, put it in double quotes`
	return nil, fmt.Errorf(format, widest.Line, len(widest.Cells))
}

// faultsMax is how many entries the error of Guests describes. It counts the others.
const faultsMax = 3

// Guests returns the entries without the headings. It fails if any other entry is left out, and names the lines.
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
