package envelope

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store"
)

// Version is the version of the messages between nodes. Nodes with different versions do not join each other.
const Version = 1

// messageKind is the second byte of an envelope. It says which message the body holds.
type messageKind byte

// Nodes of different releases must agree on these numbers. Add new kinds at the end, and never reuse a number.
const (
	kindPlaceTile messageKind = iota + 1
	kindRegister
	kindForget
	kindBan
	kindAnswered
	kindUserStatus
	kindApplyPlacements
	kindConfirmed
	kindPublished
	kindImages
	kindGetImages
	kindNodeStatus
	kindTileRequest
	kindTileReply
	kindJobRequest
	kindJobsReply
	kindShardReleased
	// The next two kinds are kindAnswered and kindUserStatus, followed by board.Turns. They are sent only if the board
	// lets users save turns.
	kindAnsweredWithTurns
	kindUserStatusWithTurns
	kindWatcherShare
	kindRecentCommits
	// kindPlaceTileWithFacts is kindPlaceTile, followed by player.Facts. It is sent unless the facts are empty.
	kindPlaceTileWithFacts
	kindClockProbe
	kindClockReply
	kindTurnBegun
	// kindPlaceTileOverBudget is kindPlaceTileWithFacts, followed by Facts.AddressWaitMs. It is sent only if that is set.
	// Such a request never places a tile, so its loss only delays an answer.
	kindPlaceTileOverBudget
)

// Encode returns the envelope for a message. It panics if messages of this type never travel between nodes.
func Encode(message any) []byte {
	e := &encoder{b: make([]byte, 0, 128)}
	switch m := message.(type) {
	case user.Addressed:
		e.userMessage(m)
	case ToSession:
		e.toSession(m)
	case region.ApplyPlacements:
		e.kind(kindApplyPlacements)
		e.applyPlacements(m)
	case shard.PlacementsConfirmed:
		e.kind(kindConfirmed)
		e.confirmed(m)
	case shard.Released:
		e.kind(kindShardReleased)
		e.uint(uint64(m.Shard))
	case PublishedBatches:
		e.kind(kindPublished)
		e.count(len(m.Batches))
		for i := range m.Batches {
			e.published(&m.Batches[i])
		}
	case RecentCommits:
		e.kind(kindRecentCommits)
		e.recentCommits(m)
	case feed.BlockImages:
		e.kind(kindImages)
		e.images(m)
	case region.GetImages:
		e.kind(kindGetImages)
		e.uint(uint64(m.Block))
		e.text(m.From)
	case NodeStatus:
		e.kind(kindNodeStatus)
		e.nodeStatus(&m)
	case WatcherShare:
		e.kind(kindWatcherShare)
		e.count(m.Count)
	case ClockProbe:
		e.kind(kindClockProbe)
		e.int(m.SentMs)
	case ClockReply:
		e.kind(kindClockReply)
		e.int(m.SentMs)
		e.int(m.WallMs)
	case TurnBegun:
		e.kind(kindTurnBegun)
		e.fixed64(uint64(m.To))
		e.fixed64(m.Nonce)
		e.uint(m.Turn)
		e.int(m.PreviousMs)
	case TileRequest:
		e.kind(kindTileRequest)
		e.point(m.At)
		e.sessionRef(m.To)
	case TileReply:
		e.kind(kindTileReply)
		e.sessionRef(m.To)
		e.flag(m.Tile.OK)
		e.b = append(e.b, byte(m.Tile.Colour))
		e.uint(m.Tile.Version)
	case JobRequest:
		e.kind(kindJobRequest)
		e.flag(m.List)
		e.sessionRef(m.To)
		e.json(m.Job)
	case JobsReply:
		e.kind(kindJobsReply)
		e.sessionRef(m.To)
		e.b = append(e.b, byte(m.Failure))
		e.text(m.Text)
		e.json(m.Jobs)
	default:
		panicLocalOnly(message)
	}
	return e.b
}

// encoder appends the parts of an envelope to b.
type encoder struct{ b []byte }

func (e *encoder) kind(k messageKind) { e.b = append(e.b, Version, byte(k)) }
func (e *encoder) uint(v uint64)      { e.b = binary.AppendUvarint(e.b, v) }
func (e *encoder) int(v int64)        { e.b = binary.AppendVarint(e.b, v) }

