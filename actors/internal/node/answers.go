package node

import (
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/traffic"
	"github.com/placed-board/placed/wire"
)

// Answers counts and times the answers to the placements of this node's clients. An HTTP request counts as a session
// here. The sessions are spread over stripes, each with its own lock, to reduce contention.
type Answers [64]answerStripe

type answerStripe struct {
	mu      sync.Mutex                          // guards the fields below
	waiting map[wire.SessionID]waitingPlacement // each session's newest placement, until its first answer
	counts  traffic.Counts
}

type waitingPlacement struct {
	nonce   uint64
	sinceMs int64 // when the placement first arrived, monotonic
}

func (a *Answers) stripe(id wire.SessionID) *answerStripe { return &a[id%wire.SessionID(len(a))] }

// Limits of the placements that wait for their first answer. See HasRoom.
const (
	// stripeWaitingMax is how many sessions of a stripe may wait, which makes about 2,000 for the node.
	stripeWaitingMax = 32
	// A session may send another placement before its answer, but only within promptAnswerMs, and while fewer than
	// stripeQuietMax sessions of its stripe wait.
	stripeQuietMax = 8
	promptAnswerMs = 50
	// After answerLostMs, a placement no longer counts against these limits, because its answer may be lost.
	answerLostMs = 5000
)

// HasRoom reports whether the node should pass on another placement. The queues between nodes could hold minutes of
// work, and the shards would refuse most of it only after that wait. An unanswered placement may be retried.
func (a *Answers) HasRoom(monoMs int64, id wire.SessionID, nonce uint64) bool {
	s := a.stripe(id)
	s.mu.Lock()
	defer s.mu.Unlock()
	if earlier, found := s.waiting[id]; found {
		waitedMs := monoMs - earlier.sinceMs
		mayPipeline := waitedMs < promptAnswerMs && len(s.waiting) < stripeQuietMax
		return earlier.nonce == nonce || mayPipeline || waitedMs >= answerLostMs
	}
	recent := 0
	for _, placement := range s.waiting {
		if monoMs-placement.sinceMs < answerLostMs {
			recent++
		}
	}
	return recent < stripeWaitingMax
}

// Expect starts timing a placement. A retry does not restart the time.
func (a *Answers) Expect(monoMs int64, id wire.SessionID, nonce uint64) {
	s := a.stripe(id)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.waiting == nil {
		s.waiting = map[wire.SessionID]waitingPlacement{}
	}
	if earlier, found := s.waiting[id]; !found || earlier.nonce != nonce {
		s.waiting[id] = waitingPlacement{nonce, monoMs}
	}
}

// Count counts an answer. If the answer is for the session's newest placement, Count also stops timing that placement.
func (a *Answers) Count(monoMs int64, id wire.SessionID, outcome *board.PlaceOutcome) {
	s := a.stripe(id)
	s.mu.Lock()
	defer s.mu.Unlock()
	switch outcome.Verdict {
	case board.VerdictAccepted:
		s.counts.Accepted++
	case board.VerdictRefused:
		s.counts.Refused++
	}
	if s.waiting[id].nonce == outcome.Nonce {
		s.endWait(monoMs, id)
	}
}

// Forget drops a session that has ended. If the session still waited for an answer, its waiting time counts.
func (a *Answers) Forget(monoMs int64, id wire.SessionID) {
	s := a.stripe(id)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.endWait(monoMs, id)
}

// endWait adds the waiting time of a session's placement, if any, to the counts. The caller holds s.mu.
func (s *answerStripe) endWait(monoMs int64, id wire.SessionID) {
	if placement, found := s.waiting[id]; found {
		s.counts.Timed++
		s.counts.WaitedMs += float64(monoMs - placement.sinceMs)
		delete(s.waiting, id)
	}
}

// Take returns the counts, and resets them to zero.
func (a *Answers) Take() (sum traffic.Counts) {
	for i := range a {
		s := &a[i]
		s.mu.Lock()
		sum = sum.Plus(s.counts)
		s.counts = traffic.Counts{}
		s.mu.Unlock()
	}
	return sum
}
