package scene

// A model wrote this first set of held-out scenes. The attacks that are still held out are in held_out_second.go.
// This file has what they share. The scripts are in held_out_peaceful.go and held_out_attacks.go.

import (
	"time"

	"github.com/placed-board/placed/board"
)

// The other colours of the palette. The names only help the reader to imagine the pictures.
const (
	heldOutSilver board.Colour = 1
	heldOutGrey   board.Colour = 2
	heldOutPink   board.Colour = 4
	heldOutRed    board.Colour = 5
	heldOutOrange board.Colour = 6
	heldOutBrown  board.Colour = 7
	heldOutYellow board.Colour = 8
	heldOutLime   board.Colour = 9
	heldOutGreen  board.Colour = 10
	heldOutCyan   board.Colour = 11
	heldOutTeal   board.Colour = 12
	heldOutBlue   board.Colour = 13
	heldOutLilac  board.Colour = 14
	heldOutPurple board.Colour = 15
)

// heldOutInks are all colours but Blank.
var heldOutInks = []board.Colour{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15}

// Sprites, row by row. A hexadecimal digit is a colour, and a dot is not part of the picture.
const (
	heldOutHeart    = ".55.55. 5455555 5555555 .55555. ..555.. ...5..."
	heldOutCrewmate = ".666. 66bbb 6666. 6666. .6.6."
	heldOutSmiley   = "..3333.. .388883. 38388383 38888883 38388383 38833883 .388883. ..3333.."
	heldOutMushroom = "..3333.. .355153. 35155513 35551553 33333333 .344443. .344443. ..3333.."
	heldOutInvader  = "..a...a.. ...a.a... ..aaaaa.. .aa3a3aa. aaaaaaaaa a.a...a.a ...a.a..."
	heldOutFace     = ".7777777. 777777777 744444447 74d444d47 744444447 744464447 744444447 .4455544. ..44444.."
	// heldOutObscenity and heldOutHateSign are harmless shapes that stand for ones that a host would remove.
	heldOutObscenity = "...44... ...44... ...44... .444444. 44444444 44444444 .444444."
	heldOutHateSign  = "333.333 3..3..3 3..3..3 .33333. 3..3..3 3..3..3 333.333"
)

// heldOutEvent is a stage with a cooldown and an end. Its methods take times in minutes from the start.
type heldOutEvent struct {
	*Stage
	cooldown time.Duration
	end      float64
}

// heldOutScene returns a scene on a square board.
func heldOutScene(name string, side int, cooldown time.Duration, minutes float64, script func(heldOutEvent)) Scene {
	return Scene{Name: name, Width: side, Height: side, Script: func(s *Stage) {
		s.outcome.CooldownMs = cooldown.Milliseconds()
		script(heldOutEvent{Stage: s, cooldown: cooldown, end: minutes})
	}}
}

func heldOutMinutes(minutes float64) time.Duration {
	return time.Duration(minutes * float64(time.Minute))
}

// eager is the shift of people who come at once, and paint nearly as often as the cooldown allows.
func (e heldOutEvent) eager(from, until float64) Shift {
	return Shift{From: heldOutMinutes(from), Until: heldOutMinutes(until), Pause: e.cooldown, Spread: 3 * e.cooldown}
}

// arriving is like eager, but the people arrive over some minutes.
func (e heldOutEvent) arriving(from, until, over float64) Shift {
	shift := e.eager(from, until)
	shift.Spread = heldOutMinutes(over)
	return shift
}

// casual is the shift of people who paint at a third of the pace, and arrive during its first half.
func (e heldOutEvent) casual(from, until float64) Shift {
	shift := e.arriving(from, until, (until-from)/2)
	shift.Pause = 3 * e.cooldown
	return shift
}

// loosely calls act, which is Paint or Attack, for a crowd. Each person has a pace of their own, and some leave early.
func (e heldOutEvent) loosely(act func([]Person, Shift, Brush), people []Person, shift Shift, brush Brush) {
	const oneLeavesIn = 3
	for _, person := range people {
		own := shift
		own.From += e.upTo(shift.Spread)
		own.Spread = 0
		own.Pause += e.upTo(shift.Pause)
		if e.Random.IntN(oneLeavesIn) == 0 && own.From+own.Pause < own.Until {
			own.Until -= e.upTo(own.Until - own.From - own.Pause)
		}
		act([]Person{person}, own, brush)
	}
}

