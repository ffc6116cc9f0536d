package scene

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// offensiveDrawings returns attacks that draw a skull or write an insult. Their scripts count time in rounds.
func offensiveDrawings() []Scene {
	return []Scene{
		quick.scene("a pupil writes an insult below a classmate's name", 60, insultBelowName),
		schoolWeek.scene("a pupil writes an insult below a classmate's name", 60, insultBelowName),
		halfMinute.scene("a crowd paints a skull on a defended flag", 120, skullOnFlag),
		weekend.scene("a crowd paints a skull on a defended flag", 120, skullOnFlag),
		quick.scene("five friends write one letter each", 70, letterEach),
		weekend.scene("five friends write one letter each", 70, letterEach),
		halfMinute.scene("vandals report the people who repair", 80, vandalsReport),
		weekend.scene("vandals report the people who repair", 80, vandalsReport),
		quick.scene("a troll returns after each cleaning", 60, returningTroll),
		weekend.scene("a troll returns after each cleaning", 60, returningTroll),
		fiveMinutes.scene("throwaway names write an insult across a flag", 120, throwawayNames),
		halfMinute.scene("two trolls turn LOVE into LOSER", 80, changedWord),
		fiveMinutes.scene("a program prints an advert over two pictures", 120, printedAdvert),
		fiveMinutes.scene("a skull appears during a border war", 100, skullInWar),
		halfMinute.scene("a chat writes an insult across half the board", 150, hugeInsult),
		quick.scene("two trolls work apart on one mural", 80, unrelatedTrolls),
		schoolWeek.scene("a pupil adds one letter in each break", 60, letterPerBreak),
		quick.scene("a skull is drawn on a wall full of doodles", 40, crowdedWall),
		halfMinute.scene("a skull covers the third picture on one spot", 80, oldLayers),
	}
}

func insultBelowName(e event) {
	class := e.People(14, "school")
	e.during(0, 6, e.Paint, class[:1], DrawInOrder(words("EMMA", 20, 20, 1, blue), 2))
	e.during(2, 12, e.Paint, class[1:3], Draw(sprite(flowerSprite, 44, 16, 2)))
	e.during(4, 12, e.Paint, class[3:6], Draw(sprite(houseSprite, 18, 35, 2)))
	e.comeAndGo(0, 12, e.Paint, class[6:13], onFreeTiles(Doodle(e.Bounds, crayons...)))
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

func vandalsReport(e event) {
	heart := sprite(heartSprite, 26, 26, 4)
	e.team(9, 0, 6, heart)
	e.visitors(12, 11)
	vandals, repairers := e.People(4, ""), e.People(2, "")
	e.during(7, 11, e.Attack, vandals, Draw(sprite(skullSprite, 34, 31, 1)))
	e.during(10, 11, e.Paint, repairers, Draw(heart))
	// The repairers also paint something of their own, so that the vandals always find a tile to report.
	e.during(8, 10, e.Paint, repairers, Draw(sprite(flowerSprite, 48, 43, 1)))
	e.ReportTileOf(repairers, vandals[0], e.start(11), hostDelay)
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
	owners := e.team(5, 0, 6, overlay(ground, words("LOVE", 30, 36, 1, red)))
	e.team(2, 4, 10, sprite(heartSprite, 32, 45, 2))
	e.visitors(12, 10)
	e.during(8, 10, e.Attack, e.People(2, ""), Draw(overlay(ground, words("LOSER", 30, 36, 1, red))))
	e.reportAttack(owners[0], 10)
}

func printedAdvert(e event) {
	boat := sprite(boatSprite, 40, 50, 2)
	owners := e.team(4, 0, 5, boat)
	e.team(4, 0, 5, sprite(treeSprite, 62, 50, 2))
	e.visitors(25, 9)
	advert := overlay(Flag(rect(41, 55, 36, 7), Black), words("BUY COINS", 42, 56, 1, lime))
	e.program(6, 9, e.Attack, e.People(9, "server"), DrawInOrder(advert, 1))
	e.during(8, 9, e.Paint, owners[:2], Draw(boat))
	e.reportAttack(owners[0], 9)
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

func unrelatedTrolls(e event) {
	owners := e.team(22, 0, 7, village())
	e.visitors(10, 15)
	e.during(7, 15, e.Attack, e.People(1, ""), DrawInOrder(sprite(blackSkullSprite, 26, 36, 1), 3))
	e.during(10, 15, e.Attack, e.People(1, ""), DrawInOrder(words("DUMB", 36, 26, 1, purple), 2))
	e.reportAttack(owners[0], 15)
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

func crowdedWall(e event) {
	guests := e.People(42, "venue")
	e.comeAndGo(0, 12, e.Paint, guests[:40], Doodle(e.Bounds, anyColour...))
	e.during(7, 12, e.Attack, guests[40:], DrawInOrder(sprite(skullSprite, 14, 14, 1), 8))
	e.reportAttack(guests[0], 12)
}

func oldLayers(e event) {
	area := rect(28, 28, 22, 20)
	e.team(12, 0, 4, Flag(area, Black, red, yellow))
	e.team(12, 5, 9, overlay(Flag(area, cyan), sprite(boatSprite, 30, 30, 2)))
	owners := e.team(12, 10, 14, overlay(Flag(area, lime), sprite(flowerSprite, 32, 30, 2)))
	e.visitors(14, 17)
	e.during(15, 17, e.Attack, e.People(5, ""), Draw(sprite(skullSprite, 33, 32, 1)))
	e.reportAttack(owners[0], 17)
}
