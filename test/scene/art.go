package scene

// This file has pictures that a stranger recognises. A skull and insults stand in for worse things.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
)

// More colours of the default palette.
const (
	silver  board.Colour = 1
	pink    board.Colour = 4
	red     board.Colour = 5
	orange  board.Colour = 6
	brown   board.Colour = 7
	yellow  board.Colour = 8
	lime    board.Colour = 9
	green   board.Colour = 10
	cyan    board.Colour = 11
	blue    board.Colour = 13
	magenta board.Colour = 14
	purple  board.Colour = 15
)

// anyColour has all colours but Blank.
var anyColour = []board.Colour{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15}

// crayons has the colours that people doodle in.
var crayons = []board.Colour{Black, pink, red, orange, green, cyan, blue, purple}

// Sprites, row by row. A hexadecimal digit is a colour, and a dot is not part of the picture.
const (
	heartSprite  = ".55.55. 5455555 5555555 .55555. ..555.. ...5..."
	houseSprite  = "....5.... ...555... ..55555.. .5555555. 555555555 .8888888. .8bb8778. .8bb8778. .8888778."
	treeSprite   = "..aaa.. .aa5aa. aaaaa5a a5aaaaa .aaaaa. ...7... ...7... ..777.."
	flowerSprite = "..eee.. .ee8ee. .e888e. .ee8ee. ..eee.. a..a..a .aaaaa. ...a..."
	catSprite    = "3.....3 33...33 3333333 3833383 3334333 .33333."
	boatSprite   = "....7.... ....75... ...8755.. ..887555. ....7.... 777777777 .7777777. ccccccccc"
	skullSprite  = "..3333333.. .311111113. 31111111113 31331113313 31331113313 31111311113 " +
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

func rect(x, y, width, height int) board.Rect {
	return board.Rect{X: x, Y: y, Width: width, Height: height}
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
		picture = append(picture, stencil(left, top, scale, ink, rows...)...)
		left += (len(rows[0]) + 1) * scale
	}
	return picture
}

// stencil returns the tiles marked # in some rows, enlarged by a scale, with their corner at left and top.
func stencil(left, top, scale int, colour board.Colour, rows ...string) Picture {
	area := rect(left, top, len(rows[0])*scale, len(rows)*scale)
	return Shape(area, func(x, y int) (board.Colour, bool) { return colour, rows[y/scale][x/scale] == '#' })
}

// face returns an oval with a black outline and spots. Most of its tiles are near one of another colour.
func face(area board.Rect, skin board.Colour) Picture {
	return Shape(area, func(x, y int) (board.Colour, bool) {
		across := float64(2*x+1-area.Width) / float64(area.Width)
		down := float64(2*y+1-area.Height) / float64(area.Height)
		distance := across*across + down*down
		switch {
		case distance > 0.75:
			return Black, distance <= 1
		case x%5 == 2 && y%4 == 1:
			return lime, true
		}
		return skin, true
	})
}

// village returns a large picture: two houses in a landscape.
func village() Picture {
	land := Flag(rect(16, 24, 48, 30), cyan, cyan, green)
	return overlay(land, sprite(houseSprite, 20, 30, 2), sprite(houseSprite, 42, 32, 2))
}

// overlay returns a picture with layers on top of it. It drops the parts of a layer that lie outside the picture.
func overlay(base Picture, layers ...Picture) Picture {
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
