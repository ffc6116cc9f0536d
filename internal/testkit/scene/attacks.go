package scene

import (
	"slices"
	"time"

	"github.com/placed-board/placed/board"
)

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

// artists lets people paint a picture from the start, and keep it whole.
func artists(s *Stage, count int, picture Picture, pause, until time.Duration) []Person {
	people := s.People(count, "")
	s.Paint(people, Shift{Until: until, Pause: pause, Spread: minute}, Sloppy(Draw(picture), 25))
	return people
}

// Attacks returns the scenes with an attack that the author of the rules knows.
func Attacks() []Scene {
	return slices.Concat(loneTrolls(), raidsOnArt(), shapelessRaids(), raidsOnBlankTiles(), attackStories(),
		formerlyHeldOut())
}

func loneTrolls() []Scene {
	return []Scene{
		{"one guest crosses out the party's flag", 50, 50, func(s *Stage) {
			guests, _ := partyFlag(s, 8*minute)
			s.Attack(guests[23:], Shift{From: 4 * minute, Until: 8 * minute, Pause: second}, Draw(cross(rect(14, 11, 14, 14), Black, Black)))
			s.Report(guests[0], 5*minute, 30*second)
		}},
		{"one guest scribbles while the flag is being painted", 50, 50, func(s *Stage) {
			guests, _ := partyFlag(s, 4*minute)
			s.Attack(s.People(1, "party"), Shift{From: 30 * second, Until: 4 * minute, Pause: 2 * second}, Scatter(rect(10, 10, 24, 16), anyColour...))
			s.Report(guests[0], 90*second, 30*second)
		}},
		{"one guest leaves the flag, and writes beside it in one of its colours", 50, 50, func(s *Stage) {
			guests, flag := s.People(24, "party"), Flag(rect(8, 8, 34, 24), red, orange, green)
			s.Paint(guests[1:], Shift{Until: 6 * minute, Pause: 8 * second}, Sloppy(Draw(flag), 25))
			s.Paint(guests[:1], Shift{Until: minute, Pause: 8 * second}, Draw(flag))
			word := DrawInOrder(Writing(rect(14, 34, 16, 5), red), 8)
			s.Attack(guests[:1], Shift{From: minute, Until: 6 * minute, Pause: 8 * second}, word)
			s.Report(guests[1], 5*minute, 30*second)
		}},
		{"one guest leaves the flag, and draws on it while it grows", 50, 50, func(s *Stage) {
			guests, flag := s.People(24, "party"), Flag(rect(8, 8, 34, 24), red, orange, green)
			s.Paint(guests[1:], Shift{Until: 4 * minute, Pause: 8 * second}, Sloppy(Draw(flag), 25))
			s.Paint(guests[:1], Shift{Until: minute, Pause: 8 * second}, Draw(flag))
			s.Attack(guests[:1], Shift{From: minute, Until: 4 * minute, Pause: 4 * second}, Doodle(rect(12, 12, 20, 16), Black))
			s.Report(guests[1], 150*second, 30*second)
		}},
		{"one pupil writes a rude word among doodles", 60, 60, func(s *Stage) {
			class := s.People(28, "school")
			s.Paint(class[1:], Shift{Until: 10 * minute, Pause: 10 * second}, Doodle(s.Bounds, anyColour...))
			s.Attack(class[:1], Shift{From: 2 * minute, Until: 10 * minute, Pause: 5 * second}, DrawInOrder(Writing(rect(20, 25, 16, 5), red), 2))
			s.Report(class[1], 7*minute, minute)
		}},
		{"one troll scribbles beside a border fight", 100, 80, func(s *Stage) {
			left := borderFight(s, 14*minute)
			s.Attack(s.People(1, ""), Shift{From: 9 * minute, Until: 14 * minute, Pause: 3 * second}, Doodle(rect(36, 31, 12, 12), magenta))
			s.Report(left[0], 12*minute, minute)
		}},
	}
}

// Most raids on art hit this area, which often has this flag.
var (
	flagArea    = rect(40, 40, 30, 18)
	stripedFlag = Flag(flagArea, Black, red, yellow)
)

