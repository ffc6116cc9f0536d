// Package names decides what people may be called: it gives a name that somebody enters one spelling, and finds names that look
// alike. Begin with Choose.
//
// Only new names come through here. The board knows a user by the bytes of a name, so spellings that records already hold stay as
// they are (board.ParseUserID).
package names

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.mau.fi/util/confusable"
	"golang.org/x/text/unicode/norm"

	"github.com/placed-board/placed/board"
)

// AnonymousPrefix begins the names of users who have not chosen one.
const AnonymousPrefix = "anon-"

// ErrReserved says that a name looks like one that placed itself gives.
var ErrReserved = errors.New("only placed itself gives names like that")

// Choose returns the user that somebody becomes by entering a name. The error is ErrReserved or one of board.ParseUserID.
func Choose(text string) (board.UserID, error) {
	name, err := Parse(text)
	if err == nil && reserved(name) {
		return "", ErrReserved
	}
	return name, err
}

// Parse returns the one spelling of a name: composed (Unicode NFC), without characters that nobody can see, and with plain spaces in
// place of other narrow ones. Wide spaces stay, as do joiners where they change how a name looks. Errors are those of
// board.ParseUserID.
func Parse(text string) (board.UserID, error) {
	if !utf8.ValidString(text) || strings.ContainsRune(text, utf8.RuneError) { // text in another encoding, or what a program made of it
		return "", board.ErrUserChars
	}
	for { // composing can move characters, so that others no longer change how the name looks
		next := norm.NFC.String(visible(text))
		if next == text {
			return board.ParseUserID(text)
		}
		text = next
	}
}

// visible returns the text without the invisible characters that change nothing, and with plain spaces.
func visible(text string) string {
	var seen strings.Builder
	runes := []rune(text)
	before := rune(0) // the last character that shows
	for i, r := range runes {
		switch {
		case invisible(r):
			after := rune(0)
			if i+1 < len(runes) {
				after = runes[i+1]
			}
			if !shapes(before, r, after) {
				continue
			}
		case unicode.Is(unicode.Zs, r) && r != wideSpace:
			r = ' '
			fallthrough
		default:
			before = r
		}
		seen.WriteRune(r)
	}
	return seen.String()
}

// Existing returns the user whom somebody names: as typed if a record can hold that, because older boards have users with other
// spellings, else as Parse does.
func Existing(text string) (board.UserID, error) {
	if user, err := board.ParseUserID(text); err == nil {
		return user, nil
	}
	return Parse(text)
}

const (
	wideSpace  = '\u3000'
	nonJoiner  = '\u200c'
	joiner     = '\u200d'
	emojiStyle = '\ufe0f' // asks for the coloured form of the symbol before
	noDots     = '\u2800' // Braille, without a dot
)

// invisible reports whether a character shows nothing by itself.
func invisible(r rune) bool {
	return r == noDots || unicode.In(r, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point) &&
		!unicode.Is(unicode.Prepended_Concatenation_Mark, r)
}

// cursive are the scripts in which a non-joiner parts letters that would flow into each other, as in Persian compounds.
var cursive = []*unicode.RangeTable{
	unicode.Arabic, unicode.Syriac, unicode.Mongolian, unicode.Nko, unicode.Adlam, unicode.Mandaic, unicode.Hanifi_Rohingya,
}

// shapes reports whether the invisible r changes how the characters around it look.
func shapes(before, r, after rune) bool {
	switch r {
	case emojiStyle:
		return unicode.IsSymbol(before)
	case joiner, nonJoiner:
		return unicode.IsSymbol(before) && unicode.IsSymbol(after) || unicode.In(before, cursive...) && unicode.In(after, cursive...) ||
			virama(before) || virama(after)
	}
	return false
}

// virama reports whether r is a sign with which letters of Indian scripts form clusters, as in Sinhala and Bengali.
func virama(r rune) bool {
	const class = 9 // the canonical combining class of these signs alone
	return r > unicode.MaxLatin1 && norm.NFC.PropertiesString(string(r)).CCC() == class
}

// anonymous matches how the page shows users without a name, as "anon 4fpc", in each of its languages; in the form of looks.
var anonymous = regexp.MustCompile(`^anon[a-z]{0,3}\.? [a-z2-7]{4}$`)

// reservedNames are names that placed itself writes into journals.
var given = NewIndex("operator", "placed")

// reserved reports whether a name looks like one that placed itself gives.
func reserved(name board.UserID) bool {
	return len(given.Like(name)) > 0 || slices.ContainsFunc(looks(name), func(look string) bool {
		bare := strings.ReplaceAll(strings.ReplaceAll(look, "rn", "m"), "\u0301", "") // "anón. 4fpm"
		return strings.HasPrefix(bare, AnonymousPrefix) || anonymous.MatchString(bare)
	})
}

// Index holds names and finds those that look alike.
type Index struct {
	byLook map[string][]board.UserID
}

// NewIndex returns an index of the names.
func NewIndex(names ...board.UserID) *Index {
	x := &Index{byLook: map[string][]board.UserID{}}
	for _, name := range names {
		x.Add(name)
	}
	return x
}

// Add takes a name in.
func (x *Index) Add(name board.UserID) {
	for _, look := range looks(name) {
		x.byLook[look] = append(x.byLook[look], name)
	}
}

// Like returns the names that people could take for this one, the same name included: they differ in case, in spaces or invisible
// characters, or by letters that look alike (the skeletons of Unicode Technical Standard 39).
func (x *Index) Like(name board.UserID) []board.UserID {
	var found []board.UserID
	for _, look := range looks(name) {
		for _, other := range x.byLook[look] {
			if !slices.Contains(found, other) {
				found = append(found, other)
			}
		}
	}
	return found
}

// skeletons returns one or two keys. Names that look alike share a key (Unicode calls it a skeleton, UTS 39). The first ignores case before
// letters are compared, so that ALICE is Alice; the second compares them first, so that AIice with a capital i is Alice, too.
func looks(name board.UserID) []string {
	shown := strings.Join(strings.Fields(strings.Map(func(r rune) rune {
		if invisible(r) {
			return -1
		}
		return r
	}, string(name))), " ")
	first, second := skeleton(fold(shown)), skeleton(skeleton(shown))
	if first == second {
		return []string{first}
	}
	return []string{first, second}
}

func skeleton(text string) string { return fold(confusable.Skeleton(text)) }

// fold takes the case away; by way of capitals, because some small letters have two forms.
func fold(text string) string { return strings.ToLower(strings.ToUpper(text)) }
