// Package timing measures how soon after each turn a player places, and how long they go on without a break.
// Moderators use these facts to tell programs from people. The package does no I/O, and reads no clock.
//
// Speed alone proves nothing, because the page queues a person's next tiles and places each as soon as it may.
// But a person has to refill that queue, and has to sleep. So only endurance makes a timing unusual.
//
// Begin with Rules.Measure.
package timing

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/board"
)

const (
	minuteMs = 60_000
	hourMs   = 60 * minuteMs

	// promptMsMax is how soon after its turn a placement must come to continue a streak.
	promptMsMax = 2000
	// breakMsMin is how long a turn must stay unused to end a stretch.
	breakMsMin = 10 * minuteMs

	// A streak is unusual if a person would have to refill the queue in time this often, and for this long.
	unusualRefills  = 500
	unusualStreakMs = 30 * minuteMs
	// A stretch is unusual from this length on, unless a full queue lasts longer than napMsMax.
	unusualStretchMs = 20 * hourMs
	napMsMax         = hourMs
)

// Facts describes the timing of some consecutive placements of one player.
type Facts struct {
	Placements int `json:"placements"`
	// Waits counts the placements for whose turn the player had to wait. A saved turn needs no wait.
	Waits int `json:"waits"`
	// DelayMs is the median time from the end of such a wait to the placement.
	DelayMs int64 `json:"delay_ms"`
	// Streak is the largest number of waits in a row that a placement followed within promptMsMax.
	Streak int `json:"streak"`
	// StretchMs is the longest time without a break.
	StretchMs int64 `json:"stretch_ms"`
	// Unusual says that a streak or a stretch is hard to reach by hand.
	Unusual bool `json:"unusual"`
}

// Player is the timing of a player's latest placements.
type Player struct {
	User  board.UserID `json:"user"`
	Facts Facts        `json:"facts"`
}

// Comparison sets some players beside an ordinary one.
type Comparison struct {
	Players    []Player `json:"players"`
	Ordinary   Facts    `json:"ordinary,omitzero"` // zero if nobody else has painted enough
	Incomplete bool     `json:"incomplete"`        // the board has too many players to consider them all
}

// Rules has what each version of the settings allowed.
type Rules map[uint64]rule

type rule struct {
	throttle   board.Throttle // knows no later version
	cooldownMs int64
	queue      int // how many tiles the page can queue
}

// NewRules returns the rules of all versions of the settings, which must be in order.
func NewRules(versions []board.SettingsRecord) Rules {
	rules := Rules{}
	var throttle board.Throttle
	for i := range versions {
		v := &versions[i]
		throttle = throttle.With(v)
		rules[v.Version] = rule{throttle: throttle, cooldownMs: v.CooldownMs, queue: max(v.SavedTurns, 1)}
	}
	return rules
}

// Measure returns the timing of a player's consecutive placements, which must be oldest first.
func (r Rules) Measure(placements []board.Placement) Facts {
	facts := Facts{Placements: len(placements)}
	var delays []int64
	var streak, stretch run
	for _, g := range r.gaps(placements) {
		if g.waited {
			delays = append(delays, g.unusedMs)
		}
		streak.add(g)
		stretch.add(g)
		if g.unusedMs > promptMsMax {
			streak = run{}
		}
		if g.unusedMs >= breakMsMin {
			stretch = run{}
		}
		facts.Streak = max(facts.Streak, streak.waits)
		facts.StretchMs = max(facts.StretchMs, stretch.lengthMs)
		neverLate := streak.refills >= unusualRefills && streak.awakeMs >= unusualStreakMs
		if neverLate || stretch.awakeMs >= unusualStretchMs {
			facts.Unusual = true
		}
	}
	facts.Waits = len(delays)
	facts.DelayMs = median(delays, func(ms int64) int64 { return ms })
	return facts
}

// gap is the time between two placements of a player.
type gap struct {
	rule     rule // at its start
	lengthMs int64
	unusedMs int64 // the part in which the player had a turn
	waited   bool  // it began with a wait whose end is known
}

// gaps replays the player's turns. It assumes that the first placement left no saved turn.
// It skips placements whose settings it does not know.
func (r Rules) gaps(placements []board.Placement) []gap {
	var gaps []gap
	var last board.LastTurn
	for i := range placements {
		p := &placements[i]
		now, known := r[p.SettingsVersion]
		if !known {
			continue
		}
		if last.Turn > 0 {
			before := r[last.SettingsVersion]
			turns, _ := before.throttle.Turns(last, last.AtMs)
			lengthMs := p.AtMs - last.AtMs
			unusedMs := lengthMs - turns.WaitMs()
			// A new cooldown may have ended the wait early.
			waited := turns.Count == 0 && unusedMs >= 0 && now.cooldownMs == before.cooldownMs
			gaps = append(gaps, gap{rule: before, lengthMs: lengthMs, unusedMs: unusedMs, waited: waited})
		}
		_, savedMs := now.throttle.Turns(last, p.AtMs)
		last = board.LastTurn{Turn: last.Turn + 1, AtMs: p.AtMs, SettingsVersion: p.SettingsVersion, SavedMs: savedMs}
	}
	return gaps
}

// run sums up the gaps of a streak or a stretch.
type run struct {
	lengthMs int64
	waits    int
	refills  float64 // how many full queues those waits would empty
	awakeMs  int64   // the time since the rules last let a person sleep while the page placed
}

func (r *run) add(g gap) {
	r.lengthMs += g.lengthMs
	r.awakeMs += g.lengthMs
	if int64(g.rule.queue)*g.rule.cooldownMs > napMsMax {
		r.awakeMs = 0
	}
	if g.waited {
		r.waits++
		r.refills += 1 / float64(g.rule.queue)
	}
}

// Ordinary returns the median of each fact. It leaves out unusual players, and those with fewer than two placements.
func Ordinary(players []Player) Facts {
	var usual, waiting []Facts
	for _, p := range players {
		if p.Facts.Unusual || p.Facts.Placements < 2 {
			continue
		}
		usual = append(usual, p.Facts)
		if p.Facts.Waits > 0 {
			waiting = append(waiting, p.Facts)
		}
	}
	return Facts{
		Placements: median(usual, func(f Facts) int { return f.Placements }),
		Waits:      median(waiting, func(f Facts) int { return f.Waits }),
		DelayMs:    median(waiting, func(f Facts) int64 { return f.DelayMs }),
		Streak:     median(waiting, func(f Facts) int { return f.Streak }),
		StretchMs:  median(usual, func(f Facts) int64 { return f.StretchMs }),
	}
}

// SteadiestFirst orders players: the unusual ones first, then by their streaks, and then by their stretches.
func SteadiestFirst(a, b Player) int {
	switch {
	case a.Facts.Unusual == b.Facts.Unusual:
		return cmp.Or(cmp.Compare(b.Facts.Streak, a.Facts.Streak), cmp.Compare(b.Facts.StretchMs, a.Facts.StretchMs))
	case a.Facts.Unusual:
		return -1
	default:
		return 1
	}
}

// median returns the middle one of the items' values, or 0 if there are no items.
func median[T any, V int | int64](items []T, value func(T) V) V {
	if len(items) == 0 {
		return 0
	}
	values := make([]V, len(items))
	for i, item := range items {
		values[i] = value(item)
	}
	slices.Sort(values)
	return values[len(values)/2]
}
