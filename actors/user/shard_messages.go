package user

import (
	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// ShardMessage is what a shard actor understands, besides the messages for its users (Message) that it passes on and
// the Effect values that its users send back to it.
//
//sumtype:decl
type ShardMessage interface{ shardMessage() }

// ShardLoaded contains the shard's head, and the rows of users with pending placements. From: the store.
type ShardLoaded struct {
	Generation uint64
	Head       store.Head
	Rows       map[board.UserID]store.UserRow
	Jobs       []store.Row // empty except for the ops shard
	Failed     bool
}

// RowRead contains a user's row. From: the store.
type RowRead struct {
	Generation uint64
	User       board.UserID
	Row        store.UserRow
	Failed     bool
}

// ShardSlotGranted gives the shard a store slot. From: the node's slots. Answer: MakeShardCommit or DropShardSlot.
type ShardSlotGranted struct{}

// ShardCommitDone reports the outcome of a commit. From: the store.
type ShardCommitDone struct {
	Attempt uint64
	Result  store.Result
}

// PlacementsConfirmed reports which tickets are on the board. From: a region. Can come from another node.
type PlacementsConfirmed struct {
	Shard   int
	Block   board.BlockID
	Results []ConfirmedTicket
}

// ConfirmedTicket is one result of PlacementsConfirmed.
type ConfirmedTicket struct {
	Ticket        board.Ticket
	Sequence      uint64 // the placement's number in its chunk
	Version       uint64 // the block's commit with the placement
	BelowLowWater bool   // the block has applied the ticket and forgotten it since, so Sequence and Version are not known
}

// SettingsChanged contains newer settings. From: the settings actor. The shard passes it on to its users once it uses these settings.
type SettingsChanged struct{ Rules *partition.Rules }

// HealthChanged says whether the shard must refuse new placements, and why. From: the node's health check.
type HealthChanged struct{ Refusal board.Code } // CodeOK, CodeStore, CodeClock, CodeDraining

// ShardTick reports that time has passed. From: the shard's timer.
type ShardTick struct{}

// ShardReleased says that the previous owner has released the shard and has no commit in flight. From: that node. It may get lost.
type ShardReleased struct{ Shard int }

func (ShardReleased) shardMessage()       {}
func (ShardLoaded) shardMessage()         {}
func (RowRead) shardMessage()             {}
func (ShardSlotGranted) shardMessage()    {}
func (ShardCommitDone) shardMessage()     {}
func (PlacementsConfirmed) shardMessage() {}
func (SettingsChanged) shardMessage()     {}
func (HealthChanged) shardMessage()       {}
func (ShardTick) shardMessage()           {}

// ShardEffect is an action that a shard core asks its shell to carry out.
//
//sumtype:decl
type ShardEffect interface{ shardEffect() }

// TellUser sends a message to a user actor of the shard, and starts the actor if necessary.
type TellUser struct {
	User    board.UserID
	Message Message
}

// TellUsers sends a message to every running user actor of the shard.
type TellUsers struct{ Message Message }

// SendPlacements sends placements to the region that runs their block. Answer: PlacementsConfirmed.
type SendPlacements struct{ Message Delivery }

// LoadShard asks the store for the head, and the rows that the shard needs to start. Answer: ShardLoaded.
type LoadShard struct{ Generation uint64 }

// ReadRow asks the store for a user's row. Answer: RowRead.
type ReadRow struct {
	Generation uint64
	User       board.UserID
}

// TakeShardSlot asks for a store slot. Answer: ShardSlotGranted.
type TakeShardSlot struct{}

// MakeShardCommit sends a commit to the store and uses the slot. Answer: ShardCommitDone.
type MakeShardCommit struct {
	Commit  *store.Commit
	Removes bool // it removes placements from the outbox
}

// DropShardSlot returns an unused slot.
type DropShardSlot struct{}

// ForwardToWinner forwards a user's message to the node that won a conflict.
type ForwardToWinner struct {
	Address string
	User    board.UserID
	Message Message
}

// SettingsApplied reports the settings version of the shard's last commit. Operators use it to see when a change is active everywhere.
type SettingsApplied struct {
	Shard   int
	Version uint64
	// PendingWithOldSettings counts pending placements that were recorded under older settings.
	PendingWithOldSettings int
}

// ShardNeedsSettings asks for newer settings, because another owner has committed under them.
type ShardNeedsSettings struct{ Version uint64 }

// StopUsers stops the user actors of the shard after their current messages. They run on another node from now on.
type StopUsers struct{}

// TellNewOwner sends ShardReleased to the shard's new owner.
type TellNewOwner struct{}

// NeedChunk asks the feed for a chunk's tiles, for an operator's job. Answer: ChunkRead.
type NeedChunk struct{ Chunk board.ChunkID }

// NeedPlan asks what a rollback or a stamp has to write in a chunk. If that is nothing, it asks for the first of the following
// chunks that has something. Answer: ChunkPlanned.
type NeedPlan struct {
	Jobs      []store.Job // all jobs of the board
	Number    uint64      // identifies the job among Jobs
	Chunk     board.ChunkID
	Following []board.ChunkID // the job's next chunks, in order
}

// ReportProblem reports stored data that cannot be used. The shell logs and counts it.
type ReportProblem struct {
	What string
	Err  error
}

func (ShardNeedsSettings) shardEffect() {}
func (TellNewOwner) shardEffect()       {}
func (StopUsers) shardEffect()          {}
func (ReportProblem) shardEffect()      {}
func (TellUser) shardEffect()           {}
func (TellUsers) shardEffect()          {}
func (SendPlacements) shardEffect()     {}
func (LoadShard) shardEffect()          {}
func (ReadRow) shardEffect()            {}
func (TakeShardSlot) shardEffect()      {}
func (MakeShardCommit) shardEffect()    {}
func (DropShardSlot) shardEffect()      {}
func (ForwardToWinner) shardEffect()    {}
func (SettingsApplied) shardEffect()    {}
func (NeedChunk) shardEffect()          {}
func (NeedPlan) shardEffect()           {}

// Delivery contains placements from a shard's outbox for one block, which receives it as region.ApplyPlacements. The shard
// repeats it until it gets PlacementsConfirmed.
type Delivery struct {
	Shard           int
	Block           board.BlockID
	LowWater        uint64 // the low-water mark: the shard will never send this block an older ticket again
	Placements      []store.OutboxRecord
	SettingsVersion uint64
	From            string // address of the shard's node
	NoForward       bool   // the receiver must not forward it again, even if it does not own the block
}

// ViewChanged tells a shard of a membership change. From: the system.
type ViewChanged struct {
	Owned      bool // this node owns the shard now
	MemberLeft bool // some node has left the cluster
	Handover   bool // the previous owner is another node and still alive
}
