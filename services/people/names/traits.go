package names

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/placed-board/placed/board"
)

// Traits tell apart real names that share a skeleton, such as Ian and Lan. Most names have none.
//
// There is one byte for each letter that looks like i or l: 'I' or 'L' for these capitals. Then there is one byte for
// each word: 'r' or 'm' for those in twinWords. All other bytes are noTrait.
// Boards store traits, so this layout must never change.
type Traits string

const noTrait = '.'

// twinWords are given names that differ only in "rn" and "m".
// A general rule would also let "Adarn" pose as "Adam".
var twinWords = map[string]byte{
	"arna": 'r', "ama": 'm',
	"arnal": 'r', "amal": 'm',
	"arne": 'r', "ame": 'm',
	"arnel": 'r', "amel": 'm',
	"arni": 'r', "ami": 'm',
	"arnie": 'r', "amie": 'm',
	"arno": 'r', "amo": 'm',
	"arnon": 'r', "amon": 'm',
	"birna": 'r', "bima": 'm',
	"erna": 'r', "ema": 'm',
	"erni": 'r', "emi": 'm',
	"ernie": 'r', "emie": 'm',
	"irna": 'r', "ima": 'm',
	"karna": 'r', "kama": 'm',
	"lorna": 'r', "loma": 'm',
	"marni": 'r', "mami": 'm',
	"marnie": 'r', "mamie": 'm',
	"mirna": 'r', "mima": 'm',
}

// twinEndings make a given name both after I and after L.
// A general rule would also let "Iaura", with a capital i, pose as "Laura".
var twinEndings = []string{"a", "ain", "an", "ana", "ara", "eva", "oan", "oana", "ola", "on", "ona", "one", "u"}

// TraitsOf returns the traits of a name's short form. Only names in Latin letters have any.
func TraitsOf(name board.Name) Traits {
	text := string(name.Short())
	isForeign := func(r rune) bool { return r > unicode.MaxASCII && r != '’' && !unicode.Is(unicode.Latin, r) }
	if strings.ContainsFunc(text, isForeign) {
		return ""
	}
	var letters, words []byte
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ' ' || r == '-' }) {
		letters = append(letters, letterTraits(word)...)
		words = append(words, cmp.Or(twinWords[strings.ToLower(word)], noTrait))
	}
	traits := string(letters) + string(words)
	if strings.Trim(traits, string(noTrait)) == "" {
		return ""
	}
	return Traits(traits)
}

// letterTraits returns a byte for each letter of a word that looks like i or l.
// A capital counts only where readers expect one. They take the capital i in "AIice" or "Iaura" for an l.
func letterTraits(word string) []byte {
	allCapitals := !strings.ContainsFunc(word, unicode.IsLower)
	var traits []byte
	for i, r := range word {
		beginsTwin := i == 0 && slices.Contains(twinEndings, word[1:])
		if (r == 'I' || r == 'L') && (beginsTwin || allCapitals) {
			traits = append(traits, byte(r))
			continue
		}
		for _, shape := range skeleton(string(r)) { // a ligature has several
			if shape == 'i' || shape == 'l' {
				traits = append(traits, noTrait)
			}
		}
	}
	return traits
}

// Distinct reports whether people can tell two names apart although they share a skeleton.
func (t Traits) Distinct(other Traits) bool {
	if len(t) != len(other) {
		return false
	}
	for i := range len(t) {
		if t[i] != other[i] && t[i] != noTrait && other[i] != noTrait {
			return true
		}
	}
	return false
}
