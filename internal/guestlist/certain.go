package guestlist

import (
	"fmt"
	"slices"
	"strings"

	"github.com/placed-board/placed/internal/pasted"
)

// Certain returns the entries for a caller that cannot ask the host. It refuses a list whose columns are unclear, and
// one with entries that the host must correct. The error names their lines.
func (l *List) Certain() ([]Entry, error) {
	if !l.certain {
		r := l.rows[max(0, slices.IndexFunc(l.rows, func(r row) bool { return len(filled(r.cells)) > 1 }))]
		const format = `line %d has %d columns, and it is unclear which one has the names: ` +
			`write the heading "name" above only that column, or write one name per line`
		return nil, fmt.Errorf(format, r.line, len(filled(r.cells)))
	}
	entries, err := l.Entries(l.columns)
	if err != nil {
		return nil, err
	}
	if len(entries) > 0 && entries[0].LeftOut == Title && vagueHeading.MatchString(entries[0].Text) {
		return nil, entries[0].UnclearTitle()
	}
	var faults []string
	for _, entry := range entries {
		if entry.fault != nil {
			text := pasted.Shorten(entry.Text)
			faults = append(faults, fmt.Sprintf("%q in line %d (%v)", text, entry.Line, entry.fault))
		}
	}
	if len(faults) > faultsMax {
		faults = append(faults[:faultsMax], fmt.Sprintf("and %d more", len(faults)-faultsMax))
	}
	if len(faults) > 0 {
		return nil, fmt.Errorf("invalid names: %s", strings.Join(faults, ", "))
	}
	return entries, nil
}

// faultsMax is how many faults an error describes. It counts the others.
const faultsMax = 3

// UnclearTitle returns the error for an entry that may be a title or a guest.
func (e Entry) UnclearTitle() error {
	const format = `line %d: %q looks like a heading: remove it. If it is a guest, write "name" above the list`
	return fmt.Errorf(format, e.Line, pasted.Shorten(e.Text))
}
