package user

import (
	"slices"

	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// shardLoaded initialises the shard from its head in the store.
func (s *Shard) shardLoaded(wallMs int64, m ShardLoaded) {
	if m.Generation != s.generation || s.loaded {
		return
	}
	s.loading = false
	if m.Failed || m.Head.Owner.SettingsVersion > s.rules.Version() {
		s.loadAtMs = wallMs + partition.LoadRetryMs // the store is unavailable, or this node has not read the newest settings yet
		s.needSettings(m.Head)
		if m.Failed {
			for i := range s.rowRequests {
				s.rowReadFailed(&s.rowRequests[i])
			}
		}
		return
	}
	state, err := store.DecodeShardState(s.index, m.Head.State)
	if err != nil {
		s.loadAtMs = wallMs + partition.LoadRetryMs
		s.emit(ReportProblem{What: "load " + store.Shard(s.index).String(), Err: err})
		return
	}
	s.loaded = true
	s.headCheck.Soon(wallMs, partition.HeadCheckMs)
	s.conflict.Loaded()
	s.commits.Version, s.obeyedVersion, s.lastAtMs = m.Head.Version, m.Head.Owner.SettingsVersion, state.LastAtMs
	if err := s.jobs.load(m.Jobs); err != nil {
		s.emit(ReportProblem{What: "load the jobs", Err: err})
	}
	for i := range state.Open {
		entry := &outboxEntry{Pending: state.Open[i], state: entryRecorded, recordedAtMs: wallMs}
		entry.banned = m.Rows[entry.User].Ban
		s.unconfirmed++
		s.outboxOf(entry.At.Block()).unconfirmed++
		s.addToOutbox(entry)
		if entry.Kind == board.KindUser {
			s.users[entry.User] = entry
		} else {
			s.jobs.adopt(entry)
		}
	}
	for _, asked := range s.rowRequests {
		s.readRow(asked)
	}
	s.rowRequests = nil
	s.sendPlacements(wallMs, slices.Clone(s.outbox))
	s.reportObeyed()
}

// rowRequest is a request of a user actor for its row.
type rowRequest struct {
	user     board.UserID
	instance uint64 // identifies the user core that asks
	failed   bool   // an earlier read has failed
}

// rowReadFailed handles a failed read of a user's row. It retries once without telling the user, because the next try goes to another node of the
// store.
func (s *Shard) rowReadFailed(asked *rowRequest) {
	if asked.failed || s.refuse == board.CodeStore {
		s.tell(asked.user, RowLoaded{Generation: s.generation, Instance: asked.instance, Failed: true, Rules: s.rules})
	}
	asked.failed = true
}

// rowChanges holds changes of a user's row that were committed while the row was being read. The store's answer may be older.
type rowChanges struct {
	row       store.UserRow
	placement bool   // row contains a newer placement
	ban       bool   // row.Ban is newer
	instance  uint64 // identifies the newest user core that asked
	failed    bool   // the previous read has failed
}

// readRow reads a user's row from the store, unless a read is already running. Its answer goes to the newest actor of the user.
func (s *Shard) readRow(asked rowRequest) {
	known := s.reads[asked.user]
	if known == nil {
		known = new(rowChanges)
		s.reads[asked.user] = known
		s.emit(ReadRow{Generation: s.generation, User: asked.user})
	}
	known.instance = max(known.instance, asked.instance)
	known.failed = known.failed || asked.failed
}

// rowRead combines the row from the store with the changes since the read began, and sends the result to the user actor. Later messages to
// the user build on it.
func (s *Shard) rowRead(wallMs int64, m RowRead) {
	known := s.reads[m.User]
	if m.Generation != s.generation || !s.loaded || known == nil {
		return
	}
	delete(s.reads, m.User)
	if m.Failed {
		again := rowRequest{m.User, known.instance, known.failed}
		s.rowReadFailed(&again)
		s.rowRequests = append(s.rowRequests, again) // at the next tick
		return
	}
	loaded := RowLoaded{Generation: s.generation, Instance: known.instance, Row: m.Row, Rules: s.rules}
	row := &loaded.Row
	pending := s.users[m.User]
	if pending != nil && pending.state < entryRecorded {
		loaded.Placing = &pending.Pending
		if pending.state == entrySealed && row.Turn == pending.Turn && row.Nonce == pending.Nonce {
			*row = pending.before // the store shows the commit in flight already
		}
	}
	if known.placement && known.row.Turn >= row.Turn {
		*row = known.row
	}
	var newest *outboxEntry
	for _, entry := range s.outbox {
		if entry.User == m.User && entry.Kind == board.KindUser && entry.Turn >= row.Turn {
			newest, *row = entry, rowOf(entry)
		}
	}
	loaded.Open = newest != nil && newest.state == entryRecorded
	if row.Turn > 0 && row.Sequence == 0 && !loaded.Open {
		s.reload(wallMs) // the row has a pending placement that this outbox lacks, so another owner has committed
		return
	}
	row.Ban = s.newestBan(m, known)
	s.tell(m.User, loaded)
	if loaded.Placing != nil && pending.toldUnknown {
		s.tell(m.User, OutcomeUnknown{Turn: pending.Turn})
	}
	if newest != nil && newest.toldCharged {
		s.tell(m.User, PlacementDelayed{Turn: newest.Turn, Rules: s.rules})
	}
}

// newestBan returns the ban that the user's next placement will meet. That includes queued bans, because a commit writes them first.
func (s *Shard) newestBan(read RowRead, known *rowChanges) store.Ban {
	newest := read.Row.Ban
	if known.ban {
		newest = known.row.Ban
	}
	for _, request := range slices.Concat(s.sealed.bans, s.bans) {
		if request.User == read.User {
			newest = request.ban()
		}
	}
	return newest
}

// lostConflict handles a conflict: another node has committed the version that this one tried to make.
func (s *Shard) lostConflict(wallMs int64, head store.Head) {
	s.needSettings(head)
	s.conflict.Lost(wallMs, head, s.node.Address, s.random)
	s.reload(wallMs)
}

// reload forgets everything that may be wrong and starts a new generation. User actors keep running, because stopping them would lose the
// messages in their mailboxes.
func (s *Shard) reload(wallMs int64) {
	s.generation++
	s.jobs.answerUnknown()
	s.reset()
	s.loadAtMs = wallMs
	s.emit(TellUsers{Reload{Generation: s.generation}})
}

// ViewChanged lets a shard that yields to another node try again at once.
func (s *Shard) ViewChanged(wallMs int64) []ShardEffect {
	s.out = s.out[:0]
	s.conflict.TryAgain()
	s.drive(wallMs)
	return s.out
}
