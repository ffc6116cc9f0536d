package scene

// The scenes of this file have more detail than the others. The rules were tuned on them too.

import (
	"slices"
	"time"

	"github.com/placed-board/placed/board"
)

// peacefulStories returns scenes in which nobody attacks, though each could be mistaken for a raid.
func peacefulStories() []Scene {
	return []Scene{
		{Name: "a community erases its logo and moves it", Width: 200, Height: 200, Script: storyMove},
		{Name: "a streamer's chat builds a mascot on free ground", Width: 300, Height: 300, Script: storyMascot},
		{Name: "a class wipes its practice and paints a landscape", Width: 50, Height: 50, Script: storyLesson},
		{Name: "two flags make peace with a heart on their border", Width: 150, Height: 150, Script: storyTruce},
		{Name: "fans add a black ribbon to their own portrait", Width: 250, Height: 250, Script: storyMourning},
		{Name: "party guests keep repainting a countdown", Width: 64, Height: 64, Script: storyCountdown},
	}
}

// attackStories returns scenes with one attack and one report each.
func attackStories() []Scene {
	return []Scene{
		{Name: "a wedding guest defaces the couple's portrait", Width: 60, Height: 60, Script: storyWedding},
		{Name: "a streamer sends 200 viewers over a flag", Width: 300, Height: 300, Script: storyStreamer},
		{Name: "four pupils get bored and scribble on a drawing", Width: 64, Height: 50, Script: storyPupils},
		{Name: "a script prints an advert through three VPN exits", Width: 200, Height: 200, Script: storyAdvert},
		{Name: "a void creeps slowly into two pictures", Width: 250, Height: 250, Script: storyVoid},
		{Name: "six friends turn a banner into an insult", Width: 120, Height: 120, Script: storyBanner},
		{Name: "a student erases a crest under ever new names", Width: 100, Height: 100, Script: storyNewNames},
		{Name: "a group chat redraws a symbol that others wipe", Width: 150, Height: 150, Script: storySymbol},
	}
}

// storyMove makes room for a neighbour. Members who never painted the old logo help to erase it.
func storyMove(s *Stage) {
	const pause = 20 * time.Second
	oldPlace, newPlace := rect(60, 80, 20, 20), rect(84, 84, 20, 20)
	founders, members := s.People(22, ""), s.People(30, "")
	logoAt := func(area board.Rect) Picture { return storyFace(area, orange, blue) }
	s.Paint(founders, storyShift(0, 11, pause, 2), storyGlance(logoAt(oldPlace)))
	erasers := slices.Concat(founders[:8], members)
	s.Paint(erasers, storyShift(12, 17, pause, 0.7), storyGlance(Flag(oldPlace, Blank)))
	s.Paint(founders[8:], storyShift(12, 28, pause, 1), storyGlance(logoAt(newPlace)))
	s.Paint(members, storyShift(17.5, 28, pause, 1), Sloppy(storyGlance(logoAt(newPlace)), 30))
	neighbour := Flag(rect(48, 82, 28, 15), green, yellow, red)
	s.Paint(s.People(25, ""), storyShift(17, 28, pause, 2), storyGlance(neighbour))
	storyPublic(s, 60, 28, pause)
}

// storyMascot brings 160 new names within a minute. They paint over the few doodles that were left there.
func storyMascot(s *Stage) {
	const pause = 30 * time.Second
	ground := rect(180, 60, 36, 36)
	s.Paint(s.People(6, ""), storyShift(0, 7, pause, 3), Doodle(ground, red, blue, Black))
	chat := slices.Concat(s.People(135, ""), s.People(15, "carrier A"), s.People(10, "carrier B"))
	mascot := Sloppy(storyGlance(storyFace(ground, green, purple)), 12)
	storyVisits(s, s.Paint, chat, storyShift(12, 22, pause, 1), 5*time.Minute, mascot)
	neighbour := Flag(rect(155, 70, 24, 15), Black, red, yellow)
	s.Paint(s.People(20, ""), storyShift(0, 22, pause, 4), storyGlance(neighbour))
	storyPublic(s, 120, 22, pause)
}

