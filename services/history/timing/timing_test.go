package timing

import (
	"math/rand/v2"
	"testing"

	"github.com/placed-board/placed/board"
)

// game is one player on a board. The real throttle decides when they may place.
type game struct {
	nowMs      int64
	versions   []board.SettingsRecord
	throttle   board.Throttle
	last       board.LastTurn
	placements []board.Placement
}

func newGame(cooldownMs int64, savedTurns int) *game {
	g := &game{nowMs: 1}
	return g.set(cooldownMs, savedTurns)
}

func (g *game) set(cooldownMs int64, savedTurns int) *game {
	settings := board.Settings{Version: uint64(len(g.versions) + 1), CooldownMs: cooldownMs, SavedTurns: savedTurns}
	record := board.SettingsRecord{Settings: settings, AtMs: g.nowMs}
	g.versions = append(g.versions, record)
	g.throttle = g.throttle.With(&record)
	return g
}

// place places some tiles, each delayMs after the player has a turn.
func (g *game) place(tiles int, delayMs int64) *game {
	version := uint64(len(g.versions))
	for range tiles {
		turns, _ := g.throttle.Turns(g.last, g.nowMs)
		g.nowMs += turns.WaitMs() + delayMs
		_, savedMs := g.throttle.Turns(g.last, g.nowMs)
		g.last = board.LastTurn{Turn: 1, AtMs: g.nowMs, SettingsVersion: version, SavedMs: savedMs}
		g.placements = append(g.placements, board.Placement{AtMs: g.nowMs, SettingsVersion: version})
	}
	return g
}

func (g *game) rest(ms int64) *game {
	g.nowMs += ms
	return g
}

func (g *game) facts() Facts { return NewRules(g.versions).Measure(g.placements) }

// A moderator who gets wrong figures bans the wrong player.
func TestFacts(t *testing.T) {
	for name, c := range map[string]struct {
		game *game
		want Facts
	}{
		"no tile":     {newGame(5000, 1), Facts{}},
		"one tile":    {newGame(5000, 1).place(1, 0), Facts{Placements: 1}},
		"no cooldown": {newGame(0, 1).place(3, 100), Facts{Placements: 3, StretchMs: 200}},
		"a break": {
			newGame(5000, 1).place(4, 100).rest(hourMs).place(2, 100),
			Facts{Placements: 6, Waits: 5, DelayMs: 100, Streak: 3, StretchMs: 15_300},
		},
		"a burst of saved turns is not prompt": {
			newGame(minuteMs, 5).place(1, 0).rest(hourMs).place(5, 150),
			Facts{Placements: 6, Waits: 1, DelayMs: 59*minuteMs + 150, StretchMs: 600},
		},
		"a longer cooldown does not make earlier tiles prompt": {
			newGame(5000, 1).place(5, 5000).set(10_000, 1).place(2, 5000),
			Facts{Placements: 7, Waits: 5, DelayMs: 5000, StretchMs: 65_000},
		},
		"a shorter cooldown does not make the running wait prompt": {
			newGame(10_000, 1).place(2, 5000).set(5000, 1).place(3, 5000),
			Facts{Placements: 5, Waits: 3, DelayMs: 5000, StretchMs: 45_000},
		},
	} {
		if got := c.game.facts(); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestProgramsAreUnusual(t *testing.T) {
	for name, g := range map[string]*game{
		"an hour at five seconds":    newGame(5000, 1).place(720, 50),
		"a second late for safety":   newGame(30_000, 1).place(600, 1000),
		"slow, but never asleep":     newGame(5*minuteMs, 1).place(240, minuteMs),
		"a day with saved turns":     newGame(5*minuteMs, 6).place(288, 50),
		"through a changed cooldown": newGame(10_000, 1).place(300, 50).set(5000, 1).place(300, 50),
		"a person has taken over":    newGame(5000, 1).place(720, 50).rest(hourMs).place(50, 9000),
	} {
		if facts := g.facts(); !facts.Unusual {
			t.Errorf("%s: %+v", name, facts)
		}
	}
}

// The page's queue makes people as prompt as programs.
func TestEagerPeopleAreNotUnusual(t *testing.T) {
	const queuedMs = 30
	for name, g := range map[string]*game{
		"five perfect tiles":           newGame(5*minuteMs, 1).place(5, queuedMs),
		"a perfect half hour":          newGame(5000, 1).place(360, queuedMs),
		"ten frantic minutes":          newGame(1000, 1).place(600, queuedMs),
		"a perfect evening":            newGame(30_000, 1).place(480, queuedMs),
		"two days with a short night":  newGame(5*minuteMs, 1).place(216, queuedMs).rest(5*hourMs).place(216, queuedMs),
		"a queue that lasts the night": newGame(5*minuteMs, 100).place(2000, queuedMs),
		"a queue of twenty, for hours": newGame(5000, 20).place(2000, queuedMs),
		"two tiles a day":              newGame(12*hourMs, 1).place(600, queuedMs),
		"drawing without a cooldown":   newGame(0, 1).place(2000, 1000),
		"saved turns are turned off":   newGame(5*minuteMs, 100).place(900, queuedMs).set(5*minuteMs, 1).place(9, 0),
	} {
		if facts := g.facts(); facts.Unusual {
			t.Errorf("%s: %+v", name, facts)
		}
	}
}

// These people queue 19 of 20 tiles in time, and paint for 16 hours a day.
func TestRandomEagerPeopleAreNotUnusual(t *testing.T) {
	for seed := range uint64(120) {
		random := rand.New(rand.NewPCG(seed, 0))
		g := newGame([]int64{1000, 5000, 30_000, 5 * minuteMs}[seed%4], []int{1, 3, 10}[seed%3])
		for range 2000 {
			if g.nowMs%(24*hourMs) > 16*hourMs {
				g.rest(8 * hourMs)
			}
			g.place(1, 30)
			if random.IntN(20) == 0 {
				g.place(1, random.Int64N(minuteMs))
			}
		}
		if facts := g.facts(); facts.Unusual {
			t.Errorf("seed %d: %+v", seed, facts)
		}
	}
}
