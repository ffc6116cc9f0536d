// Package names normalizes the user names that people enter, and finds names that look alike. Begin with Choose.
// Blocklist finds the words that a host has blocked.
//
// Only new names come through here. Stored names are never normalized, because many of them are also the IDs of their users.
package names

import (
	"encoding/base32"
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.mau.fi/util/confusable"
	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/width"

	"github.com/placed-board/placed/board"
)

// The beginnings of the names that placed gives.
const (
	AnonymousPrefix = "anon-"          // generated IDs, which are also the names of users who have not chosen one
	ErasedPrefix    = "former player " // users who were erased
)

// GeneratedIDBytes is how many random or derived bytes a generated ID has.
const GeneratedIDBytes = 10

// GeneratedID returns the ID that the first GeneratedIDBytes of b stand for.
func GeneratedID(b []byte) board.UserID {
	return board.UserID(AnonymousPrefix + idEncoding.EncodeToString(b[:GeneratedIDBytes]))
}

// idEncoding is standard base32 in lower case.
var idEncoding = base32.NewEncoding("abcdefghijklmnopqrstuvwxyz234567")

// IsGenerated reports whether an ID was generated, rather than taken from a name.
func IsGenerated(user board.UserID) bool { return strings.HasPrefix(string(user), AnonymousPrefix) }

// IsAssigned reports whether placed has given a name, to an anonymous or an erased user.
func IsAssigned(name board.Name) bool {
	return IsGenerated(name.Short()) || strings.HasPrefix(string(name), ErasedPrefix)
}

// ErrReserved means that a name looks like one that placed assigns itself.
var ErrReserved = errors.New("only placed itself gives names like that")

// Choose normalizes a name that somebody enters, and rejects reserved ones. The error is ErrReserved or one of
// board.ParseName.
func Choose(text string) (board.Name, error) {
	name, err := Parse(text)
	if err == nil && reserved(name) {
		return "", ErrReserved
	}
	return name, err
}

// Parse returns the canonical form of a name: composed (Unicode NFC), without invisible characters, and with plain
// spaces in place of other narrow ones. Wide spaces stay, as do joiners where they change how a name looks. Errors are
// those of board.ParseName.
func Parse(text string) (board.Name, error) {
	if !utf8.ValidString(text) || strings.ContainsRune(text, utf8.RuneError) { // another encoding, or a failed conversion from one
		return "", board.ErrUserChars
	}
	for { // composing can move characters, so that others no longer change how the name looks
		next := norm.NFC.String(Visible(text))
		if next == text {
			return board.ParseName(text)
		}
		text = next
	}
}

// Same reports whether two names differ at most in case, in invisible characters, in the shape of their apostrophes,
// or in how their accents are stored.
func Same(a, b board.Name) bool { return Key(a) == Key(b) }

// straightApostrophes undoes what phones and word processors do to a typed apostrophe.
var straightApostrophes = strings.NewReplacer("’", "'", "‘", "'", "ʼ", "'")

// Key returns a text that two names share exactly if they are the Same.
func Key(name board.Name) string {
	if normalised, err := Parse(string(name)); err == nil {
		name = normalised
	}
	return straightApostrophes.Replace(strings.ToLower(string(name)))
}

// Visible returns the text without the invisible characters that change nothing, and with plain spaces.
func Visible(text string) string {
	var out strings.Builder
	runes := []rune(text)
	before := rune(0) // the last character that shows
	for i, r := range runes {
		switch {
		case invisible(r):
			after := rune(0)
			if i+1 < len(runes) {
				after = runes[i+1]
			}
			if !affectsShape(before, r, after) {
				continue
			}
		case unicode.Is(unicode.Zs, r) && r != wideSpace:
			r = ' '
			fallthrough
		default:
			before = r
		}
		out.WriteRune(r)
	}
	return out.String()
}

// Existing parses the name of an existing user. It keeps a valid name as typed, because older boards have names that
// are not normalized. Otherwise it calls Parse.
func Existing(text string) (board.Name, error) {
	if name, err := board.ParseName(text); err == nil {
		return name, nil
	}
	return Parse(text)
}

// Narrow returns a name as it would be without a keyboard's full-width mode. Look it up if nobody has the typed name.
func Narrow(name board.Name) board.Name {
	return board.Name(norm.NFC.String(width.Fold.String(string(name))))
}

const (
	wideSpace    = '\u3000'
	nonJoiner    = '\u200c'
	joiner       = '\u200d'
	emojiStyle   = '\ufe0f' // asks for the coloured form of the symbol before
	brailleBlank = '\u2800' // Braille, without a dot
)

// invisible reports whether a character shows nothing by itself.
func invisible(r rune) bool {
	return r == brailleBlank || unicode.In(r, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point) &&
		!unicode.Is(unicode.Prepended_Concatenation_Mark, r)
}

// cursive are the scripts in which a non-joiner separates letters that would otherwise connect, as in Persian
// compounds.
var cursive = []*unicode.RangeTable{
	unicode.Arabic, unicode.Syriac, unicode.Mongolian, unicode.Nko, unicode.Adlam, unicode.Mandaic, unicode.Hanifi_Rohingya,
}