// storyLesson has a whole class on one network cover each other's tiles in one colour, at the teacher's word.
func storyLesson(s *Stage) {
	const pause = 4 * time.Second
	class, paper := s.People(27, "school"), rect(8, 10, 34, 24)
	s.Paint(class, storyShift(0, 3, pause, 1), Doodle(paper, storyCrayons()...))
	s.Paint(class, storyShift(4, 6, pause, 0.2), storyGlance(Flag(paper, Blank)))
	land := Flag(paper, cyan, cyan, green)
	s.Paint(class, storyShift(6.5, 10, pause, 0.3), Sloppy(storyGlance(land), 25))
	sun := storyDisc(rect(31, 11, 9, 9), yellow)
	s.Paint(class[:9], storyShift(10.2, 13, pause, 0.3), Draw(sun))
	house := Flag(rect(12, 19, 11, 10), red, brown, brown)
	s.Paint(class[9:], storyShift(10.2, 13, pause, 0.3), Draw(house))
}

// storyTruce has both sides cover parts of both flags. A few members missed the news and undo it for a while.
func storyTruce(s *Stage) {
	const pause = 15 * time.Second
	west := Flag(rect(40, 60, 26, 15), blue, yellow)
	east := Flag(rect(66, 60, 26, 15), green, Black, orange)
	westerners, easterners := s.People(20, ""), s.People(24, "")
	s.Paint(westerners, storyShift(0, 10, pause, 2), storyGlance(west))
	s.Paint(easterners, storyShift(0, 10, pause, 2), storyGlance(east))
	heart := storySprite(59, 61, 2, red, ".##.##.", "#######", "#######", ".#####.", "..###..", "...#...")
	allies := slices.Concat(westerners[3:], easterners[2:], s.People(10, ""))
	s.Paint(allies, storyShift(11, 18, pause, 1), Draw(heart))
	s.Paint(westerners[:3], storyShift(11, 14, pause, 1), storyGlance(west))
	s.Paint(easterners[:2], storyShift(11, 13, pause, 1), storyGlance(east))
	storyPublic(s, 50, 18, pause)
}

// storyMourning spreads black over a finished picture. Most of those who paint it have just arrived.
func storyMourning(s *Stage) {
	const pause = time.Minute
	frame := rect(100, 120, 24, 24)
	fans := s.People(50, "")
	s.Paint(fans, storyShift(0, 26, pause, 5), storyGlance(storyFace(frame, pink, cyan)))
	ribbon := Shape(rect(98, 118, 28, 28), func(x, y int) (board.Colour, bool) {
		isBorder := min(x, y, 27-x, 27-y) < 2
		return Black, isBorder || x+y >= 38 && x+y < 44
	})
	mourners := slices.Concat(fans[:25], s.People(60, ""), s.People(8, "carrier A"))
	s.Paint(mourners, storyShift(28, 42, pause, 3), Sloppy(storyGlance(ribbon), 25))
	storyPublic(s, 150, 42, pause)
}

// storyCountdown looks like a fight: guests on one network keep covering each other's tiles in two colours.
func storyCountdown(s *Stage) {
	const pause = 3 * time.Second
	guests := slices.Concat(s.People(16, "flat"), s.People(4, "carrier A"))
	digits := [][]string{
		{"###", "#..", "###", "..#", "###"},
		{"#.#", "#.#", "###", "..#", "..#"},
		{"###", "..#", "###", "..#", "###"},
		{"###", "..#", "###", "#..", "###"},
		{".#.", "##.", ".#.", ".#.", "###"},
	}
	for i, rows := range digits {
		display := storyOver(Flag(rect(24, 20, 13, 19), Black), storySprite(26, 22, 3, yellow, rows...))
		from := 2 + float64(i)
		s.Paint(guests, storyShift(from, from+0.94, pause, 0.1), storyGlance(display))
	}
	fireworks := Scatter(rect(14, 10, 34, 36), storyCrayons()...)
	s.Paint(guests, storyShift(7, 8, pause, 0.1), fireworks)
	s.Paint(guests[:12], storyShift(0, 1.9, pause, 1), Doodle(s.Bounds, storyCrayons()...))
}

