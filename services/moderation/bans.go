package moderation

import (
	"context"
	"time"

	"github.com/placed-board/placed/board"
)

// Bans keeps users from placing.
type Bans interface {
	// Ban bans a user, or lifts the ban with an UntilMs of 0. The node sets the ban's AtMs.
	Ban(ctx context.Context, ban board.Ban) error
	// Bans returns the newest ban of each user, lifted and ended ones included, the newest first.
	Bans(ctx context.Context) ([]board.Ban, error)
	// BansOf returns the newest ban of each of these users. For somebody who was never banned, only User is set.
	BansOf(ctx context.Context, users []board.UserID) ([]board.Ban, error)
	// SetBans writes many bans exactly as they are given.
	SetBans(ctx context.Context, bans []board.Ban) error
}

// Bans returns the newest ban of each user, lifted and ended ones included, the newest first.
func (s *Service) Bans(ctx context.Context) ([]board.Ban, error) { return s.cfg.Operator.Bans(ctx) }

// BanRequest asks for a ban. An UntilMs of 0 lifts the user's ban.
type BanRequest struct {
	board.Ban
	Shorten    bool // also replace a ban that ends later. Unbans and operators always do
	ByOperator bool // ban even if the previous ban cannot be read. An undo could then not bring that one back
}

// banHistoryTimeout bounds the read before a ban, and the write to its history afterwards. Then that step fails.
const banHistoryTimeout = 5 * time.Second

// Ban stores a ban or an unban, adds it to the user's history, and returns the end of the ban that is now in force.
// It succeeds even if the history cannot be written. The log then shows the ban only until the user's next one.
func (s *Service) Ban(ctx context.Context, r BanRequest) (untilMs int64, _ error) {
	if earlier, isRepeat := s.cfg.People.Bans.Earlier(ctx); isRepeat {
		return earlier.UntilMs, nil
	}
	replaced, err := s.banOf(ctx, r.User)
	if err != nil && !r.ByOperator {
		return 0, err
	}
	mayShorten := r.Shorten || r.ByOperator || r.UntilMs == 0
	if !mayShorten && replaced.UntilMs > r.UntilMs {
		return replaced.UntilMs, nil
	}
	if err := s.cfg.Operator.Ban(ctx, r.Ban); err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, banHistoryTimeout)
	defer cancel()
	if err := s.cfg.People.Bans.Record(ctx, r.Ban, replaced); err != nil {
		s.cfg.Log.Warn("cannot add a ban to the moderators' log", "user", r.User, "by", r.By, "err", err)
	}
	return r.UntilMs, nil
}

// banOf returns a user's newest ban. If they were never banned, or after an error, only User is set.
func (s *Service) banOf(ctx context.Context, user board.UserID) (board.Ban, error) {
	ctx, cancel := context.WithTimeout(ctx, banHistoryTimeout)
	defer cancel()
	rows, err := s.cfg.Operator.BansOf(ctx, []board.UserID{user})
	if err != nil {
		return board.Ban{User: user}, err
	}
	return rows[0], nil
}
