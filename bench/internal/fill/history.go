package fill

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/names"
)

const (
	// tiers is the number of classes of players. Each makes the same share of the placements, with half the players of the one before.
	tiers = 8
	// PlayersMin gives the smallest tier one player.
	PlayersMin = 1 << tiers
	// BusiestEvery is the time between two placements of the busiest players. The board's cooldown must not be longer.
	BusiestEvery = 20 * time.Minute
	// cycleLength is the number of placements after which the order of the blocks repeats. It is prime, so each tier paints everywhere.
	cycleLength = 65_521
	// hotRanks spreads the hot spots: the block of rank r is painted in proportion to 1/(r+hotRanks).
	hotRanks = 10
	// Artworks are squares of one colour. One placement in strayEvery has another colour.
	artworkSide = 10
	strayEvery  = 4
)

// Size describes a painted board. Equal sizes give equal boards.
type Size struct {
	Side       int   // of the square board, in tiles; a multiple of board.BlockSize
	Colours    int   // that may be placed
	Players    int   // at least PlayersMin
	Placements int64 // in the history
	EndMs      int64 // when the history ends, in Unix milliseconds
}

// History computes each placement of a painted board from its number, so a history of any length needs no memory.
// Placements are numbered from 0 in the order of time, and each has a commit of its own.
type History struct {
	Size
	tierFirst, tierPlayers [tiers]int

	cycle     []board.BlockID           // the block of each placement in one cycle
	rank      []int                     // for each position in the cycle: how many earlier ones have the same block
	positions map[board.BlockID][]int64 // in the cycle, of each block
	spacingMs float64                   // between two placements
}

// NewHistory returns the history of a board.
func NewHistory(size Size) *History {
	h := &History{Size: size, positions: map[board.BlockID][]int64{}}
	first := 0
	for tier := tiers - 1; tier >= 0; tier-- { // the busiest players get the lowest numbers
		h.tierFirst[tier], h.tierPlayers[tier] = first, size.Players>>(tier+1)
		first += h.tierPlayers[tier]
	}
	h.tierPlayers[0] += size.Players - first
	h.spacingMs = float64(BusiestEvery.Milliseconds()) / float64(tiers*h.Regulars())
	h.chooseBlocks()
	return h
}

// chooseBlocks fills the cycle, with a few hot blocks and many quiet ones.
func (h *History) chooseBlocks() {
	random := rand.New(rand.NewPCG(1, 1))
	across := h.Side / board.BlockSize
	byHeat := random.Perm(across * across)
	totals, total := make([]float64, len(byHeat)), 0.0
	for rank := range totals {
		total += 1 / float64(rank+hotRanks)
		totals[rank] = total
	}
	for position := range int64(cycleLength) {
		rank, _ := slices.BinarySearch(totals, random.Float64()*total)
		corner := board.Point{X: byHeat[rank] % across * board.BlockSize, Y: byHeat[rank] / across * board.BlockSize}
		block := corner.Block()
		h.cycle, h.rank = append(h.cycle, block), append(h.rank, len(h.positions[block]))
		h.positions[block] = append(h.positions[block], position)
	}
}

// Regulars returns how many players are in the busiest tier. They are the players with the lowest numbers.
func (h *History) Regulars() int { return h.tierPlayers[tiers-1] }

// User returns the ID of a player. It looks like the IDs that a node generates.
func User(player int) board.UserID {
	var id [2 * 8]byte
	binary.LittleEndian.PutUint64(id[:], mix(uint64(player)))
	binary.LittleEndian.PutUint64(id[8:], mix(^uint64(player)))
	return names.GeneratedID(id[:])
}

// Paint returns the tile and the colour of a placement. Its number may lie beyond the history.
func (h *History) Paint(n int64) (board.Point, board.Colour) {
	block, random := h.cycle[n%cycleLength], mix(uint64(n))
	at := board.Point{
		X: block.Col()*board.BlockSize + int(random%board.BlockSize),
		Y: block.Row()*board.BlockSize + int(random/board.BlockSize%board.BlockSize),
	}
	colour := random >> 32
	if (random>>24)%strayEvery != 0 {
		colour = mix(uint64(at.X/artworkSide*h.Side + at.Y/artworkSide))
	}
	return at, board.Colour(colour % uint64(h.Colours))
}

// AtMs returns the time of a placement, in Unix milliseconds.
func (h *History) AtMs(n int64) int64 { return h.EndMs - int64(float64(h.Placements-1-n)*h.spacingMs) }

// Commits returns the length of a block's journal.
func (h *History) Commits(block board.BlockID) uint64 {
	inLastCycle, _ := slices.BinarySearch(h.positions[block], h.Placements%cycleLength)
	return uint64(h.Placements/cycleLength)*uint64(len(h.positions[block])) + uint64(inLastCycle)
}

// numberOf returns the placement in a commit of a block.
func (h *History) numberOf(block board.BlockID, version uint64) int64 {
	positions := h.positions[block]
	index, perCycle := int64(version-1), int64(len(positions))
	return index/perCycle*cycleLength + positions[index%perCycle]
}

// commitOf returns the commit that holds a placement.
func (h *History) commitOf(n int64) board.CommitRef {
	block := h.cycle[n%cycleLength]
	before := n/cycleLength*int64(len(h.positions[block])) + int64(h.rank[n%cycleLength])
	return board.CommitRef{Block: block, Version: uint64(before) + 1}
}

// playerOf returns who makes a placement. The tiers take turns, and so do the players of each tier.
func (h *History) playerOf(n int64) int {
	return h.tierFirst[n%tiers] + int(n/tiers%int64(h.tierPlayers[n%tiers]))
}

// placement returns a placement without what depends on earlier ones in its block: Sequence and PreviousVersion.
func (h *History) placement(n int64) board.Placement {
	const node = 0x5eed5eed5eed5eed
	at, colour := h.Paint(n)
	user := User(h.playerOf(n))
	toNextTurn := int64(tiers * h.tierPlayers[n%tiers])
	p := board.Placement{
		Chunk: at.Chunk(), Tile: uint16(at.Tile()), Colour: colour, Kind: board.KindUser,
		User: user, Turn: uint64(n/toNextTurn) + 1, Nonce: mix(^uint64(n)), AtMs: h.AtMs(n), SettingsVersion: 1, Node: node,
		Ticket: board.Ticket{Shard: uint8(user.Shard()), Commit: uint64(n) + 1},
	}
	if n >= toNextTurn {
		p.UserPrevious = h.commitOf(n - toNextTurn)
	}
	return p
}

// mix is the hash of the SplitMix64 generator. Different inputs give different outputs.
func mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
