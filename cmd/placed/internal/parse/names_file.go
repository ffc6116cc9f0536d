package parse

import (
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/guestlist"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/internal/pasted"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/people"
)

// namesFileLinesMax bounds a file of names. It is more than a board has invites. A longer file is refused.
const namesFileLinesMax = 2 * people.CountMax

// Guests is the content of a file of names.
type Guests struct {
	Names   []string
	LeftOut []string // describes each line that is not a guest, such as a heading
}

// NamesFile reads names from a list with one per line, or from a table with headings. The path "" has no names.
func NamesFile(path string) (Guests, error) {
	if path == "" {
		return Guests{}, nil
	}
	text, err := textfile.ReadFile(path)
	if err != nil {
		return Guests{}, err
	}
	guests, err := readGuests(string(text))
	if err != nil {
		return Guests{}, fmt.Errorf("%s: %w", path, err)
	}
	return guests, nil
}

// readGuests refuses whatever is unclear, because nobody checks the names before they get their invites.
func readGuests(text string) (Guests, error) {
	list, err := guestlist.Read(text, namesFileLinesMax)
	if err != nil {
		return Guests{}, err
	}
	entries, err := list.Certain()
	if err != nil {
		return Guests{}, err
	}
	keepMarkers(entries)
	var guests Guests
	var duplicates []string
	seen, lines := names.NewIndex(), map[board.Name]int{}
	for _, entry := range entries {
		isTitle := entry.LeftOut == guestlist.Title
		if isTitle && !list.HasHeading() && !guestlist.IsClassName(entry.Text) {
			return Guests{}, entry.UnclearTitle()
		}
		place := fmt.Sprintf("%q in line %d", pasted.Shorten(entry.Text), entry.Line)
		if entry.Name == "" || entry.LeftOut != "" && !isTitle {
			guests.LeftOut = append(guests.LeftOut, place)
			continue
		}
		if like := seen.Like(entry.Name); len(like) > 0 {
			duplicates = append(duplicates, fmt.Sprintf("%s (first in line %d)", place, lines[like[0]]))
			continue
		}
		seen.Add(entry.Name)
		lines[entry.Name] = entry.Line
		guests.Names = append(guests.Names, string(entry.Name))
	}
	if len(duplicates) > 0 {
		return Guests{}, fmt.Errorf("duplicate names, or names that look alike: %s", terminal.FormatList(duplicates))
	}
	if len(guests.Names) == 0 {
		return Guests{}, guestlist.ErrNoNames
	}
	return guests, nil
}

// keepMarkers makes each number or bullet part of its name again, as in "1. FC Köln".
// Nobody checks these names, and programs rely on getting the names that they have written.
func keepMarkers(entries []guestlist.Entry) {
	for i, entry := range entries {
		if entry.Marker == "" || entry.Name == "" {
			continue
		}
		name, err := names.Choose(entry.Marker + string(entry.Name))
		if err == nil {
			entries[i].Name = name
		}
	}
}
