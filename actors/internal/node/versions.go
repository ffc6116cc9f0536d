package node

import (
	"maps"
	"sync"

	"github.com/placed-board/placed/store"
)

// Versions collects the signs that the store has lost commits. A partition's version never falls, so a head below a
// version that the partition has reached is such a sign. It is no proof, because the head may have been read earlier.
// The zero value is ready, and is safe for concurrent use.
type Versions struct {
	mu       sync.Mutex
	reached  map[store.Partition]uint64
	suspects map[store.Partition]uint64 // the version that the head has to reach to clear the suspicion
}

// Expect records a version that a partition must have reached, because other data refers to it.
// The partition is a suspect until Found confirms that version.
func (v *Versions) Expect(p store.Partition, version uint64) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.init()
	if version > v.reached[p] {
		v.reached[p], v.suspects[p] = version, version
	}
}

// Found records the version of a head that the store has returned. That raises or clears a suspicion.
func (v *Versions) Found(p store.Partition, version uint64) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.init()
	if version < v.reached[p] {
		v.suspects[p] = v.reached[p]
		return
	}
	v.reached[p] = version
	delete(v.suspects, p)
}

func (v *Versions) init() {
	if v.reached == nil {
		v.reached, v.suspects = map[store.Partition]uint64{}, map[store.Partition]uint64{}
	}
}

// Suspects returns the partitions that may have lost commits, each with a version that it has reached.
// If a head that is read after this call is still below that version, the store has lost commits.
func (v *Versions) Suspects() map[store.Partition]uint64 {
	v.mu.Lock()
	defer v.mu.Unlock()
	return maps.Clone(v.suspects)
}
