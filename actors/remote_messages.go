package actors

import (
	"errors"
	"fmt"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// Messages between nodes that no actor receives.

// publishedBatches contains what the regions of one node have committed lately. From: a node, one message for each other node every DeltaMs.
// To: the feed.
type publishedBatches struct{ Batches []PlacementsPublished }

// nodeStatus is the status that a node sends to all others once a second. After a change it sends some of the fields at once.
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

// toSession carries an answer to a session or a waiting request of another node.
type toSession struct {
	to      wire.SessionID
	message SubscriberMessage // Answered or StatusChanged
}

// newJobsReply returns the answer to a jobRequest. err may be nil.
func newJobsReply(to SessionRef, jobs []board.Job, err error) jobsReply {
	reply := jobsReply{To: to, Jobs: jobs}
	switch {
	case err == nil:
		return reply
	case errors.Is(err, board.ErrRefused):
		reply.Failure = failureRefused
	case errors.Is(err, board.ErrUnknown):
		reply.Failure = failureUnknown
	default:
		reply.Failure = failureOther
	}
	reply.Text = err.Error()
	return reply
}

// err returns the error of the other node.
func (t *jobsReply) err() error {
	switch t.Failure {
	case failureNone:
		return nil
	case failureRefused:
		return remoteError(board.ErrRefused, t.Text)
	case failureUnknown:
		return remoteError(board.ErrUnknown, t.Text)
	case failureOther:
	}
	return errors.New(t.Text)
}

// remoteError rebuilds the error of another node from its text, which usually begins with the kind of error.
func remoteError(kind error, text string) error {
	return fmt.Errorf("%w: %s", kind, strings.TrimPrefix(text, kind.Error()+": "))
}
