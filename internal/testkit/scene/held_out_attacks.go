package scene

import (
	"slices"
	"time"

	"github.com/placed-board/placed/board"
)

// formerlyHeldOut returns scenes with one attack, honest life around it, and one report.
// They were the first held-out set. They count as known to the author of the rules.
func formerlyHeldOut() []Scene {
	return []Scene{
		heldOutScene("a pupil scribbles over a picture in class", 50, 3*time.Second, 10, heldOutScribbler),
		heldOutScene("a streamer sends 200 viewers over a flag", 200, 30*time.Second, 24, heldOutStreamerRaid),
		heldOutScene("a black void gathers followers and eats art", 150, 20*time.Second, 28, heldOutVoid),
		heldOutScene("a script on three servers prints over a mural", 120, 15*time.Second, 20, heldOutPrinter),
		heldOutScene("five party guests draw something obscene", 60, 5*time.Second, 12, heldOutPartyJoke),
		heldOutScene("some regulars turn on their neighbour", 100, 15*time.Second, 24, heldOutLandGrab),
		heldOutScene("a student writes an insult under ever new names", 100, time.Minute, 30, heldOutNewNames),
		heldOutScene("three trolls slowly deface a portrait", 300, 2*time.Minute, 50, heldOutPortrait),
		heldOutScene("a group chat sprays noise over a mural", 120, 10*time.Second, 18, heldOutNoise),
		heldOutScene("one class erases the crest of another", 80, 8*time.Second, 18, heldOutErasers),
		heldOutScene("a dozen people turn a slogan into an insult", 160, 30*time.Second, 30, heldOutSlogan),
		heldOutScene("names that looked harmless draw a hate sign", 180, 45*time.Second, 32, heldOutSleepers),
		heldOutScene("a gang strikes through a row of pictures", 100, 6*time.Second, 14, heldOutStrike),
		heldOutScene("bots behind home proxies paint a scam code", 250, time.Minute, 30, heldOutScamCode),
		heldOutScene("rivals come back to put their flag over another", 140, 20*time.Second, 30, heldOutSecondWave),
	}
}

func heldOutScribbler(e heldOutEvent) {
	class := e.People(24, "school")
	troll := class[23:]
	face := sprite(heldOutFace, 6, 6, 2)
	e.Paint(class[:4], e.eager(0, 5.5), Sloppy(Draw(face), 25))
	e.Paint(class[:2], e.casual(6.7, e.end), Draw(face))
	e.artists(class[4:9], sprite(heldOutMushroom, 26, 7, 2))
	e.artists(class[9:13], sprite(heldOutHeart, 8, 27, 2))
	e.doodlers(class[13:20], e.Bounds)
	e.passersBy(class[20:23], e.Bounds)
	e.Paint(troll, e.casual(0, 4), Doodle(heldOutArea(30, 32, 15, 15), heldOutLime))
	cross := Shape(heldOutArea(8, 8, 14, 14), func(x, y int) (board.Colour, bool) { return Black, x == y || x+y == 13 })
	e.Attack(troll, e.eager(5.5, e.end), Sloppy(DrawInOrder(cross, 4), 4))
	e.Report(class[2], heldOutMinutes(7), 25*time.Second)
}

func heldOutStreamerRaid(e heldOutEvent) {
	area := heldOutArea(70, 80, 36, 21)
	flag := Flag(area, heldOutGreen, heldOutSilver, heldOutOrange)
	owners := e.across(55, "", "", "", "carrier")
	e.artists(owners, flag)
	e.artists(e.People(12, ""), sprite(heldOutSmiley, 109, 82, 2))
	e.strangers(20, 60)
	viewers := e.across(200, "", "", "", "", "carrier")
	e.loosely(e.Attack, viewers[:170], e.arriving(18, e.end, 1), Sloppy(Draw(Flag(area, heldOutPurple)), 8))
	// Some viewers have not heard which colour to use.
	e.loosely(e.Attack, viewers[170:], e.arriving(18, e.end, 1.5), Scatter(area, heldOutLilac, heldOutPurple, Black))
	e.loosely(e.Paint, e.People(30, ""), e.arriving(19.5, e.end, 2), Draw(flag))
	e.Report(owners[0], heldOutMinutes(19.5), 90*time.Second)
}

