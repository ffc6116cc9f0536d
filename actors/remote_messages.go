package actors

import "github.com/placed-board/placed/board"

// Messages between nodes that no actor receives. envelope.go encodes them.

// publishedBatches contains what the regions of one node have committed lately. From: a node, one message for each other node every DeltaMs.
// To: the feed.
type publishedBatches struct{ Batches []PlacementsPublished }

// receiveStatus is the status that a node sends to all others once a second. After a change it sends some of the fields at once.
type nodeStatus struct {
	SettingsVersion uint64
	WallMs          int64 // of its clock
	Whole           bool  // false: only SettingsVersion and Blocks are set
	Online          int
	Sessions        int
	Regions         int
	BlocksLoaded    int
	Users           int
	OpenCharges     int
	Ready           bool
	Shards          []shardStatus // those that it owns
	Blocks          []blockCount  // of blocks that it owns
}

// shardStatus reports which settings a shard obeys.
type shardStatus struct {
	Shard     int
	Version   uint64
	OpenOlder int
}

// tileRequest is GetTile for a block on another node. Answer: tileReply.
type tileRequest struct {
	At board.Point
	To SessionRef
}

// tileReply answers tileRequest.
type tileReply struct {
	To    SessionRef
	Known TileKnown
}

// jobRequest asks the ops shard to start a job, or with List for the list of jobs. Answer: jobsReply.
type jobRequest struct {
	List bool
	Job  board.Job
	To   SessionRef
}

// jobsReply answers jobRequest.
type jobsReply struct {
	To      SessionRef
	Jobs    []board.Job
	Failure failure
	Text    string // of the error
}

// failure is the kind of an error in a message to another node.
type failure uint8

const (
	failureNone failure = iota
	failureRefused
	failureUnknown
	failureOther
)
