package router

import (
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/envelope"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
)

// recordingBudget records for each settled reservation whether it has spent a tile.
type recordingBudget struct {
	waitMs int64
	spent  []bool
}

func (b *recordingBudget) Reserve() (int64, player.Settle) {
	return b.waitMs, func(placed bool, _ board.Code) { b.spent = append(b.spent, placed) }
}

type stillClock struct{}

func (stillClock) Read() (wallMs, monoMs int64) { return 1, 1 }

// timerEnv keeps the timers, so that a test can fire them.
type timerEnv struct {
	recordingEnv
	timers []func()
}

func (e *timerEnv) After(_ time.Duration, fire func()) { e.timers = append(e.timers, fire) }

// routerWithRequest returns a router that has reserved a tile for a request with the nonce 7.
func routerWithRequest(env node.Environment, budget player.Budget) (*Router, user.PlaceTile) {
	r := New(&node.State{
		Env: env, Self: coretest.NodeA, Clock: node.NewGuardedClock(stillClock{}),
		Metrics: node.NewMetrics(prometheus.NewRegistry()),
	})
	place := user.PlaceTile{Request: board.PlaceRequest{Nonce: 7}, ReplyTo: r.addWaiter(waiter{}), Budget: budget}
	return r, r.reserved.reserve(place)
}

// Another node reports the turn of a new placement, and turn 0 for a retry that it forwards. The report must count even
// if a later request of the session has displaced the placement from remotePlacements.
func TestOnlyAReportedTurnSpendsATile(t *testing.T) {
	for turn, spent := range map[uint64]bool{0: false, 1: true} {
		budget := &recordingBudget{}
		r, sent := routerWithRequest(&timerEnv{}, budget)
		r.Receive(envelope.TurnBegun{To: sent.ReplyTo.Session, Nonce: 7, Turn: turn})
		r.Answer(sent.ReplyTo, board.PlaceOutcome{Verdict: board.VerdictAccepted, Turn: 1, Nonce: 7})
		if !slices.Equal(budget.spent, []bool{spent}) {
			t.Errorf("turn %d: the reservations have spent %v, want %v", turn, budget.spent, spent)
		}
	}
}

// A script that hangs up must not save a tile. Nor may it spend its neighbours' tiles on refused requests.
func TestHangingUpSpendsOnlyPlacedTiles(t *testing.T) {
	for _, c := range []struct {
		name   string
		waitMs int64
		answer *board.PlaceOutcome
		spent  bool
	}{
		{"accepted", 0, &board.PlaceOutcome{Verdict: board.VerdictAccepted, Nonce: 7}, true},
		{"refused", 0, &board.PlaceOutcome{Verdict: board.VerdictRefused, Code: board.CodeCooldown, Nonce: 7}, false},
		{"no answer", 0, nil, true},
		{"no answer, and no tile left", 1000, nil, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			env, budget := &timerEnv{}, &recordingBudget{waitMs: c.waitMs}
			r, sent := routerWithRequest(env, budget)
			r.removeWaiter(sent.ReplyTo)

			if c.answer != nil {
				sent.OnTurn(1, 0) // even a placement that has begun may be refused
				r.Answer(sent.ReplyTo, *c.answer)
			}
			for _, fire := range env.timers {
				fire()
			}
			if !slices.Equal(budget.spent, []bool{c.spent}) {
				t.Errorf("the reservations have spent %v, want %v", budget.spent, c.spent)
			}
		})
	}
}
