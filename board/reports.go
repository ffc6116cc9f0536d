package board

import "fmt"

// TileDetails describes who placed a tile and when.
type TileDetails struct {
	X        int    `json:"x"`
	Y        int    `json:"y"`
	Colour   Colour `json:"colour"`
	Placed   bool   `json:"placed"` // false: nobody has placed this tile
	User     UserID `json:"user,omitempty"`
	AtMs     int64  `json:"at_ms,omitempty"`
	Kind     string `json:"kind,omitempty"`
	Sequence uint64 `json:"sequence,omitempty"` // of the placement in its chunk
}

// Readiness says whether a node is serving, and if not, why.
type Readiness struct {
	Ready   bool     `json:"ready"`
	Reasons []string `json:"reasons"`
}

// Status is an operator's view of one node.
type Status struct {
	Version         string           `json:"version"`
	Epoch           string           `json:"epoch"` // hexadecimal
	Incarnation     string           `json:"incarnation"`
	Store           string           `json:"store"`
	Readiness       Readiness        `json:"readiness"`
	Sessions        int              `json:"sessions"`
	Online          int              `json:"online"` // people
	SettingsVersion uint64           `json:"settings_version"`
	InForce         bool             `json:"in_force"`        // every shard has committed the newest settings
	FrozenFully     bool             `json:"frozen_fully"`    // every shard is frozen, and no earlier placement is pending
	ShardsInForce   []uint64         `json:"shards_in_force"` // settings version per shard, ops last
	OpenCharges     int              `json:"open_charges"`    // placements in the outboxes
	Regions         int              `json:"regions"`
	Blocks          int              `json:"blocks"` // loaded
	Users           int              `json:"users"`  // user actors alive
	Counters        map[string]int64 `json:"counters"`
	Warnings        []string         `json:"warnings"` // what an operator should look at, a sentence each
}

// Job is an operator's bulk write: a clear, a roll-back or an undo.
type Job struct {
	ID      string `json:"id"`
	Kind    string `json:"kind"`
	By      string `json:"by"`
	Why     string `json:"why"`
	Rect    Rect   `json:"rect"`
	User    UserID `json:"user,omitempty"`     // roll-back: the first of Users; "" reverts everybody's placements
	SinceMs int64  `json:"since_ms,omitempty"` // roll-back: placements from this time to AtMs are reverted
	Undoes  string `json:"undoes,omitempty"`   // undo: the ID of the job that it reverts
	AtMs    int64  `json:"at_ms"`
	Charged int    `json:"charged"` // placements recorded so far
	Placed  int    `json:"placed"`  // tiles on the board so far
	Done    bool   `json:"done"`
	// Users are those whose placements a roll-back reverts, at most JobUsersMax. A program that does not know this field
	// reverts only what User placed.
	Users UserList `json:"users,omitempty"`
}

// JobUsersMax is how many users a roll-back may name; more are refused.
const JobUsersMax = 50

// Ban is the newest ban of a user, or its lifting.
type Ban struct {
	User    UserID `json:"user"`
	UntilMs int64  `json:"until_ms"`         // Unix milliseconds; 0: lifted; BannedForever: permanent
	By      UserID `json:"by"`               // "" for bans made by older versions
	Why     string `json:"why"`              // the moderators' own note
	Reason  string `json:"reason,omitempty"` // what the banned user reads
	AtMs    int64  `json:"at_ms"`
}

// CheckTexts returns an error if Why and Reason are too long to be kept: together they have at most WhyBytesMax bytes, less one that
// separates them.
func (b *Ban) CheckTexts() error {
	n, most := len(b.Why), WhyBytesMax
	if b.Reason != "" {
		n, most = n+len(b.Reason), most-1
	}
	if n > most {
		return fmt.Errorf("the reason and the note (why) have %d bytes together, %d too many: shorten them", n, n-most)
	}
	return nil
}

// RollbackPlan is what a roll-back would do.
type RollbackPlan struct {
	Job        Job      `json:"job"` // as it would start
	Tiles      int      `json:"tiles"`
	Placements int      `json:"placements"` // how many are reverted
	Picture    Rect     `json:"picture"`    // the area of Colours; empty if it is too large for a picture
	Colours    []Colour `json:"-"`          // the result, row by row
}

// Violation is one broken invariant found by verify.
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
	Violations []Violation `json:"violations"` // at most 100 kept
	Count      int         `json:"violation_count"`
	ElapsedMs  int64       `json:"elapsed_ms"`
}
