package baseline

import (
	"errors"
	"math/rand/v2"
	"time"

	"golang.org/x/sys/unix"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// The page's timing, from session.ts and backoff.ts in client/web/src/engine.
const (
	pageHelloTimeout     = 15 * time.Second
	pageHealthyAfter     = 5 * time.Second // a connection that lasts this long resets the backoff
	pageSilentHeartbeats = 2.5             // a connection without a message for so many intervals is dropped
)

// pagesOpeningMax is how many pages of a sink make their first attempt at once, and how many dial at once.
const pagesOpeningMax = 128

// pages is what the pages of one sink share.
type pages struct {
	opened                        bool
	shown                         map[board.ChunkID]uint64 // replaced, but never changed
	silenceMax                    time.Duration            // 0 before the first Hello
	closedAt, closedFor, failures measure.Counts
	repaired, repeated            int
	dialing                       chan struct{} // a semaphore; see dialPage
}

func newPages() pages {
	return pages{
		closedAt: measure.Counts{}, closedFor: measure.Counts{}, failures: measure.Counts{},
		dialing: make(chan struct{}, pagesOpeningMax),
	}
}

// page is a viewer across its connections. A goroutine owns it until it has caught up, and then the sink's loop does.
type page struct {
	number   int
	address  string                   // of its last node
	attempts int                      // since the last healthy connection
	greeted  time.Time                // when Hello arrived on this connection; zero before that
	heard    time.Time                // when the last message arrived, or this attempt began; a script cannot see pings
	held     map[board.ChunkID]uint64 // pages.shown when the page was last up to date
	heldAt   time.Time                // when that was; zero for never
}

// openPages spreads the pages evenly over the nodes, and over the time in which a whole crowd would return.
func (s *sink) openPages() {
	start, count := time.Now(), s.config.Connections
	_ = measure.Parallel(count, pagesOpeningMax, func(i int) error {
		time.Sleep(time.Until(start.Add(s.config.Backoff * time.Duration(i) / time.Duration(count))))
		p := &page{number: i, address: s.config.Addresses[(s.config.First+i)%len(s.config.Addresses)]}
		if err := s.join(p); err != nil {
			s.joinFailed(p, err)
		}
		return nil
	})
}

// updatePages opens the pages, and later drops those that have heard nothing for too long. The caller holds mu.
func (s *sink) updatePages(shown map[board.ChunkID]uint64) {
	if !s.pages.opened {
		s.pages.opened = true
		go s.openPages()
	}
	s.pages.shown = shown
	oldest := time.Now().Add(-s.pages.silenceMax)
	for _, socket := range s.sockets {
		if socket.page.heard.After(oldest) {
			continue
		}
		if unread, _ := unix.IoctlGetInt(socket.fd, unix.SIOCINQ); unread == 0 { // otherwise the sink is late
			s.drop(socket)
		}
	}
}

// pageDropped counts a lost connection, and plans the next. The caller holds mu.
func (s *sink) pageDropped(socket *socket) {
	p, code := socket.page, closeError(socket.frames.code)
	reason := code.Error()
	if code == 0 && time.Since(p.heard) >= s.pages.silenceMax {
		reason = "silence"
	}
	s.pages.closedAt[p.address]++
	s.pages.closedFor[reason]++
	s.rejoinLater(p, code)
}

func (s *sink) joinFailed(p *page, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pages.failures["viewer joins: "+measure.Cause(err)]++
	code, _ := errors.AsType[closeError](err)
	s.rejoinLater(p, code)
}

func (s *sink) rejoinLater(p *page, code closeError) {
	time.AfterFunc(rand.N(p.nextBackoff(s.config.Backoff, code)), func() { s.rejoin(p) })
}

// nextBackoff counts an attempt, and returns the longest wait before it. crowd is the longest first wait.
func (p *page) nextBackoff(crowd time.Duration, code closeError) time.Duration {
	if !p.greeted.IsZero() && time.Since(p.greeted) >= pageHealthyAfter {
		p.attempts = 0
	}
	p.greeted = time.Time{}
	limit := crowd << p.attempts
	if limit < sinkBackoffMax {
		p.attempts++
	}
	if code == wire.CloseTryLater || code == wire.CloseFlood {
		limit = sinkBackoffMax
	}
	left := max(crowd, sinkBackoffMax-time.Since(p.heard)) // silence counts as waiting
	return min(limit, left, sinkBackoffMax)
}

// rejoin makes one attempt at another node. Like a load balancer, it skips nodes that refuse the connection.
func (s *sink) rejoin(p *page) {
	last := p.address
	var err error = unix.ECONNREFUSED
	for _, i := range rand.Perm(len(s.config.Addresses)) {
		if address := s.config.Addresses[i]; address != last && errors.Is(err, unix.ECONNREFUSED) {
			p.address = address
			err = s.join(p)
		}
	}
	if err != nil {
		s.joinFailed(p, err)
	}
}
