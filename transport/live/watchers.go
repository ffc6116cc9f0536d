package live

import (
	"net/http"
	"net/netip"
	"strconv"
	"sync"
	"time"

	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// A cache hides the watchers from the node, so a sample of them reports. Each second publishes a number N. Once a minute, a page reports
// with probability 1/N, and names that N. The sum of the Ns in the last minute estimates the watchers.
const (
	reportEverySeconds = 60
	// reportsPerSecond is what the nodes aim at together. The estimate is then off by about 4 %.
	reportsPerSecond = 10
	// reportMax is the largest N. Above 60 million watchers, the nodes get more reports than they aim at.
	reportMax = 100_000
	// addressWatchersMax is for how many watchers one address may report in a minute. Its later reports are ignored.
	addressWatchersMax = 2000
	// addressesMax is how many addresses may report in a minute. Reports of further ones are ignored.
	addressesMax = 65_536
)

// reportFor returns the N to publish.
func reportFor(watchers int) int {
	return min(1+watchers/(reportsPerSecond*reportEverySeconds), reportMax)
}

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

// report counts a report. It counts at most twice the N that this node publishes, because a page may have an older N, or that of another node.
// An unlimited address may report any number of times. others is the share of the other nodes.
func (e *estimate) report(now int64, from netip.Prefix, unlimited bool, n, others int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if minute := now / reportEverySeconds; minute != e.minute || e.addresses == nil {
		e.minute, e.addresses = minute, map[netip.Prefix]int{}
	}
	if !unlimited && e.addresses[from] >= addressWatchersMax || len(e.addresses) >= addressesMax {
		return
	}
	n = min(n, 2*reportFor(e.sum(now)+others))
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
	return e.sum(now)
}

// sum is count for a caller that holds mu.
func (e *estimate) sum(now int64) (watchers int) {
	for _, second := range &e.seconds {
		if now-reportEverySeconds < second.at && second.at <= now {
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
