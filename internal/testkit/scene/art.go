package scene

// This file has pictures that a stranger recognises. A skull and insults stand in for worse things.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
)

// Sprites, row by row. A hexadecimal digit is a colour, and a dot is not part of the picture.
const (
	heartSprite = ".55.55. 5455555 5555555 .55555. ..555.. ...5..."
	houseSprite = "....5.... ...555... ..55555.. .5555555. 555555555 .8888888. .8bb8778. .8bb8778. .8888778."
	skullSprite = "..3333333.. .311111113. 31111111113 31331113313 31331113313 31111311113 " +
		".311333113. ..3111113.. ..3131313.. ..3333333.."
	blackSkullSprite = "..3333333.. .333333333. 33333333333 33..333..33 33..333..33 33333.33333 " +
		".333...333. ..3333333.. ..3.3.3.3.. ..3.3.3.3.."
)

// font has the letters that scenes need. Each is five rows high.
var font = map[rune]string{
	' ': ". . . . .",
	'A': ".#. #.# ### #.# #.#",
	'B': "##. #.# ##. #.# ##.",
	'C': "### #.. #.. #.. ###",
	'D': "##. #.# #.# #.# ##.",
	'E': "### #.. ##. #.. ###",
	'G': ".### #... #.## #..# .##.",
	'H': "#.# #.# ### #.# #.#",
	'I': "### .#. .#. .#. ###",
	'K': "#.# #.# ##. #.# #.#",
	'L': "#.. #.. #.. #.. ###",
	'M': "#...# ##.## #.#.# #...# #...#",
	'N': "#..# ##.# #.## #..# #..#",
	'O': "### #.# #.# #.# ###",
	'P': "### #.# ### #.. #..",
	'R': "##. #.# ##. #.# #.#",
	'S': ".## #.. .#. ..# ##.",
	'T': "### .#. .#. .#. .#.",
	'U': "#.# #.# #.# #.# ###",
	'V': "#.# #.# #.# #.# .#.",
	'Y': "#.# #.# .#. .#. .#.",
}

// sprite returns a sprite with its corner at a tile. Each of its digits becomes scale x scale tiles.
func sprite(digits string, left, top, scale int) Picture {
	rows := strings.Fields(digits)
	area := rect(left, top, len(rows[0])*scale, len(rows)*scale)
	return Shape(area, func(x, y int) (board.Colour, bool) {
		digit := strings.IndexByte("0123456789abcdef", rows[y/scale][x/scale])
		return board.Colour(max(digit, 0)), digit >= 0
	})
}

// words returns a line of legible text, letter by letter, with its corner at a tile.
func words(text string, left, top, scale int, ink board.Colour) Picture {
	var picture Picture
	for _, letter := range text {
		rows := strings.Fields(font[letter])
		if len(rows) == 0 {
			panic(fmt.Sprintf("the font lacks %q", letter))
		}
		picture = append(picture, storySprite(left, top, scale, ink, rows...)...)
		left += (len(rows[0]) + 1) * scale
	}
	return picture
}

// tricolour returns vertical stripes of equal width.
func tricolour(area board.Rect, left, middle, right board.Colour) Picture {
	colours := []board.Colour{left, middle, right}
	return Shape(area, func(x, _ int) (board.Colour, bool) { return colours[x*len(colours)/area.Width], true })
}

// only returns the part of the picture that has a colour.
func (p Picture) only(colour board.Colour) Picture {
	return slices.DeleteFunc(slices.Clone(p), func(dot Dot) bool { return dot.Colour != colour })
}

// without returns the part of the picture that lies outside another one.
func (p Picture) without(other Picture) Picture {
	return slices.DeleteFunc(slices.Clone(p), func(dot Dot) bool {
		return slices.ContainsFunc(other, func(taken Dot) bool { return taken.Tile == dot.Tile })
	})
}

// in returns the picture's shape in one colour.
func (p Picture) in(colour board.Colour) Picture {
	plain := slices.Clone(p)
	for i := range plain {
		plain[i].Colour = colour
	}
	return plain
}
