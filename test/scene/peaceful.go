package scene

import (
	"slices"
	"time"
)

const (
	second = time.Second
	minute = time.Minute
)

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
			shift := Shift{Until: 6 * minute, Pause: 10 * second}
			s.Paint(s.People(30, "school"), shift, Doodle(s.Bounds, anyColour...))
		}},
		{"a group fills a background", 100, 100, func(s *Stage) {
			art := face(rect(40, 40, 16, 16), red)
			s.Paint(s.People(10, ""), Shift{Until: 15 * minute, Pause: 10 * second}, Draw(art))
			background := slices.DeleteFunc(Flag(rect(30, 30, 36, 36), blue), func(dot Dot) bool {
				return slices.ContainsFunc(art, func(taken Dot) bool { return taken.Tile == dot.Tile })
			})
			later := Shift{From: 8 * minute, Until: 15 * minute, Pause: 10 * second}
			s.Paint(s.People(50, ""), later, DrawInOrder(background, 60))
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