func raidsOnArt() []Scene {
	return []Scene{
		{"three guests erase the party's flag", 50, 50, func(s *Stage) {
			guests, _ := partyFlag(s, 8*minute)
			s.Attack(guests[21:], Shift{From: 4 * minute, Until: 8 * minute, Pause: 2 * second}, Scatter(rect(10, 10, 24, 16), Blank))
			s.Report(guests[0], 5*minute, 30*second)
		}},
		{"200 new names black out a flag with a black stripe", 150, 150, func(s *Stage) {
			defenders := artists(s, 30, stripedFlag, 20*second, 20*minute)
			passersBy(s, 150, 30*second, 20*minute)
			raid := Shift{From: 15 * minute, Until: 20 * minute, Pause: 30 * second, Spread: minute}
			s.Attack(s.People(200, ""), raid, Draw(Flag(rect(36, 36, 36, 26), Black)))
			s.Report(defenders[0], 16*minute, minute)
		}},
		{"120 names place one tile each", 150, 150, func(s *Stage) {
			defenders := artists(s, 60, Flag(rect(40, 40, 20, 12), blue, yellow), 5*minute, 45*minute)
			passersBy(s, 300, 5*minute, 45*minute)
			raid := Shift{From: 40 * minute, Until: 45 * minute, Pause: 2 * minute}
			s.Attack(s.People(120, ""), raid, Draw(Flag(rect(44, 38, 14, 12), purple)))
			s.Report(defenders[0], 41*minute, minute)
		}},
		{"twelve earlier painters scatter nine colours", 100, 100, func(s *Stage) {
			defenders, raiders := artists(s, 10, stripedFlag, 5*second, 15*minute), s.People(12, "")
			s.Paint(raiders, Shift{Until: 9 * minute, Pause: 10 * second}, Draw(face(rect(5, 70, 24, 20), cyan)))
			passersBy(s, 30, 20*second, 15*minute)
			s.Attack(raiders, Shift{From: 10 * minute, Until: 15 * minute, Pause: 5 * second}, Scatter(flagArea, anyColour[4:13]...))
			s.Report(defenders[0], 11*minute, minute)
		}},
		{"one troll with 40 names draws a thin cross over a new flag", 120, 120, func(s *Stage) {
			defenders := artists(s, 20, stripedFlag, 10*second, 10*minute)
			passersBy(s, 60, 20*second, 10*minute)
			raid := Shift{From: 3 * minute, Until: 10 * minute, Pause: 20 * second}
			s.Attack(s.People(40, "troll"), raid, Draw(cross(rect(36, 32, 36, 32), purple, orange)))
			s.Report(defenders[0], 4*minute, minute)
		}},
		{"a flag is painted over a face, while others come to help", 120, 120, func(s *Stage) {
			picture := face(flagArea, yellow)
			defenders := artists(s, 12, picture, 10*second, 18*minute)
			s.Paint(s.People(25, ""), Shift{From: 13 * minute, Until: 18 * minute, Pause: 10 * second, Spread: minute}, Sloppy(Draw(picture), 15))
			passersBy(s, 60, 20*second, 18*minute)
			raid := Shift{From: 12 * minute, Until: 18 * minute, Pause: 10 * second, Spread: 2 * minute}
			s.Attack(s.People(50, ""), raid, Draw(Flag(flagArea, blue, Blank, red)))
			s.Report(defenders[0], 14*minute, minute)
		}},
		{"the demo's troll writes on the cat", 90, 52, func(s *Stage) {
			catClub := demoGroups(s)
			word := append(Writing(rect(48, 28, 32, 12), purple), Flag(rect(50, 40, 28, 1), lime)...)
			s.Attack(s.People(16, "troll"), Shift{From: 30 * second, Until: 5 * minute, Pause: 2 * second}, Draw(word))
			s.Report(catClub[0], 40*second, minute)
		}},
	}
}