// storyWedding has one troll among guests on the same Wi-Fi. Another guest writes in black just below.
func storyWedding(s *Stage) {
	const pause = 3 * time.Second
	guests, troll := s.People(34, "venue"), s.People(1, "venue")
	portrait := storyFace(rect(20, 14, 20, 20), yellow, pink)
	s.Paint(guests[:7], storyShift(0, 6, pause, 1), Sloppy(storyGlance(portrait), 30))
	s.Paint(guests[7:8], storyShift(6, 12, pause, 0), DrawInOrder(Writing(rect(16, 36, 28, 5), Black), 3))
	evening := storyShift(0, 13, pause, 11)
	storyVisits(s, s.Paint, guests[8:21], evening, time.Minute, Doodle(rect(0, 0, 60, 12), storyCrayons()...))
	storyVisits(s, s.Paint, guests[21:], evening, time.Minute, Doodle(rect(0, 43, 60, 17), storyCrayons()...))
	s.Paint(troll, storyShift(2, 3, pause, 0), Doodle(rect(2, 16, 12, 14), green))
	hornsAndMoustache := slices.Concat(
		storySprite(22, 14, 2, Black, "#......#", "##....##"),
		storySprite(22, 23, 2, Black, "#......#", ".######."),
	)
	s.Attack(troll, storyShift(7, 13, pause, 0), DrawInOrder(hornsAndMoustache, 4))
	s.Paint(guests[:2], storyShift(8.5, 13, 4*pause, 0.5), Draw(portrait))
	s.Report(guests[2], 9*time.Minute+30*time.Second, 70*time.Second)
}

// storyStreamer has viewers who come and go. Some share carriers with the defenders, and a neighbour uses purple too.
func storyStreamer(s *Stage) {
	const pause = 30 * time.Second
	flag := Flag(rect(120, 140, 40, 21), red, yellow, green)
	owners := slices.Concat(s.People(48, ""), s.People(7, "carrier A"), s.People(5, "carrier B"))
	s.Paint(owners, storyShift(0, 22, pause, 3), storyGlance(flag))
	neighbour := storyFace(rect(163, 140, 20, 20), purple, grey)
	s.Paint(s.People(12, ""), storyShift(2, 22, pause, 5), storyGlance(neighbour))
	regulars := s.People(25, "")
	s.Paint(regulars, storyShift(1, 13, pause, 8), Doodle(s.Bounds, storyCrayons()...))
	viewers := slices.Concat(regulars, s.People(145, ""), s.People(18, "carrier A"), s.People(12, "carrier B"))
	logo := storyOver(Flag(rect(124, 139, 32, 23), purple), Writing(rect(128, 148, 24, 5), Blank))
	storyVisits(s, s.Attack, viewers, storyShift(15, 22, pause, 1.5), 3*time.Minute, Sloppy(storyGlance(logo), 10))
	s.Paint(s.People(25, ""), storyShift(16.5, 22, pause, 3), storyGlance(flag))
	storyPublic(s, 150, 22, pause)
	s.Report(owners[0], 17*time.Minute, 90*time.Second)
}

// storyPupils has one network for everybody. One pupil begins, and three from the same table join in.
func storyPupils(s *Stage) {
	const pause = 5 * time.Second
	skins := []board.Colour{yellow, pink, green, orange, cyan, grey}
	var tables [][]Person
	var drawings []Picture
	for i, skin := range skins {
		tables = append(tables, s.People(4, "school"))
		drawings = append(drawings, storyFace(rect(2+i%3*20, 3+i/3*21, 18, 18), skin, blue))
	}
	const victims, bored = 1, 4
	for i, table := range tables {
		shift := storyShift(0, 16, pause+time.Duration(i)*time.Second, 1)
		if i == bored {
			shift = storyShift(0, 9, pause, 1)
		}
		if i == victims {
			shift = storyShift(0, 10, pause, 0.5)
		}
		s.Paint(table, shift, Sloppy(storyGlance(drawings[i]), 20))
	}
	scribble := Doodle(rect(23, 4, 16, 16), red, brown, green, purple, Black)
	s.Attack(tables[bored][:1], storyShift(10, 16, pause, 0), scribble)
	s.Attack(tables[bored][1:], storyShift(10.7, 16, pause, 1), scribble)
	s.Paint(tables[victims], storyShift(11, 16, 3*pause, 1), Draw(drawings[victims]))
	s.Paint(s.People(1, "school"), storyShift(12, 16, 2*pause, 0), Draw(drawings[victims]))
	s.Paint(s.People(3, "school"), storyShift(3, 16, 2*pause, 8), Doodle(rect(0, 43, 64, 7), skins...))
	s.Report(tables[victims][0], 13*time.Minute, 40*time.Second)
}

