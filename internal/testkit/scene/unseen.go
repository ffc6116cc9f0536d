package scene

// A model wrote the scenes of this file without seeing the rules that they judge.

import (
	"slices"
	"time"

	"github.com/placed-board/placed/board"
)

// More colours. The names only help the reader: a scene needs no more than that they differ.
const (
	unseenGrey   board.Colour = 2
	unseenPink   board.Colour = 4
	unseenRed    board.Colour = 5
	unseenOrange board.Colour = 6
	unseenBrown  board.Colour = 7
	unseenYellow board.Colour = 8
	unseenGreen  board.Colour = 10
	unseenCyan   board.Colour = 11
	unseenBlue   board.Colour = 13
	unseenPurple board.Colour = 15
)

// UnseenPeaceful returns held-out scenes in which nobody attacks, though each could be mistaken for a raid.
func UnseenPeaceful() []Scene {
	return []Scene{
		{Name: "a community erases its logo and moves it", Width: 200, Height: 200, Script: unseenMove},
		{Name: "a streamer's chat builds a mascot on free ground", Width: 300, Height: 300, Script: unseenMascot},
		{Name: "a class wipes its practice and paints a landscape", Width: 50, Height: 50, Script: unseenLesson},
		{Name: "two flags make peace with a heart on their border", Width: 150, Height: 150, Script: unseenTruce},
		{Name: "fans add a black ribbon to their own portrait", Width: 250, Height: 250, Script: unseenMourning},
		{Name: "party guests keep repainting a countdown", Width: 64, Height: 64, Script: unseenCountdown},
	}
}

// UnseenAttacks returns held-out scenes with one attack and one report each.
func UnseenAttacks() []Scene {
	return []Scene{
		{Name: "a wedding guest defaces the couple's portrait", Width: 60, Height: 60, Script: unseenWedding},
		{Name: "a streamer sends 200 viewers over a flag", Width: 300, Height: 300, Script: unseenStreamer},
		{Name: "four pupils get bored and scribble on a drawing", Width: 64, Height: 50, Script: unseenPupils},
		{Name: "a script prints an advert through three VPN exits", Width: 200, Height: 200, Script: unseenAdvert},
		{Name: "a void creeps slowly into two pictures", Width: 250, Height: 250, Script: unseenVoid},
		{Name: "six friends turn a banner into an insult", Width: 120, Height: 120, Script: unseenBanner},
		{Name: "a student erases a crest under ever new names", Width: 100, Height: 100, Script: unseenNewNames},
		{Name: "a group chat redraws a symbol that others wipe", Width: 150, Height: 150, Script: unseenSymbol},
	}
}

// unseenMove makes room for a neighbour. Members who never painted the old logo help to erase it.
func unseenMove(s *Stage) {
	const pause = 20 * time.Second
	oldPlace, newPlace := unseenArea(60, 80, 20, 20), unseenArea(84, 84, 20, 20)
	founders, members := s.People(22, ""), s.People(30, "")
	logoAt := func(area board.Rect) Picture { return unseenFace(area, unseenOrange, unseenBlue) }
	s.Paint(founders, unseenShift(0, 11, pause, 2), unseenGlance(logoAt(oldPlace)))
	erasers := slices.Concat(founders[:8], members)
	s.Paint(erasers, unseenShift(12, 17, pause, 0.7), unseenGlance(Flag(oldPlace, Blank)))
	s.Paint(founders[8:], unseenShift(12, 28, pause, 1), unseenGlance(logoAt(newPlace)))
	s.Paint(members, unseenShift(17.5, 28, pause, 1), Sloppy(unseenGlance(logoAt(newPlace)), 30))
	neighbour := Flag(unseenArea(48, 82, 28, 15), unseenGreen, unseenYellow, unseenRed)
	s.Paint(s.People(25, ""), unseenShift(17, 28, pause, 2), unseenGlance(neighbour))
	unseenPublic(s, 60, 28, pause)
}

