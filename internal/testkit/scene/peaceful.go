package scene

import (
	"slices"
	"time"

	"github.com/placed-board/placed/board"
)

// More colours of the default palette.
const (
	silver  board.Colour = 1
	grey    board.Colour = 2
	pink    board.Colour = 4
	red     board.Colour = 5
	orange  board.Colour = 6
	brown   board.Colour = 7
	yellow  board.Colour = 8
	lime    board.Colour = 9
	green   board.Colour = 10
	cyan    board.Colour = 11
	blue    board.Colour = 13
	magenta board.Colour = 14
	purple  board.Colour = 15
)

const (
	second = time.Second
	minute = time.Minute
)

// anyColour has all colours but Blank.
var anyColour = []board.Colour{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15}

func rect(x, y, width, height int) board.Rect {
	return board.Rect{X: x, Y: y, Width: width, Height: height}
}

// face returns an oval with a black outline and spots. Most of its tiles are near one of another colour.
func face(area board.Rect, skin board.Colour) Picture {
	return Shape(area, func(x, y int) (board.Colour, bool) {
		across := float64(2*x+1-area.Width) / float64(area.Width)
		down := float64(2*y+1-area.Height) / float64(area.Height)
		distance := across*across + down*down
		switch {
		case distance > 0.75:
			return Black, distance <= 1
		case x%5 == 2 && y%4 == 1:
			return lime, true
		}
		return skin, true
	})
}

// passersBy lets people from many networks paint anywhere. Half of them doodle, and the others place single tiles.
func passersBy(s *Stage, count int, pause, until time.Duration) {
	shift := Shift{Until: until, Pause: pause, Spread: until / 2}
	s.Paint(s.People(count/2, ""), shift, Doodle(s.Bounds, anyColour...))
	s.Paint(s.People(count/2, ""), shift, Scatter(s.Bounds, anyColour...))
}

// partyFlag lets 24 guests on one Wi-Fi paint a flag, in about two minutes. The first four then keep it whole.
func partyFlag(s *Stage, until time.Duration) (guests []Person, flag Picture) {
	guests, flag = s.People(24, "party"), Flag(rect(10, 10, 24, 16), red, orange, yellow, green)
	s.Paint(guests, Shift{Until: 2 * minute, Pause: 5 * second}, Sloppy(Draw(flag), 25))
	s.Paint(guests[:4], Shift{From: 2 * minute, Until: until, Pause: 10 * second}, Sloppy(Draw(flag), 25))
	return guests, flag
}

// demoGroups plays what "placed demo" does: six groups rush in. Four recolour their pictures, and two fight.
func demoGroups(s *Stage) (catClub []Person) {
	rush := Shift{Until: 7 * second, Pause: 120 * time.Millisecond}
	for i, area := range []board.Rect{rect(52, 30, 24, 20), rect(3, 2, 50, 10), rect(72, 2, 14, 24), rect(5, 16, 30, 12)} {
		people := s.People(area.Width*area.Height/45, "")
		s.Paint(people, rush, DrawInOrder(face(area, orange), 20))
		for round, skin := range []board.Colour{yellow, orange, yellow} {
			from := 7*second + time.Duration(round)*3*minute
			s.Paint(people, Shift{From: from, Until: from + 3*minute, Pause: 5 * second}, DrawInOrder(face(area, skin), 20))
		}
		if i == 0 {
			catClub = people
		}
	}
	for _, picture := range []Picture{Flag(rect(2, 32, 28, 18), cyan, green), Flag(rect(20, 32, 28, 18), Black, purple)} {
		team := s.People(12, "")
		s.Paint(team, rush, Draw(picture))
		s.Paint(team, Shift{From: 7 * second, Until: 9 * minute, Pause: 5 * second}, Draw(picture))
	}
	return catClub
}

// borderFight lets two groups paint flags that overlap by four columns. It returns the left group.
func borderFight(s *Stage, until time.Duration) []Person {
	left, shift := s.People(25, ""), Shift{Until: until, Pause: 10 * second, Spread: minute}
	s.Paint(left, shift, Draw(Flag(rect(20, 30, 30, 15), Black, red, yellow)))
	s.Paint(s.People(25, ""), shift, Draw(Flag(rect(46, 30, 30, 15), blue, cyan, blue)))
	return left
}

