package revive

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// rowsPerCommit keeps a commit within store.CommitRowBytesMax, even if every row has a ban with a long note.
const rowsPerCommit = 16

func (r *reviver) mendShards(ctx context.Context) error {
	for shard := range board.Shards {
		if err := r.mendShard(ctx, shard); err != nil {
			return fmt.Errorf("%v: %w", store.Shard(shard), err)
		}
	}
	return nil
}

// mendShard makes a shard's outbox and rows agree with the journals. It also raises the shard's version to the newest
// one that a block knows of, so that no ticket is issued twice.
func (r *reviver) mendShard(ctx context.Context, shard int) error {
	head, err := r.store.Head(ctx, store.Shard(shard))
	if err != nil {
		return err
	}
	r.settingsVersion = max(r.settingsVersion, head.Owner.SettingsVersion)
	state, err := store.DecodeShardState(shard, head.State)
	if err != nil {
		return err
	}
	var rows []store.Row
	if shard != board.OpsShard { // its rows are jobs
		rows, err = r.mendUsers(ctx, shard, &state)
		if err != nil {
			return err
		}
	}
	for version := head.Version + 1; len(rows) > 0 || version <= r.shardVersions[shard]; version++ {
		count := min(len(rows), rowsPerCommit)
		if err := r.commit(ctx, store.Shard(shard), version, state.AppendTo(nil), rows[:count]); err != nil {
			return err
		}
		rows = rows[count:]
	}
	return nil
}

// mendUsers corrects a shard's state, and returns the rows that have to change.
func (r *reviver) mendUsers(ctx context.Context, shard int, state *store.ShardState) ([]store.Row, error) {
	stored, err := r.readRows(ctx, shard)
	if err != nil {
		return nil, err
	}
	pending := r.mendOutbox(state)
	var rows []store.Row
	for user, old := range stored {
		h := r.historyOf(user)
		state.LastAtMs = max(state.LastAtMs, h.newest.AtMs)
		row, isPending := pending[user]
		if !isPending {
			row = h.row()
		}
		row.Ban = old.Ban
		if row.Nonce == old.Nonce && row.AtMs == old.AtMs {
			row.SavedMs = old.SavedMs // the journals lack it
		}
		neverPlaced := row.Turn == 0 && old.Turn == 0
		if neverPlaced || row == old {
			continue
		}
		rows = append(rows, store.Row{Key: string(user), Value: row.AppendTo(nil)})
		if lastTurn := max(old.Turn, h.lastTurn); lastTurn > row.Turn {
			r.report.Players++
			r.report.Tiles += lastTurn - row.Turn
		}
	}
	return rows, nil
}

// readRows returns the rows of a shard's users. A user who has placements but has lost their row gets the zero row.
func (r *reviver) readRows(ctx context.Context, shard int) (map[board.UserID]store.UserRow, error) {
	rows := map[board.UserID]store.UserRow{}
	for user, h := range r.users {
		if h.turns > 0 && user.Shard() == shard {
			rows[user] = store.UserRow{}
		}
	}
	for stored, err := range r.store.Rows(ctx, store.Shard(shard), "") {
		if err != nil {
			return nil, err
		}
		rows[board.UserID(stored.Key)], err = store.DecodeUserRow(stored.Value)
		if err != nil {
			return nil, fmt.Errorf("row of user %q: %w", stored.Key, err)
		}
	}
	return rows, nil
}

// mendOutbox keeps the placements that have yet to reach their blocks, and attaches each to the end of its user's
// history. It returns the rows of those users.
func (r *reviver) mendOutbox(state *store.ShardState) map[board.UserID]store.UserRow {
	pending := map[board.UserID]store.UserRow{}
	var outbox []store.OutboxRecord
	for _, record := range state.Outbox {
		h := r.historyOf(record.User)
		at := moment{record.AtMs, record.Ticket.Commit}
		if at.compare(h.newestAt) <= 0 {
			continue // the journals have this placement, or a later one
		}
		if record.Turn > 1 || h.turns > 0 { // a first turn keeps its link to imported placements
			record.Turn, record.UserPrevious = h.turns+1, h.row().LastApplied
		}
		outbox = append(outbox, record)
		pending[record.User] = record.UserRow()
	}
	state.Outbox = outbox
	return pending
}

// row returns the user's row after their newest placement in the journals.
func (h *history) row() store.UserRow {
	if h.turns == 0 {
		return store.UserRow{LastApplied: h.imported}
	}
	row := h.newest
	row.Turn = h.turns
	return row
}
