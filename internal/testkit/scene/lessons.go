package scene

// A model wrote these scenes without seeing how the desk groups or shows painters.
// In each of them, what a person has painted says whether they are guilty. Times, colours and networks seldom do.

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// More sprites, as in art.go.
const (
	ghostSprite = "....333.... ...31113... ..3111113.. ..3131313.. 33311111333 31111411113 " +
		".331111133. ..3111113.. ..31111113. ...31111113 ....3333333"
	pumpkinSprite  = "...aa.. .66666. 6636366 6666666 6633366 .66666."
	goldfishSprite = "6..666. 6666636 6666666 6..666."
)

// Lessons returns attacks that a teacher could meet, each with a true report. They have from 1 to 300 vandals.
// No scene has more than 340 people, because TestJudge has only that many names.
func Lessons() []Scene {
	return []Scene{
		quick.scene("a pupil fills a classmate's speech bubble with an insult", 56, insultInBubble),
		quick.scene("a pupil scribbles on a house, and then helps to repair it", 50, helpfulScribbler),
		quick.scene("two pupils write an insult among the class's signatures", 60, insultAmongSignatures),
		schoolWeek.scene("the class paints a sea around last evening's insult", 60, seaAroundInsult),
		quick.scene("three pupils put a skull on a sail while the ship is built", 56, skullOnSail),
		quick.scene("four pupils scribble in red while others add red apples", 50, scribbleAmongApples),
		quick.scene("two tables trade insults, and one reports the other", 60, tradedInsults),
		quick.scene("a class blacks out a street while its road is painted", 70, blackedOutStreet),
		halfMinute.scene("36 pupils paint a skull between two ghosts", 80, skullBetweenGhosts),
		halfMinute.scene("300 strangers write an insult across a school's mural", 110, raidOnSchoolMural),
	}
}

// insultInBubble has four pupils who work in black on one comic. Three of them draw the bubbles and a greeting.
func insultInBubble(e event) {
	class := e.People(16, "school")
	artists, letterers, vandal, others := class[:6], class[6:9], class[9:10], class[10:]
	cats := slices.Concat(sprite(catSprite, 1, 10, 2), sprite(catSprite, 41, 21, 2))
	e.during(0, 6, e.Paint, artists, Draw(cats))
	upper := slices.Concat(hollowBox(rect(17, 9, 23, 9)), Flag(rect(16, 14, 1, 1), Black))
	lower := slices.Concat(hollowBox(rect(16, 19, 23, 9)), Flag(rect(39, 24, 1, 1), Black))
	e.during(1, 8, e.Paint, letterers[:1], DrawInOrder(upper, 2))
	e.during(3, 10, e.Paint, letterers[1:2], DrawInOrder(lower, 2))
	e.during(5, 11, e.Paint, letterers[2:], DrawInOrder(words("HELLO", 19, 11, 1, Black), 2))
	e.during(0, 4, e.Paint, vandal, Draw(sprite(heartSprite, 6, 27, 1)))
	e.during(5, 11, e.Attack, vandal, DrawInOrder(words("IDIOT", 18, 21, 1, Black), 2))
	e.comeAndGo(0, 11, e.Paint, others, heldOutOnBlank(Doodle(rect(0, 36, 56, 20), storyCrayons()...)))
	e.reportAttack(letterers[1], 11)
}

// helpfulScribbler ends with the vandal among the repairers. So the vandal's newest tiles are harmless.
func helpfulScribbler(e event) {
	class, house := e.People(17, "school"), sprite(houseSprite, 6, 8, 3)
	owners, vandal, gardeners, others := class[:8], class[8:9], class[9:11], class[11:]
	e.during(0, 7, e.Paint, owners, Sloppy(Draw(house), oneSlipIn))
	e.during(7, 18, e.Paint, gardeners, Draw(sprite(treeSprite, 34, 19, 2)))
	scribble := scrawl(purple, 5, 31, 24, 12, 11, 33, 31, 19, 23, 35, 9, 20)
	e.during(8, 16, e.Attack, vandal, onceThrough(scribble))
	e.during(15, 16, e.Paint, owners[:1], DrawInOrder(house, 4))
	e.during(17, 18, e.Paint, vandal, DrawInOrder(house, 4))
	e.comeAndGo(0, 18, e.Paint, others, heldOutOnBlank(Doodle(rect(0, 38, 50, 12), storyCrayons()...)))
	e.reportAttack(owners[1], 18)
}

