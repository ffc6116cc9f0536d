package polling

import (
	"net/http"
	"net/netip"
	"strconv"
	"sync"
	"time"

	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// A cache hides the watchers from the node, so a sample of them reports. Each second publishes a number N.
// Once a minute, a page reports with probability 1/N, and names that N.
// The sum of the Ns in the last minute estimates the watchers.
const (
	reportEverySeconds = 60
	// reportsPerSecond is what the nodes aim at together: no more than a cache's requests for seconds.
	// The estimate is then off by about 13 %.
	reportsPerSecond = 1
	// rushSeconds is how soon N follows a rush of new watchers. The estimate takes a minute for that.
	rushSeconds = 5
	// reportMax is the largest N. Above 60 million watchers, the nodes get more reports than they aim at.
	reportMax = 1_000_000
	// addressWatchersMax is for how many watchers one address may report in a minute.
	// Further reports are ignored, but never its first.
	addressWatchersMax = 2000
	// addressesMax is how many addresses may report in a minute. Reports of further ones are ignored.
	addressesMax = 65_536
)

// estimate sums the reports of the last minute. Its times are Unix seconds. It is safe for concurrent use.
type estimate struct {
	mu      sync.Mutex // guards the fields below
	seconds [reportEverySeconds]struct {
		at       int64
		watchers int
	}
	minute    int64
	addresses map[netip.Prefix]int // the watchers that each has reported in that minute
}

// report counts a report. It counts at most twice the N that this node publishes, because a page may have an older N,
// or that of another node. An unlimited address may report any number of times. others is the share of the other nodes.
func (e *estimate) report(now int64, from netip.Prefix, unlimited bool, n, others int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if minute := now / reportEverySeconds; minute != e.minute || e.addresses == nil {
		e.minute, e.addresses = minute, map[netip.Prefix]int{}
	}
	n = min(n, 2*e.chooseN(now, others))
	reported := e.addresses[from]
	overLimit := !unlimited && reported > 0 && reported+n > addressWatchersMax
	if overLimit || len(e.addresses) >= addressesMax {
		return
	}
	e.addresses[from] += n
	second := &e.seconds[now%reportEverySeconds]
	if second.at != now {
		second.at, second.watchers = now, 0
	}
	second.watchers += n
}

func (e *estimate) count(now int64) int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.sum(now, reportEverySeconds)
}

// publishedN returns the N for the pages.
func (e *estimate) publishedN(now int64, others int) int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.chooseN(now, others)
}

// chooseN is publishedN for a caller that holds mu.
func (e *estimate) chooseN(now int64, others int) int {
	own := max(e.sum(now, reportEverySeconds), e.sum(now-1, rushSeconds)*reportEverySeconds/rushSeconds)
	return min(1+(own+others-1)/(reportsPerSecond*reportEverySeconds), reportMax)
}

// sum adds up the reports of the given number of seconds, up to now. The caller holds mu.
func (e *estimate) sum(now, seconds int64) (watchers int) {
	for _, second := range &e.seconds {
		if now-seconds < second.at && second.at <= now {
			watchers += second.watchers
		}
	}
	return watchers
}

// Watchers estimates how many pages poll, over all nodes.
func (s *Server) Watchers() int { return s.ownWatchers() + s.deps.Peers.OtherWatchers() }

func (s *Server) ownWatchers() int { return s.watchers.count(time.Now().Unix()) }

// postWatcher answers POST /api/v1/watchers?report=N.
func (s *Server) postWatcher(w http.ResponseWriter, r *http.Request) error {
	n, err := strconv.Atoi(r.URL.Query().Get("report"))
	if err != nil || n < 1 {
		return problem.New(problem.BadRequest, "report is a whole number from 1 up: send the one from the live feed")
	}
	client := s.deps.Clients.Of(r)
	s.watchers.report(time.Now().Unix(), client.Prefix(), client.Unlimited, n, s.deps.Peers.OtherWatchers())
	w.Header().Set("Cache-Control", httpjson.CacheNone)
	w.WriteHeader(http.StatusNoContent)
	return nil
}
