package ops

import (
	"context"

	"github.com/placed-board/placed/actors/internal/balance"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/query"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/board"
)

// Regions returns the regions of the board, row by row, with their owners and placements per second as this node sees
// them. It returns nil if the feed does not answer.
func (o *Operator) Regions(ctx context.Context) []board.RegionReport {
	rates, err := o.blockRates(ctx)
	if err != nil {
		return nil
	}
	settings := o.node.Settings()
	var reports []board.RegionReport
	index := map[board.Region]int{} // each region's position in reports
	for i, region := range settings.RegionsIn(settings.Bounds()) {
		col, row := colAndRow(settings, region)
		index[region] = i
		reports = append(reports, board.RegionReport{
			Col: col, Row: row, Rect: region.Rect, Owner: o.router.Ownership.RegionOwner(region), MovedTo: region.Node,
		})
	}
	for _, c := range rates.Counts {
		if i, ok := index[settings.RegionOf(c.Block)]; ok {
			reports[i].Placements += c.Placements
			reports[i].PerSecond += rates.PerSecond[c.Block]
		}
	}
	return reports
}

// regionsByOwner counts the regions that each node owns, by its address.
func (o *Operator) regionsByOwner() map[string]int {
	settings := o.node.Settings()
	counts := map[string]int{}
	for _, region := range settings.RegionsIn(settings.Bounds()) {
		counts[o.router.Ownership.RegionOwner(region)]++
	}
	return counts
}

// colAndRow returns the fields Col and Row of a region's board.RegionReport.
func colAndRow(settings *board.Settings, region board.Region) (col, row int) {
	unit := settings.RegionSize
	if len(settings.Regions) > 0 {
		unit = board.BlockSize
	}
	return region.X / unit, region.Y / unit
}

// PlanBalance returns the plan that would even out the load of the cluster. It fails if the feed does not answer.
func (o *Operator) PlanBalance(ctx context.Context, cluster board.ClusterReport) (board.BalancePlan, error) {
	rates, err := o.blockRates(ctx)
	if err != nil {
		return board.BalancePlan{}, err
	}
	return balance.Plan(balance.Load{
		Cluster: cluster, Settings: *o.node.Settings(),
		PerSecond: rates.PerSecond, Seconds: node.RateSeconds, Owner: o.router.Ownership.RegionOwner,
	}), nil
}

// blockRates asks the feed, which sees the placements of all nodes.
func (o *Operator) blockRates(ctx context.Context) (router.BlockRates, error) {
	ctx, cancel := context.WithTimeout(ctx, query.FeedTimeout)
	defer cancel()
	return node.Ask(ctx, func(reply func(router.BlockRates)) {
		o.node.Env.Send(o.router.Local.Feed, router.GetRates{Reply: reply})
	})
}
