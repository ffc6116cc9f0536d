package fullboard

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/wire"
)

// Bounds on the age of a board that visitors get. Their sessions, or the live feed, then bring it up to date.
const (
	// gzipKeepMax is how long a compressed board stays in use at most, however slowly a busy node has made it.
	gzipKeepMax = 3 * time.Second
	// boardAgeMax is how long an old rendition is served while no new one can be made.
	// After that, visitors wait for the new one, or get "loading" if the feed is too busy.
	boardAgeMax = 30 * time.Second
)

// keepFactor limits a renderCache to a twentieth of a processor.
// It keeps a rendition for this multiple of the time that it took to make.
const keepFactor = 20

// plainRendition is the uncompressed board.
type plainRendition struct {
	*rendition
	generation  uint64       // counts the bodies that this process has seen. It is part of the ETag
	tick        uint64       // the number of the newest frame in the body
	currentAtMs atomic.Int64 // when it was last known to be current, in Unix milliseconds
}

// holds reports whether p, which may be nil, has this very slice.
// Comparing addresses is safe, because p keeps its body from being freed.
func (p *plainRendition) holds(body []byte) bool {
	if p == nil || len(body) == 0 {
		return false
	}
	return len(body) == len(p.body) && &body[0] == &p.body[0]
}

// age returns the time since p was last known to be current.
func (p *plainRendition) age() time.Duration { return time.Since(time.UnixMilli(p.currentAtMs.Load())) }

// plainCache keeps the newest uncompressed board. It takes a lock only when the board has changed.
type plainCache struct {
	salt   string // begins each ETag
	newest atomic.Pointer[plainRendition]
	mu     sync.Mutex // held while replacing newest
}

// get returns the rendition of a body, or that of a newer one if another request has stored it.
func (c *plainCache) get(body []byte, tick uint64) *plainRendition {
	if newest := c.newest.Load(); newest.holds(body) {
		return newest
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	generation := uint64(1)
	if newest := c.newest.Load(); newest != nil {
		if newest.holds(body) || newest.tick > tick {
			return newest
		}
		generation = newest.generation + 1
	}
	etag := fmt.Sprintf(`"%s-%d"`, c.salt, generation)
	next := &plainRendition{
		rendition:  newRendition(body, etag, wire.BoardType),
		generation: generation,
		tick:       tick,
	}
	next.second = new(secondHeader)
	c.newest.Store(next)
	return next
}

// recent returns the newest rendition, if it was current within boardAgeMax.
func (c *plainCache) recent() (newest *plainRendition, ok bool) {
	newest = c.newest.Load()
	if newest == nil {
		return nil, false
	}
	return newest, newest.age() <= boardAgeMax
}

// version says which state of the board a rendition shows.
type version struct {
	tiles    uint64 // grows when the tiles change
	settings uint64 // the version of the settings, for a rendition that depends on them
}

// renderCache keeps the newest rendition of a kind that takes time to make, such as gzip or PNG.
type renderCache struct {
	name    string        // of the kind. It ends each ETag
	salt    string        // begins each ETag
	keepMin time.Duration // the minimum time between two renderings
	keepMax time.Duration // optionally caps the time that keepFactor asks for

	newest atomic.Pointer[cachedRendition]
	mu     sync.Mutex // held while rendering
}

type cachedRendition struct {
	*rendition
	version   version
	keepUntil time.Time // until then it is served, even if the board has changed
}

// canServe reports whether c, which may be nil, is up to date or too young to be replaced.
func (c *cachedRendition) canServe(wanted version) bool {
	if c == nil {
		return false
	}
	return c.version == wanted || c.version.tiles > wanted.tiles || time.Now().Before(c.keepUntil)
}

// renderFunc makes a rendition with the given ETag.
type renderFunc func(etag string) (*rendition, error)

// get returns the cached rendition, or makes a new one. result is resultHit or resultMiss.
// While one request renders, the others get the previous rendition, unless that is older than boardAgeMax.
func (c *renderCache) get(wanted version, render renderFunc) (out *rendition, result string, err error) {
	cached := c.newest.Load()
	if cached.canServe(wanted) {
		return cached.rendition, resultHit, nil
	}
	mustWait := cached == nil || time.Since(cached.keepUntil) > boardAgeMax
	if mustWait {
		c.mu.Lock()
	} else if !c.mu.TryLock() {
		return cached.rendition, resultHit, nil
	}
	defer c.mu.Unlock()
	cached = c.newest.Load() // another request may have rendered meanwhile
	if cached.canServe(wanted) {
		return cached.rendition, resultHit, nil
	}

	began := time.Now()
	etag := fmt.Sprintf(`"%s-%d.%d-%s"`, c.salt, wanted.tiles, wanted.settings, c.name)
	out, err = render(etag)
	if err != nil {
		return nil, "", err
	}
	keep := c.keepFor(time.Since(began))
	c.newest.Store(&cachedRendition{rendition: out, version: wanted, keepUntil: time.Now().Add(keep)})
	return out, resultMiss, nil
}

// keepFor returns how long a rendition stays in use that took renderTime to make.
func (c *renderCache) keepFor(renderTime time.Duration) time.Duration {
	keep := keepFactor * renderTime
	if c.keepMax > 0 {
		keep = min(keep, c.keepMax)
	}
	return max(keep, c.keepMin)
}
