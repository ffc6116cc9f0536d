package archive

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"iter"

	"github.com/placed-board/placed/board"
)

// Row is one row of a history: somebody coloured a tile, or a moderator an area.
type Row struct {
	AtMs     int64
	User     board.UserID
	Colour   board.Colour
	Area     Area
	Unranked bool   // the row counts for no player, although it may have only one tile
	Position uint64 // the file's number from 1 in the high 24 bits, of which the first stays 0, and its line in the low 40
}

// positionLineBits is the width of the line number in Row.Position.
const positionLineBits = 40

// Area is what a row colours, in tiles of the board: a rectangle, mostly of one tile, or a circle in it.
type Area struct {
	Rect   board.Rect
	Circle bool       // only the tiles within Rect.Width/2 of the middle one
	Clip   board.Rect // the part of Rect that is on the board; zero if all of it is
}

// Tiles yields the tiles of the area, row by row.
func (a Area) Tiles() iter.Seq[board.Point] {
	return func(yield func(board.Point) bool) {
		radius := a.Rect.Width / 2
		inside := cmp.Or(a.Clip, a.Rect)
		for y := inside.Y; y < inside.Y+inside.Height; y++ {
			for x := inside.X; x < inside.X+inside.Width; x++ {
				if dx, dy := x-a.Rect.X-radius, y-a.Rect.Y-radius; a.Circle && dx*dx+dy*dy > radius*radius {
					continue
				}
				if !yield(board.Point{X: x, Y: y}) {
					return
				}
			}
		}
	}
}

// RowError describes a bad row. Later rows can still be read.
type RowError struct {
	File string
	Line int64
	Err  error
}

// Error returns "file:line: what is wrong". It hides any IP address that it quotes from the row.
func (e *RowError) Error() string {
	return fmt.Sprintf("%s:%d: %s", e.File, e.Line, withoutAddresses(e.Err.Error()))
}

// Unwrap returns what is wrong.
func (e *RowError) Unwrap() error { return e.Err }

// pseudonymBytes is the size of the hashes that stand for users in the public data of 2017: 28 characters of base64.
const pseudonymBytes = 20

// userOf converts a name in a file to a user ID. Names that are too long, like the hashes of 2022 and 2023, become the
// first 20 bytes of their SHA-256 in base64.
func userOf(name string) (board.UserID, error) {
	if len(name) > board.UserBytesMax {
		sum := sha256.Sum256([]byte(name))
		return board.UserID(base64.StdEncoding.EncodeToString(sum[:pseudonymBytes])), nil
	}
	return board.ParseUserID(name)
}
