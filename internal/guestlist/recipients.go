package guestlist

import (
	"strings"

	"github.com/placed-board/placed/internal/pasted"
)

// recipientsOf splits a line such as `To: Ann <a@example.org>, "Ray, Bob" <b@example.org>`, and keeps the addresses.
// It returns nil for any other line, also for a row of a table that has an address in a cell.
func recipientsOf(line string) []string {
	header := recipientsHeader.FindString(line)
	line = line[len(header):]
	if header == "" && (addressIn(line) == "" || isTitle(line)) {
		return nil
	}
	var recipients []string
	start, ends := 0, address.FindAllStringIndex(line, -1)
	for _, at := range append(ends, []int{len(line), len(line)}) {
		// `"a@example.org" <a@example.org>` is one recipient.
		if strings.HasPrefix(strings.TrimLeft(line[at[1]:], `"' `), "<") {
			continue
		}
		for item := range strings.SplitSeq(line[start:at[1]], ";") {
			item = strings.Trim(item, " \t,")
			if strings.Trim(item, `"`) != "" {
				recipients = append(recipients, item)
			}
		}
		start = at[1]
	}
	if header != "" {
		if len(ends) == 0 && separatorOf(line) == "," {
			return filled(pasted.Cells(line, ","))
		}
		return recipients
	}
	for _, recipient := range recipients {
		name := withoutAddresses(recipient)
		isNamed := strings.ContainsAny(recipient, "<([") || len(ends) > 1 && strings.Contains(line, "<")
		isBeside := strings.ContainsAny(recipient, ",") || name == recipient
		if name != "" && (isBeside && !isNamed || date.MatchString(name) || cellBoundary.MatchString(name)) {
			return nil
		}
	}
	return recipients
}
