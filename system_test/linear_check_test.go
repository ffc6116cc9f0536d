//go:build unix

package system_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/load/ledger"
)

// fakeHistory is input for the checker: what clients saw, and what the journals hold. Times are seconds since its start.
type fakeHistory struct {
	l      *recorder
	j      *journals
	faults []span
	nonce  uint64
}

const fakeCooldown = 10 // s

func newFakeHistory() *fakeHistory {
	settings := board.SettingsRecord{}
	settings.Version, settings.CooldownMs = 1, fakeCooldown*1000
	m := &fakeHistory{l: newRecorder(), j: &journals{settings: []board.SettingsRecord{settings}}}
	m.l.began = time.Now().Add(-2 * time.Hour)
	return m
}

func (m *fakeHistory) at(s float64) time.Time {
	return m.l.began.Add(time.Duration(s * float64(time.Second)))
}

// took adds a placement with its send and acceptance times. If accepted is 0, it was never answered.
func (m *fakeHistory) took(user string, turn, sequence uint64, at board.Point, sent, heard float64, onBoard bool) {
	m.nonce++
	colour := board.Colour(1 + m.nonce%15)
	p := ledger.Placement{Turn: turn, Nonce: m.nonce, At: at, Colour: colour, Sent: m.at(sent).Sub(m.l.began)}
	if heard > 0 {
		p.Sequence, p.Heard = sequence, m.at(heard).Sub(m.l.began)
	}
	m.l.Account(board.UserID(user)).Sent(p)
	if onBoard {
		m.j.placements = append(m.j.placements, board.Placement{
			User: board.UserID(user), Turn: turn, Nonce: m.nonce, Chunk: at.Chunk(), Tile: uint16(at.Tile()), Sequence: sequence, Colour: colour,
			SettingsVersion: 1, Kind: board.KindUser,
		})
	}
}

// saw adds a read that shows a tile after the given number of placements.
func (m *fakeHistory) saw(at board.Point, placements int, called, returned float64) {
	r := tileRead{at: at, called: m.at(called), returned: m.at(returned)}
	for i := range m.j.placements {
		if p := &m.j.placements[i]; p.Point() == at && placements > 0 {
			placements--
			r.sequence, r.colour = p.Sequence, p.Colour
		}
	}
	m.l.reads = append(m.l.reads, r)
}

