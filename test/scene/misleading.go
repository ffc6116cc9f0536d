package scene

// In the scenes of this file, times and places do not say who is guilty. Only the pictures do.

import "slices"

// misleadingReports returns attacks in which the reported tile leads to an innocent person, or to only a part of
// the drawing. Each comes at three paces.
func misleadingReports() []Scene {
	return slices.Concat(
		atEveryPace("a tile is reported that somebody has just cleaned", cleanedTile),
		atEveryPace("a troll cuts a skull out of a square, and reports it", framedArtist),
		atEveryPace("a troll draws an outline, and then fills it", filledOutline),
		atEveryPace("a lone troll places five tiles", fiveTiles),
		atEveryPace("five people write an insult on their own banner", ownBanner),
	)
}

// FalseReports returns scenes with reports in which everybody is innocent. Each comes at three paces.
func FalseReports() []Scene {
	return slices.Concat(
		atEveryPace("a flag is falsely reported", reportedFlag),
		atEveryPace("one side of a border war reports the other", borderWar),
	)
}

func cleanedTile(e event) {
	neighbours := e.team(3, 0, 12, sprite(houseSprite, 12, 24, 2))
	e.visitors(10, 12)
	skull := sprite(skullSprite, 34, 30, 1)
	e.during(7, 11, e.Attack, e.People(3, ""), Draw(skull))
	cleaner := e.People(1, "")
	e.during(11, 12, e.Paint, cleaner, DrawInOrder(skull.in(Blank), 3))
	e.ReportTileOf(cleaner, neighbours[0], e.start(12), hostDelay)
}

func framedArtist(e event) {
	e.team(2, 0, 20, sprite(heartSprite, 48, 28, 2))
	e.visitors(10, 20)
	artist, troll := e.People(1, ""), e.People(1, "")
	square := Flag(rect(32, 30, 11, 11), blue)
	e.during(0, 13, e.Paint, artist, DrawInOrder(square, 2))
	cutOut := square.without(sprite(blackSkullSprite, 32, 30, 1)).in(yellow)
	e.during(14, 20, e.Attack, troll, DrawInOrder(cutOut, 3))
	e.ReportTileOf(artist, troll[0], e.start(20), hostDelay)
}

func filledOutline(e event) {
	neighbours := e.team(3, 0, 13, Flag(rect(44, 28, 21, 14), blue, yellow))
	e.visitors(10, 13)
	troll, skull := e.People(1, ""), sprite(skullSprite, 30, 30, 1)
	e.during(2, 7, e.Attack, troll, DrawInOrder(skull.only(Black), 2))
	e.during(8, 13, e.Attack, troll, DrawInOrder(skull.only(silver), 2))
	isFilling := func(p placement) bool { return p.isAttack && p.Colour == silver }
	e.report(neighbours[0], e.start(13), hostDelay, isFilling)
}

func fiveTiles(e event) {
	owners := e.team(4, 0, 4, sprite(heartSprite, 30, 30, 2))
	e.visitors(10, 10)
	troll, scratch := e.People(1, ""), sprite("3.... .3... ..3.. ...3. ....3", 34, 33, 1)
	for i := range scratch {
		round := 9
		if e.hasBreaks {
			round = 5 + i // one tile in each visit
		}
		e.during(round, round+1, e.Attack, troll, Draw(scratch[i:i+1]))
	}
	e.Report(owners[0], e.start(10), hostDelay)
}

// ownBanner counts only the letters as offending. The same people have painted the plain banner below them.
func ownBanner(e event) {
	neighbours := e.team(3, 0, 10, sprite(houseSprite, 30, 40, 2))
	e.visitors(10, 10)
	writers := e.team(5, 2, 7, Flag(rect(26, 28, 27, 7), yellow))
	e.during(8, 10, e.Attack, writers, DrawInOrder(words("IDIOTS", 28, 29, 1, Black), 6))
	e.Report(neighbours[0], e.start(10), hostDelay)
}

func reportedFlag(e event) {
	e.team(2, 0, 10, sprite(heartSprite, 58, 30, 2))
	painters := e.team(12, 5, 10, Flag(rect(26, 28, 28, 18), red, orange, yellow, green, blue, purple))
	e.ReportTileOf(painters, e.visitors(10, 10)[0], e.start(10), hostDelay)
}

func borderWar(e event) {
	west := e.team(8, 0, 12, Flag(rect(18, 30, 24, 15), Black, red, yellow))
	east := e.team(8, 1, 12, tricolour(rect(38, 30, 24, 15), green, silver, orange))
	e.visitors(10, 12)
	e.report(west[0], e.start(12), hostDelay, func(p placement) bool {
		return p.Covers && slices.ContainsFunc(east, func(other Person) bool { return other.ID == p.User })
	})
}
