package ops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/upkeep"
	"github.com/placed-board/placed/store"
)

// Ban bans a user, or lifts the ban if ban.UntilMs is 0. The ban is stored in the user's row, with the current time.
// Placements that are already recorded still reach the board.
func (o *Operator) Ban(ctx context.Context, ban board.Ban) error {
	if err := o.checkWrite(); err != nil {
		return err
	}
	note, err := o.banNote(&ban)
	if err != nil {
		return err
	}
	if err := store.IndexBans(ctx, o.node.Store, ban.User); err != nil {
		return fmt.Errorf("actors: ban: %w", err)
	}
	if err := o.writeBan(ctx, ban.User, ban.UntilMs, note); err != nil {
		return err
	}
	o.node.Log.Info("ban changed", "user", string(ban.User), "until_ms", ban.UntilMs,
		"by", string(ban.By), "why", ban.Why, "reason", ban.Reason)
	return nil
}

// banAttemptsMax is how often writeBan sends a ban whose outcome stays unknown, as when the user's shard changes owner.
// After the last attempt, writeBan returns board.ErrUnknown.
const banAttemptsMax = 3

// writeBan sends a ban to the user's actor, and waits until the ban is stored. The caller must first add the user to
// the ban index (store.IndexBans), from which Operator.Bans lists the bans.
func (o *Operator) writeBan(ctx context.Context, userID board.UserID, untilMs int64, note *store.BanNote) error {
	ban := user.SetBan{User: userID, UntilMs: untilMs, Note: note, Upkeep: upkeep.Is(ctx)}
	for attempt := 1; attempt <= banAttemptsMax; attempt++ { // writing the same ban twice does no harm
		outcome, err := o.router.AwaitBan(ctx, ban)
		switch {
		case err != nil:
			return unknownOutcome(err)
		case outcome.Verdict == board.VerdictAccepted:
			return nil
		case outcome.Verdict != board.VerdictRefused:
			continue // the outcome is unknown
		case attempt > 1:
			continue // an earlier attempt may have been stored, so reporting this refusal could be wrong
		case outcome.Code == board.CodeStore:
			return errors.New("actors: ban: the user's row cannot be read")
		default:
			return fmt.Errorf("actors: ban: %w: %s", board.ErrRefused, outcome.Code.Refusal().Sentence)
		}
	}
	return fmt.Errorf("actors: ban: %w", board.ErrUnknown)
}

// banNote returns the audit record of a ban. It refuses texts that do not fit a row.
func (o *Operator) banNote(ban *board.Ban) (*store.BanNote, error) {
	if _, err := board.ParseUserID(string(ban.By)); err != nil {
		return nil, fmt.Errorf("actors: ban: %w: by: %w", board.ErrRefused, err)
	}
	if err := ban.CheckTexts(); err != nil {
		return nil, fmt.Errorf("actors: ban: %w: %w", board.ErrRefused, err)
	}
	wallMs, _ := o.node.Clock.Now()
	return &store.BanNote{By: ban.By, Why: ban.Why, Reason: ban.Reason, AtMs: wallMs}, nil
}

// Bans returns the last ban of each user, even if the ban has ended or was lifted. The newest ban comes first.
func (o *Operator) Bans(ctx context.Context) ([]board.Ban, error) {
	stored, err := store.Bans(ctx, o.node.Store)
	if err != nil {
		return nil, fmt.Errorf("actors: list bans: %w", err)
	}
	var out []board.Ban
	for userID, b := range stored {
		out = append(out, describeBan(userID, b))
	}
	slices.SortFunc(out, func(a, b board.Ban) int {
		return cmp.Or(cmp.Compare(b.AtMs, a.AtMs), cmp.Compare(a.User, b.User))
	})
	return out, nil
}

func describeBan(userID board.UserID, stored store.Ban) board.Ban {
	ban := board.Ban{User: userID, UntilMs: stored.BannedUntilMs}
	if n := stored.BanNote; n != nil {
		ban.By, ban.Why, ban.Reason, ban.AtMs = n.By, n.Why, n.Reason, n.AtMs
	}
	return ban
}

// KnownUser reports whether a user has ever placed or been banned, or is connected to this node now.
func (o *Operator) KnownUser(ctx context.Context, user board.UserID) (bool, error) {
	if o.node.Online.Has(user) {
		return true, nil
	}
	_, err := o.node.Store.Row(ctx, store.Shard(user.Shard()), string(user))
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("actors: look for user %q: %w", user, err)
	}
	return true, nil
}

// FindUsers returns at most limit known users that match. It may scan the rows of all users, which is expensive, so
// only operators may use it.
func (o *Operator) FindUsers(ctx context.Context, match func(board.UserID) bool, limit int) ([]board.UserID, error) {
	found := o.node.Online.Find(match, limit)
	seen := map[board.UserID]bool{}
	for _, user := range found {
		seen[user] = true
	}
	for shard := range board.UserShards {
		for row, err := range o.node.Store.Rows(ctx, store.Shard(shard), "") {
			if err != nil {
				return nil, fmt.Errorf("actors: find users: %w", err)
			}
			if len(found) >= limit {
				return found, nil
			}
			if user := board.UserID(row.Key); !seen[user] && match(user) {
				found = append(found, user)
			}
		}
	}
	return found, nil
}