// TestLinearizabilityChecker runs the checker on valid and invalid histories.
func TestLinearizabilityChecker(t *testing.T) {
	t.Parallel()
	here := board.Point{X: 3, Y: 4}
	for name, c := range map[string]struct {
		make func(m *fakeHistory)
		want string // of the reason; "" for none
	}{
		"in order": {func(m *fakeHistory) {
			m.took("a", 1, 1, here, 100, 101, true)
			m.took("b", 1, 2, here, 102, 103, true)
			m.took("a", 2, 3, here, 110, 112, true)
			m.saw(here, 2, 104, 105)
			m.saw(here, 3, 113, 114)
			m.l.claims = append(m.l.claims, claim{"a", 3, m.at(112)})
		}, ""},
		"unknown, and on the board later than the next": {func(m *fakeHistory) {
			m.took("a", 1, 2, here, 100, 0, true)
			m.took("b", 1, 1, here, 101, 102, true)
			m.took("c", 1, 3, here, 150, 0, false)
			m.saw(here, 1, 120, 121)
			m.saw(here, 2, 130, 131)
		}, ""},
		"stale read during a fault": {func(m *fakeHistory) {
			m.took("a", 1, 1, here, 100, 101, true)
			m.saw(here, 0, 150, 151)
			m.faults = []span{{m.at(100), m.at(145)}}
		}, ""},
		"lost acknowledgement": {func(m *fakeHistory) {
			m.took("a", 1, 1, here, 100, 101, true)
			m.took("a", 2, 2, here, 120, 121, false)
		}, "user a"},
		"lost acknowledgement of a tile": {func(m *fakeHistory) {
			m.took("a", 1, 1, here, 100, 101, false)
			m.saw(here, 0, 100, 100.5)
		}, "tile (3,4)"},
		"double turn": {func(m *fakeHistory) {
			m.took("a", 1, 1, here, 100, 101, true)
			m.took("a", 1, 2, here, 100, 101, true)
		}, "user a"},
		"turn left out": {func(m *fakeHistory) {
			m.took("a", 1, 1, here, 100, 101, true)
			m.took("a", 3, 2, here, 120, 121, true)
		}, "user a"},
		"too early": {func(m *fakeHistory) {
			m.took("a", 1, 1, here, 100, 101, true)
			m.took("a", 2, 2, here, 101, 109, true)
		}, "user a"},
		"too early by three turns": {func(m *fakeHistory) {
			m.took("a", 1, 1, here, 100, 101, true)
			m.took("a", 2, 2, here, 101, 111, true)
			m.took("a", 3, 3, here, 111, 119, true)
		}, "user a"},
		"turns out of order": {func(m *fakeHistory) {
			m.took("a", 1, 1, here, 200, 201, true)
			m.took("a", 2, 2, here, 100, 101, true)
		}, "user a"},
		"next turn announced too early": {func(m *fakeHistory) {
			m.took("a", 1, 1, here, 100, 101, true)
			m.l.claims = append(m.l.claims, claim{"a", 2, m.at(99)})
		}, "user a"},
		"stale read": {func(m *fakeHistory) {
			m.took("a", 1, 1, here, 100, 101, true)
			m.took("b", 1, 2, here, 102, 103, true)
			m.saw(here, 1, 150, 151)
		}, "tile (3,4)"},
		"read before the write was sent": {func(m *fakeHistory) {
			m.took("a", 1, 1, here, 100, 101, true)
			m.saw(here, 1, 98, 99)
		}, "tile (3,4)"},
		"read of an unknown write": {func(m *fakeHistory) {
			m.took("a", 1, 1, here, 100, 101, true)
			m.l.reads = append(m.l.reads, tileRead{at: here, sequence: 7, colour: 1, called: m.at(102), returned: m.at(103)})
		}, "tile (3,4)"},
		"another colour": {func(m *fakeHistory) {
			m.took("a", 1, 1, here, 100, 101, true)
			m.saw(here, 1, 102, 103)
			m.l.reads[0].colour++
		}, "tile (3,4)"},
		"sequences contradict real time": {func(m *fakeHistory) {
			m.took("a", 1, 2, here, 100, 101, true)
			m.took("b", 1, 1, here, 102, 103, true)
			m.saw(here, 1, 104, 105)
		}, "tile (3,4)"},
		"board older than it says": {func(m *fakeHistory) {
			m.took("a", 1, 1, here, 100, 101, true)
			m.l.reads = append(m.l.reads, tileRead{at: here, whole: true, sequence: 1, called: m.at(102), returned: m.at(103)})
		}, "tile (3,4)"},
	} {
		t.Run(name, func(t *testing.T) {
			m := newFakeHistory()
			c.make(m)
			wrong, _ := historiesOf(m.l, m.j, m.faults).check(linearWithin)
			var why []string
			for _, w := range wrong {
				why = append(why, w.why)
			}
			if said := strings.Join(why, "; "); c.want == "" && said != "" || !strings.Contains(said, c.want) {
				t.Errorf("got %q, want %q", said, c.want)
			}
		})
	}
}

// TestLinearizabilityOfLargeHistories checks tens of thousands of operations, many open at once, and finds the one that is wrong.
func TestLinearizabilityOfLargeHistories(t *testing.T) {
	t.Parallel()
	for _, wrong := range []bool{false, true} {
		m := newFakeHistory()
		random := rand.New(rand.NewPCG(1, 2))
		sequences := map[board.ChunkID]uint64{}
		for turn := range 400 {
			for user := range 50 {
				at := board.Point{X: random.IntN(10), Y: random.IntN(10)}
				sequences[at.Chunk()]++
				heard := float64(turn*fakeCooldown) + 9
				if random.IntN(20) == 0 {
					heard = 0
				}
				sent := float64(turn*fakeCooldown) + float64(user)/10
				if wrong && turn == 200 && user == 7 {
					sent = 399 * fakeCooldown
				}
				m.took(fmt.Sprint("user ", user), uint64(turn+1), sequences[at.Chunk()], at, sent, heard, true)
				r := &m.j.placements[len(m.j.placements)-1]
				m.l.reads = append(m.l.reads, tileRead{
					at: at, sequence: r.Sequence, colour: r.Colour, called: m.at(float64(turn * fakeCooldown)), returned: m.at(float64(turn*fakeCooldown) + 9.5),
				})
			}
		}
		found, operations := historiesOf(m.l, m.j, nil).check(linearWithin)
		if operations < 40_000 || (len(found) > 0) != wrong {
			t.Errorf("%d operations; wrong is %v, found %v", operations, wrong, found)
		}
	}
}

// TestUncheckedHistoriesAreWrong: a history that was not checked in time must not pass.
func TestUncheckedHistoriesAreWrong(t *testing.T) {
	t.Parallel()
	m := newFakeHistory()
	here := board.Point{}
	m.took("a", 1, 1, here, 100, 101, true)
	m.saw(here, 1, 102, 103)
	if wrong, _ := historiesOf(m.l, m.j, nil).check(0); len(wrong) != 2 {
		t.Errorf("got %v, want 2 violations", wrong)
	}
}
