package guestlist

import (
	"regexp"
	"slices"
	"strings"

	"github.com/placed-board/placed/internal/pasted"
)

// recipientsHeader matches the start of a mail's line of recipients, in the languages of the page.
var recipientsHeader = regexp.MustCompile(`(?i)^\s*(to|cc|bcc|an|kopie|para|cco|à|cci|do|dw|udw) ?:\s+`)

// recipientsOf splits a line such as `To: Ann <a@example.org>, "Ray, Bob" <b@example.org>`, and keeps the addresses.
// It returns nil for any other line, also for a row of a table that has an address in a cell.
func recipientsOf(line string) []string {
	if header := recipientsHeader.FindString(line); header != "" {
		return recipientsAfterHeader(line[len(header):])
	}
	if addressIn(line) == "" || isTitle(line) {
		return nil
	}
	recipients := splitRecipients(line)
	// Mail programs put angle brackets around some of several addresses. Tables do not.
	isFromMailProgram := len(address.FindAllString(line, 2)) > 1 && strings.Contains(line, "<")
	if slices.ContainsFunc(recipients, func(recipient string) bool { return hasCells(recipient, isFromMailProgram) }) {
		return nil
	}
	return recipients
}

// recipientsAfterHeader splits what follows a header such as "To:". Those recipients need no addresses.
func recipientsAfterHeader(text string) []string {
	if !address.MatchString(text) && separatorOf(text) == "," {
		return nonEmpty(pasted.Cells(text, ","))
	}
	return splitRecipients(text)
}

// splitRecipients splits a text after each address and at each semicolon. A comma may be part of a name.
func splitRecipients(text string) []string {
	var parts []string
	start := 0
	for _, match := range address.FindAllStringIndex(text, -1) {
		end := match[1]
		// In `"a@example.org" <a@example.org>`, the first address is only the name of the second.
		isName := strings.HasPrefix(strings.TrimLeft(text[end:], `"' `), "<")
		if !isName {
			parts = append(parts, text[start:end])
			start = end
		}
	}
	parts = append(parts, text[start:])

	var recipients []string
	for _, part := range parts {
		for recipient := range strings.SplitSeq(part, ";") {
			recipient = strings.Trim(recipient, " \t,")
			if strings.Trim(recipient, `"`) != "" {
				recipients = append(recipients, recipient)
			}
		}
	}
	return recipients
}

// hasCells reports whether a supposed recipient is really a part of a table's row, such as "Ann,a@example.org".
func hasCells(recipient string, isFromMailProgram bool) bool {
	name := withoutAddresses(recipient)
	if name == "" {
		return false
	}
	if dateOrPhone.MatchString(name) || cellBoundary.MatchString(name) {
		return true
	}
	hasBrackets := strings.ContainsAny(recipient, "<([")
	if hasBrackets || isFromMailProgram {
		return false
	}
	lacksAddress := name == recipient
	return lacksAddress || strings.Contains(recipient, ",")
}