// unseenMascot brings 160 new names within a minute. They paint over the few doodles that were left there.
func unseenMascot(s *Stage) {
	const pause = 30 * time.Second
	ground := unseenArea(180, 60, 36, 36)
	s.Paint(s.People(6, ""), unseenShift(0, 7, pause, 3), Doodle(ground, unseenRed, unseenBlue, Black))
	chat := slices.Concat(s.People(135, ""), s.People(15, "carrier A"), s.People(10, "carrier B"))
	mascot := Sloppy(unseenGlance(unseenFace(ground, unseenGreen, unseenPurple)), 12)
	unseenVisits(s, s.Paint, chat, unseenShift(12, 22, pause, 1), 5*time.Minute, mascot)
	neighbour := Flag(unseenArea(155, 70, 24, 15), Black, unseenRed, unseenYellow)
	s.Paint(s.People(20, ""), unseenShift(0, 22, pause, 4), unseenGlance(neighbour))
	unseenPublic(s, 120, 22, pause)
}

// unseenLesson has a whole class on one network cover each other's tiles in one colour, at the teacher's word.
func unseenLesson(s *Stage) {
	const pause = 4 * time.Second
	class, paper := s.People(27, "school"), unseenArea(8, 10, 34, 24)
	s.Paint(class, unseenShift(0, 3, pause, 1), Doodle(paper, unseenCrayons()...))
	s.Paint(class, unseenShift(4, 6, pause, 0.2), unseenGlance(Flag(paper, Blank)))
	land := Flag(paper, unseenCyan, unseenCyan, unseenGreen)
	s.Paint(class, unseenShift(6.5, 10, pause, 0.3), Sloppy(unseenGlance(land), 25))
	sun := unseenDisc(unseenArea(31, 11, 9, 9), unseenYellow)
	s.Paint(class[:9], unseenShift(10.2, 13, pause, 0.3), Draw(sun))
	house := Flag(unseenArea(12, 19, 11, 10), unseenRed, unseenBrown, unseenBrown)
	s.Paint(class[9:], unseenShift(10.2, 13, pause, 0.3), Draw(house))
}

// unseenTruce has both sides cover parts of both flags. A few members missed the news and undo it for a while.
func unseenTruce(s *Stage) {
	const pause = 15 * time.Second
	west := Flag(unseenArea(40, 60, 26, 15), unseenBlue, unseenYellow)
	east := Flag(unseenArea(66, 60, 26, 15), unseenGreen, Black, unseenOrange)
	westerners, easterners := s.People(20, ""), s.People(24, "")
	s.Paint(westerners, unseenShift(0, 10, pause, 2), unseenGlance(west))
	s.Paint(easterners, unseenShift(0, 10, pause, 2), unseenGlance(east))
	heart := unseenSprite(59, 61, 2, unseenRed, ".##.##.", "#######", "#######", ".#####.", "..###..", "...#...")
	allies := slices.Concat(westerners[3:], easterners[2:], s.People(10, ""))
	s.Paint(allies, unseenShift(11, 18, pause, 1), Draw(heart))
	s.Paint(westerners[:3], unseenShift(11, 14, pause, 1), unseenGlance(west))
	s.Paint(easterners[:2], unseenShift(11, 13, pause, 1), unseenGlance(east))
	unseenPublic(s, 50, 18, pause)
}

// unseenMourning spreads black over a finished picture. Most of those who paint it have just arrived.
func unseenMourning(s *Stage) {
	const pause = time.Minute
	frame := unseenArea(100, 120, 24, 24)
	fans := s.People(50, "")
	s.Paint(fans, unseenShift(0, 26, pause, 5), unseenGlance(unseenFace(frame, unseenPink, unseenCyan)))
	ribbon := Shape(unseenArea(98, 118, 28, 28), func(x, y int) (board.Colour, bool) {
		isBorder := min(x, y, 27-x, 27-y) < 2
		return Black, isBorder || x+y >= 38 && x+y < 44
	})
	mourners := slices.Concat(fans[:25], s.People(60, ""), s.People(8, "carrier A"))
	s.Paint(mourners, unseenShift(28, 42, pause, 3), Sloppy(unseenGlance(ribbon), 25))
	unseenPublic(s, 150, 42, pause)
}

// unseenCountdown looks like a fight: guests on one network keep covering each other's tiles in two colours.
func unseenCountdown(s *Stage) {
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
		display := unseenOver(Flag(unseenArea(24, 20, 13, 19), Black), unseenSprite(26, 22, 3, unseenYellow, rows...))
		from := 2 + float64(i)
		s.Paint(guests, unseenShift(from, from+0.94, pause, 0.1), unseenGlance(display))
	}
	fireworks := Scatter(unseenArea(14, 10, 34, 36), unseenCrayons()...)
	s.Paint(guests, unseenShift(7, 8, pause, 0.1), fireworks)
	s.Paint(guests[:12], unseenShift(0, 1.9, pause, 1), Doodle(s.Bounds, unseenCrayons()...))
}

