package shard

import (
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// How a shard moves between nodes. In a handover, the previous owner releases the shard: it finishes its work, unloads,
// and sends Released. The new owner then loads the shard.

const (
	// handoverMs is how long the new owner of a shard waits for Released. This wait exceeds ReleaseMs, so that the
	// previous owner normally finishes first. The commits of two owners would conflict, and clients would get "busy"
	// and "unknown".
	handoverMs = 1500
	// ReleaseMs is how long the previous owner may take to finish its placements, so that clients get their answers.
	ReleaseMs = 1000
)

// ViewChanged handles a change of the cluster's members, and returns what to do.
//
// If the shard moves to another node, the core tries for about ReleaseMs to commit its queue and empty its outbox. The
// core then unloads and tells the new owner, which delivers whatever is left.
//
// If a node has left, the shard resends its pending placements at once, because their regions may have run on that
// node.
func (s *Shard) ViewChanged(wallMs int64, m ViewChanged) []Effect {
	s.out = s.out[:0]
	s.conflict.StopYielding()
	switch {
	case m.Owned && s.ownedElsewhere: // this node gains the shard
		s.ownedElsewhere = false
		if s.loaded {
			s.reportSettings() // replaces the previous owner's report
		} else if !s.loading {
			s.loadAtMs = wallMs
			releasedRecently := !partition.Elapsed(wallMs, s.previousOwnerReleasedAtMs, handoverMs)
			if m.Handover && !releasedRecently {
				s.loadAtMs += handoverMs // wait for the previous owner
			}
		}
	case !m.Owned && !s.ownedElsewhere: // this node loses the shard
		s.ownedElsewhere = true
		s.graceUntilMs = 0
		s.releaseDeadlineMs = wallMs + ReleaseMs
		if !s.loaded && !s.loading {
			s.emit(TellNewOwner{})
		}
		s.releaseIfDone(wallMs)
	case m.Owned && s.loaded && m.Contested: // this node keeps the shard
		// While the nodes disagreed about the members, another node may have owned this shard too. Commit soon: if that
		// node has written, the commit conflicts and the shard reloads.
		s.headCheck.Restart(wallMs, partition.LateCommitWaitMs)
	}
	if m.MemberLeft {
		for _, delivery := range s.prepareDeliveries(wallMs, s.pendingPlacements()) {
			// The receiver may not know yet that a node has left, and must not forward the delivery to that node.
			delivery.NoForward = true
			s.emit(SendPlacements{delivery})
		}
	}
	s.advance(wallMs)
	return s.out
}

// pendingPlacements returns the outbox entries that no block has confirmed yet.
func (s *Shard) pendingPlacements() []*outboxEntry {
	var pending []*outboxEntry
	for _, entry := range s.outbox {
		if entry.state == entryPending {
			pending = append(pending, entry)
		}
	}
	return pending
}

// previousOwnerReleased ends the wait for the previous owner. Released may arrive before this node knows that it
// gains the shard, so the time of arrival is kept for ViewChanged.
func (s *Shard) previousOwnerReleased(wallMs int64) {
	s.previousOwnerReleasedAtMs = wallMs
	if !s.loaded && !s.loading && !s.ownedElsewhere {
		s.loadAtMs = wallMs
	}
}

// ProcessResumed makes the shard reload, because the process was paused and other nodes may have taken over.
func (s *Shard) ProcessResumed(wallMs int64) []Effect {
	s.out = s.out[:0]
	s.unload(wallMs)
	s.advance(wallMs)
	return s.out
}

// mayServe reports whether this node owns the shard, or serves it during a grace period (see extendGrace).
func (s *Shard) mayServe(wallMs int64) bool {
	const longestWaitMs = partition.ForwardedGraceMs // if more is left, the clock has jumped back
	return !s.ownedElsewhere || partition.StillWaiting(wallMs, s.graceUntilMs, longestWaitMs)
}

// extendGrace starts or extends the grace period, in which this node serves a shard that it does not own. A node that
// disagrees about the owner may forward a request here. No request is forwarded twice, so this node must serve it.
func (s *Shard) extendGrace(wallMs int64) {
	if s.ownedElsewhere {
		s.graceUntilMs = wallMs + partition.ForwardedGraceMs
		s.releaseDeadlineMs = s.graceUntilMs + ReleaseMs
	}
}

// releaseIfDone releases a shard that another node owns, once its work is finished or releaseDeadlineMs has passed. A
// commit in flight or a grace period delays the release.
func (s *Shard) releaseIfDone(wallMs int64) {
	inactive := !s.loaded && !s.loading && len(s.rowRequests) == 0
	if inactive || s.mayServe(wallMs) || s.commits.InFlight != nil {
		return
	}
	unfinished := s.unconfirmed + s.awaitingRemoval + len(s.bans)
	const longestWaitMs = partition.ForwardedGraceMs + ReleaseMs // if more is left, the clock has jumped back
	if unfinished > 0 && partition.StillWaiting(wallMs, s.releaseDeadlineMs, longestWaitMs) {
		return
	}
	queue := s.queue
	s.queue = nil
	for _, entry := range queue {
		if entry.job == nil { // the new owner makes a job's placements again, from the stored cursor
			s.refuseQueued(entry, board.CodeBusy, user.BusyRetryMs)
		}
	}
	s.unload(wallMs)
	s.emit(StopUsers{})
	s.emit(TellNewOwner{})
}

// requestNewerSettings asks for the settings that a head was committed with, unless the shard has them already.
func (s *Shard) requestNewerSettings(head store.Head) {
	if version := head.Owner.SettingsVersion; version > s.rules.Version() {
		s.emit(NeedSettings{Version: version})
	}
}
