package liveboard

import (
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/wire"
)

// cacheBoard is the Cache-Control header of all forms of the board. A shared cache asks for it about once a second and answers everybody else
// itself.
const cacheBoard = "public, max-age=1, stale-while-revalidate=30"

// Bounds on the age of a board that visitors get. Their sessions, or the live feed's last 60 seconds, then bring it up to date.
const (
	// gzipKeepMax is how long a compressed board stays in use at most, however slowly a busy node has made it.
	gzipKeepMax = 3 * time.Second
	// boardAgeMax is for how long the last board is served while the feed is too busy for a new one. Then visitors get "loading".
	boardAgeMax = 30 * time.Second
)

// Constant header values, shared by all responses. They must not be modified.
var (
	valueCacheBoard = []string{cacheBoard}
	valueGzip       = []string{"gzip"}
)

// rendition is one encoded form of the board with its header values, shared by all answers.
type rendition struct {
	body      []byte
	etag      string
	mediaType []string // header values
	tag       []string
	length    []string
	second    *currentSecond // shared by all forms of one board body; nil for a chunk or a picture
	shrink    int            // of a picture; see picture.View
}

func newRendition(body []byte, etag, mediaType string) *rendition {
	return &rendition{body: body, etag: etag, mediaType: []string{mediaType}, tag: []string{etag}, length: []string{strconv.Itoa(len(body))}}
}

// boardCache keeps the encoded forms of the newest board. It makes the gzip and PNG forms on request, at most once in RenderEvery, and spends
// at most a twentieth of a processor on each form. On a busy node, gzipKeepMax lets the gzip form take more.
// Until a new form is made, people get the previous one.
type boardCache struct {
	newest    atomic.Pointer[plainRendition]
	mu        sync.Mutex // held while replacing newest
	gzip, png renderCache
	overview  renderCache
}

// plainRendition is a board body with its number, which is part of all its ETags.
type plainRendition struct {
	*rendition
	generation  uint64
	tick        uint64       // number of the frame that the body is current with
	currentAtMs atomic.Int64 // when it was last known to be current; 0 before that
}

// current returns the newest body's plain form; nil until the board is loaded.
func (c *boardCache) current(a *API) *plainRendition {
	body, tick := a.deps.Feed.BoardBody()
	if body == nil {
		return nil
	}
	if p := c.newest.Load(); p.holds(body) {
		return p
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.newest.Load()
	if p.holds(body) || p != nil && tick < p.tick { // another request has stored this body or a newer one
		return p
	}
	generation := uint64(1)
	if p != nil {
		generation = p.generation + 1
	}
	p = &plainRendition{rendition: newRendition(body, fmt.Sprintf(`"%s-%d"`, a.salt, generation), wire.BoardType), generation: generation, tick: tick}
	p.second = new(currentSecond)
	c.newest.Store(p)
	return p
}

// recent returns the last body's plain form if it was current within boardAgeMax, and otherwise nil.
func (c *boardCache) recent() *plainRendition {
	if p := c.newest.Load(); p != nil && time.Since(time.UnixMilli(p.currentAtMs.Load())) <= boardAgeMax {
		return p
	}
	return nil
}

// holds reports whether p holds this exact slice. Comparing addresses is safe, because p keeps its body alive.
func (p *plainRendition) holds(body []byte) bool {
	return p != nil && len(body) == len(p.body) && len(body) > 0 && &body[0] == &p.body[0]
}

// renderCache holds the latest rendition of one kind.
type renderCache struct {
	newest  atomic.Pointer[cachedRendition]
	mu      sync.Mutex    // held while rendering
	keepMax time.Duration // limits the effect of renderShare; 0 for no limit
}

// cachedRendition is a rendition with the generation of the board that it was made from, and the time until which it stays in use.
type cachedRendition struct {
	*rendition
	generation uint64
	variant    uint64 // version of the other inputs, such as the palette
	keepUntil  time.Time
}

// renderShare bounds CPU use: a rendition is kept for at least this multiple of its render time.
const renderShare = 20

// fresh returns the cached form if it is current or too recent to replace, and otherwise nil.
func (r *renderCache) fresh(generation, variant uint64) *cachedRendition {
	f := r.newest.Load()
	switch {
	case f == nil:
		return nil
	case f.generation > generation, f.generation == generation && f.variant == variant, time.Now().Before(f.keepUntil):
		return f
	}
	return nil
}

// get returns a rendition of the board, and makes a new one if the cached one is old enough. While one request renders, others get the cached
// one, unless it is very old. generation grows when the board changes. variant is a number that the rendition also depends on.
func (r *renderCache) get(a *API, generation, variant uint64, every time.Duration, suffix string, render func(etag string) (*rendition, error),
) (out *rendition, cached bool, err error) {
	if f := r.fresh(generation, variant); f != nil {
		return f.rendition, true, nil
	}
	if last := r.newest.Load(); last == nil || time.Since(last.keepUntil) > boardAgeMax {
		r.mu.Lock()
	} else if !r.mu.TryLock() {
		return last.rendition, true, nil
	}
	defer r.mu.Unlock()
	if f := r.fresh(generation, variant); f != nil {
		return f.rendition, true, nil
	}
	began := time.Now()
	out, err = render(fmt.Sprintf(`"%s-%d.%d-%s"`, a.salt, generation, variant, suffix))
	if err != nil {
		return nil, false, err
	}
	now := time.Now()
	keep := renderShare * now.Sub(began)
	if r.keepMax > 0 {
		keep = min(keep, r.keepMax)
	}
	r.newest.Store(&cachedRendition{out, generation, variant, now.Add(max(every, keep))})
	return out, false, nil
}

// serveRendition answers with a whole body, or with 304 when the client has it. encoding is that of the body, nil for none.
func (a *API) serveRendition(w http.ResponseWriter, r *http.Request, out *rendition, cached bool, encoding []string) {
	h := w.Header()
	h["Etag"] = out.tag
	h["Cache-Control"] = valueCacheBoard
	if respond.MatchesETag(r, out.etag) {
		a.answers[board304].Inc()
		w.WriteHeader(http.StatusNotModified)
		return
	}
	result := boardMiss
	if cached {
		result = boardHit
	}
	a.answers[result].Inc()
	if encoding != nil {
		h["Content-Encoding"] = encoding
	}
	h["Content-Type"] = out.mediaType
	h["Content-Length"] = out.length
	w.WriteHeader(http.StatusOK)
	if r.Method != http.MethodHead {
		w.Write(out.body)
	}
}
