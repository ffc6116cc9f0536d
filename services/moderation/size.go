package moderation

import (
	"context"
	"time"

	"github.com/placed-board/placed/board"
)

const (
	// blank is the colour of a tile that nobody has painted.
	blank board.Colour = 0
	// A removal is large if it hits more than one in largeOneIn of the active painters, or of the art's tiles.
	largeOneIn = 3
)

// Board reads the live board.
type Board interface {
	// EachChunk visits the painted chunks that overlap a valid rectangle.
	EachChunk(ctx context.Context, area board.Rect, visit func(board.PastChunk)) error
}

// sizeOf compares a planned rollback, which would change some tiles, with the whole board.
func (s *Service) sizeOf(ctx context.Context, rollback board.Job, tiles int) (board.RemovalSize, error) {
	recent, err := s.cfg.Operator.RecentChanges(ctx, time.Now().UnixMilli())
	if err != nil { // moderation must go on, and the art alone shows most large removals
		s.cfg.Log.Warn("cannot count the active painters for a preview", "err", err)
	}
	settings, artTiles := s.cfg.Settings(), 0
	bounds := settings.Bounds()
	err = s.cfg.Board.EachChunk(ctx, bounds, func(c board.PastChunk) {
		for tile, colour := range c.Tiles {
			if colour != blank && bounds.Contains(c.Chunk.Point(tile)) {
				artTiles++
			}
		}
	})
	return measure(rollback, tiles, recent.Changes, artTiles), err
}

// measure does the work of sizeOf. recent has the public placements of the last minutes.
func measure(rollback board.Job, tiles int, recent []board.TileChange, artTiles int) board.RemovalSize {
	named := setOf(rollback.Users.Users())
	isHit := func(c board.TileChange) bool {
		if len(named) > 0 {
			return named[c.User] // wherever they paint, because a ban may follow
		}
		isInPeriod := c.AtMs >= rollback.SinceMs && (rollback.UntilMs == 0 || c.AtMs <= rollback.UntilMs)
		return isInPeriod && rollback.Rect.Contains(c.Tile)
	}
	size := board.RemovalSize{
		Painters:       len(firstOfEach(keep(recent, isHit))),
		ActivePainters: len(firstOfEach(recent)),
		Tiles:          tiles,
		ArtTiles:       max(artTiles, tiles), // a rollback also brings back what was erased
	}
	size.Large = largeOneIn*size.Painters > size.ActivePainters || largeOneIn*size.Tiles > size.ArtTiles
	return size
}