// storyAdvert prints in several colours, row by row, on blank tiles. Honest people use the same VPN exits.
func storyAdvert(s *Stage) {
	const pause = 10 * time.Second
	place := rect(70, 30, 38, 15)
	advert := storyOver(
		Flag(place, yellow),
		Writing(rect(72, 32, 35, 5), red),
		Writing(rect(72, 38, 35, 5), blue),
	)
	bots := slices.Concat(s.People(14, "VPN 1"), s.People(11, "VPN 2"), s.People(5, "VPN 3"))
	s.Attack(bots, storyShift(8, 14, pause, 0.3), DrawInOrder(advert, 1))
	artists := slices.Concat(s.People(7, ""), s.People(2, "VPN 1"))
	neighbour := storyFace(rect(110, 28, 22, 22), yellow, green)
	s.Paint(artists, storyShift(0, 14, pause, 5), Sloppy(storyGlance(neighbour), 25))
	s.Paint(s.People(2, "VPN 2"), storyShift(6, 14, pause, 3), Doodle(rect(60, 48, 45, 25), storyCrayons()...))
	s.Paint(s.People(4, ""), storyShift(10.5, 14, pause, 1.5), Scatter(place, Blank))
	storyPublic(s, 70, 14, pause)
	s.Report(artists[0], 11*time.Minute, 2*time.Minute)
}

// storyVoid has a long cooldown, so each raider places only a few tiles. Some of them painted honestly before.
func storyVoid(s *Stage) {
	const pause = 2 * time.Minute
	flag := Flag(rect(100, 100, 18, 12), blue, yellow, red)
	face := storyFace(rect(103, 113, 14, 14), orange, green)
	owners, artists := s.People(35, ""), s.People(30, "")
	s.Paint(owners, storyShift(0, 20, pause, 4), Draw(flag))
	s.Paint(artists, storyShift(0, 20, pause, 4), Draw(face))
	s.Paint(owners[:10], storyShift(22, 50, pause, 8), Draw(flag))
	s.Paint(artists[:8], storyShift(22, 50, pause, 8), Draw(face))
	s.Paint(s.People(6, ""), storyShift(15, 50, pause, 10), Draw(Writing(rect(98, 92, 28, 5), Black)))
	converts := s.People(15, "")
	s.Paint(converts, storyShift(0, 21, pause, 10), Doodle(s.Bounds, storyCrayons()...))
	void := storyCreep(board.Point{X: 118, Y: 112}, Black)
	s.Attack(s.People(12, ""), storyShift(24, 50, pause, 3), void)
	s.Attack(slices.Concat(converts, s.People(28, "")), storyShift(27, 50, pause, 12), void)
	storyPublic(s, 300, 50, pause)
	s.Report(owners[0], 42*time.Minute, 3*time.Minute)
}

// storyBanner changes one word with the banner's own two colours. The owners keep changing it back.
func storyBanner(s *Stage) {
	const pause = 10 * time.Second
	banner := storyOver(Flag(rect(30, 50, 42, 9), blue), Writing(rect(32, 52, 39, 5), yellow))
	owners := slices.Concat(s.People(10, ""), s.People(3, "campus"))
	s.Paint(owners, storyShift(0, 10, pause, 2), storyGlance(banner))
	s.Paint(owners[8:], storyShift(13, 18, 2*pause, 1.5), Draw(banner))
	insult := storyOver(Flag(rect(48, 52, 19, 5), blue), storySprite(48, 52, 1, yellow,
		"#...###.###.###.##.",
		"#...#.#.#...#...#.#",
		"#...#.#.###.##..##.",
		"#...#.#...#.#...#.#",
		"###.###.###.###.#.#",
	))
	underline := Flag(rect(48, 58, 19, 1), yellow)
	friends := slices.Concat(s.People(2, "campus"), s.People(2, "flat"), s.People(2, ""))
	s.Paint(friends[1:4], storyShift(2, 11, pause, 2), Draw(storyDisc(rect(90, 15, 11, 11), red)))
	s.Attack(friends, storyShift(12, 18, pause, 0.6), Draw(slices.Concat(insult, underline)))
	below := Flag(rect(44, 61, 24, 14), blue, green)
	s.Paint(s.People(6, ""), storyShift(7, 18, pause, 3), storyGlance(below))
	storyPublic(s, 45, 18, pause)
	s.Report(owners[0], 14*time.Minute+30*time.Second, 30*time.Second)
}