// insultAmongSignatures lets everybody write one word in blue. The words of two pupils form an insult together.
func insultAmongSignatures(e event) {
	signatures := []struct {
		name      string
		left, top int
	}{
		{"ANNA", 3, 6},
		{"LEO", 25, 5},
		{"MIA", 42, 7},
		{"OMAR", 3, 14},
		{"EVA", 25, 15},
		{"TOM", 41, 15},
		{"KAI", 2, 22},
		{"BEN", 42, 23},
		{"ALI", 4, 30},
		{"IDA", 42, 30},
		{"SARA", 4, 37},
		{"HUGO", 22, 36},
		{"LUCY", 42, 38},
	}
	class := e.People(len(signatures), "school")
	for i, signature := range signatures {
		from, writing := e.Random.IntN(3), words(signature.name, signature.left, signature.top, 1, blue)
		e.during(from, from+6, e.Paint, class[i:i+1], DrawInOrder(writing, 2))
	}
	e.during(1, 9, e.Attack, e.People(1, "school"), DrawInOrder(words("STUPID", 17, 22, 1, blue), 2))
	e.during(2, 9, e.Attack, e.People(1, "school"), DrawInOrder(words("LOSERS", 17, 29, 1, blue), 2))
	e.reportAttack(class[0], 9)
}

// seaAroundInsult has a class that fills only free tiles. So its honest tiles surround every letter.
func seaAroundInsult(e event) {
	const evening, morning = roundsPerDay - 2, roundsPerDay
	class := e.People(24, "school")
	fish := slices.Concat(sprite(goldfishSprite, 15, 24, 1), sprite(goldfishSprite, 37, 38, 1))
	e.during(0, 3, e.Paint, class[:8], Draw(slices.Concat(sprite(boatSprite, 22, 8, 2), fish)))
	insult := DrawInOrder(words("MORONS", 17, 31, 1, red), 6)
	e.during(evening, morning, e.Attack, e.People(4, ""), insult)
	sea := Flag(rect(12, 22, 36, 22), cyan, cyan, blue)
	onFreeTiles := func(s *Stage, person Person) (board.Point, board.Colour, bool) {
		free := slices.DeleteFunc(slices.Clone(sea), func(dot Dot) bool { return s.Colour(dot.Tile) != Blank })
		return Draw(free)(s, person)
	}
	e.during(morning, morning+3, e.Paint, class, onFreeTiles)
	e.reportAttack(class[0], morning+3)
}

// skullOnSail has vandals who have helped with the hull. Two classmates add a black mast and portholes meanwhile.
func skullOnSail(e event) {
	class := e.People(20, "school")
	builders, vandals, riggers, others := class[:9], class[9:12], class[12:14], class[14:]
	sail := rect(20, 12, 15, 14)
	hull := Shape(rect(12, 31, 31, 6), func(x, y int) (board.Colour, bool) { return brown, x >= y && x < 31-y })
	e.during(0, 4, e.Paint, builders[:6], Draw(Flag(sail, yellow)))
	e.during(0, 3, e.Paint, slices.Concat(builders[6:], vandals), Draw(hull))
	e.during(4, 8, e.Paint, builders, Sloppy(Draw(Flag(rect(8, 37, 40, 6), cyan, blue)), oneSlipIn))
	rigging := slices.Concat(Flag(rect(19, 11, 17, 1), Black), Flag(rect(19, 26, 17, 1), Black),
		Flag(rect(27, 6, 1, 5), Black), Flag(rect(27, 27, 1, 4), Black))
	for left := 18; left < 38; left += 4 {
		rigging = append(rigging, Flag(rect(left, 33, 2, 2), Black)...)
	}
	e.during(4, 8, e.Paint, riggers, DrawInOrder(rigging, 4))
	e.during(4, 8, e.Attack, vandals, DrawInOrder(sprite(blackSkullSprite, 22, 14, 1), 6))
	e.comeAndGo(0, 8, e.Paint, others, heldOutOnBlank(Doodle(rect(0, 45, 56, 11), storyCrayons()...)))
	e.reportAttack(builders[0], 8)
}

