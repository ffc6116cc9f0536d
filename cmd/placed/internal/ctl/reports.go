package ctl

import (
	"context"
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

type reportsCommand struct {
	Settle  string `env:"-" xor:"state" placeholder:"ID" help:"Close a report that you have dealt with."`
	Dismiss string `env:"-" xor:"state" placeholder:"ID" help:"Close a report because nothing is wrong."`
}

// Run lists players' reports, or closes one.
func (c *reportsCommand) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	id, state := c.Settle, board.ReportSettled
	if c.Dismiss != "" {
		id, state = c.Dismiss, board.ReportDismissed
	}
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) ([]board.Report, error) {
		if id == "" {
			return a.Reports(ctx)
		}
		report, err := a.SettleReport(ctx, id, state)
		return []board.Report{report}, err
	}, printReports)
}

func printReports(w *tabwriter.Writer, reports []board.Report) {
	if len(reports) == 0 {
		fmt.Fprintln(w, "There are no reports.")
		return
	}
	fmt.Fprintln(w, "ID\tAT\tTILE\tPAINTER\tCOUNT\tREPORTERS\tSTATE\tBY\tREASON\tTEXT")
	for _, r := range reports {
		subject := fmt.Sprintf("%d,%d", r.X, r.Y)
		if r.Group != "" {
			subject = "group " + string(r.Group)
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%d\t%s\t%s\t%s\t%s\t%s\n",
			r.ID, terminal.FormatTime(r.AtMs), subject, r.User, r.Count, reportersText(&r), r.State, r.By, r.Reason, r.Text)
		for note := range strings.Lines(r.Later) {
			reason, text, _ := strings.Cut(note, ": ")
			fmt.Fprintf(w, "\t\t\t\t\t\t\t\t%s\t%s", reason, text)
		}
	}
}

// reportersShownMax is how many reporters a line of the table names. JSON has more.
const reportersShownMax = 3

func reportersText(r *board.Report) string {
	var names []string
	for i, user := range r.Reporters.Users() {
		if i < reportersShownMax {
			names = append(names, string(user))
		}
	}
	if r.Count > len(names) {
		names = append(names, "...")
	}
	return strings.Join(names, ", ")
}
