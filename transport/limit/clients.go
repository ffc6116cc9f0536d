package limit

import (
	"cmp"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/transport/problem"
)

// Config holds the limits of a node. transport.Config describes and validates each field.
type Config struct {
	TrustedProxies        []netip.Prefix
	Unlimited             []netip.Prefix
	Party                 bool
	ConnectionsPerAddress int
	RequestsPerSecond     int
	SignInsPerHour        int
	SessionsMax           int
	DirectWatchersMax     int
	DownloadBytesMax      int // of the bodies that are being sent; see downloads.go
}

// Clients tracks what each client address has used. It is safe for concurrent use.
type Clients struct {
	cfg        Config
	settings   func() board.SettingsRecord // the newest
	problems   *problem.Writer
	log        *slog.Logger
	forwarded  map[string]prometheus.Counter
	refusalLog *refusalLog

	addresses *clientTable // keyed by IPv4 address or IPv6 /64: connections and requests
	signIns   *clientTable // keyed by siteOf: identities
	networks  *clientTable // keyed by IPv4 /24 or IPv6 /48: identities
	failures  *clientTable // keyed by address: wrong admin tokens
	reads     *clientTable // keyed by address: seconds and chunks
	caches    *clientTable // keyed by a trusted proxy's address: seconds
	direct    directWatchers
	downloads downloads

	openRequests *clientTable // keyed by address: HTTP/2 requests, counted like connections

	forwardOnce       sync.Once   // the warning about X-Forwarded-For from a limited address
	proxyHidesClients atomic.Bool // a proxy on this machine hides its clients' addresses

	localProxyMs      atomic.Int64 // when an untrusted proxy on loopback last named a client
	untrustedHeaderMs atomic.Int64 // when a limited address last sent an ignored X-Forwarded-For
	directMs          atomic.Int64 // when a public address last sent a request without one

	cdnOnce sync.Once                // the warning about a CDN
	lastCDN atomic.Pointer[cdnVisit] // nil until a client has had the address of a well-known CDN
}

// addressesMin is the minimum capacity of each table.
const addressesMin = 65_536

// NewClients returns empty tables and adds their metrics to set. Limits in the live settings override those in cfg.
func NewClients(
	cfg Config, settings func() board.SettingsRecord, problems *problem.Writer, log *slog.Logger, set *counters.Set,
) *Clients {
	addressesMax := max(addressesMin, 2*cfg.SessionsMax) // each session may come from an address of its own
	forwarded := set.Vec("placed_forwarded_requests_total",
		"Requests of trusted proxies and requests with X-Forwarded-For, by how the header was used.",
		"result", forwardedUsed, forwardedClaimed, forwardedMalformed, forwardedNone, forwardedUntrusted)
	return &Clients{
		cfg:        cfg,
		settings:   settings,
		problems:   problems,
		log:        log,
		forwarded:  forwarded,
		refusalLog: newRefusalLog(log, set),
		addresses:  newClientTable(addressesMax, time.Second),
		signIns:    newClientTable(addressesMax, time.Hour),
		networks:   newClientTable(addressesMax, time.Hour),
		failures:   newClientTable(addressesMax, time.Minute),
		reads:      newClientTable(addressesMax, readsWindow),
		caches:     newClientTable(addressesMax, cacheWindow),
		downloads:  downloads{bodies: map[*byte]*heldBody{}, bodiesOf: map[netip.Prefix]int{}},

		openRequests: newClientTable(addressesMax, time.Second),
	}
}

// The next three methods return the live setting, or the value of this node's flag if the setting is 0.

func (l *Clients) connectionsPerAddress() int {
	return cmp.Or(l.settings().ConnectionsPerAddress, l.cfg.ConnectionsPerAddress)
}

func (l *Clients) requestsPerSecond() int {
	return cmp.Or(l.settings().RequestsPerSecond, l.cfg.RequestsPerSecond)
}

func (l *Clients) signInsPerHour() int {
	return cmp.Or(l.settings().SignInsPerHour, l.cfg.SignInsPerHour)
}

