package board

// RegionReport describes one region of the board, at the current region size.
type RegionReport struct {
	Col        int     `json:"col"`
	Row        int     `json:"row"`
	Rect       Rect    `json:"rect"`
	Owner      string  `json:"owner"`      // address of a node, "" if no node is serving
	Placements uint64  `json:"placements"` // total
	PerSecond  float64 `json:"per_second"` // averaged over the last few seconds

	// WaitMs is how long a recorded placement has waited for the region in those seconds, on average.
	WaitMs float64 `json:"wait_ms"`
	// RefusedPerSecond counts the placements that were refused as busy, because too many waited already.
	RefusedPerSecond float64 `json:"refused_per_second"`
}
