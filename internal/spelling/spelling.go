// Package spelling suggests corrections for a misspelled name. Begin with Closest.
package spelling

import (
	"strings"
	"unicode/utf8"
)

// Closest returns the names that are spelled most like a word, in their order; none if all are too different.
func Closest(word string, names []string) []string {
	var found []string
	best := -1
	for _, name := range names {
		unlike := Difference(word, name)
		if unlike < 0 || best >= 0 && unlike > best {
			continue
		}
		if unlike != best {
			best, found = unlike, nil
		}
		found = append(found, name)
	}
	return found
}

// Scores that Difference gives to partial matches. Lower scores are edit distances.
const (
	Begin  = 10 // one begins with the other
	Within = 20 // the word is somewhere else in the name
)

// fillers removes the characters that comparisons ignore.
var fillers = strings.NewReplacer("-", "", "_", "", " ", "")

// Difference scores how much a word differs from a name: 0 if they are equal, -1 if they are unrelated. It ignores
// case, hyphens, underscores and spaces.
func Difference(word, name string) int {
	word, name = fillers.Replace(strings.ToLower(word)), fillers.Replace(strings.ToLower(name))
	letters, more := utf8.RuneCountInString(word), utf8.RuneCountInString(name)
	most := (min(letters, more) + 1) / 4
	if word == name {
		return 0
	}
	if more-letters <= most && letters-more <= most {
		if edits := editDistance([]rune(word), []rune(name)); edits <= most {
			return edits
		}
	}
	switch {
	case letters >= 3 && strings.HasPrefix(name, word), more >= 3 && 2*more >= letters && strings.HasPrefix(word, name):
		return Begin
	case letters >= 4 && strings.Contains(name, word):
		return Within
	}
	return -1
}

// editDistance counts the letters to insert, delete, replace, or swap with their neighbour.
func editDistance(a, b []rune) int {
	before, last, row := make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range last {
		last[j] = j
	}
	for i := range a {
		row[0] = i + 1
		for j := range b {
			replaced := last[j]
			if a[i] != b[j] {
				replaced++
			}
			row[j+1] = min(last[j+1]+1, row[j]+1, replaced)
			if i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				row[j+1] = min(row[j+1], before[j-1]+1)
			}
		}
		before, last, row = last, row, before
	}
	return last[len(b)]
}
