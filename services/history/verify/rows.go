package verify

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// checkRows compares the row of each user of a shard with the journals. The row must be at the newest turn or later.
func (c *userCheck) checkRows(ctx context.Context, shard int) error {
	for stored, err := range c.store.Rows(ctx, store.Shard(shard), "") {
		if err != nil {
			return fmt.Errorf("%v: %w", store.Shard(shard), err)
		}
		row, err := store.DecodeUserRow(stored.Value)
		if err != nil {
			return fmt.Errorf("row of user %q: %w", stored.Key, err)
		}
		user := board.UserID(stored.Key)
		if user.Shard() != shard {
			c.report.addViolation("I6", "user %q: row in shard %d, want %d", user, shard, user.Shard())
			continue
		}
		// A user has no turns if they are only banned, or if their first placement was not on the board yet.
		state, hasTurns := c.users[user]
		if hasTurns {
			state.hasRow = true
			c.compareRow(user, &row, state)
			c.compareChain(user, &row, state)
		}
		accepted := row.Sequence != 0 // a row gets its sequence number once the placement is on the board
		if accepted && (!hasTurns || row.Turn > state.newest.number) {
			c.noteUnseenTurn(user, &row)
		}
	}
	for user, state := range c.users {
		if !state.hasRow && state.newest.number > 0 {
			c.report.addViolation("I6", "user %q has placements and no row", user)
		}
	}
	return nil
}

// compareRow checks that a user's row describes their newest turn.
func (c *userCheck) compareRow(user board.UserID, row *store.UserRow, state *userState) {
	t := &state.newest
	switch {
	case row.Turn > t.number:
		// The user has placed since the journals were read.
	case row.Turn < t.number:
		c.report.addViolation("I6", "user %q: row at turn %d, the board has turn %d", user, row.Turn, t.number)
	case row.Nonce != t.nonce || row.AtMs != t.atMs || row.At != t.at || row.Colour != t.colour:
		c.report.addViolation("I6", "user %q: row and journal differ at turn %d", user, row.Turn)
	case row.SavedMs > state.savedMs:
		c.report.addViolation("I1", "user %q: the row has saved %d ms at turn %d, but the journals allow %d ms",
			user, row.SavedMs, row.Turn, state.savedMs)
	}
}

// compareChain checks that a walk back from a user's row finds every placement of that user.
func (c *userCheck) compareChain(user board.UserID, row *store.UserRow, state *userState) {
	newest := &state.newest
	if row.Turn != newest.number || state.chain.turns != newest.number {
		return // the user has placed since, or checkTurn has reported missing turns
	}
	start := keyOf(row.LastApplied)
	stillInOutbox := row.Turn > 0 && row.Sequence == 0
	if stillInOutbox { // the newest turn is on the board, but the row still links to the one before
		if start != newest.previous {
			c.report.addViolation("I6", "user %q: the row names %v as the placement before turn %d, the journal %v",
				user, start, row.Turn, newest.previous)
		}
		start = newest.commit
	}
	if !state.chain.isCompleteFrom(start) {
		c.report.addViolation("I6", "user %q: a walk back from %v does not find exactly the user's placements",
			user, start)
	}
}

// noteUnseenTurn handles a row whose accepted placement was not found in the journals.
// If the commit that the row names was read, the placement is lost.
// Otherwise the user may have placed since, and checkUnreadCommits decides.
func (c *userCheck) noteUnseenTurn(user board.UserID, row *store.UserRow) {
	commit := row.LastApplied
	if commit.Version <= c.readUpTo[commit.Block] {
		c.report.addViolation("I2", "user %q: turn %d was accepted, but is not in %v%s",
			user, row.Turn, keyOf(commit), lostCommitsAdvice)
		return
	}
	c.namedByRows[commit.Block] = max(c.namedByRows[commit.Block], commit.Version)
}

// checkUnreadCommits checks that the journals have reached the commits that users' rows name.
func (c *userCheck) checkUnreadCommits(ctx context.Context) error {
	for block, version := range c.namedByRows {
		head, err := c.store.Head(ctx, store.Block(block))
		if err != nil {
			return err
		}
		if head.Version < version {
			c.report.addViolation("I2", "%v: an accepted placement is in commit %d, but the journal ends at %d%s",
				store.Block(block), version, head.Version, lostCommitsAdvice)
		}
	}
	return nil
}
