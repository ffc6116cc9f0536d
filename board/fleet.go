package board

// ClusterReport lists the nodes of a board as one of them sees them.
type ClusterReport struct {
	Node    string       `json:"node"` // address of the reporting node
	Members []NodeReport `json:"members"`
}

// NodeReport is what is known of one node.
type NodeReport struct {
	Address         string `json:"address"` // where other nodes reach it
	Incarnation     string `json:"incarnation"`
	Serving         bool   `json:"serving"`        // may own shards and regions
	Edge            bool   `json:"edge,omitempty"` // only holds sessions, and never serves
	Heard           bool   `json:"heard"`          // its status is recent; otherwise the fields below are zero
	Ready           bool   `json:"ready"`
	SkewMs          int64  `json:"skew_ms"`  // clock offset from the reporting node
	Sessions        int    `json:"sessions"` // websockets
	Online          int    `json:"online"`   // people
	Shards          int    `json:"shards"`   // that it owns
	Regions         int    `json:"regions"`  // running actors
	Blocks          int    `json:"blocks"`   // loaded
	Users           int    `json:"users"`    // running actors
	SettingsVersion uint64 `json:"settings_version"`
}

// RegionReport describes one region of the board, at the current region size.
type RegionReport struct {
	Col        int     `json:"col"`
	Row        int     `json:"row"`
	Rect       Rect    `json:"rect"`
	Owner      string  `json:"owner"`      // address of a node, "" when nobody serves
	Placements uint64  `json:"placements"` // so far
	PerSecond  float64 `json:"per_second"` // averaged over the last few seconds
}
