package store

import (
	"context"
	"fmt"
	"time"

	"github.com/placed-board/placed/board"
)

// banDelayMax is how long a ban may take from the ban index into the user's row. A BanFollower misses a slower one, until that user's next ban.
const banDelayMax = 5 * time.Minute

// BanFollower keeps a copy of all bans up to date. It reads only the rows of users who have recently entered the ban index.
// The zero value is ready for Update.
type BanFollower struct {
	bans    map[board.UserID]banPeriod
	version uint64                  // of the index, as far as it is read
	pending map[board.UserID]reread // users whose new ban may still be on its way
	loads   []time.Time             // when to read all bans: at the first Update, and once more for those that were on their way then
}

// banPeriod says when a ban was imposed, and when it ends. Both are Unix milliseconds.
type banPeriod struct{ imposedMs, untilMs int64 }

func periodOf(b Ban) banPeriod {
	period := banPeriod{untilMs: b.BannedUntilMs}
	if b.BanNote != nil {
		period.imposedMs = b.BanNote.AtMs
	}
	return period
}

// reread says when a user was seen in the index, and when their row is due.
type reread struct{ indexedAt, dueAt time.Time }

// Update reads what has changed. While nobody is banned or unbanned, that takes one read.
func (f *BanFollower) Update(ctx context.Context, st Store, now time.Time) error {
	head, err := st.Head(ctx, BanIndex())
	if err != nil {
		return fmt.Errorf("store: read the ban index: %w", err)
	}
	if f.bans == nil {
		*f = BanFollower{
			bans: map[board.UserID]banPeriod{}, version: head.Version,
			pending: map[board.UserID]reread{}, loads: []time.Time{now, now.Add(banDelayMax)},
		}
	}
	if len(f.loads) > 0 && !now.Before(f.loads[0]) {
		bans, err := Bans(ctx, st)
		if err != nil {
			return err
		}
		for user, ban := range bans {
			f.bans[user] = periodOf(ban)
		}
		f.loads = f.loads[1:]
	}
	if head.Version > f.version {
		users, _, err := readBanIndexFrom(ctx, st, f.version+1)
		if err != nil {
			return fmt.Errorf("store: read the ban index: %w", err)
		}
		for user := range users {
			f.pending[user] = reread{indexedAt: now, dueAt: now}
		}
		f.version = head.Version
	}
	return f.readPending(ctx, st, now)
}

// readPending reads the rows that are due.
func (f *BanFollower) readPending(ctx context.Context, st Store, now time.Time) error {
	for user, p := range f.pending {
		if now.Before(p.dueAt) {
			continue
		}
		row, err := ReadUserRow(ctx, st, user)
		if err != nil {
			return fmt.Errorf("store: user %q: %w", user, err)
		}
		f.bans[user] = periodOf(row.Ban)
		if age := now.Sub(p.indexedAt); age < banDelayMax {
			f.pending[user] = reread{p.indexedAt, now.Add(age)} // each pause is twice as long as the one before
		} else {
			delete(f.pending, user)
		}
	}
	return nil
}

// BannedAt returns the users whose bans have not ended by a time, in no order.
func (f *BanFollower) BannedAt(atMs int64) (users []board.UserID) {
	for user, period := range f.bans {
		if period.untilMs > atMs {
			users = append(users, user)
		}
	}
	return users
}

// ImposedMs returns when a user's newest ban was imposed. It is 0 if an older release has stored no time.
func (f *BanFollower) ImposedMs(user board.UserID) int64 { return f.bans[user].imposedMs }
