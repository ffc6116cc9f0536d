//go:build unix

package system_test

import (
	"fmt"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
)

// ledger records what the users of a test sent and what they were answered, in all their sessions.
type ledger struct {
	began    time.Time
	mu       sync.Mutex // guards the fields below
	entries  map[attempt]*entry
	faults   []string
	accepted int
	answers  map[string]int // by verdict or refusal
	// operations counts the placements sent, without the client's automatic retries. violations counts failures by invariant.
	operations int
	violations map[string]int
	claims     []claim
	reads      []tileRead    // by watch
	missed     int           // reads without an answer
	acceptedAt time.Time     // of the newest acceptance
	silence    time.Duration // the longest time between two acceptances
}

// attempt identifies a placement by user and nonce.
type attempt struct {
	user  board.UserID
	nonce uint64
}

// entry is what is known of one placement.
type entry struct {
	turn      uint64
	at        board.Point
	colour    board.Colour
	sentAt    time.Time // of the first copy
	heardAt   time.Time // of the acceptance
	accepted  *board.PlaceOutcome
	copies    int // sent by raw; 0 when the client's Place sent them
	refusals  int
	last      string // answer
	abandoned bool   // its user did not wait for the final answer: it may be on the board or not
}

// final says what became of the placement as far as its user knows.
func (e *entry) final() string {
	switch {
	case e.accepted != nil:
		return board.VerdictAccepted.String()
	case e.abandoned || e.last == "" || e.copies > e.refusals:
		return board.VerdictUnknown.String()
	}
	return e.last
}

// broken returns the invariant that is violated if this refused placement is on the board.
func (e *entry) broken() string {
	if e.last == board.CodeBusy.String() {
		return "I7"
	}
	return "I8"
}

// claim is an answer that named the user's next turn, which implies that the previous turn was used by then.
type claim struct {
	user     board.UserID
	nextTurn uint64
	at       time.Time
}

func newLedger() *ledger {
	return &ledger{began: time.Now(), entries: map[attempt]*entry{}, answers: map[string]int{}, violations: map[string]int{}}
}

// faultsMax is how many faults are spelt out.
const faultsMax = 20

func (l *ledger) fault(invariant, format string, a ...any) {
	l.faults = append(l.faults, invariant+": "+fmt.Sprintf(format, a...))
	l.violations[invariant]++
}

// sent records that a copy of a placement is being sent.
func (l *ledger) sent(user board.UserID, turn, nonce uint64, at board.Point, colour board.Colour) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.operations++
	e := l.entries[attempt{user, nonce}]
	if e == nil {
		l.entries[attempt{user, nonce}] = &entry{turn: turn, at: at, colour: colour, sentAt: time.Now(), copies: 1}
		return
	}
	if e.copies > 0 {
		e.copies++
	}
}

// entryOf returns what is known of the placement that an outcome speaks of; l.mu is held.
func (l *ledger) entryOf(key attempt, o board.PlaceOutcome, colour board.Colour) *entry {
	e := l.entries[key]
	if e == nil {
		e = &entry{turn: o.Turn, at: o.At, colour: colour}
		l.entries[key] = e
		l.operations++
	}
	return e
}

// heard records an answer on any of the user's sessions. sentAt is the send time if sent was not called, as with the client's Place,
// which picks its own nonce.
func (l *ledger) heard(user board.UserID, o board.PlaceOutcome, colour board.Colour, sentAt time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	key := attempt{user, o.Nonce}
	e := l.entryOf(key, o, colour)
	if e.sentAt.IsZero() {
		e.sentAt = sentAt
	}
	if o.NextTurn > 0 {
		l.claims = append(l.claims, claim{user, o.NextTurn, time.Now()})
	}
	switch o.Verdict {
	case board.VerdictAccepted:
		l.answers["accepted"]++
		l.accept(key, e, o)
	case board.VerdictRefused:
		l.answers[o.Code.String()]++
		if e.accepted != nil && !o.Code.Passing() && o.Code != board.CodeSuperseded {
			l.fault("I3", "user %s turn %d: refused as %v after its acceptance", user, o.Turn, o.Code)
		}
		e.refusals++
		e.last = o.Code.String()
	case board.VerdictCharged, board.VerdictUnknown:
		l.answers[o.Verdict.String()]++
	}
}

// gaveUp records that a user stopped waiting for a final answer. The placement may or may not reach the board.
func (l *ledger) gaveUp(user board.UserID, o board.PlaceOutcome, colour board.Colour, sentAt time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	e := l.entryOf(attempt{user, o.Nonce}, o, colour)
	e.sentAt, e.abandoned = sentAt, true
}

// finals counts the placements by what became of each.
func (l *ledger) finals() map[string]int {
	finals := map[string]int{}
	for _, e := range l.entries {
		finals[e.final()]++
	}
	return finals
}

// unknown counts an answer with the verdict "unknown".
func (l *ledger) unknown() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.answers[board.VerdictUnknown.String()]++
}

// knows reports whether a placement has been sent or heard of.
func (l *ledger) knows(user board.UserID, nonce uint64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.entries[attempt{user, nonce}] != nil
}

// refused reports whether a copy of the placement has been refused.
func (l *ledger) refused(user board.UserID, nonce uint64) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	e := l.entries[attempt{user, nonce}]
	return e != nil && e.refusals > 0
}

// accept notes an acceptance: the first, or the same again.
func (l *ledger) accept(key attempt, e *entry, o board.PlaceOutcome) {
	if o.At != e.at || o.Colour != e.colour || o.Chunk != e.at.Chunk() || o.Sequence == 0 || e.turn != 0 && o.Turn != e.turn {
		l.fault("I3", "user %s: asked for turn %d %v colour %d, accepted was %+v", key.user, e.turn, e.at, e.colour, o)
	}
	if e.accepted == nil {
		now := time.Now()
		if e.accepted, e.heardAt = &o, now; !l.acceptedAt.IsZero() {
			l.silence = max(l.silence, now.Sub(l.acceptedAt))
		}
		l.acceptedAt = now
		l.accepted++
		return
	}
	if first := e.accepted; first.Sequence != o.Sequence || first.Turn != o.Turn {
		l.fault("I3", "user %s: accepted as turn %d sequence %d, later as turn %d sequence %d", key.user, first.Turn, first.Sequence, o.Turn, o.Sequence)
	}
}

// final says what became of a placement that was sent.
func (l *ledger) final(key attempt) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.entries[key].final()
}

// acceptances returns how many placements have been accepted.
func (l *ledger) acceptances() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.accepted
}

// answered returns how often an answer was heard.
func (l *ledger) answered(label string) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.answers[label]
}

// newest returns the accepted placements that no later accepted one covers, by tile.
func (l *ledger) newest() map[board.Point]attempt {
	l.mu.Lock()
	defer l.mu.Unlock()
	top := map[board.Point]attempt{}
	for key, e := range l.entries {
		if e.accepted == nil {
			continue
		}
		if other, ok := top[e.at]; !ok || l.entries[other].accepted.Sequence < e.accepted.Sequence {
			top[e.at] = key
		}
	}
	return top
}
