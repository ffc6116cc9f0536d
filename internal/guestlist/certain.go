package guestlist

import (
	"fmt"
	"slices"
	"strings"

	"github.com/placed-board/placed/internal/pasted"
)

// faultsMax is how many invalid names an error describes. It counts the others.
const faultsMax = 3

// Certain returns the entries for a caller that cannot ask the host. It refuses a list whose columns are unclear, and
// one with entries that the host must correct. The error names their lines.
func (l *List) Certain() ([]Entry, error) {
	if !l.isCertain {
		return nil, l.unclearColumnsError()
	}
	entries, err := l.Entries(l.columns)
	if err != nil {
		return nil, err
	}
	if len(entries) > 0 && entries[0].LeftOut == Title && titleOrName.MatchString(entries[0].Text) {
		return nil, entries[0].UnclearTitle()
	}
	if err := checkFaults(entries); err != nil {
		return nil, err
	}
	return entries, nil
}

// unclearColumnsError returns an error that names the first row with several cells, or else the first row.
func (l *List) unclearColumnsError() error {
	example := l.rows[0]
	hasSeveralCells := func(r row) bool { return len(nonEmpty(r.cells)) > 1 }
	if i := slices.IndexFunc(l.rows, hasSeveralCells); i >= 0 {
		example = l.rows[i]
	}
	const format = `line %d has %d columns, and it is unclear which one has the names: ` +
		`write the heading "name" above only that column, or write one name per line`
	return fmt.Errorf(format, example.line, len(nonEmpty(example.cells)))
}

// checkFaults returns an error if the host must correct some entries.
func checkFaults(entries []Entry) error {
	var faults []string
	for _, entry := range entries {
		if entry.fault != nil {
			text := pasted.Shorten(entry.Text)
			faults = append(faults, fmt.Sprintf("%q in line %d (%v)", text, entry.Line, entry.fault))
		}
	}
	if len(faults) == 0 {
		return nil
	}
	if len(faults) > faultsMax {
		faults = append(faults[:faultsMax], fmt.Sprintf("and %d more", len(faults)-faultsMax))
	}
	return fmt.Errorf("invalid names: %s", strings.Join(faults, ", "))
}

// UnclearTitle returns the error for an entry that may be a title or a guest.
func (e Entry) UnclearTitle() error {
	const format = `line %d: %q looks like a heading: remove it. If it is a guest, write "name" above the list`
	return fmt.Errorf(format, e.Line, pasted.Shorten(e.Text))
}
