package archive

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// columnsPxls describes the fields that pxlsFields returns.
var columnsPxls = columns{shape: ShapePxls, count: 5, time: 0, user: 1, x: 2, y: 3, colour: 4, separate: true, indexed: true}

// pxlsActions are the actions that Pxls logs. Each row has the colour that the tile got, so an undo needs no earlier row.
var pxlsActions = []string{pxlsPlace, "user undo", pxlsOverwrite, "rollback", "rollback undo", "console nuke"}

const (
	pxlsPlace     = "user place"
	pxlsOverwrite = "mod overwrite"
	pxlsHidden    = "-snip-" // the user in a log without names

	// pxlsTime is the pattern of a time as Pxls writes it.
	pxlsTime = `\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(?:[,.]\d+)?`
)

// errPxlsRow says what a row of a log looks like. It quotes nothing, because a damaged row may have an address anywhere.
var errPxlsRow = errors.New("a row of a Pxls log has the time, user, x, y, colour and action between tabs")

var (
	// pxlsHash matches the user in a public log. It differs in every row, so it identifies nobody.
	pxlsHash = regexp.MustCompile(`^[0-9a-f]{64}$`)
	// pxlsSpacedRow matches a row from before March 2019: the time, user, x, y and colour, an address, and remarks.
	// Only the rows that are not a player's placement have a remark.
	pxlsSpacedRow = regexp.MustCompile(`^(` + pxlsTime + `) (\S+) (\d+) (\d+) (-?\d+)(?: +[^\s(<]\S*)?` +
		`((?: +(?:\((?:mod|rollback|undo|user undo)\)|<nuke action>))*)\s*$`)
	// pxlsSpacedTime matches a time and the next field, if a space separates them.
	pxlsSpacedTime = regexp.MustCompile(`^` + pxlsTime + ` \S+$`)
	// pxlsTrace matches text that comes from a log, even if no row of it can be read.
	pxlsTrace = regexp.MustCompile(`(?m)^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3}[\t ]|user place`)
	// address matches an IPv4 or IPv6 address, but no time of day.
	address = regexp.MustCompile(`(?i)[0-9a-f:]*::[0-9a-f:.]*|[0-9a-f]+(:[0-9a-f]+){4,}|\d{1,3}(\.\d{1,3}){3}`)
)

// withoutAddresses hides the players' IP addresses in a text for an error. Logs had them until April 2021.
func withoutAddresses(text string) string { return address.ReplaceAllString(text, "[address]") }

// hasPxlsRow reports whether one of the first lines of a file is from a log of Pxls.
func hasPxlsRow(head string) bool {
	lines := strings.SplitN(head, "\n", headerLinesMax+1)
	return slices.ContainsFunc(lines[:min(len(lines), headerLinesMax)], func(line string) bool {
		fields, err := splitRow(strings.TrimRight(line, "\r"), '\t', nil)
		if err != nil {
			return false
		}
		_, _, err = pxlsFields(fields)
		return err == nil
	})
}

// pxlsFields converts a row of a Pxls log to the fields of columnsPxls, and reports whether it counts for no player.
// It may overwrite fields.
func pxlsFields(fields []string) (_ []string, unranked bool, _ error) {
	fields = inCurrentLayout(fields)
	if len(fields) != 6 {
		return nil, false, errPxlsRow
	}
	action := strings.TrimSpace(fields[5])
	if !slices.Contains(pxlsActions, action) {
		return nil, false, fmt.Errorf("the last column is not an action of Pxls: %s", strings.Join(pxlsActions, ", "))
	}
	user := strings.TrimSpace(fields[1])
	if pxlsHash.MatchString(user) || strings.ContainsAny(user, ".:") && address.MatchString(user) {
		user = pxlsHidden
	}
	fields[1] = user
	if colour := strings.TrimSpace(fields[4]); colour == "255" || colour == "-1" { // transparent
		fields[4] = "0"
	}
	return fields[:5], action != pxlsPlace || user == pxlsHidden, nil
}

// inCurrentLayout converts a row of any version of Pxls to the time, user, x, y, colour and action. It drops the
// player's address. One log may have several layouts. A row that fits none gets another number of fields.
func inCurrentLayout(fields []string) []string {
	for len(fields) > 0 && strings.TrimSpace(fields[len(fields)-1]) == "" {
		fields = fields[:len(fields)-1]
	}
	if len(fields) == 1 {
		return spacedRowFields(fields[0])
	}
	if len(fields) == 5 || len(fields) == 6 && hasUserAfterTime(fields[0]) {
		space := strings.LastIndexByte(fields[0], ' ') // a space, not a tab, follows the time
		fields = append([]string{fields[0][:max(space, 0)], fields[0][space+1:]}, fields[1:]...)
	}
	if len(fields) != 7 {
		return fields
	}
	if _, err := parseInteger(fields[5]); err != nil { // not a colour, so an address; it is empty in a rollback
		return slices.Delete(fields, 5, 6)
	}
	return slices.Delete(fields, 1, 2) // the user's number precedes the name
}

// hasUserAfterTime reports whether the first field of a row holds the user too.
func hasUserAfterTime(field string) bool {
	return strings.Count(field, " ") == 2 && pxlsSpacedTime.MatchString(field) // counting is faster, and mostly decides
}

// spacedRowFields returns the fields of a row that matches pxlsSpacedRow, or else nil.
func spacedRowFields(line string) []string {
	parts := pxlsSpacedRow.FindStringSubmatch(line)
	if parts == nil {
		return nil
	}
	action := pxlsPlace
	if parts[6] != "" {
		action = pxlsOverwrite // all other actions are imported alike
	}
	return append(parts[1:6], action)
}