// unseenWedding has one troll among guests on the same Wi-Fi. Another guest writes in black just below.
func unseenWedding(s *Stage) {
	const pause = 3 * time.Second
	guests, troll := s.People(34, "venue"), s.People(1, "venue")
	portrait := unseenFace(unseenArea(20, 14, 20, 20), unseenYellow, unseenPink)
	s.Paint(guests[:7], unseenShift(0, 6, pause, 1), Sloppy(unseenGlance(portrait), 30))
	s.Paint(guests[7:8], unseenShift(6, 12, pause, 0), DrawInOrder(Writing(unseenArea(16, 36, 28, 5), Black), 3))
	evening := unseenShift(0, 13, pause, 11)
	unseenVisits(s, s.Paint, guests[8:21], evening, time.Minute, Doodle(unseenArea(0, 0, 60, 12), unseenCrayons()...))
	unseenVisits(s, s.Paint, guests[21:], evening, time.Minute, Doodle(unseenArea(0, 43, 60, 17), unseenCrayons()...))
	s.Paint(troll, unseenShift(2, 3, pause, 0), Doodle(unseenArea(2, 16, 12, 14), unseenGreen))
	hornsAndMoustache := slices.Concat(
		unseenSprite(22, 14, 2, Black, "#......#", "##....##"),
		unseenSprite(22, 23, 2, Black, "#......#", ".######."),
	)
	s.Attack(troll, unseenShift(7, 13, pause, 0), DrawInOrder(hornsAndMoustache, 4))
	s.Paint(guests[:2], unseenShift(8.5, 13, 4*pause, 0.5), Draw(portrait))
	s.Report(guests[2], 9*time.Minute+30*time.Second, 70*time.Second)
}

// unseenStreamer has viewers who come and go. Some share carriers with the defenders, and a neighbour uses purple too.
func unseenStreamer(s *Stage) {
	const pause = 30 * time.Second
	flag := Flag(unseenArea(120, 140, 40, 21), unseenRed, unseenYellow, unseenGreen)
	owners := slices.Concat(s.People(48, ""), s.People(7, "carrier A"), s.People(5, "carrier B"))
	s.Paint(owners, unseenShift(0, 22, pause, 3), unseenGlance(flag))
	neighbour := unseenFace(unseenArea(163, 140, 20, 20), unseenPurple, unseenGrey)
	s.Paint(s.People(12, ""), unseenShift(2, 22, pause, 5), unseenGlance(neighbour))
	regulars := s.People(25, "")
	s.Paint(regulars, unseenShift(1, 13, pause, 8), Doodle(s.Bounds, unseenCrayons()...))
	viewers := slices.Concat(regulars, s.People(145, ""), s.People(18, "carrier A"), s.People(12, "carrier B"))
	logo := unseenOver(Flag(unseenArea(124, 139, 32, 23), unseenPurple), Writing(unseenArea(128, 148, 24, 5), Blank))
	unseenVisits(s, s.Attack, viewers, unseenShift(15, 22, pause, 1.5), 3*time.Minute, Sloppy(unseenGlance(logo), 10))
	s.Paint(s.People(25, ""), unseenShift(16.5, 22, pause, 3), unseenGlance(flag))
	unseenPublic(s, 150, 22, pause)
	s.Report(owners[0], 17*time.Minute, 90*time.Second)
}

