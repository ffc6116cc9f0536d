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
		score := Difference(word, name)
		if score < 0 || best >= 0 && score > best {
			continue
		}
		if score != best {
			best, found = score, nil
		}
		found = append(found, name)
	}
	return found
}

// Scores that Difference gives to partial matches. Lower scores are edit distances.
const (
	prefixMatch    = 10 // one begins with the other
	substringMatch = 20 // the word is somewhere else in the name
)

// separators removes the characters that comparisons ignore.
var separators = strings.NewReplacer("-", "", "_", "", " ", "")

// Difference scores how much a word differs from a name: 0 if they are equal, -1 if they are unrelated. It ignores
// case, hyphens, underscores and spaces.
func Difference(word, name string) int {
	word, name = separators.Replace(strings.ToLower(word)), separators.Replace(strings.ToLower(name))
	wordLen, nameLen := utf8.RuneCountInString(word), utf8.RuneCountInString(name)
	editsMax := (min(wordLen, nameLen) + 1) / 4
	if word == name {
		return 0
	}
	if nameLen-wordLen <= editsMax && wordLen-nameLen <= editsMax {
		if edits := editDistance([]rune(word), []rune(name)); edits <= editsMax {
			return edits
		}
	}
	switch {
	case wordLen >= 3 && strings.HasPrefix(name, word), nameLen >= 3 && 2*nameLen >= wordLen && strings.HasPrefix(word, name):
		return prefixMatch
	case wordLen >= 4 && strings.Contains(name, word):
		return substringMatch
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
