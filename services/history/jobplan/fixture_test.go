package jobplan

import "github.com/placed-board/placed/board"

var wholeBoard = board.Rect{Width: 1000, Height: 1000}

const hourMs = 3600 * 1000
