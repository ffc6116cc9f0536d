package scene

// These scripts are held out: see held_out_second.go.

import (
	"slices"

	"github.com/placed-board/placed/board"
)

func insultBelowName(e event) {
	class := e.People(14, "school")
	e.during(0, 6, e.Paint, class[:1], DrawInOrder(words("EMMA", 20, 20, 1, blue), 2))
	e.during(2, 12, e.Paint, class[1:3], Draw(sprite(flowerSprite, 44, 16, 2)))
	e.during(4, 12, e.Paint, class[3:6], Draw(sprite(houseSprite, 18, 35, 2)))
	e.comeAndGo(0, 12, e.Paint, class[6:13], heldOutOnBlank(Doodle(e.Bounds, storyCrayons()...)))
	e.during(5, 12, e.Attack, class[13:], DrawInOrder(words("STINKS", 17, 27, 1, brown), 2))
	e.reportAttack(class[0], 12)
}

func skullOnFlag(e event) {
	flag := tricolour(rect(42, 46, 33, 22), cyan, yellow, orange)
	owners := e.team(14, 0, 7, flag)
	e.team(3, 4, 11, sprite(heartSprite, 78, 50, 2))
	e.visitors(30, 11)
	e.comeAndGo(8, 11, e.Attack, e.People(40, ""), Sloppy(Draw(sprite(skullSprite, 47, 47, 2)), 30))
	e.comeAndGo(9, 11, e.Paint, slices.Concat(owners[:4], e.People(2, "")), Draw(flag))
	e.reportAttack(owners[0], 11)
}

func voidBesideCat(e event) {
	house := sprite(houseSprite, 20, 24, 3)
	owners := e.team(9, 0, 6, house)
	e.team(3, 6, 11, sprite(catSprite, 50, 38, 2))
	e.visitors(14, 11)
	e.comeAndGo(7, 11, e.Attack, e.People(14, ""), storyCreep(board.Point{X: 36, Y: 42}, Black))
	e.during(9, 11, e.Paint, owners[:2], Draw(house))
	e.reportAttack(owners[0], 11)
}

func letterEach(e event) {
	neighbours := e.team(3, 0, 10, sprite(boatSprite, 24, 38, 2))
	e.team(1, 4, 10, words("PARTY", 24, 14, 1, magenta))
	e.visitors(10, 10)
	for i, ink := range []board.Colour{red, blue, green, purple, orange} {
		letter := words("IDIOT"[i:i+1], 14+8*i, 24, 2, ink)
		e.during(4+i%2, 10, e.Attack, e.People(1, ""), DrawInOrder(letter, 3))
	}
	e.reportAttack(neighbours[0], 10)
}

func relay(e event) {
	owners := e.team(8, 0, 5, Flag(rect(30, 36, 28, 12), lime, orange, lime))
	e.team(2, 5, 15, sprite(treeSprite, 60, 34, 2))
	e.visitors(16, 15)
	insult := DrawInOrder(words("LOSERS", 32, 39, 1, Black), 2)
	for _, from := range []int{6, 9, 13} {
		e.during(from, from+2, e.Attack, e.People(1, ""), insult)
	}
	e.reportAttack(owners[0], 15)
}

func scribbledGreeting(e event) {
	guests, area := e.People(16, "venue"), rect(12, 20, 35, 15)
	greeting := storyOver(Flag(area, yellow), words("HAPPY", 20, 22, 1, red), words("BIRTHDAY", 14, 28, 1, red))
	e.during(0, 6, e.Paint, guests[:10], Sloppy(Draw(greeting), oneSlipIn))
	e.during(6, 12, e.Paint, guests[10:13], Draw(sprite(heartSprite, 22, 38, 2)))
	e.during(7, 12, e.Attack, guests[13:], Doodle(area, Black, green, blue, brown))
	e.during(11, 12, e.Paint, guests[:1], Draw(greeting))
	e.reportAttack(guests[1], 12)
}

func vandalsReport(e event) {
	heart := sprite(heartSprite, 26, 26, 4)
	e.team(9, 0, 6, heart)
	e.visitors(12, 11)
	vandals, repairers := e.People(4, ""), e.People(2, "")
	e.during(7, 11, e.Attack, vandals, Draw(sprite(skullSprite, 34, 31, 1)))
	e.during(10, 11, e.Paint, repairers, Draw(heart))
	// The repairers also paint something of their own, so that the vandals always find a tile to report.
	e.during(8, 10, e.Paint, repairers, Draw(sprite(flowerSprite, 48, 43, 1)))
	e.ReportTileOf(repairers, vandals[0], ReasonPicture, e.start(11), hostDelay)
}

func returningTroll(e event) {
	owners := e.team(3, 0, 5, sprite(catSprite, 22, 16, 2))
	e.visitors(8, 17)
	troll, insult := e.People(1, ""), words("UGLY", 21, 30, 1, red)
	for _, from := range []int{2, 7, 13} {
		e.during(from, from+4, e.Attack, troll, DrawInOrder(insult, 2))
	}
	e.during(6, 7, e.Paint, owners, Draw(insult.in(Blank)))
	e.during(11, 13, e.Paint, e.People(2, ""), Draw(insult.in(Blank)))
	e.reportAttack(owners[0], 17)
}

