// Package wire encodes and decodes the binary websocket protocol of placed, both ways, and two bodies of HTTP: the board and a second of the live feed.
// docs/protocol.md describes every byte; wire/testdata holds golden messages that the Go and the TypeScript tests share.
// Begin with the types in messages.go. client.go, server.go and frame.go encode them.
//
// Each message travels as one binary websocket message. Its first byte is its type. Numbers are unsigned LEB128 varints unless stated
// otherwise. Fixed-width numbers are little-endian.
package wire

import "github.com/placed-board/placed/board"

// Protocol is the version of the websocket protocol, sent in Hello.
const Protocol = 1

// Limits of messages.
const (
	// ClientMessageBytesMax is the largest message that a client may send.
	ClientMessageBytesMax = 1024
	// RepairChunksMax is the most chunks that one Repair may name; it keeps the message within ClientMessageBytesMax.
	RepairChunksMax = 100
	// SubscribeChunksMax is the most chunks of one Subscribe that is not for the whole board.
	SubscribeChunksMax = 1600
	// HashesChunksMax is the most chunks that one GetHashes may name.
	HashesChunksMax = 400
)

// ClientMessage is a message from a client: *Subscribe, *Place, *Repair or *GetHashes.
//
//sumtype:decl
type ClientMessage interface{ clientMessage() }

// ChunkRect is a rectangle of chunks: Col and Row are its upper left chunk, Cols and Rows its size.
type ChunkRect struct{ Col, Row, Cols, Rows int }

// Subscribe asks for frames of the whole board or of a rectangle of chunks. It replaces the session's subscription. The
// node replies with Base. If it can serve Resume, it first sends the missed frames, and sets Base.Resumed.
type Subscribe struct {
	Whole  bool
	Chunks ChunkRect // when not Whole
	Resume *Resume   // nil: a client without a board
}

// Resume says what a returning client already has. It names the last frame that the client has applied, or, if
// ResumeAfter has made it, a time.
type Resume struct {
	Epoch       uint64
	Incarnation uint64 // as in Hello, where it is never 0
	Tick        uint64 // the frame's number
}

// ResumeAfter returns the Resume of a client that was up to date missedMs ago. Any node of the board can answer it,
// while the number of a frame means something only to the process that made the frame.
func ResumeAfter(epoch, missedMs uint64) *Resume { return &Resume{Epoch: epoch, Tick: missedMs} }

// MissedMs returns the time that ResumeAfter was given. ok is false if r names a frame.
func (r Resume) MissedMs() (ms uint64, ok bool) { return r.Tick, r.Incarnation == 0 }

// Place asks for a placement. The user is the session's. X and Y are signed on the wire so that a client's -1 arrives as -1.
type Place struct {
	Turn   uint64 // 0: the user's next turn; see board.PlaceRequest
	Nonce  uint64
	X, Y   int
	Colour int // 0..255; larger values are refused as an unknown colour
}

// Repair asks for missed placements. It lists the chunks that are behind, each with the sequence that the client has.
// The node replies with repair frames, which bring these chunks up to date.
type Repair struct{ Chunks []ChunkAt }

// GetHashes asks for the hashes of chunks, to find where a board differs. An empty rectangle asks for none.
type GetHashes struct{ Chunks ChunkRect }

func (*Subscribe) clientMessage() {}
func (*Place) clientMessage()     {}
func (*Repair) clientMessage()    {}
func (*GetHashes) clientMessage() {}

// ChunkAt is a chunk at a sequence number.
type ChunkAt struct {
	Chunk    board.ChunkID
	Sequence uint64
}

// ServerMessage is a message from a node: *Hello, *Base, *Frame, *Heartbeat, *Me, *Placed, *SettingsChanged, *ChunkHashes,
// *Notice, *Move, *Groups or *Outage.
//
//sumtype:decl
type ServerMessage interface{ serverMessage() }

