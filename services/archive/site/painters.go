package site

import (
	"iter"

	"github.com/placed-board/placed/board"
)

// painterTag stands for a player, in half the memory of a playerHash. 0 stands for nobody.
// Among 1,000 painters of a work, two share a tag with a chance of about 1 in 10,000.
type painterTag uint32

// tilePainters knows who has given each tile its colour. To save memory, it has only the chunks that it watches.
// A chunk is nil until somebody paints there.
type tilePainters map[board.ChunkID]*[board.ChunkSize * board.ChunkSize]painterTag

// watch adds the chunks of an area. Call it before the first placement.
func (t tilePainters) watch(area board.Rect) {
	for chunk := range chunksOf(area) {
		t[chunk] = nil
	}
}

// set records who has painted a tile. player is "" if no player has.
func (t tilePainters) set(at board.Point, player board.UserID) {
	tags, watched := t[at.Chunk()]
	if !watched || tags == nil && player == "" {
		return
	}
	if tags == nil {
		tags = new([board.ChunkSize * board.ChunkSize]painterTag)
		t[at.Chunk()] = tags
	}
	var tag painterTag
	if player != "" {
		tag = painterTag(hashOf(player))
	}
	tags[at.Tile()] = tag
}

// count returns how many players have painted those tiles of an area that match.
func (t tilePainters) count(area board.Rect, matches func(board.Point) bool) int {
	seen := map[painterTag]bool{}
	for i := range area.Width * area.Height {
		at := board.Point{X: area.X + i%area.Width, Y: area.Y + i/area.Width}
		if tags := t[at.Chunk()]; tags != nil && matches(at) {
			seen[tags[at.Tile()]] = true
		}
	}
	delete(seen, 0)
	return len(seen)
}

// chunksOf visits the chunks that overlap a rectangle.
func chunksOf(r board.Rect) iter.Seq[board.ChunkID] {
	return func(visit func(board.ChunkID) bool) {
		for y := r.Y - r.Y%board.ChunkSize; y < r.Y+r.Height; y += board.ChunkSize {
			for x := r.X - r.X%board.ChunkSize; x < r.X+r.Width; x += board.ChunkSize {
				if !visit(board.Point{X: x, Y: y}.Chunk()) {
					return
				}
			}
		}
	}
}
