package transfer

import (
	"context"
	"fmt"
	"io"
	"text/tabwriter"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/store/backup/replica"
)

// listGap is the longest time between two copies that share a row of the list. A busy day has thousands.
const listGap = 10 * time.Minute

// listCopies prints the periods for which a continuous backup has copies. The last row of a board describes it.
func (f *sourceFlags) listCopies(ctx context.Context, s *terminal.Streams) error {
	if !f.isContinuous() {
		return terminal.Usagef("--list shows the copies in a continuous backup, and %s is no such folder or bucket", f.File)
	}
	b, err := f.OpenBucket(f.File)
	if err != nil {
		return err
	}
	boards, err := replica.List(ctx, b, f.patience(s.Err))
	if err != nil {
		return adviseOnCopy(s.Err, err)
	}
	w := tabwriter.NewWriter(s.Out, 0, 4, 2, ' ', 0)
	fmt.Fprintln(w, "board\tepoch\tfrom\tto\tcopies\ttiles placed\ttitle")
	for _, board := range boards {
		printPeriods(w, board)
	}
	if err := w.Flush(); err != nil {
		return err
	}
	if len(boards) > 1 {
		fmt.Fprintf(s.Err, "To delete a board, stop its server and run: placed delete-backup %s --board ID\n",
			terminal.ShellQuote(f.File))
	}
	return nil
}

func printPeriods(w io.Writer, b replica.Board) {
	first := 0
	for i, c := range b.Copies {
		rest := b.Copies[i+1:]
		if len(rest) > 0 && rest[0].Epoch == c.Epoch && rest[0].At.Sub(c.At) <= listGap {
			continue
		}
		from, to := terminal.FormatTime(b.Copies[first].At.UnixMilli()), terminal.FormatTime(c.At.UnixMilli())
		summary := "\t"
		if len(rest) == 0 {
			summary = summaryCells(b.Summary)
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%d\t%s\n", b.ID, c.Epoch, from, to, i+1-first, summary)
		first = i + 1
	}
}

// printBoards prints what tells boards apart.
func printBoards(out io.Writer, boards []replica.Board) error {
	w := tabwriter.NewWriter(out, 0, 4, 2, ' ', 0)
	fmt.Fprintln(w, "board\tnewest copy\ttiles placed\ttitle")
	for _, b := range boards {
		fmt.Fprintf(w, "%s\t%s\t%s\n", b.ID, terminal.FormatTime(b.Newest.UnixMilli()), summaryCells(b.Summary))
	}
	return w.Flush()
}

// summaryCells returns the tiles and the title, with a tab between them. The copies of release 0.4.0 have neither.
func summaryCells(s *replica.Summary) string {
	if s == nil {
		return "unknown\tunknown"
	}
	return fmt.Sprintf("%d\t%q", s.Placements, s.Title)
}
