package named

import (
	"crypto/sha256"
	"encoding/binary"

	"github.com/placed-board/placed/board"
)

const (
	// filterBits is the size of a filter: 8 MiB. A filter is never full, but it errs more often as it fills.
	// With a million users, its rate of false positives is 1 in 90,000. With ten million, it is 1 in 25.
	filterBits = 1 << 26
	// bitsPerUser is how many bits each user sets.
	bitsPerUser = 4
)

// hash stands for a user. The journals store it instead of the ID, which may be a name.
type hash uint64

func hashOf(user board.UserID) hash {
	sum := sha256.Sum256([]byte(user))
	return hash(binary.BigEndian.Uint64(sum[:]))
}

// bits returns the positions of the user's bits in a filter. They come from the two halves of the hash.
func (h hash) bits() (positions [bitsPerUser]uint32) {
	first, step := uint32(h), uint32(h>>32)
	for i := range positions {
		positions[i] = (first + uint32(i)*step) % filterBits
	}
	return positions
}

// filter is a Bloom filter: a set of a fixed size that has all users who were added, and a few others.
type filter [filterBits / 8]byte

func (f *filter) add(h hash) {
	for _, bit := range h.bits() {
		f[bit/8] |= 1 << (bit % 8)
	}
}

func (f *filter) mayHave(h hash) bool {
	for _, bit := range h.bits() {
		if f[bit/8]&(1<<(bit%8)) == 0 {
			return false
		}
	}
	return true
}
