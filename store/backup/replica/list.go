package replica

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/store/backup/bucket"
)

// This file lets operators list, choose and delete the boards in a bucket.

// Board describes the backup of one board, which is one branch in the bucket.
type Board struct {
	// ID stays the same after a restart. A restore or a reset changes the ID, but Restore still accepts the old ID.
	ID      string
	Newest  time.Time // the time of the newest copy
	Summary *Summary  // from the newest copy; nil if unknown
	Copies  []Copy    // oldest first, including damaged copies
}

// Copy is a state of a board that can be restored.
type Copy struct {
	Epoch string    // hexadecimal
	At    time.Time // selects this copy in RestoreOptions
}

// ChoiceError means that an operator has to choose among the boards in a bucket.
type ChoiceError struct {
	Location string
	ID       string // the requested ID, which matches no board; empty if no ID was given
	Boards   []Board
}

// Error implements error.
func (e *ChoiceError) Error() string {
	switch {
	case e.ID != "":
		return fmt.Sprintf("%s has no board with the ID %q", e.Location, e.ID)
	case len(e.Boards) > 1:
		return e.Location + " has copies of several boards"
	}
	return "no board is named"
}

// List returns the boards in a bucket. The board with the newest copy comes last. It does not check the copies.
func List(ctx context.Context, b bucket.Bucket, p Patience) ([]Board, error) {
	c, err := readCatalog(ctx, b, p)
	if err != nil {
		return nil, err
	}
	branches, err := c.branches(ctx)
	if err != nil {
		return nil, err
	}
	return c.describeBoards(ctx, branches...)
}

// HasCopies reports whether a bucket has a copy of any board, whole or damaged. It makes no retries.
func HasCopies(ctx context.Context, b bucket.Bucket) (bool, error) {
	c, err := readCatalog(ctx, b, Patience{})
	return err == nil && c.hasCopies(), err
}

// describeBoards returns a Board for each branch. Without any branch, it returns an error that wraps ErrNoCopy.
func (c *catalog) describeBoards(ctx context.Context, branches ...*branch) ([]Board, error) {
	if len(branches) == 0 && c.subfolder != "" {
		return nil, fmt.Errorf("%s has %w, but its folder %q has a backup. Add that folder to the location",
			c.bucket, ErrNoCopy, c.subfolder)
	}
	if len(branches) == 0 {
		return nil, fmt.Errorf("%s has %w", c.bucket, ErrNoCopy)
	}
	var described []Board
	for _, b := range branches {
		newest := b.tip.newestCopy()
		summary, err := c.summary(ctx, newest)
		if err != nil && !isDamage(err) {
			return nil, err
		}
		board := Board{ID: b.id, Newest: newest.endsAt(), Summary: summary}
		for _, o := range c.copies(b) {
			board.Copies = append(board.Copies, Copy{epochOf(o.run), o.endsAt()})
		}
		described = append(described, board)
	}
	return described, nil
}

// chooseBranch returns the branch for a board ID. The ID may be empty if the bucket has only one branch.
func (c *catalog) chooseBranch(ctx context.Context, id string, branches []*branch) (*branch, error) {
	if id == "" && len(branches) == 1 {
		return branches[0], nil
	}
	if b := findBranch(branches, id); b != nil {
		return b, nil
	}
	return nil, c.newChoiceError(ctx, id, branches)
}

// newChoiceError returns a *ChoiceError that lists the boards, or the reason why they cannot be listed.
func (c *catalog) newChoiceError(ctx context.Context, id string, branches []*branch) error {
	described, err := c.describeBoards(ctx, branches...)
	if err != nil {
		return err
	}
	return &ChoiceError{Location: c.bucket.String(), ID: id, Boards: described}
}

// DeleteOptions say which board to delete.
type DeleteOptions struct {
	// Board is the current Board.ID. An earlier ID is refused, so that a repeated command cannot go on to delete
	// a board that was restored from the deleted board.
	Board    string
	Patience Patience
	Confirm  func(b Board, others int) error // gets the number of other boards; an error aborts the deletion
}

// Delete deletes all copies of a board, except what another board needs. After an interruption, call it again.
func Delete(ctx context.Context, b bucket.Bucket, opts DeleteOptions) error {
	c, err := readCatalog(ctx, b, opts.Patience)
	if err != nil {
		return err
	}
	branches, err := c.branches(ctx)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(branches, func(b *branch) bool { return b.id == opts.Board })
	if i < 0 {
		return c.newChoiceError(ctx, opts.Board, branches)
	}
	described, err := c.describeBoards(ctx, branches[i])
	if err != nil {
		return err
	}
	others := slices.Concat(branches[:i], branches[i+1:])
	garbage, err := c.objectsOnlyOf(ctx, branches[i], others)
	if err != nil {
		return err
	}
	if err := opts.Confirm(described[0], len(others)); err != nil {
		return err
	}
	return c.deleteAll(ctx, garbage)
}

// runsOf returns a branch's tip, the runs that the tip continues, and the runs of its epoch that have no copy.
// These are the runs that a board would take over if it were restored from the branch.
func (c *catalog) runsOf(b *branch) []*run { return c.continuedRuns(c.successorLineage(b)) }

// objectsOnlyOf returns the objects of a branch that no other branch needs. The newest base comes last, because an
// interrupted deletion needs the lineage in that base to find the branch's runs again.
func (c *catalog) objectsOnlyOf(ctx context.Context, b *branch, others []*branch) ([]object, error) {
	runs := c.runsOf(b)
	for _, other := range others {
		kept := c.runsOf(other)
		runs = slices.DeleteFunc(runs, func(r *run) bool { return slices.Contains(kept, r) })
	}
	var bases, garbage []object
	for _, r := range runs {
		bases = append(bases, r.bases...)
		garbage = slices.Concat(garbage, r.logs, r.idleMarks)
	}
	used, err := c.usedFiles(ctx, runs, bases)
	if err != nil {
		return nil, err
	}
	for _, r := range runs {
		for _, o := range r.files {
			if !used[o.name] {
				garbage = append(garbage, o)
			}
		}
	}
	return append(garbage, bases...), nil
}
