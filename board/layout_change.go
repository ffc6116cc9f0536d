package board

import (
	"cmp"
	"fmt"
	"slices"
)

// RegionAction says what a RegionChange does.
type RegionAction string

// The actions.
const (
	RegionSplit RegionAction = "split" // halves each side that is longer than one block
	RegionMerge RegionAction = "merge" // joins regions that form a rectangle
	RegionMove  RegionAction = "move"  // chooses the regions' node
)

// RegionChange changes all regions that overlap an area.
type RegionChange struct {
	Action RegionAction `json:"action"`
	Area   Rect         `json:"area"`
	Node   string       `json:"node,omitempty"` // for RegionMove; empty lets the hash choose again
}

// Apply returns a copy of s with the changed layout. The error says why the change is impossible.
// Apply checks neither the node nor ListedRegionsMax.
func (c RegionChange) Apply(s Settings) (Settings, error) {
	if !c.Area.Valid() || !c.Area.Overlaps(s.Bounds()) {
		return s, fmt.Errorf("the area %s is not on the board, which has %dx%d tiles",
			FormatRect(c.Area), s.Width, s.Height)
	}
	old := s.cutToBoard(s.RegionsIn(c.Area))
	changed, err := c.applyTo(&s, old)
	if err != nil {
		return s, err
	}
	listed := slices.DeleteFunc(s.cutToBoard(s.Regions), func(r Region) bool { return slices.Contains(old, r) })
	listed = slices.DeleteFunc(append(listed, changed...), s.isAsInGrid)
	slices.SortFunc(listed, func(a, b Region) int { return cmp.Or(cmp.Compare(a.Y, b.Y), cmp.Compare(a.X, b.X)) })
	s.Regions = nil
	if len(listed) > 0 {
		s.Regions = listed
	}
	return s, nil
}

// applyTo returns the regions that replace the old ones.
func (c RegionChange) applyTo(s *Settings, old []Region) ([]Region, error) {
	switch c.Action {
	case RegionSplit:
		return splitRegions(old)
	case RegionMerge:
		return mergeRegions(s, old)
	case RegionMove:
		moved := slices.Clone(old)
		for i := range moved {
			moved[i].Node = c.Node
		}
		return moved, nil
	}
	return nil, fmt.Errorf("the action is split, merge or move, and not %.20q", c.Action)
}

// splitRegions divides each region into halves or quarters. The parts of a moved region stay on its node.
func splitRegions(old []Region) ([]Region, error) {
	var parts []Region
	for _, r := range old {
		for _, rows := range halves(r.Y, r.Height) {
			for _, cols := range halves(r.X, r.Width) {
				part := Rect{X: cols.start, Y: rows.start, Width: cols.length, Height: rows.length}
				parts = append(parts, Region{Rect: part, Node: r.Node})
			}
		}
	}
	if len(parts) == len(old) {
		return nil, fmt.Errorf("the region %s is a single block, which is the smallest region: "+
			"a block stores its placements in one sequence, so only one node can run it. Move it instead",
			FormatRect(old[0].Rect))
	}
	return parts, nil
}

// span is one side of a region, in tiles.
type span struct{ start, length int }

// halves divides a side between two blocks. A side of one block stays whole.
func halves(start, length int) []span {
	first := length / BlockSize / 2 * BlockSize
	if first == 0 {
		return []span{{start, length}}
	}
	return []span{{start, first}, {start + first, length - first}}
}

// mergeRegions returns the one region that replaces the old ones. It keeps their node if all were moved to the same.
func mergeRegions(s *Settings, old []Region) ([]Region, error) {
	if len(old) == 1 {
		return nil, fmt.Errorf("the area lies within the one region %s: choose an area that overlaps its neighbours",
			FormatRect(old[0].Rect))
	}
	merged := old[0]
	for _, r := range old {
		merged.Rect = merged.Union(r.Rect)
		if r.Node != merged.Node {
			merged.Node = ""
		}
	}
	if len(s.RegionsIn(merged.Rect)) > len(old) {
		return nil, fmt.Errorf("those regions do not form a rectangle: split one first, or merge the area %s",
			FormatRect(s.enclose(merged.Rect)))
	}
	return []Region{merged}, nil
}

// enclose returns the smallest rectangle that contains an area and cuts through no region.
func (s *Settings) enclose(area Rect) Rect {
	for {
		grown := area
		for _, r := range s.cutToBoard(s.RegionsIn(area)) {
			grown = grown.Union(r.Rect)
		}
		if grown == area {
			return area
		}
		area = grown
	}
}

// cutToBoard returns a copy of the regions, without their blocks outside the board.
func (s *Settings) cutToBoard(regions []Region) []Region {
	blocks := s.Bounds().wholeBlocks()
	var cut []Region
	for _, r := range regions {
		if r.Overlaps(blocks) {
			cut = append(cut, Region{Rect: r.Intersect(blocks), Node: r.Node})
		}
	}
	return cut
}

// isAsInGrid reports whether a region, which is cut to the board, would be the same without being listed.
func (s *Settings) isAsInGrid(r Region) bool {
	square := s.gridSquare(Point{r.X, r.Y})
	return r == Region{Rect: square.Intersect(s.Bounds().wholeBlocks())}
}