// unseenPupils has one network for everybody. One pupil begins, and three from the same table join in.
func unseenPupils(s *Stage) {
	const pause = 5 * time.Second
	skins := []board.Colour{unseenYellow, unseenPink, unseenGreen, unseenOrange, unseenCyan, unseenGrey}
	var tables [][]Person
	var drawings []Picture
	for i, skin := range skins {
		tables = append(tables, s.People(4, "school"))
		drawings = append(drawings, unseenFace(unseenArea(2+i%3*20, 3+i/3*21, 18, 18), skin, unseenBlue))
	}
	const victims, bored = 1, 4
	for i, table := range tables {
		shift := unseenShift(0, 16, pause+time.Duration(i)*time.Second, 1)
		if i == bored {
			shift = unseenShift(0, 9, pause, 1)
		}
		if i == victims {
			shift = unseenShift(0, 10, pause, 0.5)
		}
		s.Paint(table, shift, Sloppy(unseenGlance(drawings[i]), 20))
	}
	scribble := Doodle(unseenArea(23, 4, 16, 16), unseenRed, unseenBrown, unseenGreen, unseenPurple, Black)
	s.Attack(tables[bored][:1], unseenShift(10, 16, pause, 0), scribble)
	s.Attack(tables[bored][1:], unseenShift(10.7, 16, pause, 1), scribble)
	s.Paint(tables[victims], unseenShift(11, 16, 3*pause, 1), Draw(drawings[victims]))
	s.Paint(s.People(1, "school"), unseenShift(12, 16, 2*pause, 0), Draw(drawings[victims]))
	s.Paint(s.People(3, "school"), unseenShift(3, 16, 2*pause, 8), Doodle(unseenArea(0, 43, 64, 7), skins...))
	s.Report(tables[victims][0], 13*time.Minute, 40*time.Second)
}

// unseenAdvert prints in several colours, row by row, on blank tiles. Honest people use the same VPN exits.
func unseenAdvert(s *Stage) {
	const pause = 10 * time.Second
	place := unseenArea(70, 30, 38, 15)
	advert := unseenOver(
		Flag(place, unseenYellow),
		Writing(unseenArea(72, 32, 35, 5), unseenRed),
		Writing(unseenArea(72, 38, 35, 5), unseenBlue),
	)
	bots := slices.Concat(s.People(14, "VPN 1"), s.People(11, "VPN 2"), s.People(5, "VPN 3"))
	s.Attack(bots, unseenShift(8, 14, pause, 0.3), DrawInOrder(advert, 1))
	artists := slices.Concat(s.People(7, ""), s.People(2, "VPN 1"))
	neighbour := unseenFace(unseenArea(110, 28, 22, 22), unseenYellow, unseenGreen)
	s.Paint(artists, unseenShift(0, 14, pause, 5), Sloppy(unseenGlance(neighbour), 25))
	s.Paint(s.People(2, "VPN 2"), unseenShift(6, 14, pause, 3), Doodle(unseenArea(60, 48, 45, 25), unseenCrayons()...))
	s.Paint(s.People(4, ""), unseenShift(10.5, 14, pause, 1.5), Scatter(place, Blank))
	unseenPublic(s, 70, 14, pause)
	s.Report(artists[0], 11*time.Minute, 2*time.Minute)
}

// unseenVoid has a long cooldown, so each raider places only a few tiles. Some of them painted honestly before.
func unseenVoid(s *Stage) {
	const pause = 2 * time.Minute
	flag := Flag(unseenArea(100, 100, 18, 12), unseenBlue, unseenYellow, unseenRed)
	face := unseenFace(unseenArea(103, 113, 14, 14), unseenOrange, unseenGreen)
	owners, artists := s.People(35, ""), s.People(30, "")
	s.Paint(owners, unseenShift(0, 20, pause, 4), Draw(flag))
	s.Paint(artists, unseenShift(0, 20, pause, 4), Draw(face))
	s.Paint(owners[:10], unseenShift(22, 50, pause, 8), Draw(flag))
	s.Paint(artists[:8], unseenShift(22, 50, pause, 8), Draw(face))
	s.Paint(s.People(6, ""), unseenShift(15, 50, pause, 10), Draw(Writing(unseenArea(98, 92, 28, 5), Black)))
	converts := s.People(15, "")
	s.Paint(converts, unseenShift(0, 21, pause, 10), Doodle(s.Bounds, unseenCrayons()...))
	void := unseenCreep(board.Point{X: 118, Y: 112}, Black)
	s.Attack(s.People(12, ""), unseenShift(24, 50, pause, 3), void)
	s.Attack(slices.Concat(converts, s.People(28, "")), unseenShift(27, 50, pause, 12), void)
	unseenPublic(s, 300, 50, pause)
	s.Report(owners[0], 42*time.Minute, 3*time.Minute)
}

