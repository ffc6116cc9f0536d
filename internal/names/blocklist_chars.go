package names

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// This file says how a Blocklist reads the characters of a name.

// standIns lists the letters for which people type a character, beyond the lookalikes that Unicode knows.
var standIns = map[rune]string{
	'1': "i", '3': "e", '4': "a", '5': "s", '7': "t", '8': "b", '9': "g",
	'@': "a", '$': "s", '€': "e", '!': "i", '|': "i", '+': "t", 'l': "i",
}

// styledAlphabets are the letters A to Z in styles that Unicode does not decompose.
var styledAlphabets = [][]rune{
	[]rune("ᴀʙᴄᴅᴇꜰɢʜɪᴊᴋʟᴍɴᴏᴘꞯʀꜱᴛᴜᴠᴡxʏᴢ"),
	[]rune("🅐🅑🅒🅓🅔🅕🅖🅗🅘🅙🅚🅛🅜🅝🅞🅟🅠🅡🅢🅣🅤🅥🅦🅧🅨🅩"),
	[]rune("🅰🅱🅲🅳🅴🅵🅶🅷🅸🅹🅺🅻🅼🅽🅾🅿🆀🆁🆂🆃🆄🆅🆆🆇🆈🆉"),
}

// plainChars returns the characters of a text without styles, accents and invisible characters.
func plainChars(text string) (chars []rune) {
	for _, char := range norm.NFKD.String(text) {
		if char <= unicode.MaxASCII {
			chars = append(chars, char)
		} else if !invisible(char) && !unicode.Is(unicode.Inherited, char) {
			chars = append(chars, unstyled(char))
		}
	}
	return chars
}

func unstyled(char rune) rune {
	for _, alphabet := range styledAlphabets {
		if i := slices.Index(alphabet, char); i >= 0 {
			return 'a' + rune(i)
		}
	}
	return char
}

// keyOf returns the form in which texts are compared. It ignores case, accents and lookalikes.
func keyOf(text string) string {
	lower := strings.ReplaceAll(fold(text), "ß", "ss")
	return string(plainChars(skeleton(lower)))
}

// wordKey returns the key of a blocked word. It leaves out separators, so "sea rat" also blocks "searat".
func wordKey(word string) string {
	var key strings.Builder
	for _, char := range plainChars(word) {
		if !unicode.IsSpace(char) && !strings.ContainsRune("-_.'’", char) {
			key.WriteString(keyOf(string(char)))
		}
	}
	return key.String()
}

// charKeys returns the keys of all that a character may stand for. "I" is an "i", and also looks like an "l".
func charKeys(char rune) []string {
	keys := []string{keyOf(string(char)), keyOf(skeleton(string(char)))}
	if letter, ok := standIns[char]; ok {
		keys = append(keys, letter)
	}
	return slices.Compact(keys)
}

// isLetter includes the vowel signs of scripts such as Thai.
func isLetter(char rune) bool { return unicode.IsLetter(char) || unicode.IsMark(char) }

// isBoundary reports whether a word may begin at chars[i], or end before it.
func isBoundary(chars []rune, i int) bool {
	if i == 0 || i == len(chars) {
		return true
	}
	before, char := chars[i-1], chars[i]
	if !isLetter(before) || !isLetter(char) {
		return !unicode.IsDigit(before) || !unicode.IsDigit(char)
	}
	lowerFollows := i+1 < len(chars) && unicode.IsLower(chars[i+1])
	return unicode.IsUpper(char) && (!unicode.IsUpper(before) || lowerFollows) // as in "bigRat" and "BIGRat"
}

// maySkip reports whether chars[i] may stand within a word without being a part of it. That is true of separators,
// and of the repeats in "raaat". A double letter is not skipped, because it makes another word.
func maySkip(chars []rune, i int) bool {
	if !isLetter(chars[i]) {
		return !unicode.IsDigit(chars[i])
	}
	sameAt := func(j int) bool {
		return j >= 0 && j < len(chars) && unicode.ToLower(chars[j]) == unicode.ToLower(chars[i])
	}
	return sameAt(i-1) && (sameAt(i-2) || sameAt(i+1))
}