// count appends any non-negative int. decoder.count reads only values up to countMax; larger values need decoder.upTo.
func (e *encoder) count(n int) { e.uint(uint64(n)) }

func (e *encoder) fixed64(v uint64) { e.b = binary.LittleEndian.AppendUint64(e.b, v) }
func (e *encoder) text(s string) {
	e.b = append(binary.AppendUvarint(e.b, uint64(len(s))), s...)
}

func (e *encoder) point(p board.Point) {
	e.uint(uint64(p.X))
	e.uint(uint64(p.Y))
}

func (e *encoder) sessionRef(r user.SessionRef) {
	e.text(r.Node)
	e.fixed64(uint64(r.Session))
}

// anyPoint encodes a point that a client sent, which may lie off the board.
func (e *encoder) anyPoint(p board.Point) {
	e.int(int64(p.X))
	e.int(int64(p.Y))
}

func (e *encoder) flag(on bool) {
	if on {
		e.b = append(e.b, 1)
	} else {
		e.b = append(e.b, 0)
	}
}

func (e *encoder) json(v any) {
	b, err := json.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("actors: encode envelope: %v", err)) // cannot happen: JSON can encode every field
	}
	e.text(string(b))
}

// userMessage encodes what a session or the admin API asks of a user.
func (e *encoder) userMessage(addressed user.Addressed) {
	switch m := addressed.Message.(type) {
	case user.PlaceTile:
		hasFacts := m.Facts != player.Facts{}
		overBudget := m.Facts.AddressWaitMs != 0
		switch {
		case overBudget:
			e.kind(kindPlaceTileOverBudget)
		case hasFacts:
			e.kind(kindPlaceTileWithFacts)
		default:
			e.kind(kindPlaceTile)
		}
		e.text(string(addressed.User))
		e.flag(m.NoForward)
		e.sessionRef(m.ReplyTo)
		e.uint(m.Request.Turn)
		e.fixed64(m.Request.Nonce)
		e.anyPoint(m.Request.At)
		e.b = append(e.b, byte(m.Request.Colour))
		if hasFacts {
			e.facts(m.Facts)
		}
		if overBudget {
			e.int(m.Facts.AddressWaitMs)
		}
	case user.RegisterSession:
		e.kind(kindRegister)
		e.text(string(addressed.User))
		e.flag(m.NoForward)
		e.sessionRef(m.Session)
	case user.ForgetSession:
		e.kind(kindForget)
		e.text(string(addressed.User))
		e.flag(m.NoForward)
		e.sessionRef(m.Session)
	case user.SetBan:
		e.kind(kindBan)
		e.text(string(addressed.User))
		e.flag(m.NoForward)
		e.sessionRef(m.ReplyTo)
		e.int(m.UntilMs)
		e.flag(m.Note != nil)
		if n := m.Note; n != nil {
			e.text(string(n.By))
			e.text(n.Texts())
			e.int(n.AtMs)
		}
	default:
		panicLocalOnly(addressed.Message)
	}
}

func (e *encoder) facts(facts player.Facts) {
	e.text(string(facts.Role))
	e.int(facts.ArrivedMs)
	e.int(facts.WaitMs)
	e.flag(facts.IDIsName)
}

func (e *encoder) toSession(t ToSession) {
	switch m := t.Message.(type) {
	case subscriber.Answered:
		o := &m.Outcome
		e.kind(kindFor(o.Turns, kindAnswered, kindAnsweredWithTurns))
		e.fixed64(uint64(t.To))
		e.b = append(e.b, byte(o.Verdict), byte(o.Code), byte(o.Colour))
		e.flag(o.TrueColour)
		e.uint(o.Turn)
		e.fixed64(o.Nonce)
		e.anyPoint(o.At)
		e.uint(uint64(o.Chunk))
		e.uint(o.Sequence)
		e.int(o.WaitMs)
		e.uint(o.NextTurn)
		e.turns(o.Turns)
	case subscriber.StatusChanged:
		e.kind(kindFor(m.Status.Turns, kindUserStatus, kindUserStatusWithTurns))
		e.fixed64(uint64(t.To))
		e.text(string(m.Status.User))
		e.uint(m.Status.Turn)
		e.int(m.Status.WaitMs)
		e.int(m.Status.BannedUntil)
		e.turns(m.Status.Turns)
	default:
		panicLocalOnly(t.Message)
	}
}

