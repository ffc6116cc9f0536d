package archive

import (
	"github.com/placed-board/placed/board"
)

// Shape is the CSV schema of a history file, detected from its columns.
type Shape string

// The shapes of the public r/place histories.
const (
	// Shape2017 is ts (Unix milliseconds), user, x_coordinate, y_coordinate, color (an index).
	Shape2017 Shape = "2017"
	// Shape2022 is timestamp ("2022-04-03 17:38:22.252 UTC"), user_id, pixel_color ("#FF3881"), coordinate ("x,y", or
	// "x1,y1,x2,y2" for a rectangle with both corners in it).
	Shape2022 Shape = "2022"
	// Shape2023 is timestamp, user, coordinate (also negative, and "{X: 424, Y: 336, R: 3}" or "x,y,r" for a circle),
	// pixel_color.
	Shape2023 Shape = "2023"
	// ShapePxls is the pixels.log of Pxls: time, user, x, y, colour (an index) and action, between tabs and without a header.
	ShapePxls Shape = "Pxls"
)

// Header2017 is the first line of a file of Shape2017, as export writes it.
const Header2017 = "ts,user,x_coordinate,y_coordinate,color"

// Layout maps the coordinates and colours of a history to a board.
type Layout struct {
	Origin  board.Point // the coordinate in the files that becomes tile (0,0)
	Width   int         // of the board in tiles
	Height  int
	Palette []board.PaletteEntry // colours are looked up by index or by RGB value; the first match wins
}

// Layout returns the layout of the public files of the shape: 1000x1000 tiles in 16 colours; 2000x2000 in 32; 3000x2000
// around (0,0) in 32.
func (s Shape) Layout() Layout {
	switch s {
	case Shape2022:
		return Layout{Width: 2000, Height: 2000, Palette: Palette2022()}
	case Shape2023:
		return Layout{Origin: board.Point{X: -1500, Y: -1000}, Width: 3000, Height: 2000, Palette: Palette2022()}
	case Shape2017, ShapePxls: // a log of Pxls names neither its size nor its palette
	}
	return Layout{Width: 1000, Height: 1000, Palette: board.DefaultPalette()}
}

// Palette2022 returns the 32 colours of 2022 and 2023. White comes first, because empty tiles have colour 0.
func Palette2022() []board.PaletteEntry {
	return []board.PaletteEntry{
		{Name: "white", RGB: 0xffffff},
		{Name: "burgundy", RGB: 0x6d001a},
		{Name: "dark red", RGB: 0xbe0039},
		{Name: "red", RGB: 0xff4500},
		{Name: "orange", RGB: 0xffa800},
		{Name: "yellow", RGB: 0xffd635},
		{Name: "pale yellow", RGB: 0xfff8b8},
		{Name: "dark green", RGB: 0x00a368},
		{Name: "green", RGB: 0x00cc78},
		{Name: "light green", RGB: 0x7eed56},
		{Name: "dark teal", RGB: 0x00756f},
		{Name: "teal", RGB: 0x009eaa},
		{Name: "light teal", RGB: 0x00ccc0},
		{Name: "dark blue", RGB: 0x2450a4},
		{Name: "blue", RGB: 0x3690ea},
		{Name: "light blue", RGB: 0x51e9f4},
		{Name: "indigo", RGB: 0x493ac1},
		{Name: "periwinkle", RGB: 0x6a5cff},
		{Name: "lavender", RGB: 0x94b3ff},
		{Name: "dark purple", RGB: 0x811e9f},
		{Name: "purple", RGB: 0xb44ac0},
		{Name: "pale purple", RGB: 0xe4abff},
		{Name: "magenta", RGB: 0xde107f},
		{Name: "pink", RGB: 0xff3881},
		{Name: "light pink", RGB: 0xff99aa},
		{Name: "dark brown", RGB: 0x6d482f},
		{Name: "brown", RGB: 0x9c6926},
		{Name: "beige", RGB: 0xffb470},
		{Name: "black", RGB: 0x000000},
		{Name: "dark grey", RGB: 0x515252},
		{Name: "grey", RGB: 0x898d90},
		{Name: "light grey", RGB: 0xd4d7d9},
	}
}
