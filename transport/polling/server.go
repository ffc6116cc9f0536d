// Package polling serves the live feed: the board's changes, one second in each answer. It is for watchers, which are
// pages that poll instead of holding a websocket. Every answer is the same for all of them, so caches can serve it
// (docs/protocol.md, section 14).
//
// Begin with Server.getSecond. watchers.go estimates how many pages poll.
// Package limit protects a node that has no cache in front.
package polling

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
	"github.com/placed-board/placed/wire"
)

// Prefix begins the path of every second.
const Prefix = "/api/v1/live/"

// Headers that tell a watcher where to begin.
const (
	HeaderSecond = "Placed-Second" // Unix seconds
	HeaderEpoch  = "Placed-Epoch"  // 16 hexadecimal digits
)

// HeaderOutage is "1" on a second in which painting is interrupted, as in wire.Outage. Otherwise it is absent.
// It is no field of wire.Second, because clients reject flags that they do not know.
const HeaderOutage = "Placed-Outage"

const (
	// earlyMax is how long before its end a second may be requested.
	// Earlier requests get 404, which caches forget before the second exists.
	earlyMax = 1500 * time.Millisecond
	// holdMax is how long a request waits for its second. Then the feed has stalled, and the request gets "busy".
	holdMax = 3 * time.Second
	// groupsSeconds is for how many seconds an edit of a group is repeated. Other nodes learn of it a little later.
	groupsSeconds = 5
)

const cacheSecond = "public, max-age=60, immutable"

// Feed has the seconds that the node has cut.
type Feed interface {
	// Seconds returns the oldest second that the node keeps, and the open one, which will hold the next changes.
	// They are equal while the board loads, and until its first second ends.
	Seconds() (oldest, open int64)
	// Second waits until a second exists. It returns nil if the second is too old, or if ctx ends first.
	// Nobody may change the result.
	Second(ctx context.Context, n int64) *wire.Second
}

// Peers adds up the watchers of several nodes. A node's share comes from the reports that reach it.
type Peers interface {
	// ShareWatchers sets the function that tells the other nodes this node's share.
	ShareWatchers(own func() int)
	// OtherWatchers returns the sum of the other nodes' shares.
	OtherWatchers() int
}

// Deps are the dependencies of a Server.
type Deps struct {
	Feed   Feed
	Peers  Peers
	Epoch  func() uint64
	Online func() int
	Poll   func() bool // whether pages should poll
	Outage func() bool // whether painting is interrupted
	// GroupsEdited returns the groups that were edited or removed since a Unix time in milliseconds, newest first.
	GroupsEdited func(sinceMs int64) []board.GroupVersion
	Clients      *limit.Clients
	Metrics      *counters.Set
}

// Server serves the seconds, and counts the watchers. It is safe for concurrent use.
type Server struct {
	deps     Deps
	watchers estimate

	mu     sync.Mutex                // guards bodies
	bodies [wire.SecondsKept]encoded // by second modulo their count
}

// encoded is the body of a second. It is made at the first request, so a node without watchers encodes nothing.
type encoded struct {
	of     *wire.Second
	body   func() []byte
	outage bool // at the first request
}

// New returns a Server, and adds its metric.
func New(deps Deps) *Server {
	s := &Server{deps: deps}
	deps.Peers.ShareWatchers(s.ownWatchers)
	deps.Metrics.Add(prometheus.NewGaugeFunc(
		prometheus.GaugeOpts{Name: "placed_watchers", Help: "Estimated pages that poll the live feed, over all nodes."},
		func() float64 { return float64(s.Watchers()) }))
	return s
}

// Routes returns the public routes of the live feed.
func (s *Server) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: Prefix + "{epoch}/{second}", Role: route.Anyone, Handle: s.getSecond},
		{Method: "POST", Path: "/api/v1/watchers", Role: route.Anyone, Handle: s.postWatcher},
	}
}

// Has reports whether a path names a second that exists, or is about to.
func (s *Server) Has(path string) bool {
	_, ok := s.find(path)
	return ok
}

// find is Has, and also returns the number of the second.
// A second has only one path, so nobody can bypass a cache by another spelling.
func (s *Server) find(path string) (n int64, ok bool) {
	n, err := strconv.ParseInt(path[strings.LastIndexByte(path, '/')+1:], 10, 64)
	if err != nil || path != fmt.Sprintf("%s%016x/%d", Prefix, s.deps.Epoch(), n) {
		return 0, false
	}
	oldest, open := s.deps.Feed.Seconds()
	return n, oldest <= n && (n <= open || n < time.Now().Add(earlyMax).Unix())
}

// getSecond answers GET /api/v1/live/{epoch}/{second} with a wire.Second. It ignores cookies and the query.
func (s *Server) getSecond(w http.ResponseWriter, r *http.Request) error {
	n, ok := s.find(r.URL.Path)
	if !ok {
		return s.missing(w)
	}
	ctx, cancel := context.WithTimeout(r.Context(), holdMax)
	defer cancel()
	second := s.deps.Feed.Second(ctx, n)
	switch {
	case second == nil && ctx.Err() != nil:
		return problem.Refusal(board.CodeBusy, 0).ForAll()
	case second == nil:
		return s.missing(w)
	}
	body, outage := s.encode(second)
	h := w.Header()
	if outage {
		h.Set(HeaderOutage, "1")
	}
	h.Set("Cache-Control", cacheSecond)
	h.Set("Content-Type", wire.BoardType)
	h.Set("Content-Length", strconv.Itoa(len(body)))
	w.Write(body)
	return nil
}

// missing returns the problem for a second that the node does not have, and names the newest one in the header.
func (s *Server) missing(w http.ResponseWriter) error {
	oldest, open := s.deps.Feed.Seconds()
	if oldest == open {
		return problem.Refusal(board.CodeLoading, 0).ForAll()
	}
	w.Header().Set(HeaderSecond, strconv.FormatInt(open-1, 10))
	w.Header().Set(HeaderEpoch, fmt.Sprintf("%016x", s.deps.Epoch()))
	detail := "this node does not have that second or epoch: see the headers " + HeaderSecond + " and " + HeaderEpoch
	return problem.New(problem.NotFound, detail).ForAll()
}

// encode returns the body of a second, and whether it gets HeaderOutage. Every call for that second returns the same.
func (s *Server) encode(second *wire.Second) (body []byte, outage bool) {
	s.mu.Lock()
	slot := &s.bodies[second.Second%wire.SecondsKept]
	if slot.of != second {
		encode := func() []byte { return wire.AppendSecond(nil, s.complete(*second)) }
		*slot = encoded{of: second, body: sync.OnceValue(encode), outage: s.deps.Outage()}
	}
	found := *slot
	s.mu.Unlock()
	return found.body(), found.outage
}

// complete returns a copy of a second, with the fields that only the server knows.
func (s *Server) complete(second wire.Second) *wire.Second {
	second.Poll = s.deps.Poll()
	second.Online = uint64(s.deps.Online())
	second.Watchers = uint64(s.Watchers())
	second.Report = uint64(s.watchers.publishedN(time.Now().Unix(), s.deps.Peers.OtherWatchers()))
	editedSinceMs := (second.Second - groupsSeconds) * 1000
	groups := s.deps.GroupsEdited(editedSinceMs)
	second.Groups = groups[:min(len(groups), wire.SecondGroupsMax)]
	return &second
}
