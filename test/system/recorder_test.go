//go:build integration && unix

package system

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/board"
)

// recorder keeps a test's placements in a ledger. It adds what only system tests check: tile reads, and the turns that answers name.
type recorder struct {
	ledger.Ledger
	began time.Time

	mu          sync.Mutex // guards the fields below
	accepted    int
	acceptedAt  time.Time      // of the newest acceptance
	longestGap  time.Duration  // the longest time between two acceptances
	answers     map[string]int // by verdict or refusal
	claims      []claim
	reads       []tileRead
	failedReads int                 // reads without an answer
	violations  map[string][]string // by invariant
}

// attempt identifies a placement by user and nonce.
type attempt struct {
	user  board.UserID
	nonce uint64
}

// claim is an answer that named the user's next turn, which implies that the previous turn was used by then.
type claim struct {
	user     board.UserID
	nextTurn uint64
	at       time.Time
}

const (
	// violationsMax is how many violations of each invariant are printed.
	violationsMax = 10
	// uncounted stands for an unknown number of copies. Refusals never settle such a placement.
	uncounted = 1 << 20
)

func newRecorder() *recorder {
	return &recorder{began: time.Now(), answers: map[string]int{}, violations: map[string][]string{}}
}

// violated fails the test and names the broken invariant.
func (r *recorder) violated(t testing.TB, invariant, format string, a ...any) {
	t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	text := fmt.Sprintf(format, a...)
	if r.violations[invariant] = append(r.violations[invariant], text); len(r.violations[invariant]) <= violationsMax {
		t.Errorf("%s: %s", invariant, text)
	}
}

// recordSent records that a copy of a placement is being sent.
func (r *recorder) recordSent(user board.UserID, turn, nonce uint64, at board.Point, colour board.Colour) {
	r.Account(user).Sent(ledger.Placement{Turn: turn, Nonce: nonce, At: at, Colour: colour, Copies: 1, Sent: time.Since(r.began)})
}

// recordAnswer records an answer on any of the user's sessions.
func (r *recorder) recordAnswer(user board.UserID, o board.PlaceOutcome) {
	first := r.Account(user).Answered(o, time.Since(r.began))
	r.mu.Lock()
	defer r.mu.Unlock()
	if first {
		if r.accepted++; r.accepted > 1 {
			r.longestGap = max(r.longestGap, time.Since(r.acceptedAt))
		}
		r.acceptedAt = time.Now()
	}
	if o.NextTurn > 0 {
		r.claims = append(r.claims, claim{user, o.NextTurn, time.Now()})
	}
	if o.Verdict == board.VerdictRefused {
		r.answers[o.Code.String()]++
	} else {
		r.answers[o.Verdict.String()]++
	}
}

// placement returns what the user knows about a placement.
func (r *recorder) placement(key attempt) ledger.Placement {
	p, _ := r.Account(key.user).Placement(key.nonce)
	return p
}

// outcome returns "accepted", "unknown", or the label of the placement's refusal.
func outcome(p ledger.Placement) string {
	switch {
	case p.Accepted():
		return board.VerdictAccepted.String()
	case p.Refused():
		return p.Refusal.String()
	}
	return board.VerdictUnknown.String()
}

// outcomes counts the placements by outcome.
func (r *recorder) outcomes() map[string]int {
	counts := map[string]int{}
	for _, p := range r.All {
		counts[outcome(p)]++
	}
	return counts
}

// acceptances returns how many placements have been accepted.
func (r *recorder) acceptances() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.accepted
}

// answerCount returns how often an answer was received.
func (r *recorder) answerCount(label string) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.answers[label]
}

// newest returns the last accepted placement of each tile.
func (r *recorder) newest() map[board.Point]attempt {
	top, sequences := map[board.Point]attempt{}, map[board.Point]uint64{}
	for user, p := range r.All {
		if p.Sequence > sequences[p.At] {
			top[p.At], sequences[p.At] = attempt{user, p.Nonce}, p.Sequence
		}
	}
	return top
}
