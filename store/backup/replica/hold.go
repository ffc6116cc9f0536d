package replica

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/placed-board/placed/store/pebble"
)

// This file decides whether a sender begins a run, or is held: a held sender writes nothing to the bucket.
//
// Operators run trial restores on spare machines, and a node cannot tell a trial restore from a real one. A trial
// restore that sent copies would compete with the real server's backup. So would a new server that starts before its
// restore, and before the folder with its backup is mounted.
// A sender is therefore held until a person changes its board, as long as the bucket has a backup to protect.

// unchangedWarnAfter is how long a restored board is held before Status.NeedsChange warns the operator.
// A held board deletes no old copies, so the names of erased users stay in the bucket.
const unchangedWarnAfter = idleEvery

// holdReason says why a sender is held.
type holdReason int

const (
	notHeld       holdReason = iota
	heldEmpty                // the board is new and empty, and the bucket has copies of another board
	heldUnchanged            // the board is unchanged since its restore, which may be a trial restore
)

// ErrEmptyBoard is the status of a server that has started before its board was restored.
var ErrEmptyBoard = errors.New("it has the backup of another board, and this board is empty. " +
	"To bring that board back, stop placed and run placed restore. To start a new board, choose another --backup-to")

func (s *Sender) heldError() error {
	if s.held == heldEmpty {
		return fmt.Errorf("%s: %w", s.config.Bucket, ErrEmptyBoard)
	}
	return nil
}

// beginRunUnlessHeld begins a run, or holds the sender. It asks the store in every round, but lists the bucket only
// when a check is due.
func (s *Sender) beginRunUnlessHeld(ctx context.Context) {
	lineage, err := s.config.Store.Lineage(ctx)
	reason := notHeld
	if err == nil {
		reason, err = s.reasonToHold(ctx, lineage)
	}
	if s.held != notHeld && reason == notHeld { // the hold is over, so do not wait for the next check
		s.held = notHeld
		s.checkTask.makeDue()
		s.forgetCheck()
	}
	began := s.config.Now()
	if s.held == heldUnchanged { // the board has no change that the bucket could lack
		s.currentAt = began
	}
	if !s.checkTask.isDue(began) {
		return
	}
	if err == nil {
		err = s.holdOrBegin(ctx, lineage, reason)
	}
	if err == nil {
		s.checkTask.due = began.Add(checkEvery)
	}
	s.finishTask(ctx, &s.checkTask, err)
}

// reasonToHold returns the reason for a hold that the store gives, or notHeld. It does not look at the bucket.
func (s *Sender) reasonToHold(ctx context.Context, lineage []pebble.Ancestor) (holdReason, error) {
	if len(lineage) == 0 { // the board has never sent a copy, and was not restored from a copy
		blocks, err := s.config.Store.Blocks(ctx)
		if err != nil || len(blocks) > 0 {
			return notHeld, err
		}
		return heldEmpty, nil
	}
	// A restore changes the epoch, so a run of the current epoch has begun after the restore.
	hasSent := epochOf(lineage[len(lineage)-1].Run) == formatEpoch(s.config.Epoch)
	if !hasSent && s.config.Store.Unchanged() {
		return heldUnchanged, nil
	}
	return notHeld, nil
}

// holdOrBegin holds the sender if the bucket's content confirms the reason. Otherwise it begins a run.
func (s *Sender) holdOrBegin(ctx context.Context, lineage []pebble.Ancestor, reason holdReason) error {
	c, isHeld, err := s.listAndCheckHold(ctx, lineage, reason)
	if err == nil && !isHeld && reason == heldUnchanged {
		// Check twice. A whole copy can look damaged if the real server sends or deletes objects during a check.
		c, isHeld, err = s.listAndCheckHold(ctx, lineage, reason)
	}
	if err != nil {
		return err
	}
	if isHeld {
		s.held = reason
		return nil
	}
	if s.held != notHeld {
		s.held = notHeld
		s.forgetCheck()
	}
	return s.beginRun(ctx, c, lineage)
}

// listAndCheckHold lists the bucket, and reports whether its content confirms the reason for a hold.
// An empty board is held if the bucket has any copy. A restored board is held only if the bucket has a whole copy of
// that board, because otherwise the store may be all that is left of the board.
// For a restored board, it reads back the copy's unverified objects, and updates the status if the copy is whole.
func (s *Sender) listAndCheckHold(
	ctx context.Context, lineage []pebble.Ancestor, reason holdReason,
) (c *catalog, isHeld bool, err error) {
	c, err = s.list(ctx)
	if err != nil {
		return nil, false, err
	}
	switch reason {
	case heldEmpty:
		isHeld = c.hasCopies()
	case heldUnchanged:
		isHeld, err = s.findAndReportWholeCopy(ctx, c, lineage[len(lineage)-1])
	}
	return c, isHeld, err
}

func (c *catalog) hasCopies() bool {
	for _, r := range c.runs {
		if r.hasCopy() {
			return true
		}
	}
	return false
}

// findAndReportWholeCopy reports whether the bucket has a whole copy of the restored board, or of a later state in the
// same epoch. It tests only each branch's newest copy.
// If it finds a whole copy, it sets the status's Board, Others, Newest and Checked. A test that stops early because
// the board has changed counts as passed. That is safe, because the next round ends the hold and forgets this check.
// tipAtRestore is the tip of the branch from which the board was restored, as it was at that time.
func (s *Sender) findAndReportWholeCopy(ctx context.Context, c *catalog, tipAtRestore pebble.Ancestor) (bool, error) {
	branches, err := c.branches(ctx)
	if err != nil {
		return false, err
	}
	for _, b := range branches {
		continuesRestored := slices.ContainsFunc(b.lineageWithTip(), func(a pebble.Ancestor) bool {
			return a.Run == tipAtRestore.Run && a.End >= tipAtRestore.End
		})
		// A branch in another epoch was restored or reset since, so it may lack what this store has.
		isInSameEpoch := epochOf(b.tip.id) == epochOf(tipAtRestore.Run)
		if !continuesRestored || !isInSameEpoch {
			continue
		}
		last := b.tip.newestCopy()
		err := s.findDamageWhileUnchanged(ctx, c, last)
		if isDamage(err) {
			continue
		}
		if err != nil {
			return false, err
		}
		s.reportBoards(b, branches)
		s.status.Newest = last.at
		s.status.Checked = s.known.listedAt
		s.currentAt = s.known.listedAt
		return true, nil
	}
	return false, nil
}

// findDamageWhileUnchanged reads another server's copy, and returns a *damageError for the first damaged object.
// It skips objects that are known to be whole. If the board changes meanwhile, it stops early and returns nil.
func (s *Sender) findDamageWhileUnchanged(ctx context.Context, c *catalog, last object) error {
	parts, err := c.findParts(ctx, last)
	if err != nil {
		return err
	}
	s.known.learnTags(parts.manifest)
	for _, o := range c.objectsOf(parts) {
		if !s.config.Store.Unchanged() { // sending is more urgent now, so the next round begins a run
			return nil
		}
		if s.known.isVerified(o) {
			continue
		}
		if err := get(ctx, c.bucket, o, io.Discard); err != nil {
			return err
		}
		s.known.verified[o.name] = verification{o.tag, s.config.Now()}
	}
	return nil
}