// affectsShape reports whether the invisible r changes how the characters around it look.
func affectsShape(before, r, after rune) bool {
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

// anonymous matches how the page shows users without a name, as "anon 4fpc", in each of its languages. It is matched
// against skeletons.
var anonymous = regexp.MustCompile(`^anon[a-z]{0,3}\.? [a-z2-7]{4}$`)

// reservedNames are names that placed itself writes into journals.
var reservedNames = NewIndex("operator", "placed")

// erasedLabels are how the page begins the name of an erased user, in each of its languages.
var erasedLabels = skeletonsOf(ErasedPrefix, "ehemaliger Spieler", "ancien joueur", "antiguo jugador", "były gracz")

func skeletonsOf(names ...board.Name) (keys []string) {
	for _, name := range names {
		keys = append(keys, Skeletons(name)...)
	}
	return keys
}

// reserved reports whether a name looks like one that placed assigns itself.
func reserved(name board.Name) bool {
	return len(reservedNames.Like(name)) > 0 || slices.ContainsFunc(Skeletons(name), func(key string) bool {
		bare := strings.ReplaceAll(strings.ReplaceAll(key, "rn", "m"), "\u0301", "") // "anón. 4fpm"
		return strings.HasPrefix(bare, AnonymousPrefix) || anonymous.MatchString(bare) ||
			slices.ContainsFunc(erasedLabels, func(label string) bool { return strings.HasPrefix(key+" ", label+" ") })
	})
}

// staffTitles are the roles in the languages of the page, and other words for those who run a board.
var staffTitles = NewIndex(
	"moderator", "host", "admin", "administrator", "moderation", "moderatorin", "gastgeber", "gastgeberin", "gospodarz",
	"moderador", "moderadora", "anfitrión", "anfitrion", "administrador", "modérateur", "moderateur", "hôte", "hote", "administrateur",
)

// IsStaffTitle reports whether a name looks like "moderator", "host" or "admin", also with punctuation around it,
// or has such a badge, as "[MOD] Tom" does. Guests may not pick such a name.
// Choose accepts it, because hosts, operators and identity providers may give it to somebody.
func IsStaffTitle(name board.Name) bool {
	bare := strings.TrimFunc(string(name), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	if len(staffTitles.Like(name)) > 0 || len(staffTitles.Like(board.Name(bare))) > 0 {
		return true
	}
	for _, match := range badge.FindAllStringSubmatch(norm.NFKC.String(string(name)), -1) {
		word := board.Name(match[1])
		if len(staffTitles.Like(word)) > 0 || len(staffBadges.Like(word)) > 0 {
			return true
		}
	}
	return false
}

var (
	// badge matches a word in brackets.
	badge = regexp.MustCompile(`[\p{Ps}<]([^\p{Ps}\p{Pe}<>]+)[\p{Pe}>]`)
	// staffBadges are words that claim a role only in brackets.
	staffBadges = NewIndex("mod", "staff", "operator")
)

// Index holds names and finds those that look alike.
type Index struct {
	bySkeleton map[string][]board.Name
}

// NewIndex returns an index of the names.
func NewIndex(names ...board.Name) *Index {
	x := &Index{bySkeleton: map[string][]board.Name{}}
	for _, name := range names {
		x.Add(name)
	}
	return x
}

// Add adds a name.
func (x *Index) Add(name board.Name) {
	for _, key := range Skeletons(name) {
		x.bySkeleton[key] = append(x.bySkeleton[key], name)
	}
}

// Like returns the names that people could mistake for this one, the same name included: they differ in case, in spaces
// or invisible characters, or by letters that look alike (the skeletons of Unicode Technical Standard 39).
// It leaves out names whose Traits are distinct.
func (x *Index) Like(name board.Name) []board.Name {
	var found []board.Name
	for _, key := range Skeletons(name) {
		for _, other := range x.bySkeleton[key] {
			if !slices.Contains(found, other) && !TraitsOf(name).Distinct(TraitsOf(other)) {
				found = append(found, other)
			}
		}
	}
	return found
}

// Alike reports whether people could mistake one name for the other.
func Alike(a, b board.Name) bool { return len(NewIndex(a).Like(b)) > 0 }

// Skeletons returns the keys of a name, sorted. Names that look alike share a key (Unicode calls it a skeleton, UTS 39).
// A long name also has the keys of its short form. Boards store hashes of these keys, so they must never change.
func Skeletons(name board.Name) []string {
	keys := caseSkeletons(string(name))
	if name.Long() != "" {
		keys = append(keys, caseSkeletons(string(name.Short()))...)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// caseSkeletons returns two keys, which are usually equal. The first ignores case before letters are compared, so that ALICE is Alice.
// The second compares them first, so that AIice with a capital i is Alice, too.
func caseSkeletons(name string) []string {
	shown := strings.Join(strings.Fields(strings.Map(func(r rune) rune {
		if invisible(r) {
			return -1
		}
		return r
	}, name)), " ")
	return []string{skeleton(fold(shown)), skeleton(skeleton(shown))}
}

func skeleton(text string) string { return fold(confusable.Skeleton(text)) }

// fold lower-cases text. It upper-cases first, because some letters have two lower-case forms.
func fold(text string) string { return strings.ToLower(strings.ToUpper(text)) }