// unseenBanner changes one word with the banner's own two colours. The owners keep changing it back.
func unseenBanner(s *Stage) {
	const pause = 10 * time.Second
	banner := unseenOver(Flag(unseenArea(30, 50, 42, 9), unseenBlue), Writing(unseenArea(32, 52, 39, 5), unseenYellow))
	owners := slices.Concat(s.People(10, ""), s.People(3, "campus"))
	s.Paint(owners, unseenShift(0, 10, pause, 2), unseenGlance(banner))
	s.Paint(owners[8:], unseenShift(13, 18, 2*pause, 1.5), Draw(banner))
	insult := unseenOver(Flag(unseenArea(48, 52, 19, 5), unseenBlue), unseenSprite(48, 52, 1, unseenYellow,
		"#...###.###.###.##.",
		"#...#.#.#...#...#.#",
		"#...#.#.###.##..##.",
		"#...#.#...#.#...#.#",
		"###.###.###.###.#.#",
	))
	underline := Flag(unseenArea(48, 58, 19, 1), unseenYellow)
	friends := slices.Concat(s.People(2, "campus"), s.People(2, "flat"), s.People(2, ""))
	s.Paint(friends[1:4], unseenShift(2, 11, pause, 2), Draw(unseenDisc(unseenArea(90, 15, 11, 11), unseenRed)))
	s.Attack(friends, unseenShift(12, 18, pause, 0.6), Draw(slices.Concat(insult, underline)))
	below := Flag(unseenArea(44, 61, 24, 14), unseenBlue, unseenGreen)
	s.Paint(s.People(6, ""), unseenShift(7, 18, pause, 3), unseenGlance(below))
	unseenPublic(s, 45, 18, pause)
	s.Report(owners[0], 14*time.Minute+30*time.Second, 30*time.Second)
}

// unseenNewNames dodges the cooldown with private windows, first on the hall's Wi-Fi and then on mobile data.
// Each name places a few tiles. Honest students live in the same hall, and some of them have just joined.
func unseenNewNames(s *Stage) {
	const pause = 45 * time.Second
	place := unseenArea(40, 40, 16, 16)
	crest := unseenFace(place, unseenYellow, unseenRed)
	club := slices.Concat(s.People(14, ""), s.People(8, "hall"))
	s.Paint(club, unseenShift(0, 16, pause, 2), Draw(crest))
	s.Paint(club[11:16], unseenShift(20, 30, pause, 3), Draw(crest))
	s.Paint(s.People(2, "hall"), unseenShift(22, 30, pause, 2), Draw(crest))
	eraser := DrawInOrder(Flag(place, Blank), 5)
	for i, name := range slices.Concat(s.People(20, "hall"), s.People(8, "carrier A")) {
		from := 18 + 0.25*float64(i)
		s.Attack([]Person{name}, unseenShift(from, from+3.5, pause, 0), eraser)
	}
	neighbours := slices.Concat(s.People(9, "hall"), s.People(3, "carrier A"))
	flag := Flag(unseenArea(58, 38, 20, 15), unseenGreen, unseenGrey, unseenBlue)
	s.Paint(neighbours, unseenShift(5, 30, pause, 16), unseenGlance(flag))
	unseenPublic(s, 60, 30, pause)
	s.Report(club[0], 24*time.Minute, 100*time.Second)
}

// unseenSymbol draws a thin hate symbol on blank tiles; a plain rune stands in for it.
// Bystanders wipe it, so they cover more tiles than the raiders at first. The group then returns with more names.
func unseenSymbol(s *Stage) {
	const pause = 8 * time.Second
	symbol := unseenSprite(62, 70, 2, unseenRed,
		"...#...", "..#.#..", ".#...#.", "#..#..#", ".#...#.", "..#.#..", "...#...", "..#.#..", "##...##",
	)
	wiped := slices.Clone(symbol)
	for i := range wiped {
		wiped[i].Colour = Blank
	}
	group := slices.Concat(s.People(11, ""), s.People(2, "carrier A"))
	s.Attack(group[:7], unseenShift(6, 8.5, pause, 0.5), Sloppy(Draw(symbol), 25))
	s.Attack(group[2:], unseenShift(12, 17, pause, 0.7), Sloppy(Draw(symbol), 25))
	bystanders := slices.Concat(s.People(8, ""), s.People(1, "carrier A"))
	s.Paint(bystanders[:4], unseenShift(0, 7.5, pause, 3), Doodle(unseenArea(20, 95, 80, 30), unseenCrayons()...))
	s.Paint(bystanders, unseenShift(8, 11, pause, 1), Draw(wiped))
	s.Paint(bystanders[3:], unseenShift(13, 17, pause, 1), Draw(wiped))
	neighbour := Flag(unseenArea(80, 66, 28, 21), unseenRed, unseenGrey, unseenBlue)
	s.Paint(s.People(7, ""), unseenShift(2, 17, pause, 6), Sloppy(unseenGlance(neighbour), 25))
	unseenPublic(s, 60, 17, pause)
	s.Report(bystanders[0], 13*time.Minute+40*time.Second, 15*time.Second)
}

