package moderation

import (
	"context"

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
	ByOperator bool
}

// Ban stores a ban or an unban, and returns the end of the ban that is now in force.
func (s *Service) Ban(ctx context.Context, r BanRequest) (untilMs int64, _ error) {
	if r.ByOperator {
		return r.UntilMs, s.cfg.Operator.Ban(ctx, r.Ban)
	}
	rows, err := s.cfg.Operator.BansOf(ctx, []board.UserID{r.User})
	if err != nil {
		return 0, err
	}
	replaced := rows[0]
	if !r.Shorten && r.UntilMs != 0 && replaced.UntilMs > r.UntilMs {
		return replaced.UntilMs, nil
	}
	if err := s.cfg.Operator.Ban(ctx, r.Ban); err != nil {
		return 0, err
	}
	if err := s.cfg.People.RecordBan(ctx, r.Ban, replaced); err != nil { // the log still shows it until the user's next ban
		s.cfg.Log.Warn("cannot add a ban to the moderators' log", "user", r.User, "by", r.By, "err", err)
	}
	return r.UntilMs, nil
}
