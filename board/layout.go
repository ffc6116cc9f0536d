package board

import (
	"fmt"
	"iter"
	"slices"
)

// The layout says which blocks one region actor runs. Settings.RegionSize divides the board into a grid of squares, and
// Settings.Regions lists the exceptions that operators have made. RegionChange makes such exceptions.

// Limits of Settings.Regions. They keep a version of the settings small enough for one commit. More is refused.
const (
	ListedRegionsMax    = 128
	NodeAddressBytesMax = 260
)

// Region is a rectangle of whole blocks that one actor runs. It may reach beyond the board's right and lower edge.
type Region struct {
	Rect
	// Node is the address of the node to which an operator has moved the region. If it is empty, or that node does not
	// serve, a hash of Key chooses the owner.
	Node string `json:"node,omitempty"`
}

// Key returns the name by which all nodes hash the region.
// For a square of a grid, it is the size, the column and the row, such as "100/3/7".
func (r Region) Key() string {
	if size := r.Width; r.Height == size && r.X%size == 0 && r.Y%size == 0 {
		return fmt.Sprintf("%d/%d/%d", size, r.X/size, r.Y/size)
	}
	return FormatRect(r.Rect)
}

// RegionOf returns the region that runs a block.
//
// Listed regions may cover only a part of a square, as after the board has grown. Each other block of that square is
// then a region of its own.
func (s *Settings) RegionOf(b BlockID) Region {
	tile := b.Origin()
	square := s.gridSquare(tile)
	unlisted := square
	for _, r := range s.Regions {
		if r.Contains(tile) {
			return r
		}
		if r.Overlaps(square) {
			unlisted = b.Rect()
		}
	}
	return Region{Rect: unlisted}
}

// HasRegion reports whether a region is part of the layout, with the same node.
func (s *Settings) HasRegion(r Region) bool { return s.RegionOf(r.firstBlock()) == r }

// SameLayout reports whether two versions of the settings have the same region size and list the same regions.
func (s *Settings) SameLayout(other *Settings) bool {
	return s.RegionSize == other.RegionSize && slices.Equal(s.Regions, other.Regions)
}

// RegionsIn returns the regions that overlap an area of the board, row by row in the order of their first tiles there.
func (s *Settings) RegionsIn(area Rect) []Region {
	if !area.Overlaps(s.Bounds()) {
		return nil
	}
	area = area.Intersect(s.Bounds())
	var regions []Region
	for b := range area.Blocks() {
		if r := s.RegionOf(b); r.Intersect(area).firstBlock() == b {
			regions = append(regions, r)
		}
	}
	return regions
}

// gridSquare returns the square of the grid that contains a tile.
func (s *Settings) gridSquare(p Point) Rect {
	size := s.RegionSize
	return Rect{X: p.X / size * size, Y: p.Y / size * size, Width: size, Height: size}
}

// validateLayout checks the region size, and that the listed regions consist of whole blocks and do not overlap.
func (s *Settings) validateLayout(errs *errorList) {
	if s.RegionSize < BlockSize || s.RegionSize > SideMax || s.RegionSize%BlockSize != 0 {
		errs.addf("region size %d is not possible: use a multiple of %d, up to %d", s.RegionSize, BlockSize, SideMax)
	}
	if len(s.Regions) > ListedRegionsMax {
		errs.addf("%d regions would be split, merged or moved, and at most %d can be. "+
			"Merge some, or start afresh by setting the region size", len(s.Regions), ListedRegionsMax)
		return
	}
	for i, r := range s.Regions {
		overlaps := func(other Region) bool { return other.Overlaps(r.Rect) }
		switch {
		case !r.Valid() || r.wholeBlocks() != r.Rect:
			errs.addf("the region %s does not consist of whole blocks", FormatRect(r.Rect))
		case slices.ContainsFunc(s.Regions[:i], overlaps):
			errs.addf("the region %s overlaps another", FormatRect(r.Rect))
		case len(r.Node) > NodeAddressBytesMax:
			errs.addf("the address of the node of the region %s is too long", FormatRect(r.Rect))
		}
	}
}

// Blocks yields the blocks that overlap the rectangle, row by row. It ends at the edges of the largest board.
func (r Rect) Blocks() iter.Seq[BlockID] {
	return func(yield func(BlockID) bool) {
		whole := r.wholeBlocks().Intersect(Everywhere())
		for y := whole.Y; y < whole.Y+whole.Height; y += BlockSize {
			for x := whole.X; x < whole.X+whole.Width; x += BlockSize {
				if !yield(Point{x, y}.Block()) {
					return
				}
			}
		}
	}
}

// wholeBlocks returns the smallest rectangle of whole blocks that contains r.
func (r Rect) wholeBlocks() Rect {
	last := Point{r.X + r.Width - 1, r.Y + r.Height - 1}
	return r.firstBlock().Rect().Union(last.Block().Rect())
}

func (r Rect) firstBlock() BlockID { return Point{r.X, r.Y}.Block() }
