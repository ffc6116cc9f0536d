package names

import (
	"iter"
	"slices"
	"strings"
)

// wildcard at an end of a word lets more letters follow there.
const wildcard = "*"

// Blocklist finds blocked words in names. It never changes, so it is safe for concurrent use. The zero value is empty.
//
// A word counts only if it begins and ends at word boundaries of the name. So "rat" is in "BigRat7" and in "r.4.t",
// but not in "Pirate". A name may add accents to a word, but not leave any out. So "péter" is not in "Peter".
type Blocklist struct {
	words []string                 // as the host wrote them
	byKey map[string][]blockedWord // see wordKey
	keys  []string                 // those of byKey, sorted for the search by prefix
}

// blockedWord is a word of a Blocklist.
type blockedWord struct {
	text               string
	openStart, openEnd bool // a wildcard stands there
	hasLetter          bool
	accents            []string // see accentsAt
}

// NewBlocklist returns a list of the words that ReadWords has found.
func NewBlocklist(words []string) *Blocklist {
	b := &Blocklist{words: words, byKey: map[string][]blockedWord{}}
	for _, text := range words {
		spelling := withoutWildcards(text)
		key, accents := wordKey(spelling)
		word := blockedWord{text: text, hasLetter: slices.ContainsFunc(plainChars(text), isLetter), accents: accents}
		if !IsMasked(text) {
			word.openStart, word.openEnd = strings.HasPrefix(text, wildcard), strings.HasSuffix(text, wildcard)
		}
		b.keys = append(b.keys, key)
		b.byKey[key] = append(b.byKey[key], word)
	}
	slices.Sort(b.keys)
	return b
}

// IsMasked reports whether asterisks stand for the letters at one end of a word, as in "f***". They are then no
// wildcards, and the word blocks only itself.
func IsMasked(word string) bool {
	const mask = wildcard + wildcard
	return strings.HasPrefix(word, mask) != strings.HasSuffix(word, mask)
}

func withoutWildcards(word string) string {
	if IsMasked(word) {
		return word
	}
	return strings.Trim(word, wildcard)
}

// String returns the words, one on each line.
func (b *Blocklist) String() string { return strings.Join(b.words, "\n") }

// Find returns a blocked word that a name has, or "".
func (b *Blocklist) Find(name string) string {
	for found := range b.occurrences(name) {
		if found.isBlocked() {
			return found.text
		}
	}
	return ""
}

// LongerNames shows a host what wildcards do. For each word with a wildcard, it returns up to limit of the names that
// the word blocks only because of that wildcard: "rat*" blocks "Rather". For a word without wildcards, it returns the
// further names that the word would block with a wildcard at both ends.
func (b *Blocklist) LongerNames(names []string, limit int) map[string][]string {
	longer := map[string][]string{}
	for _, name := range names {
		withWildcards, asWholeWord := map[string]bool{}, map[string]bool{} // by word: does it block the name?
		for found := range b.occurrences(name) {
			if !found.openStart && !found.openEnd && !IsMasked(found.text) {
				found.openStart, found.openEnd = true, true
			}
			if found.isBlocked() {
				withWildcards[found.text] = true
			}
			if found.beginsAtBoundary && found.endsAtBoundary {
				asWholeWord[found.text] = true
			}
		}
		for word := range withWildcards {
			if !asWholeWord[word] && len(longer[word]) < limit && !slices.Contains(longer[word], name) {
				longer[word] = append(longer[word], name)
			}
		}
	}
	return longer
}

// occurrence is a part of a name that spells a word, perhaps inside a longer one.
type occurrence struct {
	blockedWord
	beginsAtBoundary, endsAtBoundary bool
}

func (o occurrence) isBlocked() bool {
	return (o.beginsAtBoundary || o.openStart) && (o.endsAtBoundary || o.openEnd)
}

// partialMatch is a part of a name that reads like the beginning of a blocked word.
type partialMatch struct {
	key        string // what it reads like
	accents    string // the results of accentsAt, joined
	atBoundary bool   // it begins at a word boundary
	hasLetter  bool
}

// spells reports whether a match that has a word's key is that word.
func (m partialMatch) spells(word blockedWord) bool {
	lacks := func(accent string) bool { return !strings.Contains(m.accents, accent) }
	// The number in "Room 505" is not "sos", and the letters in "Io" are not "10".
	return m.hasLetter == word.hasLetter && !slices.ContainsFunc(word.accents, lacks)
}

// occurrences reads a name once, and extends all partial matches at each character.
func (b *Blocklist) occurrences(name string) iter.Seq[occurrence] {
	return func(yield func(occurrence) bool) {
		if len(b.words) == 0 {
			return
		}
		chars, marks := charsAndMarks(name)
		var matches []partialMatch
		for i := range chars {
			matches = append(matches, partialMatch{atBoundary: isBoundary(chars, i)})
			matches = b.extend(matches, chars[i], marks[i], maySkip(chars, i))
			for _, match := range matches {
				for _, word := range b.byKey[match.key] {
					if match.spells(word) && !yield(occurrence{word, match.atBoundary, isBoundary(chars, i+1)}) {
						return
					}
				}
			}
		}
	}
}

// extend returns the partial matches that remain after one more character, which has the given combining marks.
// A skippable character may also stand between the letters of a word, as the dots in "r.a.t" do.
func (b *Blocklist) extend(matches []partialMatch, char rune, marks string, skippable bool) (next []partialMatch) {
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
		accents := match.accents + strings.Join(accentsAt(len(match.key), marks), "")
		for _, key := range keys {
			keep(partialMatch{
				key: match.key + key, accents: accents,
				atBoundary: match.atBoundary, hasLetter: match.hasLetter || isLetter(char),
			})
		}
	}
	return next
}

// beginsWord reports whether the key of some blocked word begins with this key.
func (b *Blocklist) beginsWord(key string) bool {
	i, _ := slices.BinarySearch(b.keys, key)
	return i < len(b.keys) && strings.HasPrefix(b.keys[i], key)
}
