// Package moderate has the routes by which the staff moderates a board.
package moderate

import (
	"context"

	"github.com/placed-board/placed/board"
)

// Board reads the current board.
type Board interface {
	Settings() board.SettingsRecord
	EachChunk(ctx context.Context, area board.Rect, visit func(board.PastChunk)) error
	Tile(ctx context.Context, p board.Point) (board.TileDetails, error)
}