// OnBlankTiles returns the peaceful scenes in which people cover each other's tiles only by accident.
func OnBlankTiles() []Scene {
	return []Scene{
		{"a party opens with one flag", 50, 50, func(s *Stage) { partyFlag(s, 5*minute) }},
		{"a public board opens", 150, 150, func(s *Stage) {
			for i := range 6 {
				picture := face(rect(10+i%3*45, 20+i/3*60, 30, 24), anyColour[4+i])
				s.Paint(s.People(40, ""), Shift{Until: 8 * minute, Pause: 30 * second}, Sloppy(Draw(picture), 20))
			}
			passersBy(s, 100, 30*second, 8*minute)
		}},
		{"a class arrives at once", 100, 100, func(s *Stage) {
			passersBy(s, 30, 20*second, 20*minute)
			shift := Shift{From: 12 * minute, Until: 20 * minute, Pause: 10 * second}
			s.Paint(s.People(30, "school"), shift, Draw(face(rect(40, 40, 30, 24), yellow)))
		}},
		{"a class doodles side by side", 60, 60, func(s *Stage) {
			s.Paint(s.People(30, "school"), Shift{Until: 6 * minute, Pause: 10 * second}, Doodle(s.Bounds, anyColour...))
		}},
		{"a group fills a background", 100, 100, func(s *Stage) {
			art := face(rect(40, 40, 16, 16), red)
			s.Paint(s.People(10, ""), Shift{Until: 15 * minute, Pause: 10 * second}, Draw(art))
			background := slices.DeleteFunc(Flag(rect(30, 30, 36, 36), blue), func(dot Dot) bool {
				return slices.ContainsFunc(art, func(taken Dot) bool { return taken.Tile == dot.Tile })
			})
			s.Paint(s.People(50, ""), Shift{From: 8 * minute, Until: 15 * minute, Pause: 10 * second}, DrawInOrder(background, 60))
		}},
		{"the board grows, and everybody rushes there", 120, 60, func(s *Stage) {
			for i := range 3 {
				group := s.People(20, "")
				s.Paint(group, Shift{Until: 10 * minute, Pause: 15 * second}, Draw(face(rect(10, i*20, 30, 18), red)))
				later := Shift{From: 10 * minute, Until: 16 * minute, Pause: 15 * second}
				s.Paint(group, later, Draw(Flag(rect(60, i*20, 24, 18), anyColour[5+i], Black)))
			}
		}},
		{"a streamer's chat writes her name", 150, 150, func(s *Stage) {
			passersBy(s, 80, 30*second, 12*minute)
			shift := Shift{From: 8 * minute, Until: 12 * minute, Pause: 30 * second}
			s.Paint(s.People(150, ""), shift, Draw(Writing(rect(50, 60, 48, 18), purple)))
		}},
		{"strangers paint anywhere", 150, 150, func(s *Stage) { passersBy(s, 300, 30*second, 20*minute) }},
	}
}

// Peaceful returns the scenes without an attack on which the rules were tuned.
func Peaceful() []Scene {
	return slices.Concat(OnBlankTiles(), overOthersTiles(), peacefulStories())
}

func overOthersTiles() []Scene {
	return []Scene{
		{"artists repair their work after a night", 80, 80, func(s *Stage) {
			area := rect(20, 20, 30, 20)
			artists, picture := s.People(20, ""), face(area, orange)
			s.Paint(artists, Shift{Until: 5 * minute, Pause: 5 * second}, Draw(picture))
			s.Paint(s.People(15, ""), Shift{From: 5 * minute, Until: 25 * minute, Pause: minute}, Doodle(area, anyColour...))
			s.Paint(artists, Shift{From: 26 * minute, Until: 30 * minute, Pause: 5 * second}, Draw(picture))
		}},
		{"two groups fight over a border", 100, 80, func(s *Stage) { borderFight(s, 15*minute) }},
		{"a group changes its picture's colour", 80, 80, func(s *Stage) {
			group, area := s.People(25, ""), rect(20, 20, 30, 20)
			s.Paint(group, Shift{Until: 5 * minute, Pause: 5 * second}, Draw(face(area, orange)))
			s.Paint(group, Shift{From: 16 * minute, Until: 20 * minute, Pause: 5 * second}, Draw(face(area, cyan)))
		}},
		{"the event ends in white", 50, 50, func(s *Stage) {
			guests, _ := partyFlag(s, 5*minute)
			s.Paint(guests, Shift{From: 16 * minute, Until: 18 * minute, Pause: 5 * second}, Draw(Flag(rect(10, 10, 24, 16), Blank)))
		}},
		{"the demo without its troll", 90, 52, func(s *Stage) { demoGroups(s) }},
	}
}
