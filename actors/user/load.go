package user

import (
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
)

// How a user loads its row, and what happens to requests meanwhile.

// waitForRow puts off a request until the row is loaded, and asks the shard for the row if necessary.
func (u *User) waitForRow(m Message) {
	if r, ok := m.(RegisterSession); ok {
		u.addSession(r.Session) // the session gets its status when the row is loaded
	} else if len(u.waitingRequests) >= waitingRequestsMax {
		u.refuse(m, board.CodeBusy, BusyRetryMs)
		return
	} else {
		u.waitingRequests = append(u.waitingRequests, m)
	}
	if !u.rowRequested {
		u.rowRequested = true
		u.waitingBeforeRead = len(u.waitingRequests)
		u.emit(RequestRow{User: u.id, Generation: u.generation, Instance: u.instance, Fresh: u.wantsFreshRow})
	}
}

// rereadRowOrAnswerBusy puts off a request until the row has been read again.
// While a placement or a ban is unfinished, the request gets "busy" instead.
func (u *User) rereadRowOrAnswerBusy(m PlaceTile) {
	if u.placing != nil || len(u.bans) > 0 {
		// Ask for a retry. If the row is outdated, the unfinished commit will conflict, and the shard will reload.
		u.answer(m.ReplyTo, u.refusal(m.Request, board.CodeBusy, BusyRetryMs))
		return
	}
	u.loaded = false
	u.wantsFreshRow = true
	u.waitForRow(m)
}

// rowLoaded takes the row, resumes an unfinished placement of an earlier core, and serves the requests that waited.
func (u *User) rowLoaded(wallMs int64, m RowLoaded) {
	if m.Generation != u.generation || m.Instance != u.instance || u.loaded {
		return
	}
	waiting, beforeRead := u.waitingRequests, u.waitingBeforeRead
	u.waitingRequests = nil
	u.waitingBeforeRead = 0
	if m.Failed { // the shard reads the row again; sessions get their status later
		for _, w := range waiting {
			u.refuse(w, board.CodeStore, StoreRetryMs)
		}
		return
	}
	u.rowRequested = false
	u.wantsFreshRow = false
	u.loaded = true
	u.row = m.Row
	if m.Cached {
		beforeRead = 0 // the cache had the row before any of the requests arrived
	}
	switch p := m.UnrecordedPlacement; {
	case m.AwaitsBlock:
		u.placing = inheritedPlacing(&u.row)
	case p != nil: // an earlier core's placement still waits for its commit
		u.placing = &placing{turn: p.Turn, nonce: p.Nonce, at: p.At, colour: p.Colour}
	}
	u.serveAll(wallMs, waiting, beforeRead, m.Rules)
	if u.loaded { // a request may have started another read
		u.sendStatusToAll(wallMs, m.Rules)
	}
}

// mayWaitForInherited reports whether a request may wait until the block confirms an inherited placement.
// After a handover, the outbox may still hold a placement that was accepted long ago. That old placement should not
// cause the answer "busy" for the user's next placement.
func (u *User) mayWaitForInherited() bool {
	p := u.placing
	expectsConfirmationSoon := p != nil && p.inherited && !p.answeredCharged
	return expectsConfirmationSoon && len(u.waitingRequests) < waitingRequestsMax
}

// serveWaitingForInherited serves the requests that have waited for an inherited placement (see mayWaitForInherited).
// Their wait ends when the block confirms that placement, or after chargedAfterMs.
func (u *User) serveWaitingForInherited(wallMs int64, rules *partition.Rules) {
	if u.loaded {
		waiting := u.waitingRequests
		u.waitingRequests = nil
		const beforeRead = 0 // the row may have become outdated during the wait
		u.serveAll(wallMs, waiting, beforeRead, rules)
	}
}

// serveAll serves requests that have waited. The first beforeRead requests arrived before the read of the row began.
// For those requests the row is fresh, so they can be refused without another read.
func (u *User) serveAll(wallMs int64, waiting []Message, beforeRead int, rules *partition.Rules) {
	for i, w := range waiting {
		rowIsFresh := i < beforeRead
		if u.loaded { // an earlier request may have started another read
			u.serve(wallMs, WithRules(w, rules), rowIsFresh)
		} else {
			u.waitForRow(w)
		}
	}
}

// reload forgets the row, which may be outdated. An unfinished placement and unfinished bans get the answer "unknown",
// because the shard may or may not have recorded them. Waiting requests are served after the next read of the row.
func (u *User) reload(generation uint64) {
	if p := u.placing; p != nil {
		u.answerAll(p.unknown())
	}
	for _, b := range u.bans {
		u.answer(b.to, board.PlaceOutcome{Verdict: board.VerdictUnknown})
	}
	waiting, requested := u.waitingRequests, u.rowRequested
	*u = User{
		id: u.id, node: u.node, generation: generation, instance: u.instance,
		sessions: u.sessions, waitingRequests: waiting, waitingBeforeRead: len(waiting), out: u.out,
	}
	if requested || len(u.sessions) > 0 || len(waiting) > 0 {
		u.rowRequested = true
		u.emit(RequestRow{User: u.id, Generation: generation, Instance: u.instance})
	}
}

// Leave gives up the waiting requests when the actor stops. The shell forwards them to the shard's new owner. A request
// that was forwarded before is refused instead, so that it cannot travel in a loop.
func (u *User) Leave() (toForward []Message, effects []Effect) {
	u.out = u.out[:0]
	for _, m := range u.waitingRequests {
		if marked, alreadyForwarded := MarkNoForward(m); !alreadyForwarded {
			toForward = append(toForward, marked)
		} else {
			u.refuse(m, board.CodeBusy, BusyRetryMs)
		}
	}
	u.waitingRequests = nil
	return toForward, u.out
}
