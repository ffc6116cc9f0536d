// Package migrate brings a board into the newest format, in numbered steps.
//
// A board has one format number, which only rises. A release refuses a board whose format it does not know.
// Releases up to 0.7.0 call this number the board's level.
//
// Nodes of this release and of the previous one can share a board. So a starting node migrates only as far as the
// previous release can follow. The remaining steps run when the last node of that release has gone (ADR 0030).
//
// Begin with the table of steps. Then read To, which runs them, and Start, which decides when.
package migrate

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/internal/upkeep"
	"github.com/placed-board/placed/store"
)

const (
	// PreviousRelease is the only other release whose nodes may share a board with this one.
	PreviousRelease = "0.7.0"
	// Previous is the newest format of PreviousRelease. A node serves no board in an older format.
	Previous = 5
)

// step takes a board from the format of the step before it to its own.
type step struct {
	format int
	adds   string // what the format is for; the board and the log record it
	// convert rewrites stored data. It is nil if the format only adds new kinds of records.
	// It runs again after a crash, and may run while nodes serve the board. So it must skip what is converted already,
	// and the readers must understand both forms.
	convert func(context.Context, store.Store) error
}

// steps lists all steps by ascending format. A new format needs only a new entry.
var steps = []step{
	// Formats 1 to 5 each added kinds of records and changed none, so one step covers them.
	{format: 5, adds: "names in rows, groups, private boards and all else up to 0.7.0"},
}

// Newest returns the newest format that this release knows.
func Newest() int { return steps[len(steps)-1].format }

// To runs the steps that a board lacks, up to a format. It checks no other node.
// A step counts only once it has ended, so the next call finishes what a crash or an error has interrupted.
func To(ctx context.Context, st store.Store, format int) error {
	r := &record{store: st}
	if err := r.catchUp(ctx); err != nil {
		return err
	}
	return r.migrateTo(ctx, format)
}

// migrateTo is To for a record that is up to date.
func (r *record) migrateTo(ctx context.Context, format int) error {
	ctx = upkeep.Mark(ctx) // a migration must not start the backup of a board that was restored as a trial
	// Release 0.2.0 knows no format number, and checks only the store's layout number. Even a migrated board may lack
	// the mark there, if an earlier release has copied it from another store.
	if st, ok := r.store.(interface{ ExcludeOldReleases(context.Context) error }); ok {
		if err := st.ExcludeOldReleases(ctx); err != nil {
			return err
		}
	}
	for _, s := range steps {
		if s.format <= r.format || s.format > format {
			continue
		}
		if err := r.run(ctx, s); err != nil {
			return fmt.Errorf("migrate the board to format %d: %w", s.format, err)
		}
	}
	return nil
}

// run converts the data, and then stores the step's format.
func (r *record) run(ctx context.Context, s step) error {
	if s.convert != nil {
		if err := s.convert(ctx, r.store); err != nil {
			return err
		}
	}
	return r.raise(ctx, s)
}
