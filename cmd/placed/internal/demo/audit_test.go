package demo

import (
	"errors"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// auditScene plays the player ann, who places annsTile, and the node that stores placements.
type auditScene struct {
	*Audit
	journals *mem.Store
}

var annsTile = tile{board.Point{X: 950, Y: 950}, 5}

func newAuditScene() auditScene {
	journals := mem.New()
	s := auditScene{NewAudit(journals), journals}
	s.recordRequest("ann", annsTile)
	return s
}

func (s auditScene) answer(verdict board.Verdict) {
	s.recordAnswer("ann", board.PlaceOutcome{Verdict: verdict, Turn: 1, Nonce: 7, Sequence: 1})
}

// commit stores a placement under the block's next sequence number.
func (s auditScene) commit(user board.UserID, t tile) {
	s.commitAs(user, t, s.journals.Data().Head(store.Block(t.at.Block())).Version+1)
}

func (s auditScene) commitAs(user board.UserID, t tile, sequence uint64) {
	partition := store.Block(t.at.Block())
	version := s.journals.Data().Head(partition).Version + 1
	commit := store.BlockCommit{Placements: []board.Placement{{
		Chunk: t.at.Chunk(), Tile: uint16(t.at.Tile()), Colour: t.colour,
		User: user, Turn: 1, Nonce: 7, Sequence: sequence,
	}}}
	s.journals.Data().Commit(&store.Commit{
		Partition: partition, Head: store.Head{Version: version, Attempt: version},
		Rows: []store.Row{{Value: commit.AppendTo(nil)}},
	})
}

func (s auditScene) wantTally(t *testing.T, want Tally) {
	t.Helper()
	if got := s.Tally(); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// TestAudit: the demo's counter shows each lost and each extra tile, and no other.
func TestAudit(t *testing.T) {
	const accepted, refused, unanswered = board.VerdictAccepted, board.VerdictRefused, board.VerdictUnknown
	otherColour, elsewhere := tile{annsTile.at, 6}, tile{board.Point{X: 420, Y: 330}, 5}
	for name, c := range map[string]struct {
		answer board.Verdict
		stored []tile
		want   Tally
	}{
		"stored once":           {accepted, []tile{annsTile}, Tally{Accepted: 1}},
		"refused":               {refused, nil, Tally{}},
		"answer on its way":     {unanswered, []tile{annsTile}, Tally{Waiting: 1}},
		"not stored":            {accepted, nil, Tally{Accepted: 1, Lost: 1}},
		"stored twice":          {accepted, []tile{annsTile, annsTile}, Tally{Accepted: 1, Extra: 1}},
		"twice, and unanswered": {unanswered, []tile{annsTile, annsTile}, Tally{Waiting: 1, Extra: 1}},
		"refused, but stored":   {refused, []tile{annsTile}, Tally{Extra: 1}},
		"in another colour":     {accepted, []tile{otherColour}, Tally{Accepted: 1, Lost: 1, Extra: 1}},
		"never sent":            {unanswered, []tile{elsewhere}, Tally{Waiting: 1, Extra: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newAuditScene()
			for _, stored := range c.stored {
				s.commit("ann", stored)
			}
			s.commit("a visitor", annsTile)
			if c.answer != unanswered {
				s.answer(c.answer)
			}
			for range 100 / sweptBlocks {
				s.runRound(t.Context())
			}
			c.want.Current = true
			s.wantTally(t, c.want)
		})
	}
}

// TestAuditCountsARepeatedCommit: two copies with one sequence number are a doubled tile, also before the answer.
func TestAuditCountsARepeatedCommit(t *testing.T) {
	s := newAuditScene()
	s.commitAs("ann", annsTile, 1)
	s.commitAs("ann", annsTile, 1)
	for range 100 / sweptBlocks {
		s.runRound(t.Context())
	}
	s.wantTally(t, Tally{Waiting: 1, Extra: 1, Current: true})
}

// TestAuditAllowsForTiming: a tile that is placed while the audit reads is not shown as lost, not even briefly.
func TestAuditAllowsForTiming(t *testing.T) {
	s := newAuditScene()
	s.journals.SetScript(func(mem.Call) mem.Outcome {
		s.journals.SetScript(nil)
		s.commit("ann", annsTile)
		s.answer(board.VerdictAccepted)
		return mem.Outcome{}
	})
	for range 2 {
		s.runRound(t.Context())
		s.wantTally(t, Tally{Accepted: 1, Current: true})
	}
	if len(s.mismatches) > 0 {
		t.Errorf("the audit still keeps %v", s.mismatches)
	}
}

// TestAuditWithoutStore: unreadable journals count neither as a loss nor as a passed check.
func TestAuditWithoutStore(t *testing.T) {
	s := newAuditScene()
	s.commit("ann", annsTile)
	s.answer(board.VerdictAccepted)
	s.journals.SetScript(func(mem.Call) mem.Outcome { return mem.Fail(errors.New("down")) })
	s.runRound(t.Context())
	s.wantTally(t, Tally{Accepted: 1})
	s.journals.SetScript(nil)
	s.runRound(t.Context())
	s.wantTally(t, Tally{Accepted: 1, Current: true})
}
