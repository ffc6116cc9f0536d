package envelope

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/wire"
)

// errMalformed says that bytes are not an envelope of this version.
var errMalformed = errors.New("actors: malformed envelope")

// Limits of an envelope. Larger values fail to decode.
const (
	textMax  = 1 << 20 // bytes of JSON, or of an error message
	countMax = 1 << 16 // items of a list
	roleMax  = 32      // bytes of the name of a role
)

// Decode returns the message in an envelope. The message shares no memory with b. Every error wraps errMalformed.
func Decode(b []byte) (any, error) {
	if len(b) < 2 || b[0] != Version {
		return nil, fmt.Errorf("%w: not of version %d", errMalformed, Version)
	}
	d := &decoder{b: b[2:]}
	message := d.message(messageKind(b[1]))
	if d.failed || len(d.b) != 0 || message == nil {
		return nil, fmt.Errorf("%w: kind %d", errMalformed, b[1])
	}
	return message, nil
}

func (d *decoder) message(kind messageKind) any {
	switch kind {
	case kindPlaceTile, kindPlaceTileWithFacts, kindPlaceTileOverBudget, kindRegister, kindForget, kindBan:
		return d.userMessage(kind)
	case kindAnswered, kindUserStatus, kindAnsweredWithTurns, kindUserStatusWithTurns:
		return d.toSession(kind)
	case kindApplyPlacements:
		return d.applyPlacements()
	case kindConfirmed:
		return d.confirmed()
	case kindShardReleased:
		return shard.Released{Shard: d.shard()}
	case kindPublished:
		m := PublishedBatches{}
		for n := d.count(); n > 0 && !d.failed; n-- {
			m.Batches = append(m.Batches, d.published())
		}
		return m
	case kindRecentCommits:
		return d.recentCommits()
	case kindImages:
		return d.images()
	case kindGetImages:
		return region.GetImages{Block: d.block(), From: d.text(store.OwnerAddressMax)}
	case kindNodeStatus:
		return d.nodeStatus()
	case kindWatcherShare:
		return WatcherShare{Count: int(d.upTo(math.MaxInt32))}
	case kindClockProbe:
		return ClockProbe{SentMs: d.int()}
	case kindClockReply:
		return ClockReply{SentMs: d.int(), WallMs: d.int()}
	case kindTurnBegun:
		return TurnBegun{To: wire.SessionID(d.fixed64()), Nonce: d.fixed64(), Turn: d.uint(), PreviousMs: d.int()}
	case kindTileRequest:
		return TileRequest{At: d.point(), To: d.sessionRef()}
	case kindTileReply:
		return TileReply{
			To: d.sessionRef(), Tile: region.TileState{OK: d.flag(), Colour: board.Colour(d.byte()), Version: d.uint()},
		}
	case kindJobRequest:
		m := JobRequest{List: d.flag(), To: d.sessionRef()}
		d.json(&m.Job)
		return m
	case kindJobsReply:
		m := JobsReply{To: d.sessionRef(), Failure: failure(d.upTo(uint64(failureOther)))}
		m.Text = d.text(textMax)
		d.json(&m.Jobs)
		return m
	}
	return nil
}

// decoder consumes the body of an envelope. After the first failure, every read returns zero, so Decode checks for
// failure only at the end.
//
// Go makes the calls in a struct literal from left to right. So each literal lists its fields in the encoded order.
type decoder struct {
	b      []byte // the bytes that have not been read yet
	failed bool
}

func (d *decoder) fail() { d.failed, d.b = true, nil }

func (d *decoder) byte() byte {
	if len(d.b) == 0 {
		d.fail()
		return 0
	}
	v := d.b[0]
	d.b = d.b[1:]
	return v
}

func (d *decoder) uint() uint64 {
	v, n := binary.Uvarint(d.b)
	if n <= 0 {
		d.fail()
		return 0
	}
	d.b = d.b[n:]
	return v
}

func (d *decoder) int() int64 {
	v, n := binary.Varint(d.b)
	if n <= 0 {
		d.fail()
		return 0
	}
	d.b = d.b[n:]
	return v
}

// upTo reads an unsigned varint, and fails if the number exceeds limit.
// It also reads small values that the encoder appends as one byte: below 128, a byte is its own varint.
func (d *decoder) upTo(limit uint64) uint64 {
	v := d.uint()
	if v > limit {
		d.fail()
		return 0
	}
	return v
}

func (d *decoder) count() int { return int(d.upTo(countMax)) }

func (d *decoder) flag() bool {
	v := d.byte()
	if v > 1 {
		d.fail()
	}
	return v == 1
}