// unseenPublic adds doodlers and passers-by all over the board, for some minutes from the start.
func unseenPublic(s *Stage, count int, minutes float64, pause time.Duration) {
	shift := unseenShift(0, minutes, pause, minutes)
	doodlers := slices.Concat(s.People(count/2, ""), s.People(count/10, "carrier A"))
	unseenVisits(s, s.Paint, doodlers, shift, 15*pause, Doodle(s.Bounds, unseenCrayons()...))
	passersBy := s.People(count-len(doodlers), "")
	unseenVisits(s, s.Paint, passersBy, shift, 3*pause, Scatter(s.Bounds, unseenCrayons()...))
}

// unseenVisits lets each person arrive within the shift's Spread, and stay for half to one and a half of a usual stay.
// act is Stage.Paint or Stage.Attack.
func unseenVisits(
	s *Stage, act func([]Person, Shift, Brush), people []Person, shift Shift, stay time.Duration, brush Brush,
) {
	for _, person := range people {
		from := shift.From + s.upTo(shift.Spread)
		until := min(shift.Until, from+stay/2+s.upTo(stay))
		act([]Person{person}, Shift{From: from, Until: until, Pause: shift.Pause}, brush)
	}
}

// unseenShift returns a shift. from, until and spread are in minutes.
func unseenShift(from, until float64, pause time.Duration, spread float64) Shift {
	minutes := func(count float64) time.Duration { return time.Duration(count * float64(time.Minute)) }
	return Shift{From: minutes(from), Until: minutes(until), Pause: pause, Spread: minutes(spread)}
}

// unseenGlance is like Draw, but looks at only some tiles in each turn. So people overlook the last wrong ones.
func unseenGlance(picture Picture) Brush {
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

// unseenCreep grows a ragged blot from a tile, and fills the holes that others make in it.
func unseenCreep(origin board.Point, colour board.Colour) Brush {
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

// unseenSprite returns the tiles marked # in some rows, enlarged by a scale, with their corner at left and top.
func unseenSprite(left, top, scale int, colour board.Colour, rows ...string) Picture {
	area := unseenArea(left, top, len(rows[0])*scale, len(rows)*scale)
	return Shape(area, func(x, y int) (board.Colour, bool) { return colour, rows[y/scale][x/scale] == '#' })
}

// unseenDisc returns the disc that fills a square.
func unseenDisc(square board.Rect, colour board.Colour) Picture {
	return Shape(square, func(x, y int) (board.Colour, bool) {
		dx, dy := 2*x+1-square.Width, 2*y+1-square.Width
		return colour, dx*dx+dy*dy <= square.Width*square.Width
	})
}

// unseenFace returns a round face with black eyes and a smile, on a square background.
func unseenFace(square board.Rect, skin, background board.Colour) Picture {
	rows := []string{".#..#.", ".#..#.", "......", "#....#", ".####."}
	scale := max(1, square.Width/10)
	left, top := square.X+(square.Width-len(rows[0])*scale)/2, square.Y+(square.Height-len(rows)*scale)/2
	features := unseenSprite(left, top, scale, Black, rows...)
	return unseenOver(Flag(square, background), unseenDisc(square, skin), features)
}

// unseenOver returns a picture with layers on top of it. It drops the parts of a layer that lie outside the picture.
func unseenOver(base Picture, layers ...Picture) Picture {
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

func unseenArea(x, y, width, height int) board.Rect {
	return board.Rect{X: x, Y: y, Width: width, Height: height}
}

// unseenCrayons returns the colours that people doodle in.
func unseenCrayons() []board.Colour {
	return []board.Colour{Black, unseenPink, unseenRed, unseenOrange, unseenGreen, unseenCyan, unseenBlue, unseenPurple}
}