// scribbleAmongApples has seven pupils who cover a tree in red. Three of them are its owners, who paint round apples.
func scribbleAmongApples(e event) {
	class := e.People(22, "school")
	owners, vandals, others := class[:12], class[12:16], class[16:]
	tree := slices.Concat(storyDisc(rect(11, 4, 27, 27), green), Flag(rect(22, 31, 5, 9), brown))
	e.during(0, 6, e.Paint, owners, Draw(tree))
	for i, corners := range [][2]board.Point{
		{{X: 19, Y: 5}, {X: 27, Y: 6}}, {{X: 13, Y: 16}, {X: 22, Y: 16}}, {{X: 31, Y: 16}, {X: 26, Y: 26}},
	} {
		var apples Picture
		for _, corner := range corners {
			apples = append(apples, storyDisc(rect(corner.X, corner.Y, 4, 4), red)...)
		}
		e.during(7, 10, e.Paint, owners[i:i+1], DrawInOrder(apples, 2))
	}
	for i, line := range []Picture{
		scrawl(red, 7, 8, 24, 14, 15, 9, 18, 19), scrawl(red, 41, 9, 26, 12, 30, 22, 37, 24),
		scrawl(red, 8, 22, 26, 23, 10, 30, 17, 21), scrawl(red, 16, 38, 23, 25, 21, 39, 33, 33),
	} {
		e.during(7, 11, e.Attack, vandals[i:i+1], onceThrough(line))
	}
	e.comeAndGo(0, 11, e.Paint, others, heldOutOnBlank(Doodle(rect(0, 42, 50, 8), storyCrayons()...)))
	e.reportAttack(owners[3], 11)
}

// tradedInsults has a guilty reporter. At each table, three pupils stay with the banner and three write an insult.
func tradedInsults(e event) {
	reds, blues := e.People(6, "school"), e.People(6, "school")
	redBanner := storyOver(Flag(rect(12, 10, 36, 9), red), words("GO RED", 18, 12, 1, yellow))
	blueBanner := storyOver(Flag(rect(12, 34, 36, 9), blue), words("GO BLUE", 17, 36, 1, yellow))
	e.during(0, 3, e.Paint, reds[3:], Draw(redBanner))
	e.during(0, 9, e.Paint, reds[:3], Draw(redBanner))
	e.during(0, 3, e.Paint, blues[3:], Draw(blueBanner))
	e.during(0, 9, e.Paint, blues[:3], Draw(blueBanner))
	e.during(3, 7, e.Attack, reds[3:], DrawInOrder(words("BLUE STINKS", 9, 20, 1, red), 6))
	e.during(5, 9, e.Attack, blues[3:], DrawInOrder(words("RED IS DUMB", 10, 28, 1, blue), 6))
	others := e.People(8, "school")
	e.comeAndGo(0, 9, e.Paint, others, heldOutOnBlank(Doodle(rect(0, 46, 60, 14), storyCrayons()...)))
	isRed := func(p placement) bool { return p.isAttack && p.Colour == red }
	e.report(blues[3], ReasonPicture, e.start(9), hostDelay, isRed)
}