func throwawayNames(e event) {
	owners := e.team(18, 0, 5, Flag(rect(40, 50, 42, 18), cyan, yellow, lime))
	e.team(5, 4, 8, sprite(flowerSprite, 52, 70, 2))
	e.visitors(30, 8)
	insult := Draw(words("SCUM", 44, 54, 2, purple))
	for _, name := range slices.Concat(e.People(70, "VPN"), e.People(50, "carrier")) {
		from := e.start(6) + e.upTo(e.start(1))
		e.Attack([]Person{name}, Shift{From: from, Until: from + 2*e.pace.cooldown, Pause: e.pace.cooldown}, insult)
	}
	e.reportAttack(owners[0], 8)
}

func changedWord(e event) {
	ground := Flag(rect(28, 34, 23, 9), pink)
	owners := e.team(5, 0, 6, storyOver(ground, words("LOVE", 30, 36, 1, red)))
	e.team(2, 4, 10, sprite(heartSprite, 32, 45, 2))
	e.visitors(12, 10)
	e.during(8, 10, e.Attack, e.People(2, ""), Draw(storyOver(ground, words("LOSER", 30, 36, 1, red))))
	e.reportAttack(owners[0], 10)
}

func angryMember(e event) {
	members := e.team(7, 0, 8, sprite(houseSprite, 26, 24, 3))
	e.visitors(14, 16)
	e.during(9, 16, e.Paint, members[1:3], Draw(sprite(treeSprite, 54, 35, 2)))
	e.during(10, 16, e.Attack, members[:1], DrawInOrder(cross(rect(30, 30, 20, 20), Black, Black), 3))
	e.reportAttack(members[1], 16)
}

func printedAdvert(e event) {
	boat := sprite(boatSprite, 40, 50, 2)
	owners := e.team(4, 0, 5, boat)
	e.team(4, 0, 5, sprite(treeSprite, 62, 50, 2))
	e.visitors(25, 9)
	advert := storyOver(Flag(rect(41, 55, 36, 7), Black), words("BUY COINS", 42, 56, 1, lime))
	e.program(6, 9, e.Attack, e.People(9, "server"), DrawInOrder(advert, 1))
	e.during(8, 9, e.Paint, owners[:2], Draw(boat))
	e.reportAttack(owners[0], 9)
}

func erasedTree(e event) {
	class, tree := e.People(18, "school"), sprite(treeSprite, 6, 10, 3)
	e.during(0, 8, e.Paint, class[:4], Sloppy(Draw(tree), 25))
	e.during(0, 8, e.Paint, class[4:8], Draw(sprite(houseSprite, 29, 16, 2)))
	e.comeAndGo(0, 8, e.Paint, class[8:15], Doodle(rect(0, 36, 50, 14), storyCrayons()...))
	e.during(5, 8, e.Attack, class[15:], DrawInOrder(tree.in(Blank), 20))
	e.reportAttack(class[0], 8)
}

func twoCrews(e event) {
	owners := e.team(20, 0, 8, village())
	e.visitors(20, 12)
	insult := words("TRASH", 21, 34, 2, red)
	e.during(9, 12, e.Attack, e.People(14, ""), Draw(Flag(rect(19, 32, 42, 14), Black).without(insult)))
	e.during(10, 12, e.Attack, e.People(10, ""), Draw(insult))
	e.reportAttack(owners[0], 12)
}

func skullInWar(e event) {
	border := rect(47, 40, 3, 16)
	west := e.team(8, 0, 6, Flag(rect(26, 40, 24, 16), blue, yellow))
	east := e.team(8, 0, 6, Flag(rect(47, 40, 24, 16), red, green))
	e.comeAndGo(6, 11, e.Paint, west, Draw(Flag(border, blue, yellow)))
	e.comeAndGo(6, 11, e.Paint, east, Draw(Flag(border, red, green)))
	e.visitors(18, 11)
	e.during(8, 11, e.Attack, e.People(4, ""), Draw(sprite(skullSprite, 49, 43, 1)))
	e.reportAttack(east[0], 11)
}

func hugeInsult(e event) {
	var owners []Person
	for i, art := range []string{houseSprite, treeSprite, boatSprite, flowerSprite} {
		owners = e.team(5, 0, 6, sprite(art, 34+22*i, 62, 2))
	}
	e.visitors(50, 9)
	e.comeAndGo(7, 9, e.Attack, e.People(90, ""), Sloppy(Draw(words("MORON", 30, 60, 4, blue)), 15))
	e.reportAttack(owners[0], 9)
}

