package ops

import (
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// usersAtOnce is how many users' rows are read or written in parallel; further users wait. A shard's ban queue has room
// for this many bans.
const usersAtOnce = 64

// BansOf returns the ban in each user's row. For somebody who was never banned, only User is set.
func (o *Operator) BansOf(ctx context.Context, users []board.UserID) ([]board.Ban, error) {
	if err := o.node.CheckOwner(); err != nil { // this node is an edge that cannot reach its owner
		return nil, err
	}
	bans := make([]board.Ban, len(users))
	for i, user := range users {
		bans[i].User = user
	}
	err := eachBan(bans, func(ban *board.Ban) error {
		row, err := store.ReadUserRow(ctx, o.node.Store, ban.User)
		if err != nil {
			return fmt.Errorf("actors: read the ban of %q: %w", ban.User, err)
		}
		*ban = describeBan(ban.User, row.Ban)
		return nil
	})
	return bans, err
}

// SetBans writes many bans. Unlike Ban, it stores each ban's AtMs instead of the current time, and does not check the
// texts. If a ban has no author (By), only its UntilMs is stored. After an error, some bans may have been written.
func (o *Operator) SetBans(ctx context.Context, bans []board.Ban) error {
	if err := o.checkWrite(); err != nil {
		return err
	}
	users := make([]board.UserID, len(bans))
	for i, ban := range bans {
		users[i] = ban.User
	}
	// Operator.Bans finds only the users in the ban index, so add them before their bans are written.
	if err := store.IndexBans(ctx, o.node.Store, users...); err != nil {
		return fmt.Errorf("actors: ban: %w", err)
	}
	return eachBan(bans, func(ban *board.Ban) error {
		var note *store.BanNote
		if ban.By != "" {
			note = &store.BanNote{By: ban.By, Why: ban.Why, Reason: ban.Reason, AtMs: ban.AtMs}
		}
		return o.writeBan(ctx, ban.User, ban.UntilMs, note)
	})
}

// eachBan calls f for each ban, with up to usersAtOnce calls in parallel. After an error, it starts at most one more
// call, and skips the remaining bans.
func eachBan(bans []board.Ban, f func(*board.Ban) error) error {
	group, groupCtx := errgroup.WithContext(context.Background()) // the first error cancels groupCtx
	group.SetLimit(usersAtOnce)
	for i := 0; i < len(bans) && groupCtx.Err() == nil; i++ {
		group.Go(func() error { return f(&bans[i]) })
	}
	return group.Wait()
}
