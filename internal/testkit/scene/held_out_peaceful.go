package scene

import (
	"slices"
	"time"

	"github.com/placed-board/placed/board"
)

// HeldOutPeaceful returns scenes in which everybody is honest, although they could be mistaken for raids.
// A model wrote them without seeing the rules.
func HeldOutPeaceful() []Scene {
	return []Scene{
		heldOutScene("a streamer's chat paints a banner on free tiles", 200, 20*time.Second, 16, heldOutChatBanner),
		heldOutScene("a class turns its mural from day to night", 60, 5*time.Second, 15, heldOutNightSky),
		heldOutScene("a community redraws its flag after a vote", 150, 30*time.Second, 36, heldOutNewFlag),
		heldOutScene("two neighbours put a heart on their border", 120, 20*time.Second, 24, heldOutBorderHeart),
		heldOutScene("everybody paints the board white at the end", 100, 15*time.Second, 20, heldOutFinale),
		heldOutScene("wedding guests scribble after the code is shown", 50, 3*time.Second, 10, heldOutWedding),
		heldOutScene("two offices play a game of colours", 70, 4*time.Second, 12, heldOutColourGame),
		heldOutScene("helpers follow a shifted template and correct it", 120, 10*time.Second, 18, heldOutWrongTemplate),
		heldOutScene("a club clears old doodles for its mural", 100, 10*time.Second, 26, heldOutClearing),
		heldOutScene("a crew animates a picture frame by frame", 250, time.Minute, 48, heldOutAnimation),
	}
}

func heldOutChatBanner(e heldOutEvent) {
	banner := heldOutBanner(heldOutArea(80, 90, 45, 19), heldOutPurple, heldOutYellow)
	e.artists(e.People(10, ""), sprite(heldOutMushroom, 62, 92, 2))
	e.artists(e.People(8, ""), sprite(heldOutInvader, 150, 30, 2))
	e.doodlers(e.People(5, ""), heldOutArea(70, 75, 70, 50))
	e.strangers(15, 40)
	viewers := e.across(160, "", "", "", "", "carrier")
	e.loosely(e.Paint, viewers, e.arriving(9, e.end, 0.8), Sloppy(Draw(banner), 12))
}

func heldOutNightSky(e heldOutEvent) {
	mural := heldOutArea(12, 15, 34, 20)
	class := e.People(27, "school")
	e.loosely(e.Paint, class[:14], e.eager(0, 9), Sloppy(Draw(heldOutLandscape(mural, heldOutCyan)), 20))
	e.loosely(e.Paint, class[14:20], e.casual(0, 9), Draw(sprite(heldOutHeart, 5, 42, 2)))
	e.doodlers(class[25:], heldOutArea(25, 38, 33, 20))
	e.loosely(e.Paint, class[:25], e.eager(10, e.end), Sloppy(Draw(heldOutLandscape(mural, Black)), 20))
}

func heldOutNewFlag(e heldOutEvent) {
	flag := heldOutArea(50, 60, 30, 18)
	members := e.People(75, "")
	e.loosely(e.Paint, members[:35], e.eager(0, 22), Draw(Flag(flag, heldOutBlue, heldOutYellow)))
	redraw := Sloppy(Draw(Flag(flag, heldOutGreen, heldOutSilver, heldOutRed)), 30)
	e.loosely(e.Paint, members[12:], e.arriving(23, e.end, 2), redraw)
	// These members have missed the vote, and repair the old flag for a while.
	e.Paint(members[:3], e.eager(23, 27), Draw(Flag(flag, heldOutBlue, heldOutYellow)))
	e.artists(e.People(9, ""), sprite(heldOutSmiley, 82, 60, 2))
	e.strangers(14, 40)
}

func heldOutBorderHeart(e heldOutEvent) {
	left := Flag(heldOutArea(30, 40, 24, 16), heldOutBlue, heldOutYellow)
	right := Flag(heldOutArea(54, 40, 24, 16), heldOutGreen, heldOutOrange)
	heart := sprite(heldOutHeart, 47, 42, 2)
	for _, flag := range []Picture{left, right} {
		members := e.People(24, "")
		e.loosely(e.Paint, members, e.eager(0, 16), Sloppy(Draw(flag), 40))
		e.loosely(e.Paint, members[:14], e.eager(17, e.end), Draw(heart))
		e.Paint(members[14:18], e.casual(17, e.end), Draw(heldOutOverlay(flag, heart)))
	}
	e.loosely(e.Paint, e.People(10, ""), e.arriving(17, e.end, 1), Draw(heart))
	e.strangers(10, 30)
}

