package query

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/actors/feed"
)

// bodyCache holds the newest encoded board body, made at most once a tick and only when somebody reads.
type bodyCache struct {
	newest atomic.Pointer[cachedBody]

	mu      sync.Mutex   // guards pending
	pending *bodyRequest // nil unless the feed has been asked, and has not answered
}

// cachedBody is an encoded board. Its settings have at least this version.
type cachedBody struct {
	feed.PublishedBody
	version uint64
}

// bodyRequest is one question to the feed, which all readers share.
type bodyRequest struct {
	askedAt  time.Time
	answered chan struct{}
	answer   feed.PublishedBody // valid once answered is closed
}

// BoardBody returns the encoded board body (package wire, BoardBody) as of the newest frame, and that frame's tick. Nobody
// may change it. It is nil until every block is loaded, and when the feed does not answer within FeedTimeout.
func (r *Reader) BoardBody() (body []byte, tick uint64) {
	if b := r.body.newest.Load(); b != nil && b.Tick == r.node.FrameNumber.Load() && b.version == r.node.FeedSettingsVersion.Load() {
		return b.Body, b.Tick
	}
	if r.node.Loading.Count() > 0 {
		return nil, 0
	}
	request, isNew := r.body.join()
	if isNew {
		version := r.node.FeedSettingsVersion.Load()
		r.router.ToFeed(feed.GetBody{Reply: func(b feed.PublishedBody) { r.body.finish(request, &cachedBody{b, version}) }})
	}
	select {
	case <-request.answered:
		return request.answer.Body, request.answer.Tick
	case <-time.After(FeedTimeout):
		return nil, 0
	}
}

// join returns the pending request. It makes a new one if there is none, or if the feed may have lost the last one in a crash.
func (c *bodyCache) join() (_ *bodyRequest, isNew bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.pending != nil && time.Since(c.pending.askedAt) < FeedTimeout {
		return c.pending, false
	}
	c.pending = &bodyRequest{askedAt: time.Now(), answered: make(chan struct{})}
	return c.pending, true
}

// finish takes the feed's answer, even if it comes too late for its readers.
func (c *bodyCache) finish(request *bodyRequest, body *cachedBody) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.pending == request {
		c.pending = nil
	}
	c.newest.Store(body)
	request.answer = body.PublishedBody
	close(request.answered)
}
