package operate

import (
	"cmp"
	_ "embed"
	"html/template"
	"math"
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/regionadvice"
)

const (
	regionMapPath = "/regions/map"
	// RegionMapPath is where the operators' listener serves the map of regions.
	RegionMapPath = "/admin/v1" + regionMapPath
	// regionMapRefresh is how often the page reloads, in seconds.
	regionMapRefresh = "2"
	// loadShades is how many shades the page has for regions with placements.
	loadShades = 5
)

var (
	//go:embed region_map.html
	regionMapSource string
	regionMapPage   = template.Must(template.New("").Parse(regionMapSource))
)

// regionMap is what region_map.html shows.
type regionMap struct {
	Cols    int
	Cells   []regionCell
	Nodes   []*regionNode
	RateMax float64 // placements a second in the busiest region
	Advice  string
}

type regionCell struct {
	board.RegionReport
	Node  int // the Number of its owner
	Shade int // 0 without placements, and loadShades for the busiest region
	Slow  bool
}

type regionNode struct {
	Number    int
	Address   string
	Regions   int
	PerSecond float64
}

// getRegionMap answers with a page that needs no script. It also does so while the regions are not known, or the page would stop reloading.
func (a *Cluster) getRegionMap(w http.ResponseWriter, r *http.Request) error {
	page := newRegionMap(a.regions(r.Context()))
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'")
	w.Header().Set("Refresh", regionMapRefresh)
	_ = regionMapPage.Execute(w, page) // the browser may have left
	return nil
}

func newRegionMap(regions []board.RegionReport) regionMap {
	m := regionMap{Advice: regionadvice.For(regions)}
	byAddress := map[string]*regionNode{}
	for _, region := range regions {
		m.Cols, m.RateMax = max(m.Cols, region.Col+1), max(m.RateMax, region.PerSecond)
		node := byAddress[region.Owner]
		if node == nil {
			node = &regionNode{Address: cmp.Or(region.Owner, "nobody")}
			byAddress[region.Owner], m.Nodes = node, append(m.Nodes, node)
		}
		node.Regions++
		node.PerSecond += region.PerSecond
	}
	slices.SortFunc(m.Nodes, func(a, b *regionNode) int { return cmp.Compare(a.Address, b.Address) })
	for i, node := range m.Nodes {
		node.Number = i + 1
	}
	for _, region := range regions {
		cell := regionCell{RegionReport: region, Node: byAddress[region.Owner].Number, Slow: regionadvice.Slow(region)}
		if region.PerSecond > 0 {
			cell.Shade = int(math.Ceil(region.PerSecond / m.RateMax * loadShades))
		}
		m.Cells = append(m.Cells, cell)
	}
	return m
}