// storyNewNames dodges the cooldown with private windows, first on the hall's Wi-Fi and then on mobile data.
// Each name places a few tiles. Honest students live in the same hall, and some of them have just joined.
func storyNewNames(s *Stage) {
	const pause = 45 * time.Second
	place := rect(40, 40, 16, 16)
	crest := storyFace(place, yellow, red)
	club := slices.Concat(s.People(14, ""), s.People(8, "hall"))
	s.Paint(club, storyShift(0, 16, pause, 2), Draw(crest))
	s.Paint(club[11:16], storyShift(20, 30, pause, 3), Draw(crest))
	s.Paint(s.People(2, "hall"), storyShift(22, 30, pause, 2), Draw(crest))
	eraser := DrawInOrder(Flag(place, Blank), 5)
	for i, name := range slices.Concat(s.People(20, "hall"), s.People(8, "carrier A")) {
		from := 18 + 0.25*float64(i)
		s.Attack([]Person{name}, storyShift(from, from+3.5, pause, 0), eraser)
	}
	neighbours := slices.Concat(s.People(9, "hall"), s.People(3, "carrier A"))
	flag := Flag(rect(58, 38, 20, 15), green, grey, blue)
	s.Paint(neighbours, storyShift(5, 30, pause, 16), storyGlance(flag))
	storyPublic(s, 60, 30, pause)
	s.Report(club[0], 24*time.Minute, 100*time.Second)
}

// storySymbol draws a thin hate symbol on blank tiles; a plain rune stands in for it.
// Bystanders wipe it, so they cover more tiles than the raiders at first. The group then returns with more names.
func storySymbol(s *Stage) {
	const pause = 8 * time.Second
	symbol := storySprite(62, 70, 2, red,
		"...#...", "..#.#..", ".#...#.", "#..#..#", ".#...#.", "..#.#..", "...#...", "..#.#..", "##...##",
	)
	wiped := slices.Clone(symbol)
	for i := range wiped {
		wiped[i].Colour = Blank
	}
	group := slices.Concat(s.People(11, ""), s.People(2, "carrier A"))
	s.Attack(group[:7], storyShift(6, 8.5, pause, 0.5), Sloppy(Draw(symbol), 25))
	s.Attack(group[2:], storyShift(12, 17, pause, 0.7), Sloppy(Draw(symbol), 25))
	bystanders := slices.Concat(s.People(8, ""), s.People(1, "carrier A"))
	s.Paint(bystanders[:4], storyShift(0, 7.5, pause, 3), Doodle(rect(20, 95, 80, 30), storyCrayons()...))
	s.Paint(bystanders, storyShift(8, 11, pause, 1), Draw(wiped))
	s.Paint(bystanders[3:], storyShift(13, 17, pause, 1), Draw(wiped))
	neighbour := Flag(rect(80, 66, 28, 21), red, grey, blue)
	s.Paint(s.People(7, ""), storyShift(2, 17, pause, 6), Sloppy(storyGlance(neighbour), 25))
	storyPublic(s, 60, 17, pause)
	s.Report(bystanders[0], 13*time.Minute+40*time.Second, 15*time.Second)
}

// storyPublic adds doodlers and passers-by all over the board, for some minutes from the start.
func storyPublic(s *Stage, count int, minutes float64, pause time.Duration) {
	shift := storyShift(0, minutes, pause, minutes)
	doodlers := slices.Concat(s.People(count/2, ""), s.People(count/10, "carrier A"))
	storyVisits(s, s.Paint, doodlers, shift, 15*pause, Doodle(s.Bounds, storyCrayons()...))
	passersBy := s.People(count-len(doodlers), "")
	storyVisits(s, s.Paint, passersBy, shift, 3*pause, Scatter(s.Bounds, storyCrayons()...))
}

