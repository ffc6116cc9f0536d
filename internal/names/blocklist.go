package names

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Limits of a Blocklist. ParseBlocklist refuses a list that exceeds one.
const (
	BlockedWordsMax     = 20_000
	BlockedWordCharsMax = 60
)

// wildcard at an end of a word lets more letters follow there.
const wildcard = "*"

// Blocklist finds blocked words in names. It never changes, so it is safe for concurrent use. The zero value is empty.
//
// A word counts only if it begins and ends at word boundaries of the name. So "rat" is in "BigRat7" and in "r.4.t",
// but not in "Pirate".
type Blocklist struct {
	words []string // as the host wrote them
	byKey map[string][]string
	keys  []string // sorted
}

// ParseBlocklist reads words that line breaks, commas, semicolons or tabs separate. It drops repeated words.
func ParseBlocklist(text string) (*Blocklist, error) {
	b := &Blocklist{byKey: map[string][]string{}}
	separates := func(r rune) bool { return strings.ContainsRune(",;，、", r) || unicode.IsControl(r) }
	for i, line := range strings.Split(text, "\n") {
		for field := range strings.FieldsFuncSeq(line, separates) {
			word := strings.TrimFunc(field, func(r rune) bool { return r == '"' || unicode.IsSpace(r) })
			if word == "" {
				continue
			}
			if err := b.add(word); err != nil {
				return nil, fmt.Errorf("line %d: %w", i+1, err)
			}
		}
	}
	slices.Sort(b.keys)
	return b, nil
}

func (b *Blocklist) add(word string) error {
	if utf8.RuneCountInString(word) > BlockedWordCharsMax {
		const format = "%.20q… has more than %d characters: write each word on a line of its own"
		return fmt.Errorf(format, word, BlockedWordCharsMax)
	}
	key := wordKey(strings.Trim(word, wildcard))
	switch {
	case key == "":
		return fmt.Errorf("%q is not a word: remove it", word)
	case slices.Contains(b.byKey[key], word):
		return nil
	case len(b.words) == BlockedWordsMax:
		return fmt.Errorf("the list has more than %d words: shorten it", BlockedWordsMax)
	}
	b.words = append(b.words, word)
	b.keys = append(b.keys, key)
	b.byKey[key] = append(b.byKey[key], word)
	return nil
}

// String returns the words, one on each line.
func (b *Blocklist) String() string { return strings.Join(b.words, "\n") }

// partialMatch is a part of a name that reads like the beginning of a blocked word.
type partialMatch struct {
	key        string // what it reads like
	atBoundary bool   // it begins at a word boundary
	hasLetter  bool
}

// Find returns a blocked word that a name has, or "". It reads the name once, and extends all partial matches.
func (b *Blocklist) Find(name string) string {
	if len(b.words) == 0 {
		return ""
	}
	chars := plainChars(name)
	var matches []partialMatch
	for i := range chars {
		matches = append(matches, partialMatch{atBoundary: isBoundary(chars, i)})
		matches = b.extend(matches, chars[i], maySkip(chars, i))
		for _, match := range matches {
			if word := b.completedBy(match, isBoundary(chars, i+1)); word != "" {
				return word
			}
		}
	}
	return ""
}

// extend returns the partial matches that remain after one more character.
func (b *Blocklist) extend(matches []partialMatch, char rune, skippable bool) (next []partialMatch) {
	keep := func(match partialMatch) {
		if match.key != "" && b.beginsWord(match.key) && !slices.Contains(next, match) {
			next = append(next, match)
		}
	}
	keys := charKeys(char)
	for _, match := range matches {
		if skippable {
			keep(match)
		}
		for _, key := range keys {
			keep(partialMatch{match.key + key, match.atBoundary, match.hasLetter || isLetter(char)})
		}
	}
	return next
}

func (b *Blocklist) beginsWord(key string) bool {
	i, _ := slices.BinarySearch(b.keys, key)
	return i < len(b.keys) && strings.HasPrefix(b.keys[i], key)
}

// completedBy returns the word that a match spells in full, or "".
func (b *Blocklist) completedBy(match partialMatch, endsAtBoundary bool) string {
	for _, word := range b.byKey[match.key] {
		begins := match.atBoundary || strings.HasPrefix(word, wildcard)
		ends := endsAtBoundary || strings.HasSuffix(word, wildcard)
		// The number in "Room 505" is not "sos", and the letters in "Io" are not "10".
		sameKind := match.hasLetter == slices.ContainsFunc(plainChars(word), isLetter)
		if begins && ends && sameKind {
			return word
		}
	}
	return ""
}
