package people

import (
	"cmp"
	"context"
	"slices"

	"github.com/placed-board/placed/board"
)

// A user's row holds only the newest ban. So the journal keeps each user's ban history, for the moderators' log and for undos.
// That history lacks a ban if recording it failed, or if an operator made it in 0.3.0 or earlier. It is added when something replaces it.

// bansPerEvent is how many bans of the largest size fit into an event.
const bansPerEvent = 24

// banHistory holds the bans that were made one by one, and the users of removals.
type banHistory struct {
	single []board.Ban                  // in the order of the journal
	byUser map[board.UserID][]banRecord // oldest first
}

// banRecord is a ban or an unban.
type banRecord struct {
	board.Ban
	removal string // the ID of the removal that made it, if any
}

func (h *banHistory) add(record banRecord) {
	if record.removal == "" {
		h.single = append(h.single, record.Ban)
	}
	h.byUser[record.User] = withRecord(h.byUser[record.User], record)
}

// withRecord returns a copy of a user's history with another record.
func withRecord(records []banRecord, record banRecord) []banRecord {
	records = append(slices.Clone(records), record)
	slices.SortStableFunc(records, func(a, b banRecord) int { return cmp.Compare(a.AtMs, b.AtMs) })
	return records
}

// applyBans applies the bans of an event.
func (reg *Registry) applyBans(e *event) {
	for _, ban := range e.Found {
		reg.bans.add(banRecord{Ban: ban})
	}
	if e.Ban != nil {
		reg.bans.add(banRecord{Ban: *e.Ban})
	}
}

// unrecorded returns the bans from users' rows that are missing from the journal's ban history.
func (reg *Registry) unrecorded(rows []board.Ban) (found []board.Ban) {
	for _, row := range rows {
		bulk := reg.bulk.byTime[row.AtMs] // a bulk action puts its own time into the rows that it writes
		explains := func(r banRecord) bool { return r.SameTerms(row) && (r.AtMs >= row.AtMs || bulk != nil) }
		neverBanned := row == board.Ban{User: row.User}
		liftedInBulk := row.UntilMs == 0 && bulk != nil
		if !neverBanned && !liftedInBulk && !slices.ContainsFunc(reg.bans.byUser[row.User], explains) {
			found = append(found, row)
		}
	}
	return found
}

// banAfter replays a user's ban history and returns the resulting ban. It skips the records that undos reverse.
// A single ban always replaces the previous ban. A removal's ban replaces it only if it ends later.
func banAfter(records []banRecord, undos undoList) (ban board.Ban) {
	for _, r := range records {
		if undos.reversing(r.removal, string(r.By), r.AtMs) == nil && (r.removal == "" || r.UntilMs > ban.UntilMs) {
			ban = r.Ban
		}
	}
	return ban
}

// lifter finds the newest record that an undo reverses, and returns that undo's author. It returns "" if there is none.
func (undos undoList) lifter(records []banRecord) board.UserID {
	for _, r := range slices.Backward(records) {
		if undo := undos.reversing(r.removal, string(r.By), r.AtMs); undo != nil {
			return board.UserID(undo.By)
		}
	}
	return ""
}

// RecordBan adds a ban or an unban to the user's history. replaced is what their row held before.
func (s *Service) RecordBan(ctx context.Context, ban, replaced board.Ban) error {
	return s.submit(ctx, func(reg *Registry, nowMs int64) (*event, error) {
		ban.AtMs = nowMs
		if records := reg.bans.byUser[ban.User]; len(records) > 0 { // the order must hold even if clocks differ
			ban.AtMs = max(nowMs, records[len(records)-1].AtMs+1)
		}
		return &event{Kind: kindBanned, AtMs: ban.AtMs, Ban: &ban, Found: reg.unrecorded([]board.Ban{replaced})}, nil
	})
}

// RecordedBan returns the ban that results from a user's history. It does no I/O.
func (s *Service) RecordedBan(user board.UserID) board.Ban {
	return read(s, func(reg *Registry) board.Ban { return banAfter(reg.bans.byUser[user], undosInEffect(reg.bulk.actions)) })
}

// RecordFoundBans adds bans from users' rows to their histories, unless they are there already.
func (s *Service) RecordFoundBans(ctx context.Context, rows []board.Ban) error {
	if err := s.Refresh(ctx); err != nil {
		return err
	}
	for batch := range slices.Chunk(read(s, func(reg *Registry) []board.Ban { return reg.unrecorded(rows) }), bansPerEvent) {
		if err := s.submit(ctx, func(reg *Registry, nowMs int64) (*event, error) {
			if found := reg.unrecorded(batch); len(found) > 0 {
				return &event{Kind: kindBansFound, AtMs: nowMs, Found: found}, nil
			}
			return nil, nil
		}); err != nil {
			return err
		}
	}
	return nil
}

// SingleBans returns all bans and unbans that were not part of a bulk action: first the recorded ones, then those that are only in rows.
func (s *Service) SingleBans(rows []board.Ban) []board.Ban {
	return read(s, func(reg *Registry) []board.Ban { return slices.Concat(reg.bans.single, reg.unrecorded(rows)) })
}

// BanChanges returns the bans to write, so that users' rows agree with their histories. Each ban gets the time of the newest bulk action,
// because a restore keeps the newer of two rows.
func (s *Service) BanChanges(ctx context.Context, rows []board.Ban) ([]board.Ban, error) {
	if err := s.RecordFoundBans(ctx, rows); err != nil {
		return nil, err
	}
	return read(s, func(reg *Registry) (changes []board.Ban) {
		undos, newest := undosInEffect(reg.bulk.actions), reg.bulk.actions[len(reg.bulk.actions)-1]
		for _, row := range rows {
			ban := banAfter(reg.bans.byUser[row.User], undos)
			if ban.SameTerms(row) || ban.UntilMs == 0 && row.UntilMs == 0 {
				continue
			}
			if ban.UntilMs == 0 {
				ban = board.Ban{User: row.User, By: cmp.Or(undos.lifter(reg.bans.byUser[row.User]), ban.By)}
			}
			ban.AtMs = newest.AtMs
			changes = append(changes, ban)
		}
		return changes
	}), nil
}