func (d *decoder) fixed64() uint64 {
	if len(d.b) < 8 {
		d.fail()
		return 0
	}
	v := binary.LittleEndian.Uint64(d.b)
	d.b = d.b[8:]
	return v
}

func (d *decoder) text(limit int) string {
	n := int(d.upTo(uint64(limit)))
	if len(d.b) < n {
		d.fail()
		return ""
	}
	v := string(d.b[:n])
	d.b = d.b[n:]
	return v
}

func (d *decoder) json(v any) {
	text := d.text(textMax)
	if d.failed {
		return
	}
	if err := json.Unmarshal([]byte(text), v); err != nil {
		d.fail()
	}
}

// user reads a valid user ID.
func (d *decoder) user() board.UserID {
	u, err := board.ParseUserID(d.text(board.UserBytesMax))
	if err != nil {
		d.fail()
	}
	return u
}

func (d *decoder) point() board.Point {
	return board.Point{X: int(d.upTo(board.SideMax - 1)), Y: int(d.upTo(board.SideMax - 1))}
}

// anyPoint reads a point that a client sent, which may lie off the board.
func (d *decoder) anyPoint() board.Point { return board.Point{X: int(d.int()), Y: int(d.int())} }

func (d *decoder) block() board.BlockID {
	b := board.BlockID(d.upTo(math.MaxUint16))
	if !b.Valid() {
		d.fail()
	}
	return b
}

func (d *decoder) shard() int { return int(d.upTo(board.Shards - 1)) }

func (d *decoder) sessionRef() user.SessionRef {
	return user.SessionRef{Node: d.text(store.OwnerAddressMax), Session: wire.SessionID(d.fixed64())}
}

func (d *decoder) userMessage(kind messageKind) any {
	addressed := user.Addressed{User: d.user()}
	noForward, ref := d.flag(), d.sessionRef()
	switch kind {
	case kindPlaceTile, kindPlaceTileWithFacts, kindPlaceTileOverBudget:
		r := board.PlaceRequest{
			User: addressed.User, Turn: d.uint(), Nonce: d.fixed64(), At: d.anyPoint(), Colour: board.Colour(d.byte()),
		}
		place := user.PlaceTile{Request: r, ReplyTo: ref, NoForward: noForward}
		if kind != kindPlaceTile {
			place.Facts = d.facts()
		}
		if kind == kindPlaceTileOverBudget {
			place.Facts.AddressWaitMs = d.int()
		}
		addressed.Message = place
	case kindRegister:
		addressed.Message = user.RegisterSession{User: addressed.User, Session: ref, NoForward: noForward}
	case kindForget:
		addressed.Message = user.ForgetSession{User: addressed.User, Session: ref, NoForward: noForward}
	default: // kindBan
		m := user.SetBan{User: addressed.User, ReplyTo: ref, NoForward: noForward, UntilMs: d.int()}
		hasNote := d.flag()
		if hasNote {
			m.Note = &store.BanNote{By: d.user()}
			m.Note.SetTexts(d.text(board.WhyBytesMax))
			m.Note.AtMs = d.int()
		}
		addressed.Message = m
	}
	return addressed
}

func (d *decoder) facts() player.Facts {
	return player.Facts{Role: board.Role(d.text(roleMax)), ArrivedMs: d.int(), WaitMs: d.int(), IDIsName: d.flag()}
}

func (d *decoder) toSession(kind messageKind) any {
	t := ToSession{To: wire.SessionID(d.fixed64())}
	if kind == kindUserStatus || kind == kindUserStatusWithTurns {
		s := board.UserStatus{User: d.user(), Turn: d.uint(), WaitMs: d.int(), BannedUntil: d.int()}
		if kind == kindUserStatusWithTurns {
			s.Turns = d.turns()
		}
		t.Message = subscriber.StatusChanged{Session: t.To, Status: s}
		return t
	}
	o := board.PlaceOutcome{
		Verdict: board.Verdict(d.upTo(uint64(board.VerdictRefused))),
		Code:    board.Code(d.byte()), // not checked, because a newer node may know more codes
		Colour:  board.Colour(d.byte()), TrueColour: d.flag(), Turn: d.uint(), Nonce: d.fixed64(), At: d.anyPoint(),
		Chunk: board.ChunkID(d.upTo(math.MaxUint16)), Sequence: d.uint(), WaitMs: d.int(), NextTurn: d.uint(),
	}
	if kind == kindAnsweredWithTurns {
		o.Turns = d.turns()
	}
	if !o.Chunk.Valid() {
		d.fail()
	}
	t.Message = subscriber.Answered{Session: t.To, Outcome: o}
	return t
}

