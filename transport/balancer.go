package transport

import (
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
	"github.com/placed-board/placed/transport/httpjson"
)

const (
	// A node expects further checks after balancerChecksMin in a row, each within balancerGapMax of the one before.
	// They must span balancerGapMax too. So neither a person nor a balancer that checks rarely causes an alarm.
	balancerChecksMin = 4
	balancerGapMax    = 3 * time.Second
	// The node reports that the checks have ended after balancerSilence.
	// After balancerForgotten, it assumes that the operator has taken it off the balancer's list.
	balancerSilence   = 8 * time.Second
	balancerForgotten = time.Hour
)

// answerBalancer answers GET /readyz?for=balancer. It fails only if another node would serve the players better.
func (h *health) answerBalancer(w http.ResponseWriter, r *http.Request, readiness board.Readiness) error {
	if h.isFromProxy(r) { // a visitor must not be able to raise an alarm
		h.balancer.recordCheck(time.Now())
	}
	status := http.StatusOK
	switch {
	case h.draining.Load():
		status = http.StatusNotFound // HAProxy then sends no new players, but keeps the open connections
	case !h.duties().Has(duty.TakePlayers):
		status = http.StatusServiceUnavailable
	case !h.duties().Has(duty.TakeNewConnections):
		status = http.StatusNotFound
	}
	return httpjson.Write(w, status, readiness)
}

// demand tells the actors whether players come to this node, and whether it has room for more.
func (s *Server) demand() duty.Demand {
	reserve := s.cfg.SessionsMax / 100 // for those who arrive before the balancer's next check
	return duty.Demand{
		BehindBalancer: s.health.balancer.isRegular(time.Now()),
		Full:           s.sessions.Count() >= s.cfg.SessionsMax-reserve,
	}
}

// isFromProxy reports whether a trusted proxy has made a request itself, and not passed it on.
func (h *health) isFromProxy(r *http.Request) bool {
	from, err := netip.ParseAddrPort(r.RemoteAddr)
	isSender := func(proxies netip.Prefix) bool { return proxies.Contains(from.Addr().Unmap()) }
	return err == nil && r.Header.Get("X-Forwarded-For") == "" && slices.ContainsFunc(h.proxies, isSender)
}

// balancerWatch notices when a load balancer's health checks stop arriving. It is safe for concurrent use.
type balancerWatch struct {
	mu          sync.Mutex // guards the fields below
	first, last time.Time  // of the current series of checks
	checks      int        // in that series
	lastRegular time.Time  // the end of the newest series that was long enough
}

func (b *balancerWatch) recordCheck(now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if now.Sub(b.last) > balancerGapMax {
		b.first, b.checks = now, 0
	}
	b.last = now
	b.checks++
	if b.checks >= balancerChecksMin && now.Sub(b.first) >= balancerGapMax {
		b.lastRegular = now
	}
}

// isRegular reports whether regular checks have begun, and go on. An overload may slow them down.
func (b *balancerWatch) isRegular(now time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return now.Sub(b.last) <= balancerSilence && now.Sub(b.lastRegular) < balancerForgotten
}

// hasStopped reports whether regular checks have ended.
func (b *balancerWatch) hasStopped(now time.Time) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return now.Sub(b.last) > balancerSilence && now.Sub(b.lastRegular) < balancerForgotten
}
