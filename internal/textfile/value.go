package textfile

import (
	"strings"
	"unicode"

	"golang.org/x/text/width"
)

// quotes are the pairs that shells, editors and chat programs leave around a value.
var quotes = [][2]string{{`"`, `"`}, {"'", "'"}, {"“", "”"}, {"„", "“"}, {"‘", "’"}}

// TrimValue returns a typed or pasted value without what TrimBlank removes, and without a pair of quotes around it.
func TrimValue(value string) string {
	value = TrimBlank(value)
	for _, pair := range quotes {
		inner, opened := strings.CutPrefix(value, pair[0])
		inner, closed := strings.CutSuffix(inner, pair[1])
		if opened && closed {
			return TrimBlank(inner)
		}
	}
	return value
}

// TrimBlank removes the spaces, line ends, byte order marks and zero-width spaces around a text.
// Passphrases and stored blocked words are read with it, so its results must never change.
func TrimBlank(text string) string {
	return strings.TrimFunc(text, func(r rune) bool { return unicode.IsSpace(r) || r == '\ufeff' || r == '\u200b' })
}

// widePunctuation holds what Japanese and Chinese keyboards type for the keys of comma, full stop and hyphen.
var widePunctuation = strings.NewReplacer("、", ",", "。", ".", "ー", "-", "−", "-")

// Narrow turns full-width characters into ASCII. Use it for codes and numbers, never for people's own words.
func Narrow(value string) string { return widePunctuation.Replace(width.Fold.String(value)) }
