//go:build integration && unix

package system

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/board"
)

// fakeHistory is input for the checker: what clients saw, and what the journals hold. Times are seconds since its start.
type fakeHistory struct {
	rec    *recorder
	j      *journals
	faults []span
	nonce  uint64
}

const fakeCooldown = 10 // s

func newFakeHistory() *fakeHistory {
	settings := board.SettingsRecord{}
	settings.Version, settings.CooldownMs = 1, fakeCooldown*1000
	h := &fakeHistory{rec: newRecorder(), j: &journals{settings: []board.SettingsRecord{settings}}}
	h.rec.began = time.Now().Add(-2 * time.Hour)
	return h
}

func (h *fakeHistory) at(s float64) time.Time {
	return h.rec.began.Add(time.Duration(s * float64(time.Second)))
}

// addPlacement adds a placement with its send and acceptance times. If accepted is 0, it was never answered.
func (h *fakeHistory) addPlacement(user string, turn, sequence uint64, at board.Point, sent, accepted float64, onBoard bool) {
	h.nonce++
	colour := board.Colour(1 + h.nonce%15)
	p := ledger.Placement{Turn: turn, Nonce: h.nonce, At: at, Colour: colour, Sent: h.at(sent).Sub(h.rec.began)}
	if accepted > 0 {
		p.Sequence, p.AcceptedAt = sequence, h.at(accepted).Sub(h.rec.began)
	}
	h.rec.Account(board.UserID(user)).Sent(p)
	if onBoard {
		h.j.placements = append(h.j.placements, board.Placement{
			User: board.UserID(user), Turn: turn, Nonce: h.nonce, Chunk: at.Chunk(), Tile: uint16(at.Tile()), Sequence: sequence, Colour: colour,
			SettingsVersion: 1, Kind: board.KindUser,
		})
	}
}

// addRead adds a read that shows a tile after the given number of placements.
func (h *fakeHistory) addRead(at board.Point, placements int, called, returned float64) {
	r := tileRead{at: at, called: h.at(called), returned: h.at(returned)}
	for i := range h.j.placements {
		if p := &h.j.placements[i]; p.Point() == at && placements > 0 {
			placements--
			r.sequence, r.colour = p.Sequence, p.Colour
		}
	}
	h.rec.reads = append(h.rec.reads, r)
}

