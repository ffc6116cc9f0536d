package mappage

import (
	"context"
	"encoding/json"
	"math"
	"net/http"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/traffic"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/problem"
)

// delaysTimeout is how long the state waits for the jobs node, which may be frozen. It then has no waiting times.
const delaysTimeout = 500 * time.Millisecond

// state is all that the page shows, apart from the picture.
type state struct {
	Cluster board.ClusterReport `json:"cluster"`
	Regions regionTable         `json:"regions"`
	Balance board.BalancePlan   `json:"balance"`
	Traffic []traffic.Sample    `json:"traffic,omitempty"`
}

// regionTable has a list for each figure, with the regions row by row.
// That takes a tenth of the bytes of a list of board.RegionReport.
type regionTable struct {
	Width     int      `json:"width"` // of the board, in tiles
	Height    int      `json:"height"`
	Size      int      `json:"size"`      // the setting region_size
	Addresses []string `json:"addresses"` // of the owners; "" stands for nobody

	Rect             [][4]int  `json:"rect"`  // x, y, width and height
	Owner            []int     `json:"owner"` // an index into Addresses
	PerSecond        []float64 `json:"per_second"`
	WaitMs           []float64 `json:"wait_ms"`
	RefusedPerSecond []float64 `json:"refused_per_second"`

	Slow  []int          `json:"slow,omitempty"`  // the indexes of the regions that do not keep up
	Moved map[int]string `json:"moved,omitempty"` // board.RegionReport.MovedTo, by index
}

func (a *API) getState(w http.ResponseWriter, r *http.Request) error {
	info, settings := a.Steering.Info, a.Steering.Settings()
	regions := info.Regions(r.Context())
	current := state{Cluster: info.Cluster(r.Context())}
	var err error
	if current.Balance, err = info.PlanBalance(r.Context(), current.Cluster); err != nil || regions == nil {
		return problem.Refusal(board.CodeBusy, 0)
	}
	current.Cluster.Upgrade = a.Upgrade()
	if a.AddDelays != nil {
		ctx, cancel := context.WithTimeout(r.Context(), delaysTimeout)
		defer cancel()
		a.AddDelays(ctx, regions)
	}
	current.Regions = newRegionTable(&settings.Settings, regions)
	if a.Traffic != nil {
		current.Traffic = a.Traffic()
	}
	body, err := json.Marshal(current)
	if err != nil {
		return problem.Bug(err)
	}
	gzipped := respond.CompressIfSmaller(body)
	respond.Write(w, r, respond.Content{MediaType: "application/json", Body: body, Gzipped: gzipped})
	return nil
}

func newRegionTable(settings *board.Settings, regions []board.RegionReport) regionTable {
	table := regionTable{
		Width: settings.Width, Height: settings.Height, Size: settings.RegionSize, Moved: map[int]string{},
	}
	for i, region := range regions {
		if !slices.Contains(table.Addresses, region.Owner) {
			table.Addresses = append(table.Addresses, region.Owner)
		}
		r := region.Rect
		table.Rect = append(table.Rect, [4]int{r.X, r.Y, r.Width, r.Height})
		table.Owner = append(table.Owner, slices.Index(table.Addresses, region.Owner))
		table.PerSecond = append(table.PerSecond, roundToTenths(region.PerSecond))
		table.WaitMs = append(table.WaitMs, roundToTenths(region.WaitMs))
		table.RefusedPerSecond = append(table.RefusedPerSecond, roundToTenths(region.RefusedPerSecond))
		if region.MovedTo != "" {
			table.Moved[i] = region.MovedTo
		}
		if region.IsSlow() {
			table.Slow = append(table.Slow, i)
		}
	}
	return table
}

func roundToTenths(x float64) float64 { return math.Round(x*10) / 10 }
