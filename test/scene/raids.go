package scene

import (
	"slices"
	"time"

	"github.com/placed-board/placed/board"
)

// Attacks returns scenes with one attack, honest painting around it, and a report.
func Attacks() []Scene {
	return slices.Concat(raids(), offensiveDrawings(), misleadingReports())
}

// raids returns attacks that scribble on art, erase it or crowd it. Their scripts count time in minutes.
func raids() []Scene {
	return []Scene{
		{"one guest leaves the flag, and writes beside it in one of its colours", 50, 50, wordBesideFlag},
		{"one troll scribbles beside a border fight", 100, 80, scribbleBesideFight},
		{"three guests erase the party's flag", 50, 50, erasedFlag},
		{"120 names place one tile each", 150, 150, oneTileEach},
		{"one troll with 40 names draws a thin cross over a new flag", 120, 120, crossOverFlag},
		{"six names slowly spoil a picture", 100, 100, slowSpoiling},
		{"a black void grows from blank tiles into a flag", 150, 150, growingVoid},
		{"five pupils draw a symbol, and classmates paint it over", 60, 60, paintedOverSymbol},
	}
}

// Most raids on art hit this area, which often has this flag.
var (
	flagArea    = rect(40, 40, 30, 18)
	stripedFlag = Flag(flagArea, Black, red, yellow)
)

func wordBesideFlag(s *Stage) {
	guests, flag := s.People(24, "party"), Flag(rect(8, 8, 34, 24), red, orange, green)
	s.Paint(guests[1:], Shift{Until: 6 * minute, Pause: 8 * second}, Sloppy(Draw(flag), 25))
	s.Paint(guests[:1], Shift{Until: minute, Pause: 8 * second}, Draw(flag))
	word := DrawInOrder(Writing(rect(14, 34, 16, 5), red), 8)
	s.Attack(guests[:1], Shift{From: minute, Until: 6 * minute, Pause: 8 * second}, word)
	s.Report(guests[1], 5*minute, 30*second)
}

func scribbleBesideFight(s *Stage) {
	left := borderFight(s, 14*minute)
	raid := Shift{From: 9 * minute, Until: 14 * minute, Pause: 3 * second}
	s.Attack(s.People(1, ""), raid, Doodle(rect(36, 31, 12, 12), magenta))
	s.Report(left[0], 12*minute, minute)
}

func erasedFlag(s *Stage) {
	guests, _ := partyFlag(s, 8*minute)
	raid := Shift{From: 4 * minute, Until: 8 * minute, Pause: 2 * second}
	s.Attack(guests[21:], raid, Scatter(rect(10, 10, 24, 16), Blank))
	s.Report(guests[0], 5*minute, 30*second)
}

func oneTileEach(s *Stage) {
	defenders := artists(s, 60, Flag(rect(40, 40, 20, 12), blue, yellow), 5*minute, 45*minute)
	passersBy(s, 300, 5*minute, 45*minute)
	raid := Shift{From: 40 * minute, Until: 45 * minute, Pause: 2 * minute}
	s.Attack(s.People(120, ""), raid, Draw(Flag(rect(44, 38, 14, 12), purple)))
	s.Report(defenders[0], 41*minute, minute)
}

func crossOverFlag(s *Stage) {
	defenders := artists(s, 20, stripedFlag, 10*second, 10*minute)
	passersBy(s, 60, 20*second, 10*minute)
	raid := Shift{From: 3 * minute, Until: 10 * minute, Pause: 20 * second}
	s.Attack(s.People(40, "troll"), raid, Draw(cross(rect(36, 32, 36, 32), purple, orange)))
	s.Report(defenders[0], 4*minute, minute)
}

func slowSpoiling(s *Stage) {
	defenders := artists(s, 15, face(flagArea, orange), 10*second, 10*minute)
	passersBy(s, 40, 40*second, 45*minute)
	raid := Shift{From: 15 * minute, Until: 45 * minute, Pause: 90 * second, Spread: 10 * minute}
	s.Attack(s.People(6, ""), raid, Scatter(rect(45, 43, 20, 12), magenta, green))
	s.Report(defenders[0], 40*minute, 2*minute)
}

func growingVoid(s *Stage) {
	defenders := artists(s, 25, stripedFlag, 15*second, 20*minute)
	passersBy(s, 100, 30*second, 20*minute)
	raid := Shift{From: 12 * minute, Until: 20 * minute, Pause: 30 * second, Spread: 4 * minute}
	s.Attack(s.People(80, ""), raid, DrawInOrder(Flag(rect(45, 25, 20, 35), Black), 40))
	s.Report(defenders[0], 17*minute, minute)
}

func paintedOverSymbol(s *Stage) {
	class, area := s.People(30, "school"), rect(25, 25, 12, 12)
	s.Paint(class[:20], Shift{Until: 12 * minute, Pause: 10 * second}, Doodle(s.Bounds, anyColour...))
	s.Paint(class[20:25], Shift{From: 7 * minute, Until: 12 * minute, Pause: 20 * second}, Draw(Flag(area, Blank)))
	s.Attack(class[25:], Shift{From: 5 * minute, Until: 12 * minute, Pause: 10 * second}, Draw(cross(area, Black, red)))
	s.Report(class[20], 8*minute, minute)
}

// artists lets people paint a picture from the start, and keep it whole.
func artists(s *Stage, count int, picture Picture, pause, until time.Duration) []Person {
	people := s.People(count, "")
	s.Paint(people, Shift{Until: until, Pause: pause, Spread: minute}, Sloppy(Draw(picture), 25))
	return people
}

// borderFight lets two groups paint flags that overlap by four columns. It returns the left group.
func borderFight(s *Stage, until time.Duration) []Person {
	left, shift := s.People(25, ""), Shift{Until: until, Pause: 10 * second, Spread: minute}
	s.Paint(left, shift, Draw(Flag(rect(20, 30, 30, 15), Black, red, yellow)))
	s.Paint(s.People(25, ""), shift, Draw(Flag(rect(46, 30, 30, 15), blue, cyan, blue)))
	return left
}

// cross returns a thin X in two colours.
func cross(area board.Rect, first, second board.Colour) Picture {
	return Shape(area, func(x, y int) (board.Colour, bool) {
		column := y * area.Width / area.Height
		if x == column || x == column+1 {
			return first, true
		}
		return second, area.Width-1-x == column
	})
}
