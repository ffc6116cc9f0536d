// Package balance plans how to even out the load of a cluster: which regions to split and move, and how many sessions
// each node should keep. It only computes. An operator decides whether a plan is carried out.
//
// Begin with Plan.
package balance

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// Load describes a cluster as it runs now.
type Load struct {
	Cluster  board.ClusterReport
	Settings board.Settings
	// PerSecond has the placements a second of each busy block, averaged over Seconds.
	PerSecond map[board.BlockID]float64
	Seconds   float64
	// Owner returns the address of the node that would run a region, also of one that does not exist yet.
	Owner func(board.Region) string
}

// Plan returns the changes that would even out the load, with the figures that the proposed layout would have.
// The plan is empty if the load is even enough, or if no change would help.
func Plan(load Load) board.BalancePlan {
	now := weigh(&load, load.Settings)
	changes, after := planRegions(&load, now)
	sessions := planSessions(&load.Cluster)
	plan := board.BalancePlan{SettingsVersion: load.Settings.Version, Changes: changes, Nodes: []board.NodeLoad{}}
	for _, m := range load.Cluster.Members {
		plan.Nodes = append(plan.Nodes, board.NodeLoad{
			Address:   m.Address,
			PerSecond: now.byNode[m.Address], PerSecondAfter: after.byNode[m.Address],
			Sessions: m.Sessions, SessionsAfter: sessions[m.Address],
		})
	}
	return plan
}

// Sessions are uneven if a node differs from the mean by more than both of these.
const (
	unevenSessionsShare = 0.1
	unevenSessionsMin   = 5
)

// planSessions returns how many sessions each member should have, by address.
func planSessions(cluster *board.ClusterReport) map[string]int {
	sessions := map[string]int{}
	var takers []board.NodeReport
	total := 0
	for _, m := range cluster.Members {
		sessions[m.Address] = m.Sessions
		if takesSessions(cluster, &m) {
			takers = append(takers, m)
			total += m.Sessions
		}
	}
	isUneven := func(m board.NodeReport) bool {
		mean := float64(total) / float64(len(takers))
		difference := max(float64(m.Sessions)-mean, mean-float64(m.Sessions))
		return difference > max(mean*unevenSessionsShare, unevenSessionsMin)
	}
	if !slices.ContainsFunc(takers, isUneven) {
		return sessions
	}
	for i, m := range takers {
		sessions[m.Address] = (total + i) / len(takers) // these shares add up to total
	}
	return sessions
}

// takesSessions reports whether the load balancer can be expected to send sessions to a member.
// Where there are edges, they hold the sessions, and their owner is usually not behind the balancer.
func takesSessions(cluster *board.ClusterReport, m *board.NodeReport) bool {
	hasEdges := slices.ContainsFunc(cluster.Members, func(other board.NodeReport) bool { return other.Edge })
	isCutOff := slices.ContainsFunc(cluster.Faults, func(f board.Fault) bool {
		return f.Machine == m.Address && f.Kind == board.FaultBalancer
	})
	return m.Ready && m.Edge == hasEdges && !isCutOff
}
