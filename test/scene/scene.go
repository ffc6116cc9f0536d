// Package scene simulates events on a board, and knows of each painter whether they are honest.
// The tests of package moderation use these scenes. A seed decides everything that is random.
//
// Begin with Stage, on which a scene's script acts. brushes.go has the ways to paint, and Outcome is the result.
// The scripts are in raids.go, drawings.go, misleading.go, bystanders.go and peaceful.go.
package scene

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
)

// Scene is the script of one event.
type Scene struct {
	Name          string
	Width, Height int
	// Script says who paints what, and when. Nothing is painted before it returns.
	Script func(s *Stage)
}

// Person is somebody who paints. They are honest, unless they have placed a tile of an attack.
type Person struct {
	ID      board.UserID
	Network string
}

// Shift says when people paint. Times count from the start of the scene.
type Shift struct {
	From, Until time.Duration
	// Pause is the shortest time between two tiles of one person. Each pause is up to half as long again.
	Pause time.Duration
	// Spread is the period after From in which the people arrive. It is at least one Pause.
	Spread time.Duration
}

// Stage is the board of a scene. Every tile begins with the colour Blank.
type Stage struct {
	Random *rand.Rand
	Bounds board.Rect

	steps   []step
	shown   map[board.Point]placement
	colours []board.Colour // row by row; brushes read it very often
	dots    []Dot          // the buffer of Picture.missing
	people  int
	outcome Outcome

	cooldown      time.Duration          // shortestPause, unless the script calls SetCooldown
	readyMs       map[board.UserID]int64 // when each person's cooldown ends
	shortestPause time.Duration          // of all shifts
}

// step is something that happens at a time.
type step struct {
	at time.Duration
	do func()
}

// placement is a change, and whether it belongs to an attack.
type placement struct {
	board.TileChange
	isAttack bool
}

// Play runs the scene.
func (sc Scene) Play(seed uint64) Outcome {
	bounds := board.Rect{Width: sc.Width, Height: sc.Height}
	s := &Stage{Random: rand.New(rand.NewPCG(seed, 0)), Bounds: bounds, shown: map[board.Point]placement{}}
	s.colours = make([]board.Colour, sc.Width*sc.Height)
	s.outcome = Outcome{Bounds: bounds, Networks: map[board.UserID]string{}, AttackedMs: map[board.UserID]int64{}}
	s.readyMs = map[board.UserID]int64{}
	sc.Script(s)
	s.SetCooldown(cmp.Or(s.cooldown, s.shortestPause))
	slices.SortStableFunc(s.steps, func(a, b step) int { return cmp.Compare(a.at, b.at) })
	for _, step := range s.steps {
		step.do()
	}
	return s.outcome
}

// SetCooldown sets the board's cooldown. A person skips every turn that comes before their cooldown has ended.
func (s *Stage) SetCooldown(cooldown time.Duration) {
	s.cooldown = cooldown
	s.outcome.CooldownMs = cooldown.Milliseconds()
}

// People returns new people who share a network. If its name is empty, each has a network of their own.
func (s *Stage) People(count int, network string) []Person {
	people := make([]Person, count)
	for i := range people {
		s.people++
		id := fmt.Sprint("person-", s.people)
		people[i] = Person{ID: board.UserID(id), Network: cmp.Or(network, "home of "+id)}
		s.outcome.Networks[people[i].ID] = people[i].Network
	}
	return people
}

// Paint lets people paint honestly. The same people may have other shifts, also in an attack.
func (s *Stage) Paint(people []Person, shift Shift, brush Brush) {
	s.schedule(people, shift, brush, false)
}

// Attack lets people paint something that a host would remove.
func (s *Stage) Attack(people []Person, shift Shift, brush Brush) {
	s.schedule(people, shift, brush, true)
}

func (s *Stage) schedule(people []Person, shift Shift, brush Brush, isAttack bool) {
	if s.shortestPause == 0 || shift.Pause < s.shortestPause {
		s.shortestPause = shift.Pause
	}
	for _, person := range people {
		at := shift.From + s.upTo(max(shift.Spread, shift.Pause))
		for at < shift.Until {
			atMs := at.Milliseconds()
			s.steps = append(s.steps, step{at, func() { s.place(person, atMs, brush, isAttack) }})
			at += shift.Pause + s.upTo(shift.Pause/2)
		}
	}
}

func (s *Stage) upTo(limit time.Duration) time.Duration {
	return time.Duration(s.Random.Int64N(int64(limit)))
}

func (s *Stage) place(person Person, atMs int64, brush Brush, isAttack bool) {
	if atMs < s.readyMs[person.ID] {
		return
	}
	tile, colour, ok := brush(s, person)
	if !ok || !s.Bounds.Contains(tile) {
		return
	}
	below, isPainted := s.shown[tile]
	change := board.TileChange{Tile: tile, User: person.ID, AtMs: atMs, Colour: colour, Before: below.Colour}
	change.Covers = isPainted && below.User != person.ID && below.Colour != colour
	s.shown[tile] = placement{change, isAttack}
	s.colours[tile.Y*s.Bounds.Width+tile.X] = colour
	s.outcome.Changes = append(s.outcome.Changes, change)
	s.outcome.Offends = append(s.outcome.Offends, isAttack)
	s.readyMs[person.ID] = atMs + s.cooldown.Milliseconds()
	if _, known := s.outcome.AttackedMs[person.ID]; isAttack && !known {
		s.outcome.AttackedMs[person.ID] = atMs
	}
}

// Colour returns the colour that a tile has now. Brushes call it.
func (s *Stage) Colour(tile board.Point) board.Colour {
	if !s.Bounds.Contains(tile) {
		return Blank
	}
	return s.colours[tile.Y*s.Bounds.Width+tile.X]
}

// Report lets somebody report a random tile that shows an attack at a time. The host opens the report after a delay.
// If the attack shows nowhere at that time, nobody reports.
func (s *Stage) Report(by Person, at, delay time.Duration) {
	s.report(by, at, delay, func(p placement) bool { return p.isAttack })
}

// ReportTileOf is like Report, but the tile is one that any of some people has painted. They may be innocent.
func (s *Stage) ReportTileOf(painters []Person, by Person, at, delay time.Duration) {
	s.report(by, at, delay, func(p placement) bool {
		return slices.ContainsFunc(painters, func(painter Person) bool { return painter.ID == p.User })
	})
}

func (s *Stage) report(by Person, at, delay time.Duration, matches func(placement) bool) {
	s.steps = append(s.steps, step{at, func() {
		var visible []board.TileChange
		for _, change := range s.outcome.Changes {
			shown := s.shown[change.Tile]
			if shown.TileChange == change && change.Colour != change.Before && matches(shown) {
				visible = append(visible, change)
			}
		}
		if len(visible) == 0 {
			return
		}
		s.outcome.Report = &Report{About: Pick(s, visible), Reporter: by.ID, LookMs: (at + delay).Milliseconds()}
	}})
}

// Pick returns a random element of a list that is not empty.
func Pick[T any](s *Stage, list []T) T {
	return list[s.Random.IntN(len(list))]
}