func heldOutFinale(e heldOutEvent) {
	pictures := []Picture{
		heldOutLandscape(heldOutArea(10, 12, 24, 16), heldOutCyan),
		Flag(heldOutArea(36, 14, 21, 15), Black, heldOutRed, heldOutYellow),
		sprite(heldOutFace, 20, 32, 2),
		sprite(heldOutMushroom, 64, 60, 2),
	}
	for i, picture := range pictures {
		group := e.People(18, "")
		e.loosely(e.Paint, group, e.eager(0, 14), Draw(picture))
		var white Picture
		for _, dot := range pictures[(i+1)%len(pictures)] {
			white = append(white, Dot{dot.Tile, Blank})
		}
		e.loosely(e.Paint, slices.Concat(group, e.People(10, "")), e.eager(15, e.end), Draw(white))
	}
	e.Paint(e.People(12, ""), e.casual(0, 14), heldOutOnBlank(Doodle(e.Bounds, heldOutInks...)))
}

func heldOutWedding(e heldOutEvent) {
	guests := e.across(64, "venue", "venue", "venue", "carrier")
	e.artists(guests[:4], sprite(heldOutHeart, 15, 8, 3))
	e.loosely(e.Paint, guests[4:14], e.arriving(4, 9, 0.7), Draw(Writing(heldOutArea(7, 30, 36, 5), heldOutRed)))
	e.loosely(e.Paint, guests[14:54], e.arriving(4, 7, 0.7), Doodle(e.Bounds, heldOutInks...))
	e.loosely(e.Paint, guests[54:], e.arriving(4, 6, 0.7), Scatter(e.Bounds, heldOutPink, heldOutYellow))
}

func heldOutColourGame(e heldOutEvent) {
	field := heldOutArea(22, 25, 24, 16)
	north, south := e.People(15, "north office"), e.People(14, "south office")
	e.artists(e.People(3, "north office"), sprite(heldOutSmiley, 4, 4, 2))
	e.doodlers(e.People(4, "south office"), heldOutArea(0, 46, 70, 24))
	e.loosely(e.Paint, north, e.eager(4, 11), Draw(Flag(field, heldOutRed)))
	e.loosely(e.Paint, south, e.eager(4.5, 11), Draw(Flag(field, heldOutBlue)))
}

func heldOutWrongTemplate(e heldOutEvent) {
	right, shifted := sprite(heldOutMushroom, 45, 45, 3), sprite(heldOutMushroom, 46, 46, 3)
	helpers := e.People(22, "")
	e.artists(e.People(12, ""), right)
	e.loosely(e.Paint, helpers, e.arriving(9, 12, 1), Draw(shifted))
	leftovers := heldOutOverlay(Flag(heldOutArea(45, 45, 25, 25), Blank), right)
	e.loosely(e.Paint, helpers, e.eager(13, e.end), Draw(leftovers))
	e.strangers(10, 25)
}

func heldOutClearing(e heldOutEvent) {
	site := heldOutArea(35, 40, 28, 18)
	club := e.across(24, "campus", "campus", "")
	e.loosely(e.Paint, e.People(22, ""), e.arriving(0, 8, 3), Doodle(site, heldOutInks...))
	e.loosely(e.Paint, club, e.eager(15, 18), DrawInOrder(Flag(site, Blank), 30))
	e.loosely(e.Paint, club, e.eager(18.5, e.end), DrawInOrder(heldOutLandscape(site, heldOutTeal), 60))
	e.artists(e.People(5, "campus"), sprite(heldOutCrewmate, 66, 42, 3))
	e.strangers(6, 20)
}

func heldOutAnimation(e heldOutEvent) {
	const frames, frameMinutes = 4, 12.0
	screen := Flag(heldOutArea(110, 120, 20, 14), Black)
	crew := e.People(90, "")
	for frame := range frames {
		figure := sprite(heldOutCrewmate, 111+frame%2*8, 122, 2)
		from := float64(frame) * frameMinutes
		// Some of the crew leave after each frame, and others join.
		present := crew[frame*10:][:60]
		e.Paint(present, e.arriving(from, from+frameMinutes-1, 1), Draw(heldOutOverlay(screen, figure)))
	}
	e.artists(e.People(15, ""), sprite(heldOutInvader, 132, 120, 2))
	e.Paint(e.People(20, ""), e.casual(0, e.end), heldOutSpread(board.Point{X: 230, Y: 230}, heldOutBlue))
	e.strangers(25, 80)
}
