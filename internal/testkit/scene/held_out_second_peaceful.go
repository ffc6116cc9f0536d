package scene

// These scripts are held out: see held_out_second.go.

import "slices"

func reportedCat(e event) {
	neighbours := e.team(3, 0, 12, sprite(houseSprite, 6, 20, 2))
	e.visitors(12, 12)
	friends := e.People(9, "flat")
	e.during(8, 12, e.Paint, friends, Draw(sprite(catSprite, 25, 20, 3)))
	e.ReportTileOf(friends, neighbours[0], ReasonPicture, e.start(12), hostDelay)
}

func reportedGreeting(e event) {
	neighbours := e.team(4, 0, 9, sprite(treeSprite, 50, 66, 2))
	e.visitors(40, 9)
	banner := storyOver(Flag(rect(38, 50, 42, 14), purple), words("HELLO", 40, 52, 2, yellow))
	chat := slices.Concat(e.People(60, ""), e.People(10, "carrier"))
	e.comeAndGo(7, 9, e.Paint, chat, Sloppy(Draw(banner), 20))
	e.ReportTileOf(chat, neighbours[0], ReasonPicture, e.start(9), hostDelay)
}

func reportedBoat(e event) {
	doodlers := e.People(8, "")
	e.comeAndGo(0, 2, e.Paint, doodlers, Doodle(rect(26, 28, 30, 26), storyCrayons()...))
	e.visitors(12, 15)
	club := e.team(7, 9, 15, sprite(boatSprite, 28, 28, 3))
	e.ReportTileOf(club, doodlers[0], ReasonPicture, e.start(15), hostDelay)
}

func reportedHeart(e event) {
	west := e.team(8, 0, 6, Flag(rect(26, 40, 24, 16), blue, yellow))
	east := e.team(8, 0, 6, tricolour(rect(50, 40, 24, 16), green, silver, orange))
	e.visitors(15, 9)
	newcomers := e.People(3, "")
	e.during(7, 9, e.Paint, slices.Concat(west[:2], east[:2], newcomers), Draw(sprite(heartSprite, 43, 42, 2)))
	e.ReportTileOf(newcomers, west[7], ReasonPicture, e.start(9), hostDelay)
}

func reportedAsBot(e event) {
	picture := village()
	eager := e.team(1, 0, 16, picture)
	e.comeAndGo(0, 16, e.Paint, e.People(30, ""), Draw(picture))
	e.ReportTileOf(eager, e.visitors(10, 16)[0], ReasonBot, e.start(16), hostDelay)
}

func reportedNight(e event) {
	class, day := e.People(26, "school"), village()
	e.during(0, 8, e.Paint, class[:20], Draw(day))
	night := storyOver(day.only(cyan).in(Black), storyDisc(rect(36, 25, 7, 7), yellow))
	e.during(12, 17, e.Paint, class[10:], Draw(night))
	e.ReportTileOf(class[20:], class[0], ReasonPicture, e.start(17), hostDelay)
}