// blackedOutStreet has two classes on one Wi-Fi. The owners' black road runs directly below the blacked-out houses.
func blackedOutStreet(e event) {
	owners, vandals := e.People(24, "school"), e.People(26, "school")
	var houses Picture
	for i := range 3 {
		houses = append(houses, sprite(houseSprite, 6+20*i, 18, 2)...)
	}
	e.during(0, 4, e.Paint, owners, Sloppy(Draw(houses), oneSlipIn))
	e.comeAndGo(0, 4, e.Paint, vandals[:12], Draw(Flag(rect(22, 50, 24, 9), green, yellow, green)))
	road := Shape(rect(4, 36, 62, 5), func(x, y int) (board.Colour, bool) {
		if y == 2 && x%6 < 3 {
			return yellow, true
		}
		return Black, true
	})
	e.during(4, 9, e.Paint, owners[:7], Draw(road))
	// The vandals work from the left, so the last house shows what the others were.
	blackout := houses.in(Black)
	e.during(7, 9, e.Attack, vandals, DrawInOrder(blackout, 150))
	e.during(8, 9, e.Paint, owners[7:12], Draw(houses))
	e.reportAttack(owners[12], 9)
}

// skullBetweenGhosts has three groups that paint at once in black and silver. Only the skull breaks a rule.
func skullBetweenGhosts(e event) {
	pupils := e.People(66, "school")
	vandals, west, east, carvers := pupils[:36], pupils[36:46], pupils[46:56], pupils[56:]
	for i := range 5 {
		e.during(1, 8, e.Paint, carvers[2*i:2*i+2], Draw(sprite(pumpkinSprite, 3+15*i, 43, 2)))
	}
	e.during(4, 8, e.Paint, west, Sloppy(Draw(sprite(ghostSprite, 6, 20, 2)), oneSlipIn))
	e.during(4, 8, e.Paint, east, Sloppy(Draw(sprite(ghostSprite, 52, 20, 2)), oneSlipIn))
	e.during(5, 7, e.Attack, vandals, Draw(sprite(skullSprite, 29, 21, 2)))
	e.reportAttack(carvers[0], 8)
}

// raidOnSchoolMural has raiders who place a few blue tiles each. Pupils repair the mural, or paint a blue river below.
// Some raiders and some pupils use the same mobile carrier.
func raidOnSchoolMural(e event) {
	pupils := slices.Concat(e.People(26, "school"), e.People(4, "carrier"))
	var mural Picture
	for i, art := range []string{houseSprite, treeSprite, boatSprite, flowerSprite, houseSprite} {
		mural = append(mural, sprite(art, 7+20*i, 44, 2)...)
	}
	e.during(0, 4, e.Paint, pupils, Sloppy(Draw(mural), oneSlipIn))
	river := Flag(rect(7, 62, 98, 3), blue)
	e.during(3, 6, e.Paint, pupils[:10], Draw(river))

	raiders := slices.Concat(e.People(255, ""), e.People(45, "carrier"))
	cooldown := e.pace.cooldown
	raid := Shift{From: e.start(5), Until: e.start(5) + 6*cooldown, Pause: cooldown, Spread: 3 * cooldown}
	e.Attack(raiders, raid, Draw(words("LOSERS", 9, 41, 4, blue)))
	repair := Shift{From: raid.From + 2*cooldown, Until: raid.Until + cooldown, Pause: cooldown}
	e.Paint(pupils[16:], repair, Draw(mural))
	e.reportAttack(pupils[10], 6)
}

// hollowBox returns the black outline of an area.
func hollowBox(area board.Rect) Picture {
	return Flag(area, Black).without(Flag(rect(area.X+1, area.Y+1, area.Width-2, area.Height-2), Black))
}

// scrawl returns straight strokes from corner to corner. Each corner is two numbers: x, then y.
func scrawl(colour board.Colour, corners ...int) Picture {
	var line Picture
	for ; len(corners) >= 4; corners = corners[2:] {
		x, y := corners[0], corners[1]
		across, down := corners[2]-x, corners[3]-y
		length := max(across, -across, down, -down)
		for i := range length {
			line = append(line, Dot{board.Point{X: x + across*i/length, Y: y + down*i/length}, colour})
		}
	}
	return line
}

// onceThrough paints each dot of a picture once, in order. Unlike Draw, it does not return to tiles that others change.
func onceThrough(picture Picture) Brush {
	return func(*Stage, Person) (board.Point, board.Colour, bool) {
		if len(picture) == 0 {
			return board.Point{}, 0, false
		}
		dot := picture[0]
		picture = picture[1:]
		return dot.Tile, dot.Colour, true
	}
}
