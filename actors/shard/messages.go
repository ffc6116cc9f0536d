package shard

import (
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Message is a message for the shard itself; see Shard.Receive. A shard actor also gets messages for its users
// (user.Addressed), and requests from its users (user.Effect).
//
//sumtype:decl
type Message interface{ shardMessage() }

// Loaded contains the shard's head, and the rows of the users in its outbox. From: the store.
type Loaded struct {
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

// RowsScanned contains a page of the shard's rows, by ascending key. From: the store.
type RowsScanned struct {
	Generation uint64
	Rows       []store.Row // ScanPageRows rows, or fewer in the last page
	Failed     bool
}

// SlotGranted gives the shard a store slot. From: package storeio. Answer: MakeCommit or DropSlot.
type SlotGranted struct{}

// CommitDone reports the outcome of a commit. From: the store.
type CommitDone struct {
	Attempt uint64 // identifies the commit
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
	Version       uint64 // the version of the block's commit that contains the placement
	BelowLowWater bool   // the block has applied and forgotten the ticket; Sequence and Version are unknown
}

// SettingsChanged contains newer settings. From: the settings actor. The shard passes them on to its users after its
// first commit under these settings.
type SettingsChanged struct{ Rules *partition.Rules }

// HealthChanged says whether the shard must refuse new placements, and why. From: the node's health check.
type HealthChanged struct{ Refusal board.Code } // CodeOK, CodeStore, CodeClock, CodeDraining

// Tick reports that time has passed. From: the shard's timer.
type Tick struct{}

// Released says that the previous owner has released the shard and has no commit in flight. From: the previous
// owner. The message may get lost.
type Released struct{ Shard int }

func (Released) shardMessage()            {}
func (Loaded) shardMessage()              {}
func (RowRead) shardMessage()             {}
func (RowsScanned) shardMessage()         {}
func (SlotGranted) shardMessage()         {}
func (CommitDone) shardMessage()          {}
func (PlacementsConfirmed) shardMessage() {}
func (SettingsChanged) shardMessage()     {}
func (HealthChanged) shardMessage()       {}
func (Tick) shardMessage()                {}

// Effect is an action that a shard core asks its shell to carry out.
//
//sumtype:decl
type Effect interface{ shardEffect() }

// TellUser sends a message to a user actor of the shard, and starts the actor if necessary.
type TellUser struct {
	User    board.UserID
	Message user.Message
}

// TellUsers sends a message to every running user actor of the shard.
type TellUsers struct{ Message user.Message }

// SendPlacements sends placements to the region that runs their block. Answer: PlacementsConfirmed.
type SendPlacements struct{ Message Delivery }

// Load asks the store for the head, and the rows that the shard needs to start. Answer: Loaded.
type Load struct{ Generation uint64 }

// ReadRow asks the store for a user's row. Answer: RowRead.
type ReadRow struct {
	Generation uint64
	User       board.UserID
}

// ScanRows asks the store for the page of the shard's rows that follows the key After. Answer: RowsScanned.
type ScanRows struct {
	Generation uint64
	After      string
}

// TakeSlot asks for a store slot. Answer: SlotGranted.
type TakeSlot struct{}

// MakeCommit sends a commit to the store and uses the slot. Answer: CommitDone.
type MakeCommit struct {
	Commit  *store.Commit
	Removes bool // the commit removes placements from the outbox
}

// DropSlot returns an unused slot.
type DropSlot struct{}

// ForwardToWinner forwards a user's message to the node that won a conflict.
type ForwardToWinner struct {
	Address string
	User    board.UserID
	Message user.Message
}

// SettingsApplied reports the settings version of the shard's last commit. Operators use it to see when a change is
// active everywhere.
type SettingsApplied struct {
	Shard   int
	Version uint64
	// PendingWithOldSettings counts pending placements that were recorded under older settings.
	PendingWithOldSettings int
}

// NeedSettings asks for newer settings, because another owner has committed under them.
type NeedSettings struct{ Version uint64 }

// StopUsers stops the shard's user actors after their current messages, because the shard has left this node.
type StopUsers struct{}

// TellNewOwner sends Released to the shard's new owner.
type TellNewOwner struct{}

// NeedChunk asks the feed for a chunk's tiles, for an operator's job. Answer: ChunkRead.
type NeedChunk struct{ Chunk board.ChunkID }

// NeedPlan asks which tiles a rollback or a stamp has to write in Chunk. If Chunk needs no change, the answer skips
// ahead to the first chunk in Following that does. Answer: ChunkPlanned.
type NeedPlan struct {
	Jobs      []store.Job // the jobs of the board; see jobList.knownTo
	Number    uint64      // identifies the job among Jobs
	Chunk     board.ChunkID
	Following []board.ChunkID // the job's next chunks, in order
}

// ReportProblem reports stored data that cannot be used. The shell logs and counts it.
type ReportProblem struct {
	What string
	Err  error
}

func (NeedSettings) shardEffect()    {}
func (TellNewOwner) shardEffect()    {}
func (StopUsers) shardEffect()       {}
func (ReportProblem) shardEffect()   {}
func (TellUser) shardEffect()        {}
func (TellUsers) shardEffect()       {}
func (SendPlacements) shardEffect()  {}
func (Load) shardEffect()            {}
func (ReadRow) shardEffect()         {}
func (ScanRows) shardEffect()        {}
func (TakeSlot) shardEffect()        {}
func (MakeCommit) shardEffect()      {}
func (DropSlot) shardEffect()        {}
func (ForwardToWinner) shardEffect() {}
func (SettingsApplied) shardEffect() {}
func (NeedChunk) shardEffect()       {}
func (NeedPlan) shardEffect()        {}

// Delivery contains placements from a shard's outbox for one block. The block receives it as region.ApplyPlacements.
// The shard resends the placements until it gets PlacementsConfirmed.
type Delivery struct {
	Shard           int
	Block           board.BlockID
	LowWater        uint64 // the shard will never resend this block a ticket from a commit before this version
	Placements      []store.OutboxRecord
	SettingsVersion uint64 // the newest settings of the node that sends it; package router sets it
	From            string // address of the shard's node
	NoForward       bool   // the receiver must not forward the delivery, even if another node owns the block
}

// ViewChanged tells a shard that this node's view of the cluster's members has changed. From: package router.
type ViewChanged struct {
	Owned      bool // this node owns the shard now
	MemberLeft bool // some node has left the cluster
	Handover   bool // the previous owner is another node and still alive
	Contested  bool // a node has come or gone that may also have run this shard
}
