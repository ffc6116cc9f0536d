package board

import "slices"

// slowRegionMs is the waiting time from which players notice a region. It is the length of a frame.
const slowRegionMs = 100

// RegionReport describes one region of the board.
type RegionReport struct {
	// Col and Row locate the region's first tile. They count squares of the grid, or blocks if Settings.Regions lists any.
	Col        int     `json:"col"`
	Row        int     `json:"row"`
	Rect       Rect    `json:"rect"`
	Owner      string  `json:"owner"`              // address of a node, "" if no node is serving
	MovedTo    string  `json:"moved_to,omitempty"` // Region.Node; it differs from Owner while that node does not serve
	Placements uint64  `json:"placements"`         // total
	PerSecond  float64 `json:"per_second"`         // averaged over the last few seconds

	// WaitMs is how long a recorded placement has waited for the region in those seconds, on average.
	WaitMs float64 `json:"wait_ms"`
	// RefusedPerSecond counts the placements that were refused as busy, because too many waited already.
	RefusedPerSecond float64 `json:"refused_per_second"`
}

// IsSlow reports whether the region does not keep up with its placements.
func (r *RegionReport) IsSlow() bool { return r.WaitMs >= slowRegionMs || r.RefusedPerSecond > 0 }

// BalancePlan says how to even out the load of a cluster, and what that would achieve.
type BalancePlan struct {
	SettingsVersion uint64         `json:"settings_version"` // of the layout that the changes start from
	Changes         []RegionChange `json:"changes"`          // in order; never nil
	Nodes           []NodeLoad     `json:"nodes"`            // all members, by address; never nil
}

// NodeLoad is the load of one node, now and after a BalancePlan.
type NodeLoad struct {
	Address        string  `json:"address"`
	PerSecond      float64 `json:"per_second"` // placements in its regions
	PerSecondAfter float64 `json:"per_second_after"`
	Sessions       int     `json:"sessions"`
	SessionsAfter  int     `json:"sessions_after"`
}

// Surplus returns how many sessions the node would ask to reconnect.
func (n NodeLoad) Surplus() int { return max(0, n.Sessions-n.SessionsAfter) }

// Empty reports whether the plan would do nothing.
func (p *BalancePlan) Empty() bool {
	return len(p.Changes) == 0 && !slices.ContainsFunc(p.Nodes, func(n NodeLoad) bool { return n.Surplus() > 0 })
}