// kindFor chooses between a message's kind without turns and its kind with turns.
func kindFor(t board.Turns, without, with messageKind) messageKind {
	if t == (board.Turns{}) {
		return without
	}
	return with
}

// turns appends t, unless t is the zero value. kindFor makes the same test.
func (e *encoder) turns(t board.Turns) {
	if t != (board.Turns{}) {
		e.count(t.Count)
		e.int(t.NextMs)
	}
}

// applyPlacements encodes the message's placements in the format of a shard's stored outbox, after its other fields.
func (e *encoder) applyPlacements(m region.ApplyPlacements) {
	e.uint(uint64(m.Shard))
	e.uint(uint64(m.Block))
	e.uint(m.LowWater)
	e.uint(m.SettingsVersion)
	e.flag(m.NoForward)
	e.text(m.From)
	state := store.ShardState{Outbox: m.Placements}
	if len(m.Placements) > 0 {
		// The format stores times as differences to LastAtMs, so any nearby time will do.
		state.LastAtMs = m.Placements[0].AtMs
	}
	e.b = state.AppendTo(e.b)
}

func (e *encoder) confirmed(m shard.PlacementsConfirmed) {
	e.uint(uint64(m.Shard))
	e.uint(uint64(m.Block))
	e.count(len(m.Results))
	for _, r := range m.Results {
		e.uint(r.Ticket.Commit)
		e.uint(uint64(r.Ticket.Index))
		e.uint(r.Sequence)
		e.uint(r.Version)
		e.flag(r.BelowLowWater)
	}
}

func (e *encoder) published(m *feed.PlacementsPublished) {
	e.uint(uint64(m.Block))
	e.uint(m.Version)
	e.count(len(m.Tiles))
	for i := range m.Tiles {
		t := &m.Tiles[i]
		e.b = append(e.b, byte(t.Chunk.IndexInBlock()), byte(t.Colour), byte(t.Kind))
		e.b = binary.LittleEndian.AppendUint16(e.b, t.Tile)
		e.uint(t.Sequence)
		e.text(string(t.User))
	}
}

func (e *encoder) recentCommits(m RecentCommits) {
	e.count(len(m.Commits))
	for _, commit := range m.Commits {
		e.uint(uint64(commit.Block))
		e.uint(commit.Version)
		e.text(string(commit.Value))
	}
}

func (e *encoder) images(m feed.BlockImages) {
	e.uint(uint64(m.Block))
	e.uint(m.Version)
	e.count(len(m.Chunks))
	for _, c := range m.Chunks {
		width := board.Width4
		if c.Tiles.Max() > 15 { // some colour does not fit into 4 bits
			width = board.Width8
		}
		e.b = append(e.b, byte(c.Chunk.IndexInBlock()), byte(width))
		e.uint(c.Sequence)
		e.b = c.Tiles.AppendImage(slices.Grow(e.b, width.ImageBytes()), width)
	}
}

func (e *encoder) nodeStatus(m *NodeStatus) {
	e.uint(m.SettingsVersion)
	e.int(0) // an unused field, which keeps the layout
	e.flag(m.Full)
	for _, n := range []int{m.Online, m.Sessions, m.Regions, m.BlocksLoaded, m.Users, m.Condition} {
		e.count(n)
	}
	e.flag(m.Ready)
	e.count(len(m.Shards))
	for _, s := range m.Shards {
		e.uint(uint64(s.Shard))
		e.uint(s.Version)
		e.count(s.PendingWithOldSettings)
	}
	e.count(len(m.Blocks))
	for _, b := range m.Blocks {
		e.uint(uint64(b.Block))
		e.uint(b.Placements)
	}
}

// panicLocalOnly panics for a message that must stay on its node.
func panicLocalOnly(message any) { panic(fmt.Sprintf("actors: a %T does not cross nodes", message)) }
