package envelope

import (
	"errors"
	"fmt"
	"strings"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/wire"
)

// These messages exist only between nodes. Member.Deliver turns them into messages for actors.

// PublishedBatches contains what the regions of one node have committed lately.
// From: a node with new commits. To: the feed of each other node.
type PublishedBatches struct{ Batches []feed.PlacementsPublished }

// RecentCommits contains the blocks' new commits, so that other nodes need not read them from the store. The sender's
// next PublishedBatches has the same placements. To: the block cache of each other node.
type RecentCommits struct{ Commits []store.BlockEntry }

// NodeStatus is the status that a node sends to all other nodes once a second.
// News that should not wait, such as new settings, is sent at once in a partial status.
type NodeStatus struct {
	SettingsVersion uint64
	Full            bool // false in a partial status, which sets at most SettingsVersion, Blocks and Condition
	Online          int  // how many people are connected to the sender
	Sessions        int
	Regions         int
	BlocksLoaded    int
	Users           int // how many user actors run on the sender
	// Condition is a bit set of findings about a node's health (fitness.Condition). In a full status, it describes the
	// sender. A partial status uses this field to tell the receiver that the receiver has crashed repeatedly.
	Condition int
	Ready     bool
	Shards    []ShardStatus     // the shards that the sender owns
	Blocks    []feed.BlockCount // placement counts of blocks that the sender owns
}

// WatcherShare is the sender's part of the count of watchers, which are browsers that poll instead of holding a
// websocket. It accompanies each full NodeStatus, unless Count is 0.
type WatcherShare struct{ Count int }

// TurnBegun has the arguments for the player.OnTurn of a placement. From: the owner of the user's shard. To: the node
// of the session.
type TurnBegun struct {
	To         wire.SessionID
	Nonce      uint64 // identifies the placement
	Turn       uint64
	PreviousMs int64 // the time of the user's previous placement, in Unix milliseconds
}

// ClockProbe asks a node for its time. Answer: ClockReply.
type ClockProbe struct {
	SentMs int64 // the sender's monotonic clock
}

// ClockReply answers ClockProbe.
type ClockReply struct {
	SentMs int64 // copied from the probe
	WallMs int64 // the wall clock of the node that replies, in Unix milliseconds
}

// ShardStatus reports which settings a shard uses.
type ShardStatus struct {
	Shard                  int
	Version                uint64
	PendingWithOldSettings int // pending placements that were recorded under older settings
}

// TileRequest is region.GetTile for a block on another node. Answer: TileReply, sent to To.
type TileRequest struct {
	At board.Point
	To user.SessionRef
}

// TileReply answers TileRequest.
type TileReply struct {
	To   user.SessionRef
	Tile region.TileState
}

// JobRequest asks the ops shard to start Job. If List is set, it asks for the list of jobs instead. Answer: JobsReply,
// sent to To.
type JobRequest struct {
	List bool
	Job  board.Job
	To   user.SessionRef
}

// JobsReply answers JobRequest.
type JobsReply struct {
	To      user.SessionRef
	Jobs    []board.Job
	Failure failure
	Text    string // the error message
}

// failure is the kind of an error in a message to another node.
type failure uint8

const (
	failureNone failure = iota
	failureRefused
	failureUnknown
	failureOther
)

// ToSession carries an answer to a session or a waiting request of another node.
type ToSession struct {
	To      wire.SessionID
	Message subscriber.Message // Answered or StatusChanged
}

// NewJobsReply returns the answer to a JobRequest. err may be nil.
func NewJobsReply(to user.SessionRef, jobs []board.Job, err error) JobsReply {
	reply := JobsReply{To: to, Jobs: jobs}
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

// Err returns the error of the other node.
func (t *JobsReply) Err() error {
	switch t.Failure {
	case failureNone:
		return nil
	case failureRefused:
		return remoteError(board.ErrRefused, t.Text)
	case failureUnknown:
		return remoteError(board.ErrUnknown, t.Text)
	case failureOther: // only the text is known
	}
	return errors.New(t.Text)
}

// remoteError rebuilds the error of another node: it wraps kind, and appends text. If text begins with kind's own
// message, that message is not repeated. If the message comes later in text, the error contains it twice.
func remoteError(kind error, text string) error {
	return fmt.Errorf("%w: %s", kind, strings.TrimPrefix(text, kind.Error()+": "))
}
