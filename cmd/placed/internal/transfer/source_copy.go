package transfer

import (
	"context"
	"errors"
	"fmt"
	"text/tabwriter"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/backup/replica"
)

// listGap is the longest time between two copies that share a row of the list. A busy day has thousands.
const listGap = 10 * time.Minute

// openCopy makes from read the copy that the flags choose.
func (f *sourceFlags) openCopy(ctx context.Context, s *terminal.Streams, from *source) error {
	b, err := f.OpenBucket(f.File)
	if err != nil {
		return err
	}
	options := replica.RestoreOptions{Board: f.Board, Progress: func(done, total int64) { from.bar.showCopy("download", done, total) }}
	if options.At, err = f.latestTime(time.Now()); err != nil {
		return terminal.Usagef("--at: %w", err)
	}
	from.unpack = func(dir string, confirm func(*backup.Manifest) error) (backup.Manifest, error) {
		options.Dir, options.Confirm = dir, confirm
		restored, err := replica.Restore(ctx, b, options)
		from.bar.clear()
		from.keys = restored.Keys
		for _, damage := range restored.Avoided {
			fmt.Fprintf(s.Err, "WARNING: the copy is complete, but older files had to replace a damaged one: %v\n", damage)
		}
		if errors.Is(err, replica.ErrSeveralBoards) {
			err = fmt.Errorf("%w. Add --board with its ID", err)
		}
		return restored.Manifest, err
	}
	return nil
}

// latestTime returns the time of --at, or zero without it. A whole second includes its fractions, because the list shows none.
func (f *sourceFlags) latestTime(now time.Time) (time.Time, error) {
	if f.At == "" {
		return time.Time{}, nil
	}
	when, err := parse.Time(f.At, now)
	if err != nil {
		return time.Time{}, err
	}
	at := when.Before(now)
	if at.After(now) {
		return at, fmt.Errorf("%s is in the future: leave --at out for the newest copy", terminal.FormatTime(at.UnixMilli()))
	}
	if at.Nanosecond() == 0 {
		at = at.Add(time.Second - 1)
	}
	return at, nil
}

// listCopies prints the periods for which a continuous backup has copies.
func (f *sourceFlags) listCopies(ctx context.Context, s *terminal.Streams) error {
	if !f.isContinuous() {
		return terminal.Usagef("--list shows the copies in a continuous backup, and %s is no such folder or bucket", f.File)
	}
	b, err := f.OpenBucket(f.File)
	if err != nil {
		return err
	}
	copies, err := replica.List(ctx, b)
	if err != nil {
		return err
	}
	if len(copies) == 0 {
		return fmt.Errorf("%s has %w", b, replica.ErrNoCopy)
	}
	w := tabwriter.NewWriter(s.Out, 0, 4, 2, ' ', 0)
	fmt.Fprintln(w, "board\tepoch\tfrom\tto\tcopies")
	first := 0
	for i, c := range copies {
		if rest := copies[i+1:]; len(rest) > 0 && rest[0].Board == c.Board && rest[0].Epoch == c.Epoch && rest[0].At.Sub(c.At) <= listGap {
			continue
		}
		from, to := terminal.FormatTime(copies[first].At.UnixMilli()), terminal.FormatTime(c.At.UnixMilli())
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%d\n", c.Board, c.Epoch, from, to, i+1-first)
		first = i + 1
	}
	return w.Flush()
}