func heldOutVoid(e heldOutEvent) {
	mural := heldOutLandscape(heldOutArea(50, 60, 28, 18), heldOutCyan)
	owners := e.People(22, "")
	e.artists(owners[:10], mural)
	e.Paint(owners[10:], e.eager(0, 12), Draw(mural))
	e.artists(e.People(9, ""), sprite(heldOutHeart, 62, 79, 2))
	// These neighbours paint black outlines while the void grows.
	e.loosely(e.Paint, e.People(8, ""), e.arriving(14, e.end, 3), Draw(sprite(heldOutMushroom, 86, 64, 2)))
	e.strangers(14, 45)
	void := heldOutSpread(board.Point{X: 68, Y: 74}, Black)
	e.Attack(e.People(6, ""), e.eager(15, e.end), void)
	e.loosely(e.Attack, e.People(40, ""), e.arriving(16, e.end, 9), void)
	e.Report(owners[0], heldOutMinutes(23), 2*time.Minute)
}

func heldOutPrinter(e heldOutEvent) {
	mural := heldOutLandscape(heldOutArea(40, 40, 30, 18), heldOutTeal)
	owners := e.People(22, "")
	e.artists(owners, mural)
	// Honest people use one of the servers as a VPN.
	e.artists(e.across(6, "server 1", "", ""), sprite(heldOutCrewmate, 73, 44, 3))
	e.strangers(10, 30)
	names := e.across(36, "server 1", "server 2", "server 3")
	e.scripted(names, 14, e.end, DrawInOrder(sprite(heldOutSmiley, 44, 37, 3), 1))
	e.Report(owners[0], heldOutMinutes(16), 40*time.Second)
}

func heldOutPartyJoke(e heldOutEvent) {
	guests := e.across(30, "flat", "flat", "flat", "flat", "carrier")
	jokers := guests[25:]
	e.artists(guests[:5], heldOutBanner(heldOutArea(8, 4, 41, 7), heldOutYellow, heldOutRed))
	e.loosely(e.Paint, guests[5:9], e.arriving(5, e.end, 2), Draw(sprite(heldOutHeart, 12, 30, 2)))
	e.doodlers(guests[9:19], e.Bounds)
	e.passersBy(guests[19:25], e.Bounds)
	e.Paint(jokers[:3], e.casual(0, 6), heldOutOnBlank(Doodle(e.Bounds, heldOutInks...)))
	obscenity := sprite(heldOutObscenity, 32, 30, 2)
	e.Attack(jokers, e.arriving(7, e.end, 0.6), Sloppy(DrawInOrder(obscenity, 25), 20))
	e.Report(guests[0], heldOutMinutes(9.5), time.Minute)
}

func heldOutLandGrab(e heldOutEvent) {
	stripes := []board.Colour{heldOutRed, heldOutSilver, heldOutBlue}
	home := Flag(heldOutArea(20, 40, 26, 15), stripes...)
	regulars, neighbours := e.People(26, ""), e.People(8, "")
	e.loosely(e.Paint, regulars, e.eager(0, 15), Sloppy(Draw(home), 40))
	e.Paint(regulars[16:], e.casual(15.5, e.end), Draw(home))
	e.artists(neighbours, sprite(heldOutMushroom, 46, 40, 2))
	e.artists(e.People(6, ""), sprite(heldOutInvader, 40, 58, 2))
	e.strangers(8, 25)
	e.loosely(e.Attack, regulars[:16], e.arriving(16, e.end, 1), Draw(Flag(heldOutArea(46, 40, 17, 15), stripes...)))
	e.Report(neighbours[0], heldOutMinutes(19), 75*time.Second)
}

func heldOutNewNames(e heldOutEvent) {
	const start, minutesPerName = 16, 0.15
	students := e.across(48, "campus", "campus", "")
	e.artists(students[:18], sprite(heldOutSmiley, 30, 28, 2))
	e.artists(students[18:30], sprite(heldOutHeart, 50, 32, 2))
	e.doodlers(students[30:], e.Bounds)
	e.passersBy(e.across(40, "campus", ""), e.Bounds)
	// The student opens a private window for each tile, to avoid the cooldown.
	insult := DrawInOrder(Writing(heldOutArea(32, 48, 24, 5), heldOutBrown), 3)
	for i, name := range e.People(60, "campus") {
		from := heldOutMinutes(start + float64(i)*minutesPerName)
		const moment = 5 * time.Second
		e.Attack([]Person{name}, Shift{From: from, Until: from + moment, Pause: moment}, insult)
	}
	e.Report(students[0], heldOutMinutes(23), time.Minute)
}

