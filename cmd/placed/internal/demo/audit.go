package demo

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

const (
	// auditEvery is the pause between two rounds of an Audit.
	auditEvery = time.Second
	// auditTimeout ends a round whose store does not answer. The next round goes on from there.
	auditTimeout = 10 * time.Second
	// sweptBlocks is how many blocks a round reads although it expects nothing there. They take turns.
	sweptBlocks = 10
)

// Tally is the result of an Audit so far.
type Tally struct {
	Accepted int  `json:"accepted"` // placements for which a player got the answer "accepted"
	Lost     int  `json:"lost"`     // accepted, but in no journal
	Extra    int  `json:"extra"`    // in a journal, although refused, never sent, or there already
	Waiting  int  `json:"waiting"`  // placements without a final answer
	Current  bool `json:"current"`  // the last round could read the journals
}

// placement is what an answer and a journal must agree on.
type placement struct {
	tile
	user                  board.UserID
	turn, nonce, sequence uint64
}

// mismatch describes a placement that the journals do not have as often as it was accepted.
type mismatch struct {
	surplus  int // copies in the journals, minus acceptances
	answered int // the round during or after which the acceptance arrived
}

// Audit compares the answers that the simulated players got with the blocks' journals. It reads the store itself,
// so it trusts no node. It forgets a placement once both sides agree on it. It is safe for concurrent use.
type Audit struct {
	store store.Store
	read  map[board.BlockID]uint64 // the newest version that was read; only Run uses it

	mu         sync.Mutex            // guards the fields below
	players    map[board.UserID]bool // other users are real people, whose answers the audit does not see
	waiting    map[board.UserID]tile // a player sends one placement at a time
	mismatches map[placement]mismatch
	round      int
	tally      Tally
}

// NewAudit returns an audit of the board in a store.
func NewAudit(st store.Store) *Audit {
	return &Audit{
		store:      st,
		read:       map[board.BlockID]uint64{},
		players:    map[board.UserID]bool{},
		waiting:    map[board.UserID]tile{},
		mismatches: map[placement]mismatch{},
		tally:      Tally{Current: true},
	}
}

// Tally returns the counts. Lost and Extra are from the last complete round.
func (a *Audit) Tally() Tally {
	a.mu.Lock()
	defer a.mu.Unlock()
	tally := a.tally
	tally.Waiting = len(a.waiting)
	return tally
}

// recordRequest records that a player is about to place a tile.
func (a *Audit) recordRequest(user board.UserID, t tile) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.players[user] = true
	a.waiting[user] = t
}

// recordAnswer records the final answer to a player's request.
func (a *Audit) recordAnswer(user board.UserID, answer board.PlaceOutcome) {
	a.mu.Lock()
	defer a.mu.Unlock()
	p := placement{a.waiting[user], user, answer.Turn, answer.Nonce, answer.Sequence}
	delete(a.waiting, user)
	if answer.Verdict == board.VerdictAccepted {
		a.tally.Accepted++
		a.setMismatch(p, mismatch{surplus: a.mismatches[p].surplus - 1, answered: a.round})
	}
}

// recordStored records the placements of a block's commit.
func (a *Audit) recordStored(placements []board.Placement) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, stored := range placements {
		if stored.Kind == board.KindUser && a.players[stored.User] {
			p := placement{tile{stored.Point(), stored.Colour}, stored.User, stored.Turn, stored.Nonce, stored.Sequence}
			a.setMismatch(p, mismatch{surplus: a.mismatches[p].surplus + 1})
		}
	}
}

// setMismatch stores a mismatch, or deletes it if both sides agree. The caller holds mu.
func (a *Audit) setMismatch(p placement, m mismatch) {
	if m.surplus == 0 {
		delete(a.mismatches, p)
		return
	}
	a.mismatches[p] = m
}

// Run compares until ctx ends.
func (a *Audit) Run(ctx context.Context) {
	for worker.Sleep(ctx, auditEvery) {
		a.runRound(ctx)
	}
}

// runRound reads the new commits of some blocks, and updates the tally.
func (a *Audit) runRound(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, auditTimeout)
	defer cancel()
	var err error
	for block := range a.beginRound() {
		if err = a.readBlock(ctx, block); err != nil {
			break
		}
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.tally.Current = err == nil
	if err == nil {
		a.tally.Lost, a.tally.Extra = a.countMismatches()
	}
}

// beginRound starts a round, and returns the blocks that it has to read.
func (a *Audit) beginRound() map[board.BlockID]bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.round++
	blocks := map[board.BlockID]bool{}
	for p := range a.mismatches {
		blocks[p.at.Block()] = true
	}
	const side = MuralSize / board.BlockSize
	for i := range sweptBlocks {
		n := a.round*sweptBlocks + i
		blocks[board.NewBlockID(n%side, n/side%side)] = true
	}
	return blocks
}

// readBlock reads the commits of a block that no earlier round has read.
func (a *Audit) readBlock(ctx context.Context, block board.BlockID) error {
	for entry, err := range a.store.Journal(ctx, store.Block(block), a.read[block]+1) {
		if err != nil {
			return err
		}
		commit, err := store.DecodeBlockCommit(entry.Value)
		if err != nil {
			return fmt.Errorf("commit %d of %s: %w", entry.Version, store.Block(block), err)
		}
		a.recordStored(commit.Placements)
		a.read[block] = entry.Version
	}
	return nil
}

// countMismatches counts the mismatches that timing cannot explain. The caller holds mu.
func (a *Audit) countMismatches() (lost, extra int) {
	explained := map[board.UserID]bool{}
	for p, m := range a.mismatches {
		requested, isWaiting := a.waiting[p.user]
		switch {
		case m.surplus < 0 && m.answered == a.round: // this round may have read the journal before the commit
		case m.surplus < 0:
			lost -= m.surplus
		case isWaiting && requested == p.tile && !explained[p.user]: // the answer for one copy is still on its way
			explained[p.user] = true
			extra += m.surplus - 1
		default:
			extra += m.surplus
		}
	}
	return lost, extra
}
