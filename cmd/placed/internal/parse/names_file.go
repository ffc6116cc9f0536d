package parse

import (
	"errors"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/guestlist"
	"github.com/placed-board/placed/services/people/names"
)

// namesFileLinesMax bounds a file of names. It is more than a board has invites. A longer file is refused.
const namesFileLinesMax = 2 * people.CountMax

var errMarker = errors.New("it begins with a number or a bullet: remove that")

// NamesFile reads names from a list with one per line, or from a table with headings. The path "" has no names.
// It refuses a file in which a line would get no invite, or may be no name. asWritten confirms the doubtful names.
func NamesFile(path string, asWritten bool) ([]string, error) {
	if path == "" {
		return nil, nil
	}
	text, err := textfile.ReadFile(path)
	if err != nil {
		return nil, err
	}
	guests, err := readGuests(string(text), asWritten)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return guests, nil
}

func readGuests(text string, asWritten bool) ([]string, error) {
	list, err := guestlist.Read(text, namesFileLinesMax)
	if err != nil {
		return nil, err
	}
	entries, err := list.EntriesByHeadings()
	if err != nil {
		return nil, err
	}
	advice := ""
	for i := range entries {
		entry := &entries[i]
		if entry.Marker != "" && entry.Fault == nil { // "1. Ann" is numbered, but "1. FC Köln" is not
			entry.Fault = errMarker
		}
		isDoubtful := entry.Fault != nil && !mustChange(entry)
		if isDoubtful && asWritten {
			entry.LeftOut = ""
			entry.Name, entry.Fault = names.Choose(entry.Marker + string(entry.Name))
		} else if isDoubtful {
			advice = ". If these are names, add --names-as-written"
		}
	}
	guests, err := guestlist.Guests(entries)
	if err != nil {
		return nil, fmt.Errorf("%w%s", err, advice)
	}
	return distinctNames(guests)
}

// mustChange reports whether an entry cannot get an invite as it is written.
func mustChange(entry *guestlist.Entry) bool {
	return entry.Name == "" || entry.LeftOut == guestlist.Repeated || errors.Is(entry.Fault, guestlist.ErrWideRow)
}

// distinctNames returns the guests' names, or an error if some of them look alike.
func distinctNames(guests []guestlist.Entry) ([]string, error) {
	var distinct, duplicates []string
	seen, lines := names.NewIndex(), map[board.Name]int{}
	for _, guest := range guests {
		if like := seen.Like(guest.Name); len(like) > 0 {
			duplicates = append(duplicates, fmt.Sprintf("%s (first in line %d)", guest.Place(), lines[like[0]]))
			continue
		}
		seen.Add(guest.Name)
		lines[guest.Name] = guest.Line
		distinct = append(distinct, string(guest.Name))
	}
	if len(duplicates) > 0 {
		const format = "duplicate names, or names that look alike: %s. Remove these lines, or add an initial"
		return nil, fmt.Errorf(format, terminal.FormatList(duplicates))
	}
	return distinct, nil
}
