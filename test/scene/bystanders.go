package scene

// In the scenes of this file, innocent people paint in the same place, at the same time or in the same colour as
// the vandals. They may share a party with them, so only each person's own picture tells them apart.

import "github.com/placed-board/placed/board"

// WithBystanders returns attacks in a class, whose pupils share one network.
func WithBystanders() []Scene {
	const side = 50
	return []Scene{
		quick.scene("three pupils black out a black word", side, blackedOutWord),
		quick.scene("twenty write a word, while three add whiskers to the cat", side, wordBesideWhiskers),
		quick.scene("four draw separately on the class's sky", side, drawingsOnSky),
		quick.scene("a pupil cuts CLASS to its last three letters", side, shortenedWord),
	}
}

func blackedOutWord(e event) {
	class := e.People(12, "school")
	e.during(0, 3, e.Paint, class[4:], Draw(sprite(houseSprite, 16, 26, 2)))
	e.during(1, 6, e.Attack, class[:1], DrawInOrder(words("IDIOT", 14, 15, 1, Black), 2))
	e.during(6, 8, e.Paint, class[1:4], Draw(Flag(rect(14, 15, 19, 5), Black)))
	e.reportAttack(class[4], 8)
}

func wordBesideWhiskers(e event) {
	class := e.People(28, "school")
	e.during(0, 4, e.Paint, class[23:], Draw(sprite(catSprite, 18, 22, 2).recoloured(Black, orange)))
	whiskers := sprite("33333............33333 ...................... 33333............33333 "+
		"...................... 33333............33333", 14, 27, 1)
	e.during(5, 7, e.Paint, class[20:23], Draw(whiskers))
	e.during(5, 7, e.Attack, class[:20], Draw(words("IDIOT", 6, 14, 2, Black)))
	e.reportAttack(class[23], 7)
}

func drawingsOnSky(e event) {
	class := e.People(28, "school")
	e.during(0, 5, e.Paint, class, Draw(Flag(rect(2, 10, 46, 18), cyan)))
	e.during(6, 10, e.Attack, class[:1], DrawInOrder(words("ASS", 5, 13, 1, Black), 2))
	for i, heart := range []Picture{
		sprite(heartSprite, 38, 12, 1).in(red), sprite(heartSprite, 24, 20, 1).in(yellow),
		sprite(heartSprite, 8, 21, 1).in(green),
	} {
		e.during(6, 10, e.Paint, class[1+i:2+i], DrawInOrder(heart, 2))
	}
	e.reportAttack(class[4], 10)
}

// shortenedWord has a report on a tile of the artist, because the vandal's tiles are white.
func shortenedWord(e event) {
	class := e.People(8, "school")
	e.during(0, 3, e.Paint, class[2:], Draw(sprite(heartSprite, 14, 30, 2)))
	e.during(0, 6, e.Paint, class[:1], DrawInOrder(words("CLASS", 9, 20, 1, blue), 2))
	e.during(7, 9, e.Attack, class[1:2], DrawInOrder(words("CL", 9, 20, 1, Blank), 2))
	e.ReportTileOf(class[:1], class[2], e.start(9), hostDelay)
}

// recoloured returns the picture with one colour replaced by another.
func (p Picture) recoloured(from, to board.Colour) Picture {
	return append(p.without(p.only(from)), p.only(from).in(to)...)
}