func (l *Clients) exempt(addr netip.Addr) bool {
	return contains(l.cfg.Unlimited, addr)
}

// usage compares the connections of an address with its limit.
type usage int

const (
	withinLimit usage = iota
	overLimit
	overTwiceLimit
)

// connect counts a connection and returns the entry to release later.
func (l *Clients) connect(addr netip.Addr, now time.Time) (*client, usage) {
	entry, open := l.addresses.connect(prefixOf(addr, addressBits4, addressBits6), now)
	limit := l.connectionsPerAddress()
	if open <= limit {
		return entry, withinLimit
	}
	l.refusalLog.record(Connections, limit, addr)
	if open <= 2*limit {
		return entry, overLimit
	}
	return entry, overTwiceLimit
}

// TakeRequest counts a request against the limit of its address.
func (l *Clients) TakeRequest(w http.ResponseWriter, r *http.Request) error {
	return l.take(w, r, func(client *Conn) (time.Duration, bool) { return l.takeRequest(client.Addr, time.Now()) })
}

// take checks the connections of a request's address, and then takes a token from one of its buckets.
func (l *Clients) take(w http.ResponseWriter, r *http.Request, token func(*Conn) (wait time.Duration, ok bool)) error {
	client := l.Of(r)
	if client.Unlimited {
		return nil
	}
	if client.overLimit {
		w.Header().Set("Connection", "close")
		return problem.New(problem.Connections, "")
	}
	if wait, ok := token(client); !ok {
		return problem.Rate(wait)
	}
	return nil
}

// TakeSignIn counts a new identity against the address's quota.
func (l *Clients) TakeSignIn(r *http.Request) error {
	client := l.Of(r)
	if client.Unlimited {
		return nil
	}
	wait, ok := l.takeSignIn(client, time.Now())
	if ok {
		return nil
	}
	detail := fmt.Sprintf("%d new guests an hour may come from one address, and %d from one network: the next one in %v",
		l.signInsPerHour(), addressesPerNetwork*l.signInsPerHour(), roundUp(wait))
	p := problem.New(problem.SignIns, detail)
	p.RetryAfterMs = max(wait.Milliseconds(), 1)
	return p
}

// roundUp rounds a wait up to whole seconds or minutes, for people.
func roundUp(wait time.Duration) time.Duration {
	unit := time.Second
	if wait > 2*time.Minute {
		unit = time.Minute
	}
	return (wait + unit - 1) / unit * unit
}

// takeRequest takes a token from an address.
func (l *Clients) takeRequest(addr netip.Addr, now time.Time) (time.Duration, bool) {
	perSecond := l.requestsPerSecond()
	wait, ok := l.addresses.take(prefixOf(addr, addressBits4, addressBits6), now, 1, perSecond)
	if !ok {
		l.refusalLog.record(Requests, perSecond, addr)
	}
	return wait, ok
}

// addressesPerNetwork is how many addresses' sign-ins a network gets. So one address cannot use up its neighbours'.
const addressesPerNetwork = 2

// takeSignIn takes one identity from the quotas of an address and of its network.
func (l *Clients) takeSignIn(client *Conn, now time.Time) (time.Duration, bool) {
	perHour := l.signInsPerHour()
	site := l.siteOf(client)
	wait, ok := l.signIns.take(site, now, 1, perHour)
	if ok {
		wait, ok = l.networks.take(client.Network(), now, 1, addressesPerNetwork*perHour)
		if !ok {
			l.signIns.take(site, now, -1, perHour)
		}
	}
	if !ok {
		l.refusalLog.record(SignIns, perHour, client.Addr)
	}
	return wait, ok
}

// AdminFailuresPerMinute is how many wrong admin tokens from one address are logged. Further ones get 429.
const AdminFailuresPerMinute = 10

// TakeAdminFailure counts a wrong admin token, even from an unlimited address.
// Above the limit it returns the wait and false.
func (l *Clients) TakeAdminFailure(addr netip.Addr, now time.Time) (time.Duration, bool) {
	return l.failures.take(prefixOf(addr, addressBits4, addressBits6), now, 1, AdminFailuresPerMinute)
}
