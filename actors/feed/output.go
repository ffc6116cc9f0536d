package feed

import (
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// Output is what the feed sends to a subscriber, which receives it as subscriber.FromFeed.
//
//sumtype:decl
type Output interface{ feedOutput() }

// FramePublished contains a new frame.
type FramePublished struct {
	Tick     uint64
	Whole    wire.Prepared  // for sessions of the whole board
	Sections []wire.Section // for sessions that follow a part of the board
	Versions []ChunkVersion // the chunks of the frame, ascending
	Table    Table          // all chunks after the frame
	Hashes   board.Hashes   // the hashes of the whole board after the frame
}

// ChunkVersion describes a chunk before and after a frame.
type ChunkVersion struct {
	Chunk     board.ChunkID
	Before    uint64 // sequence before the frame
	Sequence  uint64 // sequence after the frame
	TilesHash uint64 // hash of its tiles
}

// SettingsPublished contains new settings, active for frames after Tick.
type SettingsPublished struct {
	Tick     uint64
	Rules    *partition.Rules
	Prepared wire.Prepared
	Table    Table // of the new board
	Hashes   board.Hashes
}

// SequencesReply answers GetSequences.
type SequencesReply struct {
	Tick   uint64
	Rules  *partition.Rules
	Table  Table
	Hashes board.Hashes
}

// RepairReply answers GetRepair with a frame that brings Chunks up to date.
type RepairReply struct {
	Session  wire.SessionID
	RepairID uint64 // copied from GetRepair
	Chunks   []wire.ChunkAt
	Prepared wire.Prepared // empty: nothing to repair
}

// ResumeReply answers GetResume.
type ResumeReply struct {
	Session  wire.SessionID
	Messages []wire.Prepared // the missed frames and a base; nil if the client cannot resume
}

// ColourReply answers GetColour.
type ColourReply struct {
	Session wire.SessionID
	Refusal board.PlaceOutcome // copied from GetColour
	Colour  board.Colour       // the tile's current colour
	Known   bool               // Colour is valid
}

func (FramePublished) feedOutput()    {}
func (SettingsPublished) feedOutput() {}
func (SequencesReply) feedOutput()    {}
func (RepairReply) feedOutput()       {}
func (ResumeReply) feedOutput()       {}
func (ColourReply) feedOutput()       {}
