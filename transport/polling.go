package transport

import (
	"net/http"
	"strconv"
	"sync/atomic"

	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/live"
)

// pollAbovePercent is the share of Config.SessionsMax above which new pages poll. The other sessions are left to programs.
const pollAbovePercent = 90

const (
	// pollTag tells the page to poll before it has the config.
	pollTag = `<meta name="placed-poll" content="1">` + "\n"
	// cacheIndex is the Cache-Control of the index while pages poll. Without the second part, nginx passes on all requests during a refresh.
	cacheIndex = "public, max-age=5, stale-while-revalidate=2"
)

// pagesPoll reports whether pages should follow the live feed instead of opening a websocket.
func (s *Server) pagesPoll() bool {
	return s.deps.Board.Settings().Polling || int64(s.sessions.Count())*100 > int64(s.cfg.SessionsMax)*pollAbovePercent
}

// mayShareIndex reports whether a cache may give the index for r to others. It may not if something in front of the node signs people in
// when they ask for the index: a cached copy would skip that step. The index itself depends only on the scheme, the host and the query.
func (s *Server) mayShareIndex(r *http.Request) bool {
	return s.cfg.Auth != auth.Proxy && s.cfg.JWTCookie == "" && r.Header.Get("Authorization") == ""
}

// cacheUnhashed returns the Cache-Control of the page's files whose URL has no hash. Every visitor asks for the service worker and the
// manifest, so caches keep them like the index while pages poll.
func (s *Server) cacheUnhashed() string {
	if s.pagesPoll() {
		return cacheIndex
	}
	return cacheRevalidate
}

// openSecond returns the second that will hold the next changes. Call it before reading a part of the board: that part then has
// all changes before this second.
func (s *Server) openSecond() int64 {
	_, open := s.deps.Board.Seconds()
	return open
}

// currentSecond is the latest second in which a board body was seen to be current. It allocates only when that second changes.
type currentSecond struct{ latest atomic.Pointer[secondHeader] }

type secondHeader struct {
	second int64
	value  []string
}

func (c *currentSecond) set(second int64) {
	if h := c.latest.Load(); h == nil || h.second != second {
		c.latest.Store(&secondHeader{second, []string{strconv.FormatInt(second, 10)}})
	}
}

// addTo sets the header of an answer. Call set first.
func (c *currentSecond) addTo(h http.Header) { h[live.HeaderSecond] = c.latest.Load().value }