func (d *decoder) turns() board.Turns {
	return board.Turns{Count: int(d.upTo(board.SavedTurnsMax)), NextMs: d.int()}
}

func (d *decoder) applyPlacements() any {
	m := region.ApplyPlacements{
		Shard: d.shard(), Block: d.block(), LowWater: d.uint(), SettingsVersion: d.uint(),
		NoForward: d.flag(), From: d.text(store.OwnerAddressMax),
	}
	if d.failed || len(d.b) == 0 {
		d.fail()
		return nil
	}
	state, err := store.DecodeShardState(m.Shard, d.b) // the remaining bytes have the format of a stored outbox
	d.b = nil
	if err != nil || len(state.Outbox) > shard.UnconfirmedMax {
		d.fail()
		return nil
	}
	for i := range state.Outbox {
		if state.Outbox[i].At.Block() != m.Block {
			d.fail()
		}
	}
	m.Placements = state.Outbox
	return m
}

func (d *decoder) confirmed() any {
	m := shard.PlacementsConfirmed{Shard: d.shard(), Block: d.block()}
	for n := d.count(); n > 0 && !d.failed; n-- {
		t := board.Ticket{Shard: uint8(m.Shard), Commit: d.uint(), Index: uint16(d.upTo(math.MaxUint16))}
		m.Results = append(m.Results, shard.ConfirmedTicket{
			Ticket: t, Sequence: d.uint(), Version: d.uint(), BelowLowWater: d.flag(),
		})
	}
	return m
}

func (d *decoder) chunkIndex() int { return int(d.upTo(board.BlockChunks - 1)) }

func (d *decoder) published() feed.PlacementsPublished {
	m := feed.PlacementsPublished{Block: d.block(), Version: d.uint()}
	for n := d.count(); n > 0 && !d.failed; n-- {
		chunk := m.Block.Chunk(d.chunkIndex())
		t := region.PublishedTile{Chunk: chunk, Colour: board.Colour(d.byte()), Kind: board.Kind(d.byte())}
		t.Tile = uint16(d.byte()) | uint16(d.byte())<<8 // little-endian
		t.Sequence = d.uint()
		t.User = board.UserID(d.text(board.UserBytesMax))
		if t.Tile >= board.ChunkTiles {
			d.fail()
		}
		m.Tiles = append(m.Tiles, t)
	}
	return m
}

func (d *decoder) recentCommits() (m RecentCommits) {
	for n := d.count(); n > 0 && !d.failed; n-- {
		ref := board.CommitRef{Block: d.block(), Version: d.uint()}
		m.Commits = append(m.Commits, store.BlockEntry{CommitRef: ref, Value: []byte(d.text(store.CommitRowBytesMax))})
	}
	return m
}

func (d *decoder) images() any {
	m := feed.BlockImages{Block: d.block(), Version: d.uint()}
	for n := d.upTo(board.BlockChunks); n > 0 && !d.failed; n-- {
		c := region.ChunkImage{Chunk: m.Block.Chunk(d.chunkIndex()), Tiles: new(board.Tiles)}
		width := board.Width(d.byte())
		c.Sequence = d.uint()
		isKnownWidth := width == board.Width4 || width == board.Width8
		if !isKnownWidth || len(d.b) < width.ImageBytes() {
			d.fail()
			return nil
		}
		if err := c.Tiles.SetImage(d.b[:width.ImageBytes()], width); err != nil {
			d.fail()
			return nil
		}
		d.b = d.b[width.ImageBytes():]
		m.Chunks = append(m.Chunks, c)
	}
	return m
}

func (d *decoder) nodeStatus() any {
	m := NodeStatus{SettingsVersion: d.uint()}
	d.int() // an unused field
	m.Full = d.flag()
	for _, n := range []*int{&m.Online, &m.Sessions, &m.Regions, &m.BlocksLoaded, &m.Users, &m.Condition} {
		*n = int(d.upTo(1 << 32))
	}
	m.Ready = d.flag()
	for n := d.count(); n > 0 && !d.failed; n-- {
		m.Shards = append(m.Shards, ShardStatus{Shard: d.shard(), Version: d.uint(), PendingWithOldSettings: d.count()})
	}
	for n := d.count(); n > 0 && !d.failed; n-- {
		m.Blocks = append(m.Blocks, feed.BlockCount{Block: d.block(), Placements: d.uint()})
	}
	return m
}