// Hello is the first message of a session.
type Hello struct {
	Protocol     int
	Epoch        uint64
	Incarnation  uint64 // identifies the node's process; ticks of different processes cannot be compared
	Tick         uint64 // the number of the newest frame
	ServerTimeMs int64
	HeartbeatMs  int64
	Settings     board.Settings
	User         board.UserID // "" when not signed in
	Known        bool         // Turn and WaitMs are valid; otherwise a Me follows
	Turn         uint64
	WaitMs       int64
}

// Base answers Subscribe with the starting point for the frames that follow: each chunk's sequence at Tick.
// It omits chunks without placements.
type Base struct {
	Tick    uint64
	Resumed bool // the frames after Resume.Tick have been sent: nothing to fetch or repair
	Chunks  []ChunkAt
}

// SectionKind tells what a section of a frame does to its chunk.
type SectionKind uint8

// The kinds of sections.
const (
	SectionRun   SectionKind = 0 // every placement in order: the sequence advances by the number of tiles
	SectionPatch SectionKind = 1 // only the last colour of each tile: the sequence advances by Advance
	SectionSet   SectionKind = 2 // an image of the whole chunk at Sequence
)

// Tile is one tile of a section: index in the chunk and colour.
type Tile struct {
	Index  uint16
	Colour board.Colour
}

// Section changes one chunk.
type Section struct {
	Chunk    board.ChunkID
	Kind     SectionKind
	Width    board.Width // bits per colour
	Tiles    []Tile      // only for SectionRun and SectionPatch
	Advance  uint64      // for SectionPatch, how many placements it covers
	Sequence uint64      // for SectionSet, the image's sequence; for a run or patch in a repair frame, the sequence that it starts from
	Image    []byte      // only for SectionSet; Width.ImageBytes() bytes
}

// Frame carries the changes of one tick. With Repair set, it carries changes that the client has missed, and starts no new tick.
type Frame struct {
	Tick     uint64
	Repair   bool
	Sections []Section // ascending by chunk, at most one each
}

// Heartbeat lets a client verify its copy. Hashes is the XOR of the hashes of the session's chunks at Tick.
type Heartbeat struct {
	Tick         uint64
	ServerTimeMs int64
	Online       uint64 // people online, over all nodes
	Hashes       board.Hashes
}

// Me tells a session its user's next turn, remaining cooldown and ban.
type Me struct {
	Turn          uint64
	WaitMs        int64
	BannedUntilMs int64
}

// Placed answers a Place, and is also sent to the user's other sessions. Turn, Nonce and At identify the placement.
type Placed struct{ board.PlaceOutcome }

// SettingsChanged announces the settings that apply to frames after Tick.
type SettingsChanged struct {
	Tick     uint64
	Settings board.Settings
}

// ChunkHash is one chunk's hash of tiles at a sequence.
type ChunkHash struct {
	Chunk    board.ChunkID
	Sequence uint64
	Tiles    uint64 // the hash
}

// ChunkHashes answers GetHashes; chunks without placements are left out.
type ChunkHashes struct {
	Tick   uint64
	Chunks []ChunkHash
}

// Notice says that the node ignored the client's last message, and why.
type Notice struct {
	Code    board.Code
	RetryMs int64
	Detail  string // for developers, at most 200 bytes
}

// Move asks the client to connect to another node within WithinMs.
type Move struct{ WithinMs int64 }

// Groups names the newest versions of the group that the user follows, and of the pinned group.
// A node sends it only to sessions that have asked for it, because a client may reject unknown messages.
type Groups struct{ Followed, Pinned board.GroupVersion }

// Outage says that painting is interrupted, because the board cannot save placements, or that this is over.
// As with Groups, a node sends it only to sessions that have asked for it.
type Outage struct{ Active bool }

func (*Hello) serverMessage()           {}
func (*Base) serverMessage()            {}
func (*Frame) serverMessage()           {}
func (*Heartbeat) serverMessage()       {}
func (*Me) serverMessage()              {}
func (*Placed) serverMessage()          {}
func (*SettingsChanged) serverMessage() {}
func (*ChunkHashes) serverMessage()     {}
func (*Notice) serverMessage()          {}
func (*Move) serverMessage()            {}
func (*Groups) serverMessage()          {}
func (*Outage) serverMessage()          {}
