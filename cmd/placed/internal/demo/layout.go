package demo

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/internal/worker"
)

const (
	// joinTimeout is how long LayOut waits until all nodes can own regions. It then fails.
	joinTimeout = time.Minute
	// joinPoll is the pause between two looks at the nodes.
	joinPoll = 100 * time.Millisecond
	// spreadMax is how many more regions than another a node may start with.
	// Each move leaves a mark on the operators' map, so the start is not exactly even.
	spreadMax = 4
)

// LayOut prepares the regions of a Crowd's board, which has so many nodes. It merges the blocks of HotSpot, so that a
// visitor can split them. It then evens out the nodes' shares, because the hash gives very uneven ones at times.
func LayOut(ctx context.Context, admin *client.Admin, nodes int) error {
	addresses, err := awaitServing(ctx, admin, nodes)
	if err != nil {
		return err
	}
	merge := board.RegionChange{Action: board.RegionMerge, Area: HotSpot}
	if _, err := admin.ChangeRegions(ctx, merge, "the demo's hot spot"); err != nil {
		return fmt.Errorf("merge the hot spot: %w", err)
	}
	regions, err := admin.Regions(ctx)
	if err != nil {
		return fmt.Errorf("list the regions: %w", err)
	}
	for _, move := range evenOut(regions, addresses) {
		if _, err := admin.ChangeRegions(ctx, move, "an even start for the demo"); err != nil {
			return fmt.Errorf("move a region: %w", err)
		}
	}
	return nil
}

// awaitServing waits until so many nodes can own regions, and returns their addresses.
func awaitServing(ctx context.Context, admin *client.Admin, nodes int) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	for {
		cluster, err := admin.Cluster(ctx)
		var addresses []string
		for _, member := range cluster.Members {
			if member.Serving && member.Ready {
				addresses = append(addresses, member.Address)
			}
		}
		if len(addresses) == nodes {
			return addresses, nil
		}
		if !worker.Sleep(ctx, joinPoll) {
			return nil, fmt.Errorf("%d of %d nodes are ready: %w", len(addresses), nodes, cmp.Or(err, ctx.Err()))
		}
	}
}

// evenOut returns the moves after which the nodes' numbers of regions differ by at most spreadMax.
// It takes the regions from the bottom of the board, far from the hot spot.
func evenOut(regions []board.RegionReport, nodes []string) (moves []board.RegionChange) {
	owned := map[string][]board.Rect{}
	for _, region := range regions {
		owned[region.Owner] = append(owned[region.Owner], region.Rect)
	}
	byShare := func(a, b string) int { return cmp.Compare(len(owned[a]), len(owned[b])) }
	for {
		from, to := slices.MaxFunc(nodes, byShare), slices.MinFunc(nodes, byShare)
		if len(owned[from])-len(owned[to]) <= spreadMax {
			return moves
		}
		last := len(owned[from]) - 1
		area := owned[from][last]
		owned[from], owned[to] = owned[from][:last], append(owned[to], area)
		moves = append(moves, board.RegionChange{Action: board.RegionMove, Area: area, Node: to})
	}
}
