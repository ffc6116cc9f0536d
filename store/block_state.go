package store

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
)

// BlockState is the state of a block after a version of its journal. Snapshots store it. Replaying the rest of the journal on top of a
// snapshot gives the same state as replaying all of it (I6).
type BlockState struct {
	Version uint64
	Chunks  [board.BlockChunks]*ChunkState // nil for a chunk without placements
	Shards  map[uint8]*ShardTickets
}

// ChunkState is one chunk of a BlockState.
type ChunkState struct {
	Sequence uint64
	Tiles    board.Tiles
	Versions TileVersions
}

// Equal reports whether two chunks have the same placements.
func (c *ChunkState) Equal(o *ChunkState) bool {
	return c.Sequence == o.Sequence && c.Tiles == o.Tiles && c.Versions.equal(&o.Versions)
}

// ShardTickets records which tickets of one shard a block has applied: all below the low-water mark, and those in Seen.
type ShardTickets struct {
	LowWater uint64
	Seen     map[SeenTicket]SeenPlacement
}

// SeenTicket is a ticket without its shard.
type SeenTicket struct {
	Commit uint64
	Index  uint16
}

// SeenPlacement is the result of an applied ticket.
type SeenPlacement struct {
	Chunk    board.ChunkID
	Sequence uint64
	Version  uint64 // the block's commit
}

// NewBlockState returns the state of a block without commits.
func NewBlockState() *BlockState { return &BlockState{Shards: map[uint8]*ShardTickets{}} }

// Shard returns the tickets of a shard, and creates the entry if necessary.
func (s *BlockState) Shard(shard uint8) *ShardTickets {
	t := s.Shards[shard]
	if t == nil {
		t = &ShardTickets{Seen: map[SeenTicket]SeenPlacement{}}
		s.Shards[shard] = t
	}
	return t
}

// RaiseLowWater lifts the low-water mark and forgets the tickets below it; a lower mark changes nothing.
func (t *ShardTickets) RaiseLowWater(mark uint64) {
	if mark <= t.LowWater {
		return
	}
	t.LowWater = mark
	const manyTickets = 32
	hadMany := len(t.Seen) > manyTickets
	maps.DeleteFunc(t.Seen, func(k SeenTicket, _ SeenPlacement) bool { return k.Commit < mark })
	if hadMany && len(t.Seen) == 0 {
		t.Seen = map[SeenTicket]SeenPlacement{} // a map never shrinks
	}
}

// NewestCommit returns the newest commit that the shard has certainly made, judging by its tickets and its mark.
func (t *ShardTickets) NewestCommit() uint64 {
	newest := max(t.LowWater, 1) - 1
	for ticket := range t.Seen {
		newest = max(newest, ticket.Commit)
	}
	return newest
}

// Apply adds one journal entry. It applies every record, because the journal contains no ticket twice.
func (s *BlockState) Apply(version uint64, c *BlockCommit) error {
	if version != s.Version+1 {
		return fmt.Errorf("store: journal entry %d after %d: %w", version, s.Version, ErrCorrupt)
	}
	for _, mark := range c.LowWaters {
		s.Shard(mark.Shard).RaiseLowWater(mark.Commit)
	}
	for i := range c.Placements {
		p := &c.Placements[i]
		chunk := s.Chunks[p.Chunk.IndexInBlock()]
		if chunk == nil {
			chunk = new(ChunkState)
			s.Chunks[p.Chunk.IndexInBlock()] = chunk
		}
		if p.Sequence != chunk.Sequence+1 {
			return fmt.Errorf("store: chunk %d: sequence %d after %d: %w", p.Chunk, p.Sequence, chunk.Sequence, ErrCorrupt)
		}
		chunk.Sequence = p.Sequence
		chunk.Tiles[p.Tile] = p.Colour
		chunk.Versions.Set(int(p.Tile), version)
		if p.Kind == board.KindImport {
			continue
		}
		if t := s.Shard(p.Ticket.Shard); p.Ticket.Commit >= t.LowWater {
			t.Seen[SeenTicket{p.Ticket.Commit, p.Ticket.Index}] = SeenPlacement{p.Chunk, p.Sequence, version}
		}
	}
	s.Version = version
	return nil
}

