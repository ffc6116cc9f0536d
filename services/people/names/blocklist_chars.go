package names

import (
	"fmt"
	"slices"
	"strings"
	"sync"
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
func plainChars(text string) []rune {
	chars, _ := charsAndMarks(text)
	return chars
}

// charsAndMarks returns the result of plainChars, and the accents that each of those characters has.
func charsAndMarks(text string) (chars []rune, marks []string) {
	for _, char := range norm.NFKD.String(text) {
		switch {
		case char <= unicode.MaxASCII:
			chars, marks = append(chars, char), append(marks, "")
		case isAccent(char) && len(chars) > 0 && !unicode.Is(unicode.Greek, chars[len(chars)-1]): // capitals drop them
			marks[len(marks)-1] += string(char)
		case !invisible(char) && !unicode.Is(unicode.Inherited, char):
			chars, marks = append(chars, unstyled(char)), append(marks, "")
		}
	}
	return chars, marks
}

// isAccent includes the marks that make ハ into バ and パ. It leaves out Arabic vowel signs, which writers may omit.
func isAccent(char rune) bool {
	return char >= '\u0300' && char <= '\u036f' && !invisible(char) || char == '\u3099' || char == '\u309a'
}

// accentsAt returns a token for each mark of the character that begins at an offset of a key.
func accentsAt(offset int, marks string) (accents []string) {
	for _, mark := range marks {
		accents = append(accents, fmt.Sprintf("(%d%c)", offset, mark))
	}
	return accents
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

// wordKey returns the key of a blocked word, and its accents. It leaves out separators, so "sea rat" blocks "searat".
func wordKey(word string) (key string, accents []string) {
	chars, marks := charsAndMarks(word)
	for i, char := range chars {
		if !isWordSeparator(char) {
			accents = append(accents, accentsAt(len(key), marks[i])...)
			key += charKey(char)
		}
	}
	return key, accents
}

func isWordSeparator(char rune) bool {
	return unicode.IsSpace(char) || strings.ContainsRune("-_.'’", char)
}

// asciiKeys has the keys of the commonest characters, because a list may have a million of them.
var asciiKeys = sync.OnceValue(func() []string {
	keys := make([]string, unicode.MaxASCII+1)
	for char := range keys {
		keys[char] = keyOf(string(rune(char)))
	}
	return keys
})

func charKey(char rune) string {
	if char <= unicode.MaxASCII {
		return asciiKeys()[char]
	}
	return keyOf(string(char))
}

// charKeys returns the keys of all that a character may stand for. "I" is an "i", and also looks like an "l".
func charKeys(char rune) []string {
	keys := []string{charKey(char), keyOf(skeleton(string(char)))}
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