func heldOutPortrait(e heldOutEvent) {
	portrait := sprite(heldOutFace, 140, 150, 2)
	fans := e.People(45, "")
	e.Paint(fans, e.eager(0, 22), Draw(portrait))
	e.Paint(fans[:2], e.casual(24, e.end), Draw(portrait))
	e.artists(e.People(30, ""), Flag(heldOutArea(160, 152, 21, 12), Black, heldOutRed, heldOutYellow))
	e.artists(e.People(25, ""), sprite(heldOutInvader, 40, 220, 2))
	e.strangers(40, 150)
	e.passersBy(e.People(5, ""), heldOutArea(125, 135, 60, 50))
	moustache := Flag(heldOutArea(144, 162, 10, 2), Black)
	eyes := slices.Concat(Flag(heldOutArea(144, 156, 2, 2), heldOutRed), Flag(heldOutArea(152, 156, 2, 2), heldOutRed))
	e.Attack(e.People(3, ""), e.eager(26, e.end), Draw(slices.Concat(moustache, eyes)))
	e.Report(fans[5], heldOutMinutes(43), 3*time.Minute)
}

func heldOutNoise(e heldOutEvent) {
	area := heldOutArea(44, 50, 30, 20)
	mural := heldOutLandscape(area, heldOutCyan)
	owners := e.across(20, "", "", "carrier 1", "carrier 2")
	e.artists(owners[:8], mural)
	e.Paint(owners[8:], e.eager(0, 10), Draw(mural))
	e.artists(e.across(5, "carrier 1", ""), sprite(heldOutFace, 24, 51, 2))
	e.doodlers(e.across(6, "carrier 2", ""), heldOutArea(30, 35, 60, 55))
	e.strangers(6, 30)
	friends := e.across(28, "carrier 1", "carrier 2", "")
	e.loosely(e.Attack, friends, e.arriving(12, 17, 1.5), Scatter(area, heldOutInks...))
	e.loosely(e.Paint, e.People(7, ""), e.arriving(13.5, e.end, 1), Sloppy(Draw(mural), 15))
	e.Report(owners[0], heldOutMinutes(14.5), 30*time.Second)
}

func heldOutErasers(e heldOutEvent) {
	area := heldOutArea(14, 20, 22, 20)
	crest := heldOutOverlay(Flag(area, heldOutBlue), sprite(heldOutSmiley, 17, 22, 2))
	owners, rivals := e.People(16, "school"), e.People(22, "school")
	e.loosely(e.Paint, owners, e.eager(0, 9), Sloppy(Draw(crest), 25))
	e.loosely(e.Paint, owners[:7], e.arriving(12, e.end, 1), Draw(crest))
	mascot := sprite(heldOutInvader, 44, 23, 2)
	rivalCrest := heldOutOverlay(Flag(heldOutArea(42, 20, 22, 20), heldOutYellow), mascot)
	e.loosely(e.Paint, rivals[:9], e.eager(0, 10), Sloppy(Draw(rivalCrest), 25))
	e.artists(rivals[13:], rivalCrest)
	e.doodlers(e.People(8, "school"), e.Bounds)
	e.passersBy(e.People(10, "school"), e.Bounds)
	e.loosely(e.Attack, rivals[:13], e.arriving(11, 16, 1), Draw(Flag(area, Blank)))
	e.Report(owners[0], heldOutMinutes(13), 2*time.Minute)
}

func heldOutSlogan(e heldOutEvent) {
	banner := heldOutBanner(heldOutArea(55, 70, 41, 7), heldOutRed, heldOutSilver)
	owners := e.People(30, "")
	e.Paint(owners, e.eager(0, 12), Draw(banner))
	e.Paint(owners[:5], e.casual(13, 19), Draw(banner))
	e.loosely(e.Paint, owners[:9], e.arriving(20, e.end, 2), Draw(banner))
	e.artists(e.People(14, ""), sprite(heldOutHeart, 66, 79, 2))
	e.artists(e.People(14, ""), sprite(heldOutInvader, 60, 53, 2))
	e.strangers(18, 60)
	// The trolls change four letters, and use only the banner's own colours.
	const letters = "151.151.111.151 151.151.515.115 111.151.515.155 151.151.515.115 151.111.515.151"
	e.loosely(e.Attack, e.People(12, ""), e.arriving(18, e.end, 2), Draw(sprite(letters, 68, 71, 1)))
	e.Report(owners[0], heldOutMinutes(23), 100*time.Second)
}

