package pebble

import (
	"context"
	"hash/maphash"
	"strings"
	"sync"

	engine "github.com/cockroachdb/pebble/v2"

	"github.com/placed-board/placed/store"
)

// namedUsers has a hash of each key of one partition that begins with store.UserPrefix. That takes about 10 bytes for each name.
//
// Each request of a guest checks that they have not chosen a name since. Most have not, and this set says so without a read of the disk.
// It is exact, because every write goes through this process. A collision only costs that read.
type namedUsers struct {
	mu     sync.RWMutex
	hashes map[uint32]struct{} // nil until somebody asks. Only the holder of the partition's lock adds to it
}

var keySeed = maphash.MakeSeed()

func hashOf(key string) uint32 { return uint32(maphash.String(keySeed, key)) }

func isNameRow(id store.Partition, key string) bool {
	return id.Class == store.ClassClaims && strings.HasPrefix(key, store.UserPrefix)
}

// lookUp reports whether the set has been read, and whether it has a key.
func (n *namedUsers) lookUp(key string) (found, known bool) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	_, found = n.hashes[hashOf(key)]
	return found, n.hashes != nil
}

// add notes rows that are about to be written.
func (n *namedUsers) add(id store.Partition, rows []store.Row) {
	if id.Class != store.ClassClaims {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, row := range rows {
		if n.hashes != nil && isNameRow(id, row.Key) {
			n.hashes[hashOf(row.Key)] = struct{}{}
		}
	}
}

func (n *namedUsers) set(hashes map[uint32]struct{}) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.hashes = hashes
}

// mayHaveName reports false if a user's row certainly does not exist.
//
// The first call for a partition reads the keys of all its users, unless another call is doing such a scan. After a restart
// under load, hundreds of scans would otherwise run at once, and leave no processor time for loading the board.
func (s *Store) mayHaveName(ctx context.Context, id store.Partition, key string) (bool, error) {
	if p, ok := s.partitions.Load(id); ok {
		if found, known := p.(*partition).named.lookUp(key); known {
			return found, nil
		}
	}
	if !s.namesScan.TryLock() {
		return true, nil
	}
	defer s.namesScan.Unlock()
	p, err := s.acquire(ctx, id)
	if err != nil {
		return false, err
	}
	defer p.release()
	if _, known := p.named.lookUp(key); !known {
		hashes, err := s.readNameHashes(id)
		if err != nil {
			return true, nil // this user's own row may still be readable
		}
		p.named.set(hashes)
	}
	found, _ := p.named.lookUp(key)
	return found, nil
}

func (s *Store) readNameHashes(id store.Partition) (map[uint32]struct{}, error) {
	it, err := s.db.NewIter(&engine.IterOptions{LowerBound: rowKey(id, store.UserPrefix), UpperBound: rowsEnd(id)})
	if err != nil {
		return nil, err
	}
	hashes, partitionBytes := map[uint32]struct{}{}, len(rowKey(id, ""))
	for ok := it.First(); ok; ok = it.Next() {
		hashes[hashOf(string(it.Key()[partitionBytes:]))] = struct{}{}
	}
	return hashes, it.Close()
}

// forgetNames empties all sets, after a write of unknown keys.
func (s *Store) forgetNames() {
	for _, p := range s.partitions.Range {
		p.(*partition).named.set(nil)
	}
}
