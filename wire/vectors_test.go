package wire

import (
	"encoding/hex"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
)

// Vectors of hashes.json, each with its inputs. Hi and Lo are the halves of the hash.
type (
	tileVector struct {
		Of     string       `json:"of"`
		X      int          `json:"x"`
		Y      int          `json:"y"`
		Colour board.Colour `json:"colour"`
		hashHalves
	}
	sequenceVector struct {
		Of       string        `json:"of"`
		Chunk    board.ChunkID `json:"chunk"`
		Sequence string        `json:"sequence"`
		hashHalves
	}
	chunkVector struct {
		Of    string        `json:"of"`
		Chunk board.ChunkID `json:"chunk"`
		Width board.Width   `json:"width"`
		Image string        `json:"image"`
		hashHalves
	}
	hashHalves struct {
		Hi uint32 `json:"hi"`
		Lo uint32 `json:"lo"`
	}
)

func halves(hash uint64) hashHalves { return hashHalves{uint32(hash >> 32), uint32(hash)} }

func hashVectors() (list []any) {
	for _, p := range []board.Point{{X: 0, Y: 0}, {X: 1, Y: 0}, {X: 0, Y: 1}, {X: 49, Y: 50}, {X: 999, Y: 999}, {X: 9999, Y: 0}, {X: 0, Y: 9999}, {X: 9999, Y: 9999}} {
		for _, c := range []board.Colour{0, 1, 2, 15, 16, 255} {
			list = append(list, tileVector{"tile", p.X, p.Y, c, halves(board.TileHash(p, c))})
		}
	}
	for _, c := range []board.ChunkID{0, 1, board.NewChunkID(0, 1), board.NewChunkID(19, 19), board.NewChunkID(199, 199)} {
		for _, s := range []uint64{0, 1, 2, 1<<31 - 1, 1 << 31, 1<<32 - 1, 1 << 32, 1<<32 + 1, 5 << 32, counterMax} {
			list = append(list, sequenceVector{"sequence", c, u64(s), halves(board.SequenceHash(c, s))})
		}
	}
	for _, w := range []board.Width{board.Width4, board.Width8} {
		var t board.Tiles
		image := goldenImage(w)
		if err := t.SetImage(image, w); err != nil {
			panic(err)
		}
		c := board.NewChunkID(7, 3)
		list = append(list, chunkVector{"chunk", c, w, hex.EncodeToString(image), halves(t.Hash(c))})
	}
	return list
}

func TestGoldenHashes(t *testing.T) { golden(t, "hashes.json", hashVectors()) }

// cooldownVector is one history of cooldowns with the waits that it gives to placements.
type cooldownVector struct {
	CooldownsMs []string        `json:"cooldownsMs"` // of the settings versions 1, 2, ...
	Placements  []placementCase `json:"charges"`
}

type placementCase struct {
	Version uint64 `json:"version"`
	AtMs    string `json:"atMs"`
	MinMs   string `json:"minMs"`
	ReadyMs string `json:"readyMs"`
}

func TestGoldenCooldowns(t *testing.T) {
	const at = 1_790_000_000_000
	var list []cooldownVector
	for _, cooldowns := range [][]int64{
		{300_000},
		{300_000, 60_000, 600_000},       // lowered, then raised
		{300_000, 600_000, 60_000},       // raised, then lowered
		{0, 300_000},                     // none at first
		{300_000, 0},                     // turned off
		{50, 50, 50},                     // unchanged
		{1, 2, 3, 4, 3, 2, 1, 2},         // up and down
		{board.CooldownMsMax, 1, 86_399}, // the largest
	} {
		var v cooldownVector
		for _, ms := range cooldowns {
			v.CooldownsMs = append(v.CooldownsMs, i64(ms))
		}
		for version := 1; version <= len(cooldowns)+1; version++ {
			since := min(version, len(cooldowns)) // an unknown version has the newest cooldown
			shortest := slices.Min(cooldowns[since-1:])
			placement := placementCase{uint64(version), i64(at), i64(shortest), i64(at + shortest)}
			v.Placements = append(v.Placements, placement)
		}
		list = append(list, v)
	}
	golden(t, "cooldowns.json", list)
}
