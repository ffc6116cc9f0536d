package shard

import (
	"errors"
	"slices"

	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// shardLoaded initialises the shard from its stored head, and resumes the delivery of the outbox. If the head is not
// usable, the shard loads again after partition.LoadRetryMs.
func (s *Shard) shardLoaded(wallMs int64, m Loaded) {
	if m.Generation != s.generation || s.loaded {
		return
	}
	s.loading = false
	if m.Failed || m.Head.Owner.SettingsVersion > s.rules.Version() {
		// The store is unavailable, or this node has not read the newest settings yet.
		s.loadAtMs = wallMs + partition.LoadRetryMs
		s.requestNewerSettings(m.Head)
		if m.Failed {
			s.failRowRequests()
		}
		return
	}
	state, err := store.DecodeShardState(s.index, m.Head.State)
	if err != nil {
		s.loadAtMs = wallMs + partition.LoadRetryMs
		s.emit(ReportProblem{What: "load " + store.Shard(s.index).String(), Err: err})
		s.failRowRequests()
		return
	}
	s.loaded = true
	s.headCheck.Restart(wallMs, partition.HeadCheckMs)
	s.scanAtMs = wallMs + scanDelayMs
	s.conflict.ForgetWinner()
	s.commits.Version = m.Head.Version
	s.headSettingsVersion = m.Head.Owner.SettingsVersion
	s.lastAtMs = state.LastAtMs
	if err := s.jobs.load(m.Jobs); err != nil {
		s.emit(ReportProblem{What: "load the jobs", Err: err})
	}
	for i := range state.Outbox {
		entry := &outboxEntry{OutboxRecord: state.Outbox[i], state: entryPending, recordedAtMs: wallMs}
		entry.ban = m.Rows[entry.User].Ban
		s.unconfirmed++
		s.ensureBlockOutbox(entry.At.Block()).unconfirmed++
		s.addToOutbox(entry)
		if entry.Kind == board.KindUser {
			s.newestEntry[entry.User] = entry
		} else {
			s.jobs.adopt(entry)
		}
	}
	for _, request := range s.rowRequests {
		s.startRowRead(request)
	}
	s.rowRequests = nil
	s.sendPlacements(wallMs, slices.Clone(s.outbox))
	s.reportSettings()
}

// jobRequestWaitMs is how long an operator's request waits for the ops shard to load. It covers a handover between
// nodes.
const jobRequestWaitMs = 2 * handoverMs

// jobRequest is a StartJob or a GetJobs, with the time of its arrival.
type jobRequest struct {
	message Message
	atMs    int64
}

// answerJobRequests handles the operators' requests once the shard is loaded. A request stops waiting for the load
// after jobRequestWaitMs, or if too many requests wait. The request then fails.
func (s *Shard) answerJobRequests(wallMs int64) {
	for len(s.jobRequests) > 0 {
		first := s.jobRequests[0]
		mayWait := len(s.jobRequests) <= jobsActiveMax && !partition.Elapsed(wallMs, first.atMs, jobRequestWaitMs)
		if !s.loaded && mayWait {
			return
		}
		s.jobRequests = s.jobRequests[1:]
		if m, ok := first.message.(StartJob); ok {
			s.jobs.start(s, m)
		} else {
			s.answerGetJobs(first.message.(GetJobs))
		}
	}
}

// answerGetJobs lists the jobs. Before the load it fails, because an empty list would say that no job is running.
func (s *Shard) answerGetJobs(m GetJobs) {
	if !s.loaded {
		m.Reply(nil, errors.New("actors: list jobs: the ops shard is not loaded"))
		return
	}
	m.Reply(s.jobs.list(), nil)
}

// rowRequest is a request of a user actor for its row.
type rowRequest struct {
	user     board.UserID
	instance uint64 // identifies the user core that asks
	failed   bool   // an earlier read has failed
}

// failRowRequests counts a failed load of the shard as a failed read for each waiting request. The requests stay
// queued.
func (s *Shard) failRowRequests() {
	for i := range s.rowRequests {
		s.rowReadFailed(&s.rowRequests[i])
	}
}

// rowReadFailed marks a request as failed, and tells the user actor. It keeps quiet about the first failure, because
// another replica of the store usually answers the retry. If the store is known to be down, it reports the first
// failure too.
func (s *Shard) rowReadFailed(request *rowRequest) {
	if request.failed || s.refuseAllWith == board.CodeStore {
		s.tell(request.user, user.RowLoaded{
			Generation: s.generation, Instance: request.instance, Failed: true, Rules: s.rules,
		})
	}
	request.failed = true
}

// runningRead is a read of a user's row that the store has not answered yet. It collects the changes that the shard
// commits to the row meanwhile, because the store's answer may lack them.
type runningRead struct {
	row          store.UserRow // the changes; hasPlacement and hasBan say which parts are set
	hasPlacement bool          // row holds a placement that left the outbox during the read
	hasBan       bool          // row.Ban was committed during the read
	instance     uint64        // identifies the newest user core that asked
	failed       bool          // the previous read has failed
}

// serveRowRequest answers a user actor from the cache if it can, and otherwise reads the store. If a read is running,
// the request joins that read. So no later request for a fresh row can find that older read still running.
func (s *Shard) serveRowRequest(wallMs int64, e user.RequestRow) {
	row, cached := s.rows.get(e.User)
	if e.Fresh || !cached || s.reads[e.User] != nil {
		s.startRowRead(rowRequest{user: e.User, instance: e.Instance})
		return
	}
	s.sendRow(wallMs, e.User, user.RowLoaded{Instance: e.Instance, Row: row, Cached: true}, &runningRead{})
}

// startRowRead asks the store for a user's row, unless a read is already running. If the user's actor is replaced
// during the read, the newest actor gets the row.
func (s *Shard) startRowRead(request rowRequest) {
	read := s.reads[request.user]
	if read == nil {
		read = new(runningRead)
		s.reads[request.user] = read
		s.emit(ReadRow{Generation: s.generation, User: request.user})
	}
	read.instance = max(read.instance, request.instance)
	read.failed = read.failed || request.failed
}

// finishRowRead passes a row from the store on to the user actor, or schedules another read after a failure.
func (s *Shard) finishRowRead(wallMs int64, m RowRead) {
	read := s.reads[m.User]
	if m.Generation != s.generation || !s.loaded || read == nil {
		return
	}
	delete(s.reads, m.User)
	if m.Failed {
		retry := rowRequest{user: m.User, instance: read.instance, failed: read.failed}
		s.rowReadFailed(&retry)
		s.rowRequests = append(s.rowRequests, retry) // the next Tick reads again
		return
	}
	s.sendRow(wallMs, m.User, user.RowLoaded{Instance: read.instance, Row: m.Row}, read)
}

// sendRow corrects a row from the store or the cache with what the shard knows, and sends the result to the user actor.
// The row must match the shard's present state, because the actor applies the shard's later messages to it.
// If the row reveals a commit of another owner, the shard unloads instead.
func (s *Shard) sendRow(wallMs int64, userID board.UserID, loaded user.RowLoaded, read *runningRead) {
	loaded.Generation = s.generation
	loaded.Rules = s.rules
	storedBan := loaded.Row.Ban
	row := &loaded.Row
	// The store may be ahead, and show the placement of the commit in flight. Leave that placement out of the row until
	// the shard knows the outcome of the commit.
	latest := s.newestEntry[userID]
	if latest != nil && latest.state < entryPending { // queued or sealed
		loaded.UnrecordedPlacement = new(latest.OutboxRecord) // a copy, because the next commit changes the entry
		if latest.state == entrySealed && row.Turn == latest.Turn && row.Nonce == latest.Nonce {
			*row = latest.rowBefore
		}
	}
	// The store may also be behind. Add what was committed during the read, then what is in the outbox.
	if read.hasPlacement && read.row.Turn >= row.Turn {
		*row = read.row
	}
	var recorded *outboxEntry // the outbox entry of the row's placement, if any
	for _, entry := range s.outbox {
		if entry.User == userID && entry.Kind == board.KindUser && entry.Turn >= row.Turn {
			recorded = entry
			*row = rowOf(entry)
		}
	}
	loaded.AwaitsBlock = recorded != nil && recorded.state == entryPending
	// A row has Sequence 0 while its placement is in the stored outbox. If the outbox in memory lacks that placement,
	// another owner has committed, so the shard must reload.
	if row.Turn > 0 && row.Sequence == 0 && !loaded.AwaitsBlock {
		s.unload(wallMs)
		return
	}
	row.Ban = s.newestBan(userID, storedBan, read)
	if !loaded.Cached {
		s.rows.put(userID, row)
	}
	s.tell(userID, loaded)
	// Repeat any notice of a delay, which may have gone to an earlier actor of this user.
	if loaded.UnrecordedPlacement != nil && latest.answeredUnknown {
		s.tell(userID, user.RecordingIsSlow{Turn: latest.Turn})
	}
	if recorded != nil && recorded.answeredCharged {
		s.tell(userID, user.ApplyingIsSlow{Turn: recorded.Turn, Rules: s.rules})
	}
}

// newestBan returns the ban that applies to the user's next placement. Uncommitted bans count too, because a commit
// writes its bans before it checks its placements.
func (s *Shard) newestBan(userID board.UserID, stored store.Ban, read *runningRead) store.Ban {
	newest := stored
	if read.hasBan {
		newest = read.row.Ban
	}
	for _, request := range slices.Concat(s.sealed.bans, s.bans) {
		if request.User == userID {
			newest = request.Ban()
		}
	}
	return newest
}

// lostConflict unloads the shard and yields to the winner, after the store has answered a commit with a newer head.
func (s *Shard) lostConflict(wallMs int64, head store.Head) {
	s.requestNewerSettings(head)
	s.conflict.RecordLoss(wallMs, head, s.node.Address, s.random)
	s.unload(wallMs)
}

// unload forgets all that the shard has loaded or queued, and starts a new generation. User actors get Reload but keep
// running, because stopping them would lose the messages in their mailboxes.
func (s *Shard) unload(wallMs int64) {
	s.generation++
	s.jobs.answerUnknown()
	s.reset()
	s.loadAtMs = wallMs
	s.emit(TellUsers{user.Reload{Generation: s.generation}})
}

// StopYielding lets the shard reload at once after it lost a conflict. The shell calls it if the winner has left the
// cluster.
func (s *Shard) StopYielding(wallMs int64) []Effect {
	s.out = s.out[:0]
	s.conflict.StopYielding()
	s.advance(wallMs)
	return s.out
}
