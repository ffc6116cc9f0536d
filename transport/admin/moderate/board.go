package moderate

import (
	"context"

	"github.com/placed-board/placed/board"
)

// Board reads the current board.
type Board interface {
	// Settings returns the newest settings that the node knows.
	Settings() board.SettingsRecord
	// EachChunk visits the painted chunks that overlap a valid rectangle.
	EachChunk(ctx context.Context, area board.Rect, visit func(board.PastChunk)) error
	// Tile tells who placed a tile and when.
	Tile(ctx context.Context, p board.Point) (board.TileDetails, error)
}