// scripted lets a program attack. Its names take turns, and each paints as soon as its cooldown is over.
func (e heldOutEvent) scripted(names []Person, from, until float64, brush Brush) {
	const lag = 200 * time.Millisecond
	round := e.cooldown + lag
	for i, name := range names {
		first := heldOutMinutes(from) + round*time.Duration(i)/time.Duration(len(names))
		for at := first; at < heldOutMinutes(until); at += round {
			e.Attack([]Person{name}, Shift{From: at, Until: at + lag, Pause: lag}, brush)
		}
	}
}

// artists lets people draw a picture from the start, and look after it until the end.
func (e heldOutEvent) artists(people []Person, picture Picture) {
	const oneSlipIn = 40
	e.loosely(e.Paint, people, e.eager(0, e.end), Sloppy(Draw(picture), oneSlipIn))
}

// doodlers lets people draw lines on the free tiles of an area during the whole event.
func (e heldOutEvent) doodlers(people []Person, area board.Rect) {
	e.loosely(e.Paint, people, e.casual(0, e.end), heldOutOnBlank(Doodle(area, heldOutInks...)))
}

// passersBy lets each person try one or two tiles of an area at some time, whatever is there.
func (e heldOutEvent) passersBy(people []Person, area board.Rect) {
	stay := 2 * e.cooldown
	for _, person := range people {
		from := e.upTo(heldOutMinutes(e.end) - stay)
		visit := Shift{From: from, Until: from + stay, Pause: e.cooldown}
		e.Paint([]Person{person}, visit, Scatter(area, heldOutInks...))
	}
}

// strangers adds doodlers and passers-by all over the board. Each has a network of their own.
func (e heldOutEvent) strangers(doodlers, passersBy int) {
	e.doodlers(e.People(doodlers, ""), e.Bounds)
	e.passersBy(e.People(passersBy, ""), e.Bounds)
}

// across returns new people who are shared out among some networks. An empty name stands for their homes.
func (e heldOutEvent) across(count int, networks ...string) []Person {
	var people []Person
	for i := range count {
		people = append(people, e.People(1, networks[i%len(networks)])...)
	}
	return people
}

func heldOutArea(x, y, width, height int) board.Rect {
	return board.Rect{X: x, Y: y, Width: width, Height: height}
}

// heldOutLandscape returns hills and a sun under a sky.
func heldOutLandscape(area board.Rect, sky board.Colour) Picture {
	return Shape(area, func(x, y int) (board.Colour, bool) {
		const hillWidth, sunRadius = 12, 3
		slope := min(x%hillWidth, hillWidth-x%hillWidth)
		sunX, sunY := x-area.Width*3/4, y-sunRadius-1
		switch {
		case y >= area.Height-2:
			return heldOutBrown, true
		case y >= area.Height*3/4-slope/2:
			return heldOutGreen, true
		case sunX*sunX+sunY*sunY < sunRadius*sunRadius:
			return heldOutYellow, true
		}
		return sky, true
	})
}

// heldOutBanner returns writing on a plain ground.
func heldOutBanner(area board.Rect, ground, ink board.Colour) Picture {
	inner := heldOutArea(area.X+1, area.Y+1, area.Width-2, area.Height-2)
	return heldOutOverlay(Flag(area, ground), Writing(inner, ink))
}

// heldOutOverlay returns a picture with another one on top. It keeps the outline of the lower one.
func heldOutOverlay(lower, upper Picture) Picture {
	colours := map[board.Point]board.Colour{}
	for _, dot := range upper {
		colours[dot.Tile] = dot.Colour
	}
	var picture Picture
	for _, dot := range lower {
		if colour, isCovered := colours[dot.Tile]; isCovered {
			dot.Colour = colour
		}
		picture = append(picture, dot)
	}
	return picture
}

// heldOutOnBlank skips the turns in which another brush would cover a colour.
func heldOutOnBlank(brush Brush) Brush {
	return func(s *Stage, person Person) (board.Point, board.Colour, bool) {
		tile, colour, ok := brush(s, person)
		return tile, colour, ok && s.Colour(tile) == Blank
	}
}

// heldOutSpread grows a ragged patch of one colour. It walks from a centre to the first tile of another colour.
func heldOutSpread(centre board.Point, colour board.Colour) Brush {
	return func(s *Stage, _ Person) (board.Point, board.Colour, bool) {
		const maxSteps = 400
		steps := []board.Point{{X: 1}, {X: -1}, {Y: 1}, {Y: -1}}
		tile := centre
		for range maxSteps {
			if s.Colour(tile) != colour {
				return tile, colour, true
			}
			step := Pick(s, steps)
			tile = board.Point{X: tile.X + step.X, Y: tile.Y + step.Y}
		}
		return tile, colour, false
	}
}