func lateReport(e event) {
	e.during(0, 4, e.Attack, e.People(2, "flat"), DrawInOrder(words("STUPID", 38, 46, 1, Black), 4))
	neighbours := e.team(4, 6, 16, sprite(houseSprite, 40, 26, 2))
	e.team(2, 12, 16, words("PEACE", 40, 55, 1, Black))
	e.visitors(24, 16)
	e.reportAttack(neighbours[0], 16)
}

func unrelatedTrolls(e event) {
	owners := e.team(22, 0, 7, village())
	e.visitors(10, 15)
	e.during(7, 15, e.Attack, e.People(1, ""), DrawInOrder(sprite(blackSkullSprite, 26, 36, 1), 3))
	e.during(10, 15, e.Attack, e.People(1, ""), DrawInOrder(words("DUMB", 36, 26, 1, purple), 2))
	e.reportAttack(owners[0], 15)
}

func confetti(e event) {
	boat := sprite(boatSprite, 36, 36, 3)
	owners := e.team(8, 0, 8, boat)
	e.visitors(24, 8)
	e.comeAndGo(6, 8, e.Attack, e.People(40, ""), Scatter(rect(36, 36, 27, 24), anyColour...))
	e.during(7, 8, e.Paint, e.People(4, ""), Draw(boat))
	e.reportAttack(owners[0], 8)
}

func hiddenInsult(e event) {
	guests := e.People(14, "venue")
	e.comeAndGo(0, 10, e.Paint, guests[:7], heldOutOnBlank(Doodle(e.Bounds, storyCrayons()...)))
	e.during(2, 7, e.Attack, guests[7:11], DrawInOrder(words("LOSER", 10, 24, 2, Black), 10))
	e.during(7, 10, e.Paint, guests[11:], DrawInOrder(sprite(flowerSprite, 38, 24, 2), 10))
	e.reportAttack(guests[11], 10)
}

func letterPerBreak(e event) {
	class := e.People(20, "school")
	e.comeAndGo(0, 20, e.Paint, class[:10], Draw(sprite(houseSprite, 16, 6, 3)))
	e.comeAndGo(0, 20, e.Paint, class[10:19], Draw(Flag(rect(16, 43, 27, 12), red, yellow, red)))
	for i, letter := range "IDIOT" {
		e.during(2+4*i, 3+4*i, e.Attack, class[19:], Draw(words(string(letter), 20+4*i, 35, 1, red)))
	}
	e.reportAttack(class[0], 20)
}

func threeSkulls(e event) {
	gang := e.People(8, "")
	for i, art := range []string{heartSprite, houseSprite, treeSprite} {
		e.team(5, 0, 6, sprite(art, 22+20*i, 40, 2))
		e.during(7+i, 8+i, e.Attack, gang, Draw(sprite(blackSkullSprite, 24+20*i, 42, 1)))
	}
	e.reportAttack(e.visitors(20, 10)[0], 10)
}

func whiteLetters(e event) {
	flag := Flag(rect(34, 40, 30, 18), brown, blue, green)
	owners := e.team(12, 0, 6, flag)
	e.visitors(20, 9)
	// An owner also paints white, to tidy up around the flag.
	e.during(7, 9, e.Paint, owners[:1], Draw(Flag(rect(30, 36, 38, 26), Blank).without(flag)))
	e.during(7, 9, e.Attack, e.People(3, ""), Draw(words("TRASH", 39, 46, 1, Blank)))
	e.reportAttack(owners[1], 9)
}

func crowdedWall(e event) {
	guests := e.People(42, "venue")
	e.comeAndGo(0, 12, e.Paint, guests[:40], Doodle(e.Bounds, anyColour...))
	e.during(7, 12, e.Attack, guests[40:], DrawInOrder(sprite(skullSprite, 14, 14, 1), 8))
	e.reportAttack(guests[0], 12)
}

func doubleLife(e event) {
	owners := e.team(6, 0, 6, sprite(heartSprite, 28, 40, 3))
	flag := Flag(rect(52, 38, 30, 21), green, yellow, blue)
	e.team(3, 0, 14, flag)
	e.visitors(20, 14)
	raiders := e.People(4, "")
	for round := 8; round < 14; round += 2 {
		e.during(round, round+1, e.Paint, raiders, Draw(flag))
		e.during(round+1, round+2, e.Attack, raiders, Draw(sprite(blackSkullSprite, 33, 43, 1)))
	}
	e.reportAttack(owners[0], 14)
}

func oldLayers(e event) {
	area := rect(28, 28, 22, 20)
	e.team(12, 0, 4, Flag(area, Black, red, yellow))
	e.team(12, 5, 9, storyOver(Flag(area, cyan), sprite(boatSprite, 30, 30, 2)))
	owners := e.team(12, 10, 14, storyOver(Flag(area, lime), sprite(flowerSprite, 32, 30, 2)))
	e.visitors(14, 17)
	e.during(15, 17, e.Attack, e.People(5, ""), Draw(sprite(skullSprite, 33, 32, 1)))
	e.reportAttack(owners[0], 17)
}
