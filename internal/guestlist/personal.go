package guestlist

import (
	"regexp"
	"strings"

	"github.com/placed-board/placed/internal/pasted"
)

// This file finds what must stay out of public names: mail addresses, birthdays and phone numbers.

const addressChars = `[^\s\p{Zs}<>()\[\],;:"@＠]+`

var (
	// address matches a mail address with its brackets. Without angle brackets, its domain needs a dot.
	address = regexp.MustCompile(`(?i)<[^<>]*[@＠][^<>]*>+|` +
		`[(\[<]?(mailto:)?` + addressChars + `[@＠]` + addressChars + `[.．]\pL{2,}[.'’]?[)\]>]?`)
	// recipientsHeader matches the start of a mail's line of recipients, in the languages of the page.
	recipientsHeader = regexp.MustCompile(`(?i)^\s*(to|cc|bcc|an|kopie|para|cco|à|cci|do|dw|udw) ?:\s+`)
	// date matches a date with its year, and a phone number.
	date = regexp.MustCompile(`\b(\d{4}[-./]\d\d?[-./]\d\d?|\d\d?[-./] ?\d\d?[-./] ?\d{2,4}|` +
		`\d\d?\.?[- ]\pL{3,10}\.?[- ](19|20)\d\d|\pL{3,9}\.? \d\d?, (19|20)\d\d|\d{3,5}[-/ ]\d{3,4}[- ]?\d{3,})\b`)
	// cellBoundary matches the separators that no name has: "Lovelace, Ada" and "Bob ;)" are names.
	cellBoundary = regexp.MustCompile(`\t|;\s*["\pL\pN]|,["\pL\pN]|,.*\pN`)
)

func isPersonalData(cell string) bool { return addressIn(cell) != "" || date.MatchString(cell) }

// addressIn returns the first mail address in a text, or "".
func addressIn(text string) string {
	if !strings.ContainsAny(text, "@＠") {
		return ""
	}
	return strings.ToLower(address.FindString(text))
}

// withoutAddresses returns a text without its mail addresses, and without the punctuation and quotes beside them.
func withoutAddresses(text string) string {
	for addressIn(text) != "" {
		text = address.ReplaceAllString(text, " ")
		text = pasted.Unquote(strings.Trim(text, " \u00a0,;:-–|/"))
	}
	return text
}