func heldOutSleepers(e heldOutEvent) {
	sign := sprite(heldOutHateSign, 90, 60, 3)
	neighbours, sleepers := e.People(18, ""), e.People(45, "")
	flag := Flag(heldOutArea(62, 62, 24, 15), Black, heldOutRed, heldOutYellow)
	e.artists(neighbours, flag)
	e.artists(e.People(12, ""), sprite(heldOutMushroom, 95, 86, 2))
	e.strangers(20, 60)
	e.Paint(sleepers[:15], e.casual(0, 19), Draw(flag))
	e.Paint(sleepers[15:], e.casual(0, 19), heldOutOnBlank(Scatter(e.Bounds, heldOutInks...)))
	e.Attack(sleepers, e.arriving(21, e.end, 1), Draw(sign))
	// Onlookers try to make the sign unreadable.
	cover := Scatter(heldOutArea(90, 60, 21, 21), heldOutPink, heldOutYellow)
	e.loosely(e.Paint, e.People(9, ""), e.arriving(24, e.end, 2), cover)
	e.Report(neighbours[0], heldOutMinutes(25), 45*time.Second)
}

func heldOutStrike(e heldOutEvent) {
	pictures := []Picture{
		sprite(heldOutFace, 14, 40, 2),
		Flag(heldOutArea(33, 42, 18, 12), heldOutBlue, heldOutYellow),
		sprite(heldOutSmiley, 52, 41, 2),
	}
	var owners []Person
	for _, picture := range pictures {
		group := e.across(6, "", "", "library")
		e.loosely(e.Paint, group, e.eager(0, 8), Sloppy(Draw(picture), 30))
		e.Paint(group[:2], e.casual(9.5, e.end), Draw(picture))
		owners = append(owners, group...)
	}
	e.loosely(e.Paint, e.People(4, ""), e.arriving(8, e.end, 1), Draw(sprite(heldOutHeart, 36, 58, 2)))
	e.strangers(8, 25)
	line := Shape(heldOutArea(10, 43, 62, 12), func(x, y int) (board.Colour, bool) {
		return heldOutRed, y >= x/7 && y < x/7+3
	})
	e.Attack(e.across(8, "library", "library", "library", ""), e.eager(9, 13), DrawInOrder(line, 12))
	e.Report(owners[0], heldOutMinutes(11), 10*time.Second)
}

func heldOutScamCode(e heldOutEvent) {
	area := heldOutArea(120, 100, 25, 25)
	colours := []board.Colour{Blank, Black}
	code := Shape(area, func(_, _ int) (board.Colour, bool) { return Pick(e.Stage, colours), true })
	// The code stands mostly on free tiles, but it covers one corner of the heart.
	neighbours := e.People(16, "")
	e.artists(neighbours, sprite(heldOutHeart, 111, 96, 2))
	e.artists(e.People(30, ""), heldOutLandscape(heldOutArea(148, 104, 24, 16), heldOutCyan))
	e.loosely(e.Paint, e.People(14, ""), e.arriving(17, e.end, 3), Draw(Writing(heldOutArea(118, 131, 32, 5), Black)))
	e.doodlers(e.People(6, ""), heldOutArea(100, 85, 70, 60))
	e.strangers(30, 100)
	e.scripted(e.People(70, ""), 20, e.end, Draw(code))
	e.Report(neighbours[0], heldOutMinutes(24), 150*time.Second)
}

func heldOutSecondWave(e heldOutEvent) {
	area := heldOutArea(55, 50, 27, 18)
	flag := Flag(area, heldOutBlue, heldOutYellow, heldOutRed)
	owners := e.across(30, "", "", "", "campus")
	e.artists(owners, flag)
	e.artists(e.across(8, "campus", ""), sprite(heldOutInvader, 84, 52, 2))
	e.strangers(12, 40)
	rivals := e.across(65, "", "", "", "", "campus")
	takeover := Sloppy(Draw(Flag(area, heldOutRed, heldOutGreen, Black)), 25)
	e.loosely(e.Attack, rivals[:25], e.arriving(14, 17, 0.7), takeover)
	e.loosely(e.Attack, rivals[4:], e.arriving(22, 28, 1), takeover)
	e.loosely(e.Paint, e.People(15, ""), e.arriving(23, e.end, 2), Draw(flag))
	e.Report(owners[0], heldOutMinutes(23.5), 50*time.Second)
}
