package ops

import (
	"context"

	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/query"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/board"
)

// Regions returns the regions of the board, row by row, with their owners and placements per second as this node sees
// them. It returns nil if the feed does not answer.
func (o *Operator) Regions(ctx context.Context) []board.RegionReport {
	ctx, cancel := context.WithTimeout(ctx, query.FeedTimeout)
	defer cancel()
	rates, err := node.Ask(ctx, func(reply func(router.BlockRates)) {
		o.node.Env.Send(o.router.Local.Feed, router.GetRates{Reply: reply})
	})
	if err != nil {
		return nil
	}
	settings := o.node.Settings()
	size, bounds := settings.RegionSize, settings.Bounds()
	var reports []board.RegionReport
	index := map[board.RegionID]int{} // each region's position in reports
	for y := 0; y < bounds.Height; y += size {
		for x := 0; x < bounds.Width; x += size {
			id := board.Point{X: x, Y: y}.Block().Region(size)
			index[id] = len(reports)
			reports = append(reports, board.RegionReport{
				Col:   id.Col,
				Row:   id.Row,
				Rect:  board.Rect{X: x, Y: y, Width: size, Height: size},
				Owner: o.router.Ownership.RegionOwner(id),
			})
		}
	}
	for _, c := range rates.Counts {
		if i, ok := index[c.Block.Region(size)]; ok {
			reports[i].Placements += c.Placements
			reports[i].PerSecond += rates.PerSecond[c.Block]
		}
	}
	return reports
}
