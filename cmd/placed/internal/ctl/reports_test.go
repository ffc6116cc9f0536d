package ctl

import (
	"regexp"
	"strings"
	"testing"
	"text/tabwriter"

	"github.com/placed-board/placed/board"
)

func TestReportsListReportersAndLaterNotes(t *testing.T) {
	var out strings.Builder
	w := tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0)
	printReports(w, []board.Report{{
		ID: "1", Reason: "picture", Text: "rude", Later: "bot: too fast\n",
		Count: 4, Reporter: "ann", Reporters: board.NewUserList("ann", "bob", "cy", "dee"),
	}})
	w.Flush()
	if !regexp.MustCompile(`ann, bob, cy, \.\.\. +picture +rude\n +bot +too fast\n$`).MatchString(out.String()) {
		t.Errorf("got\n%s", &out)
	}
}
