package scene

import "time"

// pace says how fast an event runs. A script that counts time in rounds can be played at any pace.
// In one round, an eager person places about ten tiles.
type pace struct {
	name     string
	cooldown time.Duration
	// hasBreaks spreads the rounds over days. Each person visits once in a round, and nobody paints at night.
	hasBreaks bool
}

var (
	quick       = pace{name: "at 5 s", cooldown: 5 * second}
	halfMinute  = pace{name: "at 30 s", cooldown: 30 * second}
	fiveMinutes = pace{name: "at 5 min", cooldown: 5 * minute}
	weekend     = pace{name: "over a weekend", cooldown: 5 * minute, hasBreaks: true}
	schoolWeek  = pace{name: "over school days", cooldown: minute, hasBreaks: true}
)

const (
	cooldownsPerVisit = 13 // the time for about ten tiles, since people hesitate
	// With breaks, a day has this many rounds of this length. The rest is night.
	roundsPerDay    = 6
	roundWithBreaks = 150 * minute

	hostDelay = 20 * second // from a report until the host opens it
	oneSlipIn = 60          // how rarely an artist misses a tile
)

// event is a stage with a pace. Its methods take times in rounds from the start.
type event struct {
	*Stage
	pace
}

// scene returns a scene on a square board. Its name ends with the pace's.
func (p pace) scene(name string, side int, script func(event)) Scene {
	return Scene{Name: name + ", " + p.name, Width: side, Height: side, Script: func(s *Stage) {
		s.SetCooldown(p.cooldown)
		script(event{s, p})
	}}
}

// atEveryPace returns a script as a quick scene, at the default cooldown, and over a weekend.
func atEveryPace(name string, script func(event)) []Scene {
	const side = 80
	return []Scene{
		quick.scene(name, side, script), fiveMinutes.scene(name, side, script), weekend.scene(name, side, script),
	}
}

// start returns the time at which a round begins.
func (p pace) start(round int) time.Duration {
	if !p.hasBreaks {
		return time.Duration(round) * cooldownsPerVisit * p.cooldown
	}
	return time.Duration(round/roundsPerDay)*24*time.Hour + time.Duration(round%roundsPerDay)*roundWithBreaks
}

// shifts returns when one person paints, from the start of a round to the start of a later one.
func (e event) shifts(from, until int) []Shift {
	pause := e.pace.cooldown
	if !e.hasBreaks {
		return []Shift{{From: e.start(from), Until: e.start(until), Pause: pause, Spread: 3 * pause}}
	}
	var visits []Shift
	stay := cooldownsPerVisit * pause
	for round := from; round < until; round++ {
		arrival := e.start(round) + e.upTo(roundWithBreaks-stay)
		visits = append(visits, Shift{From: arrival, Until: arrival + stay, Pause: pause})
	}
	return visits
}

// during calls act, which is Paint or Attack, for each shift of some people.
func (e event) during(from, until int, act func([]Person, Shift, Brush), people []Person, brush Brush) {
	for _, person := range people {
		for _, shift := range e.shifts(from, until) {
			act([]Person{person}, shift, brush)
		}
	}
}

// comeAndGo is like during, but each person stays for only some of the rounds.
func (e event) comeAndGo(from, until int, act func([]Person, Shift, Brush), people []Person, brush Brush) {
	for i := range people {
		first := from + e.Random.IntN(until-from)
		last := first + e.Random.IntN(until-first)
		e.during(first, last+1, act, people[i:i+1], brush)
	}
}

// team returns new people who draw a picture, and look after it for some rounds.
func (e event) team(count, from, until int, picture Picture) []Person {
	people := e.People(count, "")
	e.during(from, until, e.Paint, people, Sloppy(Draw(picture), oneSlipIn))
	return people
}

// visitors returns new people who each doodle on free tiles, in one round before until.
func (e event) visitors(count, until int) []Person {
	people := e.People(count, "")
	for i := range people {
		round := e.Random.IntN(until)
		e.during(round, round+1, e.Paint, people[i:i+1], onFreeTiles(Doodle(e.Bounds, crayons...)))
	}
	return people
}

// program calls act, which is Paint or Attack, as soon as each cooldown is over, by day and by night.
func (e event) program(from, until int, act func([]Person, Shift, Brush), names []Person, brush Brush) {
	const lag = 50 * time.Millisecond
	for at := e.start(from); at < e.start(until); at += e.pace.cooldown + lag {
		act(names, Shift{From: at, Until: at + lag, Pause: lag}, brush)
	}
}

// reportAttack lets somebody report a tile of the attack at the start of a round.
func (e event) reportAttack(by Person, round int) {
	e.Report(by, e.start(round), hostDelay)
}
