package board

// Readiness says whether a node is serving, and if not, why.
type Readiness struct {
	Ready   bool     `json:"ready"`
	Reasons []string `json:"reasons"`
}

// Status is an operator's view of one node.
type Status struct {
	Version         string           `json:"version"`
	Commit          string           `json:"commit,omitempty"` // of the program, if its build knows it
	Epoch           string           `json:"epoch"`            // hexadecimal
	Incarnation     string           `json:"incarnation"`
	Store           string           `json:"store"`
	Replicas        int              `json:"replicas,omitempty"` // of the keyspace; 0 unless the store is Cassandra
	Readiness       Readiness        `json:"readiness"`
	Sessions        int              `json:"sessions"`
	Online          int              `json:"online"`             // people, however many sessions each has
	Watchers        int              `json:"watchers,omitempty"` // estimated pages that poll the live feed, over all nodes
	SettingsVersion uint64           `json:"settings_version"`
	InForce         bool             `json:"in_force"`        // the newest settings are active: every shard has committed them
	FrozenFully     bool             `json:"frozen_fully"`    // every shard is frozen, and no earlier placement is pending
	ShardsInForce   []uint64         `json:"shards_in_force"` // the active settings version of each shard; OpsShard is last
	OpenCharges     int              `json:"open_charges"`    // pending placements in the outboxes
	Regions         int              `json:"regions"`         // owned by this node
	Blocks          int              `json:"blocks"`          // loaded
	Users           int              `json:"users"`           // running actors
	Counters        map[string]int64 `json:"counters"`
	Warnings        []string         `json:"warnings"` // what an operator should look at, a sentence each

	// StoreDown is as in ClusterReport.
	StoreDown bool `json:"store_down,omitempty"`

	Backup *BackupStatus `json:"backup,omitempty"` // nil for a board without a continuous backup

	Upgrade UpgradeReport `json:"upgrade"`
	Access  Access        `json:"access,omitzero"`
}

// BackupStatus says what the continuous backup of a board has.
// A restore has every change if Copied is true, BehindMs is 0 and Error is empty.
type BackupStatus struct {
	Copied   bool   `json:"copied"`          // the node has found a complete copy of its board in the backup
	AgeMs    int64  `json:"age_ms"`          // of the newest copy. It grows on an idle board, which does no harm
	BehindMs int64  `json:"behind_ms"`       // age of the oldest change that no copy has, or how late the check is; else 0
	Failing  bool   `json:"failing"`         // the copy is much further behind than it should be
	Error    string `json:"error,omitempty"` // why the copy cannot be sent or checked

	Board        string `json:"board,omitempty"`         // its ID in the backup
	CheckAgeMs   int64  `json:"check_age_ms,omitempty"`  // age of the last check that found the copy complete
	CheckOverdue bool   `json:"check_overdue,omitempty"` // that check is over five minutes old
	Waiting      bool   `json:"waiting,omitempty"`       // the board is unchanged since its restore, so the node sends nothing

	// On Cassandra, these fields say what has happened since the newest copy began. They can be a second behind.
	LacksPlacements uint64 `json:"lacks_placements,omitempty"`
	LacksClosing    bool   `json:"lacks_closing,omitempty"`
	LacksDecisions  bool   `json:"lacks_decisions,omitempty"` // changed settings, or a protection such as a ban
}

// Violation is one broken invariant found by "placed ctl verify".
type Violation struct {
	Invariant string `json:"invariant"` // "I1" .. "I6"
	What      string `json:"what"`
}

// VerifyReport is the outcome of a replay of all journals.
type VerifyReport struct {
	Blocks     int         `json:"blocks"`
	Commits    uint64      `json:"commits"`
	Placements uint64      `json:"placements"`
	Users      int         `json:"users"`
	Violations []Violation `json:"violations"` // at most 100; Count has the total
	Count      int         `json:"violation_count"`
	ElapsedMs  int64       `json:"elapsed_ms"`
	Skipped    []string    `json:"skipped,omitempty"` // what was not checked and why, a sentence each
}

// ClusterReport lists the nodes of a board as one of them sees them.
type ClusterReport struct {
	Node    string        `json:"node"` // address of the reporting node
	Members []NodeReport  `json:"members"`
	Upgrade UpgradeReport `json:"upgrade"`

	JobsNode string   `json:"jobs_node,omitempty"` // address of the node that runs the jobs
	Faults   []Fault  `json:"faults,omitempty"`    // of members, of other nodes and of Cassandra hosts
	Stopped  []string `json:"stopped,omitempty"`   // addresses of the nodes that were stopped lately, and not replaced

	// StoreDown is true while no node reaches the store. A store that is merely slow is in Overloaded,
	// and a single node that has lost it is in Faults.
	StoreDown bool `json:"store_down,omitempty"`

	// Overloaded lists what most nodes wait for.
	Overloaded []Resource `json:"overloaded,omitempty"`
}

// UpgradeReport says which format the board has.
type UpgradeReport struct {
	Level  int    `json:"level"`            // the board's format number. A release that does not know it cannot open the board
	Reason string `json:"reason,omitempty"` // why a newer format still waits, and what to do
}

// NodeReport describes one node of the cluster.
type NodeReport struct {
	Address         string `json:"address"` // where other nodes reach it
	Incarnation     string `json:"incarnation"`
	Version         string `json:"version"`        // of its program
	Serving         bool   `json:"serving"`        // may own shards and regions
	Edge            bool   `json:"edge,omitempty"` // only holds sessions, and never owns shards or regions
	Heard           bool   `json:"heard"`          // it has sent its status recently; otherwise the fields below are zero
	Ready           bool   `json:"ready"`
	SkewMs          int64  `json:"skew_ms"`  // the clock offset from the reporting node that no delay explains
	Sessions        int    `json:"sessions"` // websockets
	Online          int    `json:"online"`   // people, however many sessions each has
	Shards          int    `json:"shards"`   // owned by this node
	Regions         int    `json:"regions"`  // owned by this node
	Blocks          int    `json:"blocks"`   // loaded
	Users           int    `json:"users"`    // running actors
	SettingsVersion uint64 `json:"settings_version"`
}