// TestLinearizabilityChecker runs the checker on valid and invalid histories.
func TestLinearizabilityChecker(t *testing.T) {
	t.Parallel()
	here := board.Point{X: 3, Y: 4}
	for name, c := range map[string]struct {
		make func(h *fakeHistory)
		want string // of the reason; "" for none
	}{
		"in order": {func(h *fakeHistory) {
			h.addPlacement("a", 1, 1, here, 100, 101, true)
			h.addPlacement("b", 1, 2, here, 102, 103, true)
			h.addPlacement("a", 2, 3, here, 110, 112, true)
			h.addRead(here, 2, 104, 105)
			h.addRead(here, 3, 113, 114)
			h.rec.claims = append(h.rec.claims, claim{"a", 3, h.at(112)})
		}, ""},
		"unknown, and on the board later than the next": {func(h *fakeHistory) {
			h.addPlacement("a", 1, 2, here, 100, 0, true)
			h.addPlacement("b", 1, 1, here, 101, 102, true)
			h.addPlacement("c", 1, 3, here, 150, 0, false)
			h.addRead(here, 1, 120, 121)
			h.addRead(here, 2, 130, 131)
		}, ""},
		"stale read during a fault": {func(h *fakeHistory) {
			h.addPlacement("a", 1, 1, here, 100, 101, true)
			h.addRead(here, 0, 150, 151)
			h.faults = []span{{h.at(100), h.at(145)}}
		}, ""},
		"lost acknowledgement": {func(h *fakeHistory) {
			h.addPlacement("a", 1, 1, here, 100, 101, true)
			h.addPlacement("a", 2, 2, here, 120, 121, false)
		}, "user a"},
		"lost acknowledgement of a tile": {func(h *fakeHistory) {
			h.addPlacement("a", 1, 1, here, 100, 101, false)
			h.addRead(here, 0, 100, 100.5)
		}, "tile (3,4)"},
		"double turn": {func(h *fakeHistory) {
			h.addPlacement("a", 1, 1, here, 100, 101, true)
			h.addPlacement("a", 1, 2, here, 100, 101, true)
		}, "user a"},
		"turn left out": {func(h *fakeHistory) {
			h.addPlacement("a", 1, 1, here, 100, 101, true)
			h.addPlacement("a", 3, 2, here, 120, 121, true)
		}, "user a"},
		"too early": {func(h *fakeHistory) {
			h.addPlacement("a", 1, 1, here, 100, 101, true)
			h.addPlacement("a", 2, 2, here, 101, 109, true)
		}, "user a"},
		"too early by three turns": {func(h *fakeHistory) {
			h.addPlacement("a", 1, 1, here, 100, 101, true)
			h.addPlacement("a", 2, 2, here, 101, 111, true)
			h.addPlacement("a", 3, 3, here, 111, 119, true)
		}, "user a"},
		"turns out of order": {func(h *fakeHistory) {
			h.addPlacement("a", 1, 1, here, 200, 201, true)
			h.addPlacement("a", 2, 2, here, 100, 101, true)
		}, "user a"},
		"next turn announced too early": {func(h *fakeHistory) {
			h.addPlacement("a", 1, 1, here, 100, 101, true)
			h.rec.claims = append(h.rec.claims, claim{"a", 2, h.at(99)})
		}, "user a"},
		"stale read": {func(h *fakeHistory) {
			h.addPlacement("a", 1, 1, here, 100, 101, true)
			h.addPlacement("b", 1, 2, here, 102, 103, true)
			h.addRead(here, 1, 150, 151)
		}, "tile (3,4)"},
		"read before the write was sent": {func(h *fakeHistory) {
			h.addPlacement("a", 1, 1, here, 100, 101, true)
			h.addRead(here, 1, 98, 99)
		}, "tile (3,4)"},
		"read of an unknown write": {func(h *fakeHistory) {
			h.addPlacement("a", 1, 1, here, 100, 101, true)
			h.rec.reads = append(h.rec.reads, tileRead{at: here, sequence: 7, colour: 1, called: h.at(102), returned: h.at(103)})
		}, "tile (3,4)"},
		"another colour": {func(h *fakeHistory) {
			h.addPlacement("a", 1, 1, here, 100, 101, true)
			h.addRead(here, 1, 102, 103)
			h.rec.reads[0].colour++
		}, "tile (3,4)"},
		"sequences contradict real time": {func(h *fakeHistory) {
			h.addPlacement("a", 1, 2, here, 100, 101, true)
			h.addPlacement("b", 1, 1, here, 102, 103, true)
			h.addRead(here, 1, 104, 105)
		}, "tile (3,4)"},
		"board older than it says": {func(h *fakeHistory) {
			h.addPlacement("a", 1, 1, here, 100, 101, true)
			h.rec.reads = append(h.rec.reads, tileRead{at: here, whole: true, sequence: 1, called: h.at(102), returned: h.at(103)})
		}, "tile (3,4)"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newFakeHistory()
			c.make(h)
			wrong, _ := historiesOf(h.rec, h.j, h.faults).check(linearizeTimeout)
			var why []string
			for _, w := range wrong {
				why = append(why, w.why)
			}
			if got := strings.Join(why, "; "); c.want == "" && got != "" || !strings.Contains(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// TestLinearizabilityOfLargeHistories checks tens of thousands of operations, many open at once, and finds the one that is wrong.
func TestLinearizabilityOfLargeHistories(t *testing.T) {
	t.Parallel()
	for _, wrong := range []bool{false, true} {
		h := newFakeHistory()
		random := rand.New(rand.NewPCG(1, 2))
		sequences := map[board.ChunkID]uint64{}
		for turn := range 400 {
			for user := range 50 {
				at := board.Point{X: random.IntN(10), Y: random.IntN(10)}
				sequences[at.Chunk()]++
				accepted := float64(turn*fakeCooldown) + 9
				if random.IntN(20) == 0 {
					accepted = 0
				}
				sent := float64(turn*fakeCooldown) + float64(user)/10
				if wrong && turn == 200 && user == 7 {
					sent = 399 * fakeCooldown
				}
				h.addPlacement(fmt.Sprint("user ", user), uint64(turn+1), sequences[at.Chunk()], at, sent, accepted, true)
				r := &h.j.placements[len(h.j.placements)-1]
				h.rec.reads = append(h.rec.reads, tileRead{
					at: at, sequence: r.Sequence, colour: r.Colour, called: h.at(float64(turn * fakeCooldown)), returned: h.at(float64(turn*fakeCooldown) + 9.5),
				})
			}
		}
		found, operations := historiesOf(h.rec, h.j, nil).check(linearizeTimeout)
		if operations < 40_000 || (len(found) > 0) != wrong {
			t.Errorf("%d operations; wrong is %v, found %v", operations, wrong, found)
		}
	}
}

// TestCheckerTimeoutIsAViolation: a history that was not checked in time must not pass.
func TestCheckerTimeoutIsAViolation(t *testing.T) {
	t.Parallel()
	h := newFakeHistory()
	here := board.Point{}
	h.addPlacement("a", 1, 1, here, 100, 101, true)
	h.addRead(here, 1, 102, 103)
	if wrong, _ := historiesOf(h.rec, h.j, nil).check(0); len(wrong) != 2 {
		t.Errorf("got %v, want 2 violations", wrong)
	}
}
