// Package blockcache keeps the commits and snapshots of blocks in a node's memory, so that the node need not read them
// from Cassandra (ADR 0048). A node adds each commit that it makes, receives from another node, or reads.
//
// A confirmed commit never changes, so no copy is ever stale. Removals and erasures do not change it either: readers
// filter what they read. A restore gives the board a new epoch, and nodes start again with an empty cache.
//
// The node has seen a version of a block if it knows that the block's journal has reached that version.
// The cache may still lack the commit itself.
//
// Begin with Cache.View.
package blockcache

import (
	"maps"
	"math"
	"slices"
	"sync"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

const (
	// pageCommits is how many consecutive commits of a block share a page. A commit takes about 80 bytes, so its own
	// entry in the LRU list would more than double its memory.
	pageCommits = 64
	// pageOverheadBytes is about what a page takes besides its data: 8 bytes for each span, and its LRU entry.
	pageOverheadBytes = 8*pageCommits + 192
)

// Cache holds commits and snapshots. It is safe for concurrent use.
type Cache struct {
	bytesMax int // beyond it, the least recently used pages are evicted

	mu     sync.Mutex // guards the fields below
	pages  *simplelru.LRU[pageKey, *page]
	bytes  int                      // of all pages
	newest map[board.BlockID]uint64 // the highest version of each block that the node has seen; 0 if it has seen none
	listed bool                     // setListed was called, so newest has a key for every block in the store
}

// pageKey identifies a page of a block's commits, or the page with the block's snapshot.
type pageKey struct {
	block  board.BlockID
	number uint64 // the commits' versions, divided by pageCommits; or snapshotPage
}

// snapshotPage is the number of the page that holds a block's snapshot. No page of commits has that number.
const snapshotPage = math.MaxUint64

// page holds some of pageCommits consecutive commits, or else one snapshot.
type page struct {
	data            []byte // only ever appended to, so readers may keep slices of it
	spans           [pageCommits]span
	snapshotVersion uint64
}

// span says where a commit is in page.data. end is 0 if the page lacks the commit.
type span struct{ start, end uint32 }

func (p *page) bytes() int { return cap(p.data) + pageOverheadBytes }

// New returns an empty cache that takes at most bytesMax.
func New(bytesMax int) *Cache {
	c := &Cache{bytesMax: bytesMax, newest: map[board.BlockID]uint64{}}
	onEvict := func(_ pageKey, evicted *page) { c.bytes -= evicted.bytes() }
	c.pages, _ = simplelru.NewLRU(math.MaxInt, onEvict) // it fails only for a size below 1
	return c
}

// Add keeps a copy of commits. The store must have confirmed them.
func (c *Cache) Add(commits ...store.BlockEntry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, commit := range commits {
		c.newest[commit.Block] = max(c.newest[commit.Block], commit.Version)
		key := pageKey{block: commit.Block, number: commit.Version / pageCommits}
		p, ok := c.pages.Get(key)
		if !ok {
			p = new(page)
			c.addPage(key, p)
		}
		location := &p.spans[commit.Version%pageCommits]
		if location.end != 0 { // the page has the commit already
			continue
		}
		c.bytes -= p.bytes()
		location.start = uint32(len(p.data))
		p.data = append(p.data, commit.Value...)
		location.end = uint32(len(p.data))
		c.bytes += p.bytes()
	}
	c.evict()
}

// See notes that a block's journal has reached a version. Call it whenever the node's copy of the board changes.
func (c *Cache) See(block board.BlockID, version uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if version > c.newest[block] {
		c.newest[block] = version
	}
}

// addPage adds a page whose key is new. The caller holds mu.
func (c *Cache) addPage(key pageKey, p *page) {
	c.pages.Add(key, p)
	c.bytes += p.bytes()
}

// evict drops pages until the rest fit. The caller holds mu.
func (c *Cache) evict() {
	for c.bytes > c.bytesMax {
		c.pages.RemoveOldest()
	}
}

// clear forgets everything.
func (c *Cache) clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.pages.Purge()
	clear(c.newest)
	c.listed = false
}

// commit returns an encoded commit, or nil if the cache lacks it.
func (c *Cache) commit(block board.BlockID, version uint64) []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	p, ok := c.pages.Get(pageKey{block: block, number: version / pageCommits})
	if !ok {
		return nil
	}
	location := p.spans[version%pageCommits]
	if location.end == 0 {
		return nil
	}
	return p.data[location.start:location.end:location.end]
}

// newestVersion returns the highest version of a block that the node has seen, or 0.
func (c *Cache) newestVersion(block board.BlockID) uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.newest[block]
}

// snapshot returns the cached snapshot of a block. Its version is 0 if there is none.
func (c *Cache) snapshot(block board.BlockID) store.Snapshot {
	c.mu.Lock()
	defer c.mu.Unlock()
	p, ok := c.pages.Get(pageKey{block: block, number: snapshotPage})
	if !ok {
		return store.Snapshot{}
	}
	return store.Snapshot{Version: p.snapshotVersion, Data: p.data}
}

// setSnapshot replaces the cached snapshot of a block. Nobody may change its data afterwards.
func (c *Cache) setSnapshot(block board.BlockID, snapshot store.Snapshot) {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := pageKey{block: block, number: snapshotPage}
	c.pages.Remove(key)
	c.addPage(key, &page{data: snapshot.Data, snapshotVersion: snapshot.Version})
	c.evict()
}

// blocks returns the blocks that the node has seen, in ascending order. listed is false until setListed is called.
func (c *Cache) blocks() (blocks []board.BlockID, listed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Sorted(maps.Keys(c.newest)), c.listed
}

// setListed adds the blocks that the store has listed.
func (c *Cache) setListed(blocks []board.BlockID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, block := range blocks {
		if _, seen := c.newest[block]; !seen {
			c.newest[block] = 0
		}
	}
	c.listed = true
}