// AppendTo appends the encoded state. For each tile it stores its age in commits plus one, or 0 if it was never placed. Equal states have equal bytes.
func (s *BlockState) AppendTo(b []byte) []byte {
	b = append(b, recordVersion)
	b = binary.AppendUvarint(b, s.Version)
	for _, c := range s.Chunks {
		if c == nil {
			b = append(b, 0)
			continue
		}
		w := board.Width4
		if c.Tiles.Max() > 15 {
			w = board.Width8
		}
		b = append(b, byte(w))
		b = binary.AppendUvarint(b, c.Sequence)
		b = c.Tiles.AppendImage(b, w)
		next := 0
		for tile, version := range c.Versions.Placed() {
			b = append(b, make([]byte, tile-next)...)
			b = binary.AppendUvarint(b, s.Version-version+1)
			next = tile + 1
		}
		b = append(b, make([]byte, board.ChunkTiles-next)...)
	}
	b = binary.AppendUvarint(b, uint64(len(s.Shards)))
	for _, shard := range slices.Sorted(maps.Keys(s.Shards)) {
		b = s.Shards[shard].appendTo(append(b, shard), s.Version)
	}
	return b
}

func (t *ShardTickets) appendTo(b []byte, version uint64) []byte {
	b = binary.AppendUvarint(b, t.LowWater)
	b = binary.AppendUvarint(b, uint64(len(t.Seen)))
	for _, k := range slices.SortedFunc(maps.Keys(t.Seen), SeenTicket.compare) {
		v := t.Seen[k]
		b = binary.AppendUvarint(b, k.Commit)
		b = binary.AppendUvarint(b, uint64(k.Index))
		b = binary.LittleEndian.AppendUint16(b, uint16(v.Chunk))
		b = binary.AppendUvarint(b, v.Sequence)
		b = binary.AppendUvarint(b, version-v.Version)
	}
	return b
}

func (k SeenTicket) compare(o SeenTicket) int {
	return cmp.Or(cmp.Compare(k.Commit, o.Commit), cmp.Compare(k.Index, o.Index))
}

// DecodeBlockState decodes a snapshot's data; an error wraps ErrCorrupt or ErrFormat.
func DecodeBlockState(b []byte) (*BlockState, error) {
	d := decoder{b: b}
	d.version("block state")
	s := NewBlockState()
	s.Version = d.uvarint()
	for chunkIndex := range s.Chunks {
		s.Chunks[chunkIndex] = d.chunkState(s.Version)
	}
	for n := int(d.upTo(board.Shards)); n > 0 && d.err == nil; n-- {
		t := s.Shard(d.shard())
		t.LowWater = d.uvarint()
		for m := int(d.upTo(1 << 20)); m > 0 && d.err == nil; m-- {
			k := SeenTicket{Commit: d.uvarint(), Index: uint16(d.upTo(math.MaxUint16))}
			v := SeenPlacement{Chunk: board.ChunkID(d.fixed16()), Sequence: d.uvarint(), Version: s.Version - d.upTo(s.Version)}
			if !v.Chunk.Valid() {
				d.fail("seen chunk outside of every board")
			}
			t.Seen[k] = v
		}
	}
	if err := d.end(); err != nil {
		return nil, err
	}
	return s, nil
}

func (d *decoder) chunkState(version uint64) *ChunkState {
	w := board.Width(d.byte())
	if w == 0 || d.err != nil {
		return nil
	}
	c := &ChunkState{Sequence: d.uvarint()}
	if (w != board.Width4 && w != board.Width8) || len(d.b) < w.ImageBytes() {
		d.fail("chunk image")
		return nil
	}
	if err := c.Tiles.SetImage(d.b[:w.ImageBytes()], w); err != nil {
		d.fail(err.Error())
		return nil
	}
	d.b = d.b[w.ImageBytes():]
	c.Versions = d.tileVersions(version)
	return c
}

// tileVersions reads which commit last placed each tile of a chunk. version is the block's newest commit.
// Each tile has an age: 1 for that commit, 2 for the commit before, and 0 if the tile was never placed.
// A removal decodes the snapshots of hundreds of blocks, so this loop does without the slower decoder.upTo.
func (d *decoder) tileVersions(version uint64) TileVersions {
	var versions [board.ChunkTiles]uint64
	rest := d.b
	for tile := range versions {
		age, length := binary.Uvarint(rest)
		if length <= 0 || age > version {
			d.fail("bad age of a tile")
			return TileVersions{}
		}
		rest = rest[length:]
		if age != 0 {
			versions[tile] = version - age + 1
		}
	}
	d.b = rest
	return tileVersionsOf(&versions)
}
