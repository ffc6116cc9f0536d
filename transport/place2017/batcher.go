package place2017

import (
	"slices"
	"time"

	"github.com/placed-board/placed/board"
)

// Bounds of one "batch-place".
const (
	// batchQuiet is the pause after which a batch is sent. It exceeds the feed's longest tick.
	batchQuiet = 300 * time.Millisecond
	// batchDelayMax is the longest wait for such a pause.
	batchDelayMax = 2 * time.Second
	// batchTilesMax is how many tiles a message has at most, about 50 KiB.
	batchTilesMax = 1000
)

// batcher batches operators' changes, which arrive over several ticks.
// Each drawrect rectangle becomes one message, as in 2017.
// A tile that a user places meanwhile is removed from its batch, so a late batch never overwrites a newer colour.
type batcher struct {
	rects   []*clearRect
	tiles   []board.PlacedTile // changes that belong to no rectangle
	index   map[board.Point]int
	firstAt time.Time // when the first of tiles came
	lastAt  time.Time // when the last came
}

// clearRect is a drawrect rectangle in progress.
type clearRect struct {
	rect      board.Rect
	repainted map[board.Point]struct{} // tiles repainted meanwhile
	cleared   map[board.Point]struct{} // tiles cleared but not yet broadcast
	done      bool                     // on the board
	at        time.Time                // when the last of its tiles came, or it was done
}

func (b *batcher) begin(rect board.Rect, now time.Time) {
	b.rects = append(b.rects, &clearRect{
		rect:      rect,
		repainted: map[board.Point]struct{}{},
		cleared:   map[board.Point]struct{}{},
		at:        now,
	})
}

// end marks the oldest unfinished clear of rect as done.
func (b *batcher) end(rect board.Rect, now time.Time) {
	for _, c := range b.rects {
		if c.rect == rect && !c.done {
			c.done, c.at = true, now
			return
		}
	}
}

// drop abandons the oldest unfinished clear of rect. Its tiles are then batched like other changes by operators.
func (b *batcher) drop(rect board.Rect, now time.Time) {
	i := slices.IndexFunc(b.rects, func(c *clearRect) bool { return c.rect == rect && !c.done })
	if i < 0 {
		return
	}
	cleared := b.rects[i].cleared
	b.rects = slices.Delete(b.rects, i, i+1)
	for p := range cleared {
		b.operatorPlaced(board.PlacedTile{At: p}, now)
	}
}

// markRepainted takes a tile out of the rectangles under way.
func (b *batcher) markRepainted(p board.Point) {
	for _, c := range b.rects {
		if c.rect.Contains(p) {
			c.repainted[p] = struct{}{}
			delete(c.cleared, p)
		}
	}
}

// userPlaced removes the tile of a user's placement from all batches.
func (b *batcher) userPlaced(p board.Point) {
	b.markRepainted(p)
	b.forget(p)
}

// forget removes a tile from the pending batch.
func (b *batcher) forget(p board.Point) {
	if i, ok := b.index[p]; ok {
		last := len(b.tiles) - 1
		b.tiles[i] = b.tiles[last]
		b.index[b.tiles[i].At] = i
		delete(b.index, p)
		b.tiles = b.tiles[:last]
	}
}

// operatorPlaced adds a tile that an operator has set to a batch.
func (b *batcher) operatorPlaced(p board.PlacedTile, now time.Time) {
	inside := false
	for _, c := range b.rects {
		if c.rect.Contains(p.At) && p.Colour == 0 {
			inside, c.at = true, now
			delete(c.repainted, p.At)
			c.cleared[p.At] = struct{}{}
		}
	}
	if inside {
		b.forget(p.At)
		return
	}
	b.markRepainted(p.At)
	if len(b.tiles) == 0 {
		b.firstAt, b.index = now, map[board.Point]int{}
	}
	b.lastAt = now
	if i, ok := b.index[p.At]; ok {
		b.tiles[i] = p
		return
	}
	b.index[p.At] = len(b.tiles)
	b.tiles = append(b.tiles, p)
}

// due returns the batches that are due, each for one message.
func (b *batcher) due(now time.Time) [][]board.PlacedTile {
	var out [][]board.PlacedTile
	b.rects = slices.DeleteFunc(b.rects, func(c *clearRect) bool {
		if !c.done || now.Sub(c.at) < batchQuiet {
			return false
		}
		out = append(out, c.tiles())
		return true
	})
	full := len(b.tiles) >= batchTilesMax
	quiet := now.Sub(b.lastAt) >= batchQuiet
	overdue := now.Sub(b.firstAt) >= batchDelayMax
	if len(b.tiles) > 0 && (full || quiet || overdue) {
		out = slices.AppendSeq(out, slices.Chunk(b.tiles, batchTilesMax))
		b.tiles, b.index = nil, nil
	}
	return out
}

// tiles returns the rectangle column by column, as in 2017, without the tiles that were repainted since.
func (c *clearRect) tiles() []board.PlacedTile {
	out := make([]board.PlacedTile, 0, c.rect.Width*c.rect.Height)
	for x := c.rect.X; x < c.rect.X+c.rect.Width; x++ {
		for y := c.rect.Y; y < c.rect.Y+c.rect.Height; y++ {
			p := board.Point{X: x, Y: y}
			if _, ok := c.repainted[p]; !ok {
				out = append(out, board.PlacedTile{At: p})
			}
		}
	}
	return out
}
