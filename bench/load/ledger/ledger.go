// Package ledger records the answers to a run's placements and checks them against the final board. It finds extra tiles, lost
// acknowledgements, changed answers, sequence gaps and differing boards. It does no I/O. bench and the system tests both use it.
//
// Begin reading at Account, then Ledger.Verdict.
package ledger

import (
	"cmp"
	"fmt"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
)

// Placement is what a user knows about one placement. Times count from the start of the run.
type Placement struct {
	Turn       uint64 // 0: any turn, until the acceptance names it
	Nonce      uint64
	At         board.Point
	Colour     board.Colour
	Refusal    board.Code    // the latest one
	Copies     int32         // sent and not refused
	Sequence   uint64        // in its chunk; 0 until it is accepted
	Sent       time.Duration // when the first copy left; 0: not known
	AcceptedAt time.Duration // when the first acceptance arrived
}

// Accepted reports whether the server said that the placement is on the board.
func (p Placement) Accepted() bool { return p.Sequence > 0 }

// Refused reports whether every copy was refused, so that the placement must not be on the board.
func (p Placement) Refused() bool { return !p.Accepted() && p.Copies <= 0 }

// Ledger has an account for each user. Its zero value is empty. Its methods are safe for concurrent use.
type Ledger struct {
	// Cooldown is the shortest cooldown of the run. Set it before calling Verdict.
	Cooldown time.Duration
	// SavedTurns is the most turns that a user can hold during the run; 0 means 1.
	SavedTurns int

	accounts sync.Map // board.UserID to *Account
}

// Account is one user's part of the ledger.
type Account struct {
	mu         sync.Mutex           // guards what follows
	placements map[uint64]Placement // by nonce
	changed    []string             // answers that contradict the request or an earlier answer
}

// Account returns the account of a user, and creates it if necessary.
func (l *Ledger) Account(user board.UserID) *Account {
	a, _ := l.accounts.LoadOrStore(user, &Account{placements: map[uint64]Placement{}})
	return a.(*Account)
}

// Sent records p.Copies more copies of a placement.
func (a *Account) Sent(p Placement) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if first, ok := a.placements[p.Nonce]; ok {
		first.Copies += p.Copies
		first.Sent = cmp.Or(first.Sent, p.Sent)
		p = first
	}
	a.placements[p.Nonce] = p
}

// Answered records an answer, and reports whether it is the placement's first acceptance. An acceptance must match the request and any
// earlier acceptance. After it, only "superseded" and transient refusals are valid.
func (a *Account) Answered(o board.PlaceOutcome, now time.Duration) (first bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	p, sent := a.placements[o.Nonce]
	valid := true
	switch o.Verdict {
	case board.VerdictAccepted:
		first = !p.Accepted()
		if first {
			p.Turn, p.Sequence, p.AcceptedAt = cmp.Or(p.Turn, o.Turn), o.Sequence, now
		}
		sameTile := o.At == p.At && o.Chunk == p.At.Chunk() && o.Colour == p.Colour
		valid = sent && p.Accepted() && sameTile && o.Turn == p.Turn && o.Sequence == p.Sequence
	case board.VerdictRefused:
		p.Copies--
		p.Refusal = o.Code
		valid = !p.Accepted() || o.Code == board.CodeSuperseded || o.Code.Transient()
	case board.VerdictCharged, board.VerdictUnknown:
	}
	if !valid {
		a.changed = append(a.changed, fmt.Sprintf("the answer %+v contradicts %+v", o, a.placements[o.Nonce]))
	}
	if sent {
		a.placements[o.Nonce] = p
	}
	return first
}

// Forget drops a refused placement that will not be sent again. From then on, its acceptance counts as a changed answer.
func (a *Account) Forget(nonce uint64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.placements, nonce)
}

// Placement returns the placement with a nonce, and whether it was sent.
func (a *Account) Placement(nonce uint64) (Placement, bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	p, ok := a.placements[nonce]
	return p, ok
}

// locked yields each account while holding its lock.
func (l *Ledger) locked(yield func(board.UserID, *Account) bool) {
	l.accounts.Range(func(user, account any) bool {
		a := account.(*Account)
		a.mu.Lock()
		defer a.mu.Unlock()
		return yield(user.(board.UserID), a)
	})
}

// All yields every placement with its user, in no order. The loop's body must not call the ledger.
func (l *Ledger) All(yield func(board.UserID, Placement) bool) {
	for user, a := range l.locked {
		for _, p := range a.placements {
			if !yield(user, p) {
				return
			}
		}
	}
}

// Counts are totals of the ledger.
type Counts struct {
	Accepted int // placements, each once however often it was acknowledged
	Doubtful int // placements without a final answer
}

// Counts returns the totals so far.
func (l *Ledger) Counts() (c Counts) {
	for _, p := range l.All {
		if p.Accepted() {
			c.Accepted++
		} else if !p.Refused() {
			c.Doubtful++
		}
	}
	return c
}
