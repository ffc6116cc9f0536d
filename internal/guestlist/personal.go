package guestlist

import (
	"regexp"
	"strings"

	"github.com/placed-board/placed/internal/pasted"
)

// This file finds what must stay out of public names: mail addresses, birthdays and phone numbers.

// Parts of the pattern of a mail address. ＠ and ． are the full-width forms that East Asian keyboards type.
const (
	addressChars = `[^\s\p{Zs}<>()\[\],;:"@＠]+`
	// Anything with an @ between angle brackets is an address.
	bracketedAddress = `<[^<>]*[@＠][^<>]*>+`
	// Any other address needs a dot in its domain, so that "P@ul" stays a name.
	dottedAddress = `(mailto:)?` + addressChars + `[@＠]` + addressChars + `[.．]\pL{2,}`
)

var (
	// address matches a mail address with its brackets, and with a full stop or a quote after it.
	address = regexp.MustCompile(`(?i)` + bracketedAddress + `|[(\[<]?` + dottedAddress + `[.'’]?[)\]>]?`)

	// dateOrPhone matches a date with its year, and a phone number.
	dateOrPhone = regexp.MustCompile(`\b(` + anyOf(
		`\d{4}[-./]\d\d?[-./]\d\d?`,               // 2015-03-04
		`\d\d?[-./] ?\d\d?[-./] ?\d{2,4}`,         // 4.3.2015
		`\d\d?\.?[- ]\pL{3,10}\.?[- ](19|20)\d\d`, // 4 March 2015
		`\pL{3,9}\.? \d\d?, (19|20)\d\d`,          // March 4, 2015
		`\d{3,5}[-/ ]\d{3,4}[- ]?\d{3,}`,          // 202-555-0123
	) + `)\b`)

	// cellBoundary matches the separators that no name has: "Lovelace, Ada" and "Bob ;)" are names.
	cellBoundary = regexp.MustCompile(anyOf(
		`\t`,
		`;\s*["\pL\pN]`, // Bob; 7b
		`,["\pL\pN]`,    // Bob,Ray
		`,.*\pN`,        // Bob, class 7
	))
)

// anyOf joins the alternatives of a regular expression.
func anyOf(patterns ...string) string { return strings.Join(patterns, "|") }

// isPersonalData reports whether a cell has a mail address, a date or a phone number.
func isPersonalData(cell string) bool { return addressIn(cell) != "" || dateOrPhone.MatchString(cell) }

// addressIn returns the first mail address in a text in lower case, or "".
func addressIn(text string) string {
	if !strings.ContainsAny(text, "@＠") { // much faster than the pattern
		return ""
	}
	return strings.ToLower(address.FindString(text))
}

// withoutAddresses returns a text without its mail addresses, and without the punctuation and quotes beside them.
func withoutAddresses(text string) string {
	for addressIn(text) != "" { // removing an address may leave brackets around another @
		text = address.ReplaceAllString(text, " ")
		text = pasted.Unquote(strings.Trim(text, " \u00a0,;:-–|/"))
	}
	return text
}
