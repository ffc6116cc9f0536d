// Package mem keeps a board in memory, for tests and for trying things out.
//
// Data holds the data. It is synchronous and uses no goroutines, clock or randomness, so a simulation can call it
// directly and decide when each commit arrives. Store implements store.Store on a Data. Its Script injects faults per
// call: unknown outcomes, late commits, conflicts and delays. Several Stores on one Data behave like cluster nodes that
// share a store.
package mem

import (
	"bytes"
	"cmp"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// snapshotsKept is how many snapshots of a block are kept: the newest ones.
const snapshotsKept = 2

// Data is the content of a store. Its methods may be called from many goroutines; each takes effect at once. What they
// return is shared with the Data and must not be changed.
type Data struct {
	mu         sync.Mutex // guards everything below
	meta       *store.Meta
	partitions map[store.Partition]*partition
	snapshots  map[board.BlockID][]snapshot // ascending versions
	health     store.Health
}

type partition struct {
	head    store.Head
	rows    map[string][]byte
	journal [][]byte // the row of version n at n-1
}

type snapshot struct {
	store.Snapshot
	crc uint32
}

func (s *snapshot) valid() bool { return crc32.Checksum(s.Data, castagnoli) == s.crc }

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// NewData returns an empty Data.
func NewData() *Data {
	return &Data{partitions: map[store.Partition]*partition{}, snapshots: map[board.BlockID][]snapshot{}}
}

// Commit applies a copy of the commit if the partition is at the preceding version. It panics if the commit is invalid.
func (c *Data) Commit(commit *store.Commit) store.Result {
	if err := commit.Validate(); err != nil {
		panic(err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.partitions[commit.Partition]
	if p == nil {
		p = &partition{rows: map[string][]byte{}}
	}
	applies := p.head.Version == commit.Head.Version-1
	if commit.Partition.Class == store.ClassClaims {
		applies = bytes.Equal(p.rows[commit.Rows[0].Key], commit.Expected)
	}
	if !applies {
		return store.Result{Head: p.head}
	}
	c.partitions[commit.Partition] = p
	p.head = commit.Head.Clone()
	if commit.Partition.IsJournal() {
		p.journal = append(p.journal, slices.Clone(commit.Rows[0].Value))
	} else {
		for _, r := range commit.Rows {
			p.rows[r.Key] = slices.Clone(r.Value)
		}
	}
	return store.Result{Applied: true}
}

// Head returns the partition's head, the zero Head when it has no commit.
func (c *Data) Head(p store.Partition) store.Head {
	c.mu.Lock()
	defer c.mu.Unlock()
	if part := c.partitions[p]; part != nil {
		return part.head
	}
	return store.Head{}
}

// Row returns a shard's row; ok is false when there is none.
func (c *Data) Row(p store.Partition, key string) (value []byte, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if part := c.partitions[p]; part != nil {
		value, ok = part.rows[key]
	}
	return value, ok
}

// Rows returns a shard's rows by ascending key.
func (c *Data) Rows(p store.Partition) []store.Row {
	c.mu.Lock()
	defer c.mu.Unlock()
	part := c.partitions[p]
	if part == nil {
		return nil
	}
	out := make([]store.Row, 0, len(part.rows))
	for _, key := range slices.Sorted(maps.Keys(part.rows)) {
		out = append(out, store.Row{Key: key, Value: part.rows[key]})
	}
	return out
}

// Journal returns a journal's commits with versions >= from, ascending and without gap.
func (c *Data) Journal(p store.Partition, from uint64) []store.JournalEntry {
	c.mu.Lock()
	defer c.mu.Unlock()
	part := c.partitions[p]
	from = max(from, 1)
	if part == nil || from > uint64(len(part.journal)) {
		return nil
	}
	out := make([]store.JournalEntry, 0, uint64(len(part.journal))-from+1)
	for i := from - 1; i < uint64(len(part.journal)); i++ {
		out = append(out, store.JournalEntry{Version: i + 1, Value: part.journal[i]})
	}
	return out
}

// Blocks returns the blocks that have a commit, in ascending order.
func (c *Data) Blocks() []board.BlockID {
	c.mu.Lock()
	defer c.mu.Unlock()
	var out []board.BlockID
	for p := range c.partitions {
		if p.Class == store.ClassBlock {
			out = append(out, board.BlockID(p.Index))
		}
	}
	slices.Sort(out)
	return out
}

// PutSnapshot stores a block's snapshot and keeps the two newest that are not corrupt. It panics if the snapshot is
// invalid.
func (c *Data) PutSnapshot(b board.BlockID, s store.Snapshot) {
	if err := s.Validate(); err != nil {
		panic(err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	kept := slices.DeleteFunc(c.snapshots[b], func(k snapshot) bool { return k.Version == s.Version || !k.valid() })
	s.Data = slices.Clone(s.Data)
	kept = append(kept, snapshot{s, crc32.Checksum(s.Data, castagnoli)})
	slices.SortFunc(kept, func(a, b snapshot) int { return cmp.Compare(a.Version, b.Version) })
	if len(kept) > snapshotsKept {
		kept = slices.Delete(kept, 0, len(kept)-snapshotsKept)
	}
	c.snapshots[b] = kept
}

// Snapshot returns the block's newest valid snapshot with a version <= maxVersion; ok is false when there is none.
func (c *Data) Snapshot(b board.BlockID, maxVersion uint64) (s store.Snapshot, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, k := range slices.Backward(c.snapshots[b]) {
		if k.Version <= maxVersion && k.valid() {
			return k.Snapshot, true
		}
	}
	return store.Snapshot{}, false
}

// CorruptSnapshot flips a bit of the block's snapshot of that version, so that its checksum fails. It reports whether
// there is such a snapshot.
func (c *Data) CorruptSnapshot(b board.BlockID, version uint64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for i := range c.snapshots[b] {
		k := &c.snapshots[b][i]
		if k.Version != version {
			continue
		}
		if len(k.Data) == 0 {
			k.crc ^= 1
			return true
		}
		k.Data = slices.Clone(k.Data)
		k.Data[len(k.Data)/2] ^= 0x10
		return true
	}
	return false
}

// Meta returns the board's description; ok is false before Create.
func (c *Data) Meta() (m store.Meta, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.meta == nil {
		return store.Meta{}, false
	}
	return *c.meta, true
}

// Create writes the board's description; it reports false when there is one already.
func (c *Data) Create(m store.Meta) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.meta != nil {
		return false
	}
	c.meta = &m
	return true
}

// SetHealth sets what Health returns from now on.
func (c *Data) SetHealth(h store.Health) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.health = h
}

// Health returns what SetHealth set last.
func (c *Data) Health() store.Health {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.health
}

// Rival returns a commit by another owner that only advances the partition's version. A shard keeps its state, and a
// block gets an entry without placements. Settings and people repeat their newest entry.
func (c *Data) Rival(p store.Partition, owner store.Owner, attempt uint64) *store.Commit {
	head := c.Head(p)
	out := &store.Commit{Partition: p, Head: store.Head{Version: head.Version + 1, Attempt: attempt, Owner: owner, State: head.State}}
	switch p.Class {
	case store.ClassBlock:
		out.Rows = []store.Row{{Value: new(store.BlockCommit).AppendTo(nil)}}
	case store.ClassSettings, store.ClassPeople:
		value := []byte("{}")
		if j := c.Journal(p, head.Version); len(j) == 1 {
			value = j[0].Value
		}
		out.Rows = []store.Row{{Value: value}}
	case store.ClassShard:
	default:
		panic(fmt.Sprintf("mem: rival for %s", p))
	}
	return out
}
