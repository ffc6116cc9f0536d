package operate

import (
	"cmp"
	_ "embed"
	"html/template"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/regionadvice"
)

// loadShades is how many shades the map has for regions with placements.
const loadShades = 5

var (
	//go:embed region_map.html
	regionMapSource string
	regionMapPage   = template.Must(template.New("").Parse(regionMapSource))
)

// regionMap is what region_map.html shows.
type regionMap struct {
	Cols    int
	Cells   []regionCell  // row by row
	Nodes   []*regionNode // sorted by address
	RateMax float64       // placements a second in the busiest region
	Advice  string
}

// regionCell is one square of the map.
type regionCell struct {
	board.RegionReport
	Node  int // the Number of its owner
	Shade int // 0 without placements, and loadShades for the busiest region
	Slow  bool
}

// regionNode sums up the regions of one owner.
type regionNode struct {
	Number    int // from 1
	Address   string
	Regions   int
	PerSecond float64
}

func newRegionMap(regions []board.RegionReport) regionMap {
	page := regionMap{Advice: regionadvice.For(regions)}
	byOwner := map[string]*regionNode{}
	for _, region := range regions {
		page.Cols = max(page.Cols, region.Col+1)
		page.RateMax = max(page.RateMax, region.PerSecond)
		node := byOwner[region.Owner]
		if node == nil {
			node = &regionNode{Address: cmp.Or(region.Owner, "nobody")}
			byOwner[region.Owner] = node
			page.Nodes = append(page.Nodes, node)
		}
		node.Regions++
		node.PerSecond += region.PerSecond
	}

	slices.SortFunc(page.Nodes, func(a, b *regionNode) int { return cmp.Compare(a.Address, b.Address) })
	for i, node := range page.Nodes {
		node.Number = i + 1
	}

	for _, region := range regions {
		cell := regionCell{RegionReport: region, Node: byOwner[region.Owner].Number, Slow: regionadvice.Slow(region)}
		if region.PerSecond > 0 {
			cell.Shade = int(math.Ceil(region.PerSecond / page.RateMax * loadShades))
		}
		page.Cells = append(page.Cells, cell)
	}
	return page
}
