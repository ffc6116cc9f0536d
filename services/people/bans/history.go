package bans

import (
	"cmp"
	"context"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
)

// A user's history lacks a ban if recording it failed, or if an operator made it in 0.3.0 or earlier.
// Such a ban is found in the user's row, and is added when something replaces it.

// bansPerEvent is how many bans of the largest size fit into an event.
const bansPerEvent = 24

// History keeps each user's bans and unbans, for the moderators' log and for undos. It is safe for concurrent use.
type History struct {
	journal *event.Journal
	state   *State // guarded by the journal's lock
}

// NewHistory returns the service. The caller applies the journal's events to the state.
func NewHistory(journal *event.Journal, state *State) *History {
	return &History{journal: journal, state: state}
}

// Record adds a ban or an unban to the user's history. replaced is what their row held before.
func (h *History) Record(ctx context.Context, ban, replaced board.Ban) error {
	_, err := h.journal.SubmitOnce(ctx, event.StaffQueue, func(nowMs int64) (*event.Event, error) {
		ban.AtMs = nowMs
		if records := h.state.records[ban.User]; len(records) > 0 { // the order must hold even if clocks differ
			previous := records[len(records)-1]
			ban.AtMs = max(nowMs, previous.AtMs+1)
		}
		return event.New(ban.AtMs, event.Banned{Ban: ban, Found: h.state.unrecorded(replaced)}), nil
	})
	return err
}

// Earlier returns the ban or unban that the context's request has recorded before, if any. It does no I/O.
func (h *History) Earlier(ctx context.Context) (_ board.Ban, found bool) {
	earlier := h.journal.Earlier(ctx)
	if earlier == nil {
		return board.Ban{}, false
	}
	banned, found := earlier.Body.(event.Banned)
	return banned.Ban, found
}

// Recorded returns the ban that results from a user's history. It does no I/O.
func (h *History) Recorded(user board.UserID) board.Ban {
	h.journal.RLock()
	defer h.journal.RUnlock()
	return banAfter(h.state.records[user], undosInEffect(h.state.actions))
}

// RecordFound adds bans from users' rows to their histories, unless they are there already.
func (h *History) RecordFound(ctx context.Context, rows []board.Ban) error {
	if err := h.journal.Refresh(ctx, event.StaffQueue); err != nil {
		return err
	}
	h.journal.RLock()
	missing := h.state.unrecorded(rows...)
	h.journal.RUnlock()
	for batch := range slices.Chunk(missing, bansPerEvent) {
		err := h.journal.Submit(ctx, event.StaffQueue, func(nowMs int64) (*event.Event, error) {
			stillMissing := h.state.unrecorded(batch...)
			if len(stillMissing) == 0 {
				return nil, nil
			}
			return event.New(nowMs, event.BansFound{Bans: stillMissing}), nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// Single returns all single bans and unbans: first the recorded ones, then those that are only in the rows.
func (h *History) Single(rows []board.Ban) []board.Ban {
	h.journal.RLock()
	defer h.journal.RUnlock()
	return slices.Concat(h.state.singleBans, h.state.unrecorded(rows...))
}

// Changes returns the bans to write after a bulk action, so that users' rows agree with their histories.
// Each ban gets the time of the newest bulk action, because a restore keeps the newer of two rows.
func (h *History) Changes(ctx context.Context, rows []board.Ban) ([]board.Ban, error) {
	if err := h.RecordFound(ctx, rows); err != nil {
		return nil, err
	}
	h.journal.RLock()
	defer h.journal.RUnlock()
	undos := undosInEffect(h.state.actions)
	newestAction := h.state.actions[len(h.state.actions)-1]
	var changes []board.Ban
	for _, row := range rows {
		records := h.state.records[row.User]
		ban := banAfter(records, undos)
		neitherBans := ban.UntilMs == 0 && row.UntilMs == 0
		if ban.SameTerms(row) || neitherBans {
			continue
		}
		if ban.UntilMs == 0 {
			ban = board.Ban{User: row.User, By: cmp.Or(liftedBy(records, undos), ban.By)}
		}
		ban.AtMs = newestAction.AtMs
		changes = append(changes, ban)
	}
	return changes, nil
}

// banRecord is a ban or an unban in a user's history.
type banRecord struct {
	board.Ban
	removal string // the ID of the removal that made it, if any
}

func (r banRecord) decision() decision {
	return decision{actionID: r.removal, by: string(r.By), atMs: r.AtMs}
}

// withRecord returns a copy of a user's history with another record.
func withRecord(records []banRecord, record banRecord) []banRecord {
	records = append(slices.Clone(records), record)
	slices.SortStableFunc(records, func(a, b banRecord) int { return cmp.Compare(a.AtMs, b.AtMs) })
	return records
}

// unrecorded returns the bans from users' rows that are missing from their histories.
func (st *State) unrecorded(rows ...board.Ban) []board.Ban {
	var missing []board.Ban
	for _, row := range rows {
		if !st.explains(row) {
			missing = append(missing, row)
		}
	}
	return missing
}

// explains reports whether the journal accounts for the ban in a user's row.
func (st *State) explains(row board.Ban) bool {
	neverBanned := row == board.Ban{User: row.User}
	writtenInBulk := st.actionAt[row.AtMs] // a bulk action puts its own time into the rows that it writes
	liftedInBulk := writtenInBulk && row.UntilMs == 0
	if neverBanned || liftedInBulk {
		return true
	}
	return slices.ContainsFunc(st.records[row.User], func(r banRecord) bool {
		return r.SameTerms(row) && (writtenInBulk || r.AtMs >= row.AtMs)
	})
}

// banAfter replays a user's history and returns the resulting ban. It skips the records that undos reverse.
// A single ban always replaces the previous ban. A removal's ban replaces it only if it ends later.
func banAfter(records []banRecord, undos undoList) board.Ban {
	var ban board.Ban
	for _, r := range records {
		if undos.anyReverses(r.decision()) {
			continue
		}
		if r.removal == "" || r.UntilMs > ban.UntilMs {
			ban = r.Ban
		}
	}
	return ban
}

// liftedBy finds the newest record that an undo reverses, and returns that undo's author, or "" if there is none.
func liftedBy(records []banRecord, undos undoList) board.UserID {
	for _, r := range slices.Backward(records) {
		if undo := undos.newestReversing(r.decision()); undo != nil {
			return board.UserID(undo.By)
		}
	}
	return ""
}
