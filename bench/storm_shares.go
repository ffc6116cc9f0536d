package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
)

// acceptedByBlock counts the accepted placements in each block.
func acceptedByBlock(answers *ledger.Ledger) map[board.BlockID]int {
	counts := map[board.BlockID]int{}
	for _, p := range answers.All {
		if p.Accepted() {
			counts[p.At.Block()]++
		}
	}
	return counts
}

// reportShares reports how a storm's placements divide among the nodes, by the regions that each owns now.
// It adds nothing without access to the admin API.
//
// The placements are the storm's own counts. The regions' counters would include other people's, and earlier storms.
func (srv *server) reportShares(ctx context.Context, accepted map[board.BlockID]int, report *measure.Report) error {
	if srv.admin == nil {
		return nil
	}
	cluster, err := srv.admin.Cluster(ctx)
	if err != nil {
		return fmt.Errorf("list the nodes: %w", err)
	}
	regions, err := srv.admin.Regions(ctx)
	if err != nil {
		return fmt.Errorf("list the regions: %w", err)
	}
	return addShares(report, placementsByNode(accepted, regions, cluster.Members))
}

// placementsByNode returns the placements in each node's regions, by the node's address.
// It lists every node that may own regions, even if it has none.
func placementsByNode(
	accepted map[board.BlockID]int, regions []board.RegionReport, members []board.NodeReport,
) map[string]int {
	byNode := map[string]int{}
	for _, member := range members {
		if member.Serving {
			byNode[member.Address] = 0
		}
	}
	for _, region := range regions {
		for block := range region.Rect.Blocks() {
			byNode[region.Owner] += accepted[block]
		}
	}
	return byNode
}

// addShares adds each node's share of the placements, and the busiest node's share divided by an even share.
func addShares(report *measure.Report, byNode map[string]int) error {
	total, busiest := 0, 0
	for _, count := range byNode {
		total += count
		busiest = max(busiest, count)
	}
	if _, unowned := byNode[""]; unowned || total == 0 {
		return errors.New("a region has no owner, or no region has a placement")
	}
	table := report.AddTable("placements in each node's regions", []string{"node", "accepted", "share"})
	for _, node := range slices.Sorted(maps.Keys(byNode)) {
		share := float64(byNode[node]) / float64(total)
		table.Add(node, byNode[node], fmt.Sprintf("%.1f %%", 100*share))
		report.Figures["share of "+node] = share
	}
	ratio := float64(busiest*len(byNode)) / float64(total)
	table.Add("busiest share / even share", "", fmt.Sprintf("%.2f", ratio))
	report.Figures["busiestShareRatio"] = ratio
	return nil
}