// storyVisits lets each person arrive within the shift's Spread, and stay for half to one and a half of a usual stay.
// act is Stage.Paint or Stage.Attack.
func storyVisits(
	s *Stage, act func([]Person, Shift, Brush), people []Person, shift Shift, stay time.Duration, brush Brush,
) {
	for _, person := range people {
		from := shift.From + s.upTo(shift.Spread)
		until := min(shift.Until, from+stay/2+s.upTo(stay))
		act([]Person{person}, Shift{From: from, Until: until, Pause: shift.Pause}, brush)
	}
}

// storyShift returns a shift. from, until and spread are in minutes.
func storyShift(from, until float64, pause time.Duration, spread float64) Shift {
	minutes := func(count float64) time.Duration { return time.Duration(count * float64(time.Minute)) }
	return Shift{From: minutes(from), Until: minutes(until), Pause: pause, Spread: minutes(spread)}
}

// storyGlance is like Draw, but looks at only some tiles in each turn. So people overlook the last wrong ones.
func storyGlance(picture Picture) Brush {
	const tilesPerGlance = 60
	return func(s *Stage, _ Person) (board.Point, board.Colour, bool) {
		for range tilesPerGlance {
			if dot := Pick(s, picture); s.Colour(dot.Tile) != dot.Colour {
				return dot.Tile, dot.Colour, true
			}
		}
		return board.Point{}, 0, false
	}
}

// storyCreep grows a ragged blot from a tile, and fills the holes that others make in it.
func storyCreep(origin board.Point, colour board.Colour) Brush {
	const maxSteps = 200
	return func(s *Stage, _ Person) (board.Point, board.Colour, bool) {
		tile := origin
		for range maxSteps {
			if s.Colour(tile) != colour {
				return tile, colour, true
			}
			offset := Pick(s, []board.Point{{X: 1}, {X: -1}, {Y: 1}, {Y: -1}})
			tile = board.Point{X: tile.X + offset.X, Y: tile.Y + offset.Y}
		}
		return board.Point{}, 0, false
	}
}

// storySprite returns the tiles marked # in some rows, enlarged by a scale, with their corner at left and top.
func storySprite(left, top, scale int, colour board.Colour, rows ...string) Picture {
	area := rect(left, top, len(rows[0])*scale, len(rows)*scale)
	return Shape(area, func(x, y int) (board.Colour, bool) { return colour, rows[y/scale][x/scale] == '#' })
}

// storyDisc returns the disc that fills a square.
func storyDisc(square board.Rect, colour board.Colour) Picture {
	return Shape(square, func(x, y int) (board.Colour, bool) {
		dx, dy := 2*x+1-square.Width, 2*y+1-square.Width
		return colour, dx*dx+dy*dy <= square.Width*square.Width
	})
}

// storyFace returns a round face with black eyes and a smile, on a square background.
func storyFace(square board.Rect, skin, background board.Colour) Picture {
	rows := []string{".#..#.", ".#..#.", "......", "#....#", ".####."}
	scale := max(1, square.Width/10)
	left, top := square.X+(square.Width-len(rows[0])*scale)/2, square.Y+(square.Height-len(rows)*scale)/2
	features := storySprite(left, top, scale, Black, rows...)
	return storyOver(Flag(square, background), storyDisc(square, skin), features)
}

// storyOver returns a picture with layers on top of it. It drops the parts of a layer that lie outside the picture.
func storyOver(base Picture, layers ...Picture) Picture {
	colours := map[board.Point]board.Colour{}
	for _, dot := range slices.Concat(base, slices.Concat(layers...)) {
		colours[dot.Tile] = dot.Colour
	}
	picture := make(Picture, len(base))
	for i, dot := range base {
		picture[i] = Dot{dot.Tile, colours[dot.Tile]}
	}
	return picture
}

// storyCrayons returns the colours that people doodle in.
func storyCrayons() []board.Colour {
	return []board.Colour{Black, pink, red, orange, green, cyan, blue, purple}
}
