package verify

import (
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// commitKey is a board.CommitRef in one word: the block in the high 16 bits, and the version in the others.
type commitKey uint64

const (
	noCommit    commitKey = 0
	versionBits           = 48
	versionMask           = 1<<versionBits - 1
)

func keyOf(ref board.CommitRef) commitKey {
	if ref.Version == 0 {
		return noCommit
	}
	return commitKey(ref.Block)<<versionBits | commitKey(ref.Version&versionMask)
}

func (k commitKey) block() board.BlockID { return board.BlockID(k >> versionBits) }

func (k commitKey) version() uint64 { return uint64(k & versionMask) }

// String returns the commit as "block/3/4 commit 17".
func (k commitKey) String() string {
	if k == noCommit {
		return "no commit"
	}
	return fmt.Sprintf("%v commit %d", store.Block(k.block()), k.version())
}

// hash mixes the bits of a key, as SplitMix64 does. The hash of noCommit is 0.
// In practice, two sums of hashes are equal only if they are sums over the same keys.
func (k commitKey) hash() uint64 {
	x := uint64(k)
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// userChain checks the links of a user's history in constant memory, however long that history is.
// Each placement adds the hash of its own commit to a sum, and subtracts that of the commit that it links to.
// If the links form one chain, all hashes cancel out but that of the newest commit.
type userChain struct {
	placedSum     uint64 // over the placements that the user made on this board
	importedSum   uint64 // over the imported ones
	turns         uint64 // how many placedSum includes
	importsLinked bool   // an imported placement links to an earlier one
}

func (c *userChain) add(t *turn) {
	difference := t.commit.hash() - t.previous.hash()
	if t.kind != board.KindImport {
		c.placedSum += difference
		c.turns++
		return
	}
	c.importedSum += difference
	if t.previous != noCommit {
		c.importsLinked = true
	}
}

// isCompleteFrom reports whether a walk back from a commit finds exactly the user's placements.
// If no imported placement links to an earlier one, the walk need not find the imported ones.
func (c *userChain) isCompleteFrom(newest commitKey) bool {
	if c.placedSum+c.importedSum == newest.hash() {
		return true
	}
	return !c.importsLinked && c.placedSum == newest.hash()
}
