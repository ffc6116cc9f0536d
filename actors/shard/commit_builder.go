package shard

import (
	"slices"

	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// commitBuilder builds one commit of a shard from bans, removals, placements and jobs, in this order. It takes what it
// adds out of the shard's queues. A commit has at most one row for each user: the row that was added last.
type commitBuilder struct {
	shard    *Shard
	sealed   sealedChanges
	rows     []store.Row
	bytes    int                        // the size of the keys and values in rows
	rowIndex map[string]int             // index in rows by key
	bans     map[board.UserID]store.Ban // the bans that this commit writes
}

func newCommitBuilder(s *Shard, atMs int64) *commitBuilder {
	expectedRows := min(s.awaitingRemoval+len(s.queue)+len(s.bans), store.CommitRowsMax)
	return &commitBuilder{
		shard:    s,
		sealed:   sealedChanges{atMs: atMs, settingsVersion: s.rules.Version()},
		rows:     make([]store.Row, 0, expectedRows),
		rowIndex: make(map[string]int, expectedRows),
	}
}

// addRow adds or replaces a row of the commit. It returns false if the row does not fit.
func (b *commitBuilder) addRow(key string, value []byte) bool {
	size := len(key) + len(value)
	if i, ok := b.rowIndex[key]; ok {
		growth := len(value) - len(b.rows[i].Value)
		if b.bytes+growth > store.CommitRowBytesMax {
			return false
		}
		b.bytes += growth
		b.rows[i].Value = value
		return true
	}
	if len(b.rows) >= store.CommitRowsMax || b.bytes+size > store.CommitRowBytesMax {
		return false
	}
	b.rowIndex[key] = len(b.rows)
	b.rows = append(b.rows, store.Row{Key: key, Value: value})
	b.bytes += size
	return true
}

// rowSizeHint is enough bytes for nearly every row, unless the row has a ban with a note.
const rowSizeHint = 80

func encodeRow(row *store.UserRow) []byte { return row.AppendTo(make([]byte, 0, rowSizeHint)) }

// ban returns the ban that this commit writes for the user. If there is none, it returns known, the user's ban so far.
func (b *commitBuilder) ban(userID board.UserID, known store.Ban) store.Ban {
	if ban, ok := b.bans[userID]; ok {
		return ban
	}
	return known
}

// addBans adds a row for each queued ban. A write replaces the whole row, so the row must also contain the user's
// newest recorded placement.
func (b *commitBuilder) addBans() {
	for _, ban := range b.shard.bans {
		if b.bans == nil {
			b.bans = map[board.UserID]store.Ban{}
		}
		b.bans[ban.User] = ban.Ban()
		row := ban.RowBefore
		for _, entry := range b.shard.outbox {
			if entry.User == ban.User && entry.Kind == board.KindUser && entry.Turn >= row.Turn {
				row = rowOf(entry)
			}
		}
		row.Ban = ban.Ban()
		b.addRow(string(ban.User), encodeRow(&row)) // bans come first, and bansMax of them always fit
	}
	b.sealed.bans = b.shard.bans
	b.shard.bans = nil
}

// addRemovals removes applied placements from the outbox, as many as fit into the commit. It writes each placement's
// sequence number into the row of its user.
func (b *commitBuilder) addRemovals() {
	if b.shard.awaitingRemoval == 0 {
		return
	}
	for _, entry := range b.shard.outbox {
		if entry.state != entryApplied {
			continue
		}
		if entry.Kind == board.KindUser {
			row := rowOf(entry)
			row.Ban = b.ban(entry.User, entry.ban)
			fits := b.addRow(string(entry.User), encodeRow(&row))
			if !fits {
				return
			}
		}
		entry.state = entryRemoving
		b.sealed.removals = append(b.sealed.removals, entry)
	}
}

// addJobs adds the rows of operators' jobs, with their progress up to this commit.
func (b *commitBuilder) addJobs() {
	for _, j := range b.shard.jobs.all {
		if !j.isDirty {
			continue
		}
		fits := b.addRow(j.ID, j.encode())
		if !fits {
			return
		}
		j.isDirty = false
		b.sealed.changedJobs = append(b.sealed.changedJobs, j)
	}
}

// addPlacements seals queued placements until the commit is full: each gets its ticket and the time of the commit. A
// user's placement is checked again first, and may be refused.
//
// A placement is never committed before the removal of the same user's previous placement. Both write the user's row,
// so a later removal would overwrite the newer placement.
func (b *commitBuilder) addPlacements(wallMs int64) {
	s := b.shard
	version := s.commits.Version + 1
	for len(s.queue) > 0 && s.refuseAllWith == board.CodeOK {
		entry := s.queue[0]
		if entry.previous != nil && entry.previous.state < entryRemoving {
			return // the removal of the previous placement did not fit into this commit
		}
		if entry.Kind == board.KindUser {
			entry.ban = b.ban(entry.User, entry.ban)
			if code, wait := b.check(entry); code != board.CodeOK {
				s.queue = s.queue[1:]
				s.refuseQueued(entry, code, wait)
				continue
			}
		}
		if len(b.sealed.placements) >= store.CommitRowsMax {
			return // a job's placements add no rows, so addRow does not limit them
		}
		entry.AtMs = b.sealed.atMs
		entry.SettingsVersion = s.rules.Version()
		entry.Node = s.node.ID
		entry.Ticket = board.Ticket{Shard: uint8(s.index), Commit: version, Index: uint16(len(b.sealed.placements))}
		if entry.Kind == board.KindUser {
			// SavedMs is the waiting time that the user keeps towards further turns. The user must not save time that
			// has not passed, so use wallMs here. entry.AtMs can be in the future, if a node with a fast clock made the
			// previous commit.
			_, entry.SavedMs = user.TurnsAt(wallMs, &entry.rowBefore, s.rules, s.node)
			row := rowOf(entry)
			fits := b.addRow(string(entry.User), encodeRow(&row))
			if !fits {
				return
			}
		}
		if entry.job != nil {
			entry.job.sealedCursor = entry.cursor
			entry.job.isDirty = true
			entry.job.queued--
			entry.job.sealedOrPending++
		}
		entry.state = entrySealed
		entry.previous = nil
		s.queue = s.queue[1:]
		b.sealed.placements = append(b.sealed.placements, entry)
	}
}

// check repeats the user actor's checks, because the settings or the ban may have changed while the placement was
// queued. After the commit, nothing can refuse the placement.
func (b *commitBuilder) check(entry *outboxEntry) (code board.Code, waitMs int64) {
	row := entry.rowBefore
	row.Ban = entry.ban
	placement := user.Attempt{At: entry.At, Colour: entry.Colour, Facts: entry.facts, Row: &row}
	return placement.Check(b.sealed.atMs, b.shard.rules, b.shard.node)
}

func (b *commitBuilder) empty() bool {
	return len(b.rows) == 0 && len(b.sealed.removals) == 0 && len(b.sealed.placements) == 0
}

// isUpkeep reports whether the commit holds no new decision of a person. Such a commit does not make a restored board
// start its backup. The progress of a stored job is upkeep, and so are removals from the outbox.
func (b *commitBuilder) isUpkeep() bool {
	isByPlayer := func(entry *outboxEntry) bool { return entry.job == nil }
	isNewBan := func(ban user.RequestBan) bool { return !ban.Upkeep }
	// A job of a bulk action is no new decision, because the moderator's decision was stored before its jobs.
	isNewJob := func(j *job) bool { return !j.isDurable() && !j.inBulkAction() }
	return !slices.ContainsFunc(b.sealed.placements, isByPlayer) &&
		!slices.ContainsFunc(b.sealed.bans, isNewBan) &&
		!slices.ContainsFunc(b.sealed.changedJobs, isNewJob)
}

// entrySizeHint is enough bytes for nearly every entry of an outbox.
const entrySizeHint = 80

// encodeState encodes the shard's state for the new head. Its outbox has the entries that stay, then the new entries.
func (b *commitBuilder) encodeState() []byte {
	state := store.ShardState{LastAtMs: b.sealed.atMs, Outbox: b.shard.records[:0]}
	for _, entry := range b.shard.outbox {
		if entry.state != entryRemoving {
			state.Outbox = append(state.Outbox, entry.OutboxRecord)
		}
	}
	for _, entry := range b.sealed.placements {
		state.Outbox = append(state.Outbox, entry.OutboxRecord)
	}
	b.shard.records = state.Outbox
	return state.AppendTo(make([]byte, 0, (len(state.Outbox)+1)*entrySizeHint))
}