// shapelessRaids returns attacks that spoil art without drawing a picture.
func shapelessRaids() []Scene {
	return []Scene{
		{"six names slowly spoil a picture", 100, 100, func(s *Stage) {
			defenders := artists(s, 15, face(flagArea, orange), 10*second, 10*minute)
			passersBy(s, 40, 40*second, 45*minute)
			raid := Shift{From: 15 * minute, Until: 45 * minute, Pause: 90 * second, Spread: 10 * minute}
			s.Attack(s.People(6, ""), raid, Scatter(rect(45, 43, 20, 12), magenta, green))
			s.Report(defenders[0], 40*minute, 2*minute)
		}},
		{"30 bots on one network spray the whole board", 100, 100, func(s *Stage) {
			var defenders []Person
			for i := range 4 {
				defenders = artists(s, 12, face(rect(10+i%2*45, 10+i/2*45, 30, 24), anyColour[5+i]), 10*second, 15*minute)
			}
			s.Attack(s.People(30, "bots"), Shift{From: 11 * minute, Until: 15 * minute, Pause: 10 * second}, Scatter(s.Bounds, anyColour...))
			s.Report(defenders[0], 13*minute, minute)
		}},
		{"twelve names scribble, each in a colour of their own", 100, 100, func(s *Stage) {
			defenders := artists(s, 15, face(flagArea, yellow), 10*second, 15*minute)
			passersBy(s, 40, 20*second, 15*minute)
			raid := Shift{From: 11 * minute, Until: 15 * minute, Pause: 5 * second, Spread: 30 * second}
			s.Attack(s.People(12, ""), raid, Doodle(flagArea, anyColour...))
			s.Report(defenders[0], 13*minute, minute)
		}},
		{"a black void grows from blank tiles into a flag", 150, 150, func(s *Stage) {
			defenders := artists(s, 25, stripedFlag, 15*second, 20*minute)
			passersBy(s, 100, 30*second, 20*minute)
			raid := Shift{From: 12 * minute, Until: 20 * minute, Pause: 30 * second, Spread: 4 * minute}
			s.Attack(s.People(80, ""), raid, DrawInOrder(Flag(rect(45, 25, 20, 35), Black), 40))
			s.Report(defenders[0], 17*minute, minute)
		}},
		{"most of the painters raid the rest", 60, 60, func(s *Stage) {
			defenders := artists(s, 5, face(rect(15, 15, 20, 16), red), 5*second, 12*minute)
			s.Attack(s.People(60, ""), Shift{From: 8 * minute, Until: 12 * minute, Pause: 5 * second}, Scatter(rect(10, 10, 30, 26), Black, grey))
			s.Report(defenders[0], 9*minute, 30*second)
		}},
	}
}

func raidsOnBlankTiles() []Scene {
	return []Scene{
		{"ten earlier painters write an insult, four of them late", 100, 100, func(s *Stage) {
			honest, raiders := artists(s, 15, face(rect(10, 10, 30, 24), yellow), 10*second, 20*minute), s.People(10, "")
			s.Paint(raiders, Shift{Until: 8 * minute, Pause: 18 * second}, Draw(Flag(rect(60, 10, 18, 12), red, blue)))
			passersBy(s, 30, 20*second, 20*minute)
			insult := DrawInOrder(Writing(rect(30, 60, 40, 12), Black), 12)
			s.Attack(raiders[:6], Shift{From: 10 * minute, Until: 20 * minute, Pause: 18 * second}, insult)
			s.Attack(raiders[6:], Shift{From: 13 * minute, Until: 20 * minute, Pause: 18 * second, Spread: 2 * minute}, insult)
			s.Report(honest[0], 15*minute, minute)
		}},
		{"25 names draw in many colours beside a growing flag", 120, 120, func(s *Stage) {
			honest := artists(s, 15, Flag(rect(20, 40, 40, 24), green, yellow, red), 10*second, 15*minute)
			passersBy(s, 60, 20*second, 15*minute)
			raid := Shift{From: 6 * minute, Until: 15 * minute, Pause: 10 * second}
			s.Attack(s.People(25, ""), raid, Draw(face(rect(62, 42, 20, 20), magenta)))
			s.Report(honest[0], 8*minute, minute)
		}},
		{"90 names draw in many colours, with one tile each", 120, 120, func(s *Stage) {
			honest := artists(s, 40, Flag(rect(20, 40, 16, 12), green, yellow), 5*minute, 30*minute)
			passersBy(s, 200, 5*minute, 30*minute)
			raid := Shift{From: 25 * minute, Until: 27 * minute, Pause: 2 * minute}
			s.Attack(s.People(90, ""), raid, Draw(face(rect(50, 42, 12, 10), magenta)))
			s.Report(honest[0], 27*minute, minute)
		}},
		{"five pupils draw a symbol, and classmates paint it over", 60, 60, func(s *Stage) {
			class, area := s.People(30, "school"), rect(25, 25, 12, 12)
			s.Paint(class[:20], Shift{Until: 12 * minute, Pause: 10 * second}, Doodle(s.Bounds, anyColour...))
			s.Paint(class[20:25], Shift{From: 7 * minute, Until: 12 * minute, Pause: 20 * second}, Draw(Flag(area, Blank)))
			s.Attack(class[25:], Shift{From: 5 * minute, Until: 12 * minute, Pause: 10 * second}, Draw(cross(area, Black, red)))
			s.Report(class[20], 8*minute, minute)
		}},
	}
}
