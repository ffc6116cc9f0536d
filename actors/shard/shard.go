package shard

import (
	"slices"

	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Bounds of a shard.
const (
	// UnconfirmedMax is how many placements of a shard can be unconfirmed. More are refused as busy.
	UnconfirmedMax = 512
	// BlockUnconfirmedMax is how many unconfirmed placements of a shard may go to the same block.
	BlockUnconfirmedMax = 32
	// blockTicketsMax is how many tickets of one shard a block may have to remember, in order to recognise
	// duplicates. More placements are refused as busy.
	blockTicketsMax = 256
	// JobBlockUnconfirmedMax replaces BlockUnconfirmedMax in the ops shard. A job paints one block after the
	// other, so the lower limit would leave only a few tiles for each commit.
	JobBlockUnconfirmedMax = UnconfirmedMax
	// jobBlockTicketsMax replaces blockTicketsMax in the ops shard. It is three times JobBlockUnconfirmedMax,
	// because a block remembers the tickets of three groups of placements: unconfirmed, applied and being removed.
	jobBlockTicketsMax = 3 * JobBlockUnconfirmedMax
	// bansMax is how many bans can wait for a commit. More are refused as busy.
	bansMax = 64
	// ResendMs is how long a shard waits for PlacementsConfirmed before it sends a placement again.
	ResendMs = 500
	// unknownAfterMs is how long a placement may wait for its commit before the client gets the answer "unknown".
	unknownAfterMs = 3000
	// chargedAfterMs is how long a recorded placement may wait for its block before the client gets "charged".
	chargedAfterMs = 1000
	// RemovalDelayMs is how long removals from the outbox wait to share a commit with other writes. After this delay,
	// the removals get a commit of their own.
	RemovalDelayMs = 1000
)

// Shard records the placements of a group of users. It is the core of the shard actor.
//
// The shard collects its users' placements, and commits them together to its outbox. It then sends each placement to
// its block until the block confirms it. A placement in the outbox can no longer be refused, and will reach the board.
type Shard struct {
	index         int // the shard's number
	node          partition.Node
	random        func() uint64
	generation    uint64           // see Generation
	rules         *partition.Rules // the newest settings that the shard knows
	refuseAllWith board.Code       // why the node refuses all new placements at the moment, or CodeOK

	// Ownership (handover.go).
	ownedElsewhere            bool  // another node owns the shard, as far as this node knows
	graceUntilMs              int64 // until when this node serves the shard without owning it; see extendGrace
	releaseDeadlineMs         int64 // if ownedElsewhere, when the shard stops waiting for its unfinished work
	previousOwnerReleasedAtMs int64 // when the last Released arrived

	// Loading (load.go).
	loaded      bool
	loading     bool                          // Load was sent, and Loaded has not arrived yet
	loadAtMs    int64                         // the earliest time of the next load
	rowRequests []rowRequest                  // requests that wait for the shard to load, or for a retry
	reads       map[board.UserID]*runningRead // the users whose rows are being read

	// The users' rows (rows.go).
	rows     rowCache
	scanning bool  // ScanRows was sent, in any generation, and RowsScanned has not arrived yet
	scanAtMs int64 // the earliest time of the next ScanRows

	// Commits.
	commits             partition.Committer
	conflict            partition.Conflict  // the last conflict that the shard has lost
	headCheck           partition.HeadCheck // schedules empty commits, which reveal whether another node has written
	headSettingsVersion uint64              // the version of the settings that the last commit used
	reportSettingsAgain bool                // call reportSettings after the next commit
	lastAtMs            int64               // the time of the last commit
	queue               []*outboxEntry      // placements that wait for a commit
	bans                []user.RequestBan   // bans that wait for a commit
	sealed              sealedChanges       // zero if no commit is in flight

	// The outbox (outbox.go).
	outbox          []*outboxEntry                 // the committed outbox, in ticket order
	blocks          map[board.BlockID]*blockOutbox // the same entries, by block
	newestEntry     map[board.UserID]*outboxEntry  // each user's newest placement, until it is removed
	unconfirmed     int                            // how many placements are queued, sealed or pending
	awaitingRemoval int                            // how many applied placements are still in the outbox
	removeAtMs      int64                          // when the shard commits just to remove applied placements

	// Only the ops shard has jobs (jobs.go).
	jobs        jobList
	jobRequests []jobRequest // requests that wait until the shard is loaded

	records []store.OutboxRecord // scratch space for encoding the outbox
	delays  BlockDelays          // the measurements since the last TakeDelays
	out     []Effect             // the effects that the current call will return
}

// sealedChanges is what the commit in flight will change.
type sealedChanges struct {
	atMs            int64 // the time of the commit, and of its placements
	settingsVersion uint64
	placements      []*outboxEntry // entries that enter the outbox
	removals        []*outboxEntry // entries that leave the outbox
	bans            []user.RequestBan
	changedJobs     []*job
	rows            []store.Row
}

// New returns the core of a shard that still has to load. random supplies the numbers for IDs and jitter.
// rowsMax is how many rows the shard may cache, at least 1.
func New(index int, node partition.Node, rules *partition.Rules, random func() uint64, rowsMax int) *Shard {
	s := &Shard{
		index:  index,
		node:   node,
		random: random,
		rules:  rules,
		rows:   newRowCache(rowsMax),
		// After a restart of the actor, answers for its previous core may still arrive.
		// A random first generation keeps this core from accepting those answers.
		generation: random(),
		headCheck:  partition.NewHeadCheck(random),
		commits:    partition.NewCommitter(store.Shard(index), node, random),
	}
	s.reset()
	return s
}

// reset puts the shard into the state before loading.
func (s *Shard) reset() {
	s.loaded = false
	s.loading = false
	s.rowRequests = nil
	s.reads = map[board.UserID]*runningRead{}
	s.rows = newRowCache(s.rows.limit)

	s.commits.Reset()
	s.headSettingsVersion = 0
	s.lastAtMs = 0
	s.queue = nil
	s.bans = nil
	s.sealed = sealedChanges{}

	s.outbox = nil
	s.blocks = map[board.BlockID]*blockOutbox{}
	s.newestEntry = map[board.UserID]*outboxEntry{}
	s.unconfirmed = 0
	s.awaitingRemoval = 0
	s.removeAtMs = 0

	s.jobs = jobList{}
}

// Generation returns a number that grows each time the shard unloads. Requests and answers carry this number, so that
// the shard can ignore messages from before the unload.
func (s *Shard) Generation() uint64 { return s.generation }

// Winner returns the address of the node that won the last conflict, or "" once the shard is loaded again.
func (s *Shard) Winner() string { return s.conflict.Winner }

// Now returns the wall time, but never less than the time of the last commit or of the commit in flight. So no
// placement is dated before the previous commit.
func (s *Shard) Now(wallMs int64) int64 { return max(wallMs, s.lastAtMs, s.sealed.atMs) }

// Unfinished counts what a graceful shutdown waits for: the unconfirmed placements. A shard that is leaving this node
// also counts the applied placements that are still in its outbox.
func (s *Shard) Unfinished() int {
	if s.ownedElsewhere {
		return s.unconfirmed + s.awaitingRemoval
	}
	return s.unconfirmed
}

// Receive handles a message for the shard itself, and returns what to do.
func (s *Shard) Receive(wallMs int64, message Message) []Effect {
	s.out = s.out[:0]
	switch m := message.(type) {
	case Loaded:
		s.shardLoaded(wallMs, m)
	case RowRead:
		s.finishRowRead(wallMs, m)
	case RowsScanned:
		s.rowsScanned(wallMs, m)
	case SlotGranted:
		s.slotGranted(wallMs)
	case CommitDone:
		s.commitDone(wallMs, m)
	case PlacementsConfirmed:
		s.placementsConfirmed(wallMs, m)
	case SettingsChanged:
		if m.Rules.Version() > s.rules.Version() {
			s.rules = m.Rules
		}
	case HealthChanged:
		s.healthChanged(m.Refusal)
	case Released:
		s.previousOwnerReleased(wallMs)
	case ChunkRead:
		s.jobs.chunkRead(wallMs, m)
	case ChunkPlanned:
		s.jobs.chunkPlanned(wallMs, m)
	case StartJob, GetJobs:
		s.jobRequests = append(s.jobRequests, jobRequest{m, wallMs})
	case Tick:
		s.tick(wallMs)
	}
	s.answerJobRequests(wallMs)
	s.releaseIfDone(wallMs)
	s.advance(wallMs)
	return s.out
}

// DeliverToUser passes a message to a user of this shard, or forwards it to the winner of a conflict.
func (s *Shard) DeliverToUser(wallMs int64, userID board.UserID, message user.Message) []Effect {
	s.out = s.out[:0]
	s.extendGrace(wallMs)
	if s.conflict.IsYielding(wallMs) {
		marked, alreadyForwarded := user.MarkNoForward(message)
		if !alreadyForwarded {
			s.emit(ForwardToWinner{Address: s.conflict.Winner, User: userID, Message: marked})
			return s.out
		}
		s.conflict.StopYielding() // serve the message here, because forwarding it again could start a loop
	}
	s.tell(userID, user.WithRules(message, s.rules))
	s.advance(wallMs)
	return s.out
}

// HandleUserRequest handles a request of a user actor to its shard.
func (s *Shard) HandleUserRequest(wallMs int64, effect user.Effect) []Effect {
	s.out = s.out[:0]
	switch e := effect.(type) {
	case user.RequestRow:
		switch {
		case e.Generation != s.generation: // outdated: the user actor gets Reload and asks again
		case s.loaded:
			s.serveRowRequest(wallMs, e)
		default:
			s.rowRequests = append(s.rowRequests, rowRequest{user: e.User, instance: e.Instance})
		}
	case user.RequestPlacement:
		s.requestPlacement(wallMs, e)
	case user.RequestBan:
		s.requestBan(e)
	case user.Answer, user.TellStatus, user.IdleReply: // not for the shard
	}
	s.advance(wallMs)
	return s.out
}

func (s *Shard) emit(e Effect) { s.out = append(s.out, e) }

func (s *Shard) tell(userID board.UserID, m user.Message) { s.emit(TellUser{User: userID, Message: m}) }

// advance takes the next possible step. An unloaded shard begins to load. A loaded shard continues its jobs, and asks
// for a store slot if it has something to commit.
func (s *Shard) advance(wallMs int64) {
	switch {
	case s.conflict.IsYielding(wallMs): // leave the shard to the winner for now
	case !s.loaded:
		// If more than longestWaitMs is left, the clock has jumped back, and StillWaiting ends the wait.
		const longestWaitMs = max(partition.LoadRetryMs, handoverMs)
		due := !partition.StillWaiting(wallMs, s.loadAtMs, longestWaitMs)
		if due && !s.loading && s.mayServe(wallMs) {
			s.loading = true
			s.emit(Load{Generation: s.generation})
		}
	default:
		if s.refuseAllWith == board.CodeOK && !s.ownedElsewhere {
			s.jobs.advance(s, wallMs)
		}
		if !s.hasWork(wallMs) {
			return
		}
		// TryRequestSlot only notes that a slot is wanted. It returns false if a slot is requested already, or a commit
		// is in flight. The effect TakeSlot asks for the slot, which a later message grants.
		needsSlot := s.commits.TryRequestSlot()
		if needsSlot {
			s.emit(TakeSlot{})
		}
	}
}

// hasWork reports whether the shard has a reason to commit now.
func (s *Shard) hasWork(wallMs int64) bool {
	switch {
	case s.refuseAllWith == board.CodeClock:
		return false // a commit carries a time, so it waits for a trusted clock
	case len(s.bans) > 0:
		return true
	case len(s.queue) > 0 && s.refuseAllWith == board.CodeOK:
		return true
	case s.ownedElsewhere:
		return s.awaitingRemoval > 0 // the next owner should find an empty outbox
	}
	removalsDue := s.awaitingRemoval > 0 && !partition.StillWaiting(wallMs, s.removeAtMs, RemovalDelayMs)
	// New settings need a commit, even an empty commit, because the head records which settings the shard uses.
	newSettings := s.headSettingsVersion != s.rules.Version()
	return removalsDue || newSettings || s.jobs.anyDirty() || s.headCheck.Due(wallMs)
}

// requestPlacement queues a placement, unless the shard has no room or refuses all placements at the moment.
func (s *Shard) requestPlacement(wallMs int64, e user.RequestPlacement) {
	if e.Generation != s.generation {
		return // the user actor gets Reload and answers "unknown"
	}
	refuse := func(code board.Code, waitMs int64) {
		s.tell(e.User, user.PlacementRefused{Turn: e.Turn, Code: code, WaitMs: waitMs})
	}
	switch previous := s.newestEntry[e.User]; {
	case !s.loaded:
		refuse(board.CodeStore, user.StoreRetryMs)
	case s.refuseAllWith != board.CodeOK:
		refuse(s.refuseAllWith, user.StoreRetryMs)
	case previous != nil && previous.state < entryApplied: // the user's previous placement is unconfirmed
		refuse(board.CodeBusy, user.BusyRetryMs)
	case !s.hasRoom(e.At.Block()):
		s.countDelays(e.At.Block(), Delays{Refused: 1})
		refuse(board.CodeBusy, user.BusyRetryMs)
	default:
		// UserPrevious links the user's history. Like the row's LastApplied, it names the block's commit that holds the
		// user's previous placement.
		record := store.OutboxRecord{
			User: e.User, Turn: e.Turn, Nonce: e.Nonce, At: e.At, Colour: e.Colour,
			Kind: board.KindUser, UserPrevious: e.RowBefore.LastApplied,
		}
		s.enqueue(&outboxEntry{
			OutboxRecord: record, rowBefore: e.RowBefore, facts: e.Facts, ban: e.RowBefore.Ban, requestedAtMs: wallMs,
		})
	}
}

// refuseQueued refuses and forgets a placement that the caller has taken out of the queue.
func (s *Shard) refuseQueued(entry *outboxEntry, code board.Code, waitMs int64) {
	s.freeCapacity(entry)
	if s.newestEntry[entry.User] == entry {
		delete(s.newestEntry, entry.User)
		if entry.previous != nil && entry.previous.state != entryRemoved {
			s.newestEntry[entry.User] = entry.previous
		}
	}
	s.tell(entry.User, user.PlacementRefused{Turn: entry.Turn, Code: code, WaitMs: waitMs})
}

// healthChanged starts or stops refusing placements. When it starts, it also refuses the users' queued placements.
func (s *Shard) healthChanged(refusal board.Code) {
	s.refuseAllWith = refusal
	if refusal == board.CodeOK {
		return
	}
	queue := s.queue
	s.queue = nil
	for _, entry := range queue {
		if entry.Kind == board.KindUser {
			s.refuseQueued(entry, refusal, user.StoreRetryMs)
		} else {
			s.queue = append(s.queue, entry) // a job's placement waits
		}
	}
}

// requestBan queues a ban. commitBuilder.addBans writes it in the next commit.
func (s *Shard) requestBan(e user.RequestBan) {
	switch {
	case e.Generation != s.generation: // the user actor gets Reload and answers "unknown"
	case len(s.bans) >= bansMax:
		s.tell(e.User, user.BanRefused{To: e.To, Code: board.CodeBusy, WaitMs: user.BusyRetryMs})
	default:
		s.bans = append(s.bans, e)
	}
}

// slotGranted builds and sends the next commit. If there is nothing to commit any more, it gives the slot back.
func (s *Shard) slotGranted(wallMs int64) {
	if !s.commits.WantsSlot {
		s.emit(DropSlot{}) // the shard has unloaded since it asked for the slot
		return
	}
	s.commits.WantsSlot = false
	if !s.loaded || s.conflict.IsYielding(wallMs) || !s.hasWork(wallMs) {
		s.emit(DropSlot{})
		return
	}
	b := newCommitBuilder(s, s.Now(wallMs))
	b.addBans()
	b.addRemovals()
	b.addPlacements(wallMs)
	b.addJobs()
	mustWriteHead := s.headCheck.Due(wallMs) || s.headSettingsVersion != s.rules.Version()
	if b.empty() && !mustWriteHead {
		s.emit(DropSlot{}) // addPlacements refused every queued placement
		return
	}
	s.sealed = b.sealed
	s.sealed.rows = b.rows
	commit := s.commits.Seal(s.rules.Version(), b.encodeState(), b.rows)
	commit.Upkeep = b.isUpkeep()
	s.emit(MakeCommit{Commit: commit, Removes: len(b.sealed.removals) > 0})
}

func (s *Shard) commitDone(wallMs int64, m CommitDone) {
	switch s.commits.Result(m.Attempt, m.Result) {
	case partition.OutcomeCommitted:
		s.committed(wallMs)
	case partition.OutcomeConflict:
		s.lostConflict(wallMs, m.Result.Head)
	case partition.OutcomeNone: // this answer does not decide the commit in flight
	}
}

// committed applies the sealed changes after the store has accepted the commit. It tells the users, and sends the new
// placements to their blocks.
func (s *Shard) committed(wallMs int64) {
	sealed := s.sealed
	newSettings := sealed.settingsVersion != s.headSettingsVersion
	s.lastAtMs = sealed.atMs
	s.headSettingsVersion = sealed.settingsVersion
	// Head checks look for commits of other writers. After this commit, no late write from before a restart can
	// succeed. So the checks go on only if other nodes commit to the same store (node.Shared).
	s.headCheck.RecordCommit(wallMs, s.node.Shared)
	s.cacheCommitted(sealed.rows)
	s.dropRemoved(sealed.removals)
	for _, ban := range sealed.bans {
		s.copyBanToEntries(ban)
		// A running read of the user's row may miss this ban.
		if read := s.reads[ban.User]; read != nil {
			read.row.Ban = ban.Ban()
			read.hasBan = true
		}
		s.tell(ban.User, user.BanRecorded{UntilMs: ban.UntilMs, Note: ban.Note, To: ban.To, Rules: s.rules})
	}
	s.jobs.committed(sealed.changedJobs)
	s.sealed = sealedChanges{}
	for _, entry := range sealed.placements {
		entry.state = entryPending
		entry.recordedAtMs = wallMs
		s.addToOutbox(entry)
		if entry.Kind == board.KindUser {
			s.tell(entry.User, user.PlacementRecorded{Row: rowOf(entry)})
		}
	}
	s.sendPlacements(wallMs, sealed.placements)
	if newSettings {
		s.emit(TellUsers{user.SettingsChanged{Rules: s.rules}})
	}
	if newSettings || s.reportSettingsAgain {
		s.reportSettings()
	}
}

// copyBanToEntries gives a committed ban to all entries of its user. The shard rewrites the user's row from an entry
// when it records or removes that entry. Without the copy, this write would erase the ban.
func (s *Shard) copyBanToEntries(ban user.RequestBan) {
	for _, entry := range slices.Concat(s.queue, s.outbox, s.sealed.placements) {
		if entry.User == ban.User && entry.Kind == board.KindUser {
			entry.ban = ban.Ban()
		}
	}
}

// reportSettings tells the node which settings the shard uses, and how many pending placements were recorded under
// older settings. The report shows operators when a change has taken full effect. Until the count is 0, the shard
// reports again after each commit.
func (s *Shard) reportSettings() {
	older := 0
	for _, entry := range s.outbox {
		if entry.state == entryPending && entry.SettingsVersion < s.headSettingsVersion {
			older++
		}
	}
	s.reportSettingsAgain = older > 0
	s.emit(SettingsApplied{Shard: s.index, Version: s.headSettingsVersion, PendingWithOldSettings: older})
}
