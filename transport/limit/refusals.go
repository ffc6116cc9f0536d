package limit

import (
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/internal/counters"
)

// Names of the limits, as used in the label of placed_turned_away_total.
const (
	Connections    = "connections_per_address"
	Requests       = "requests_per_second"
	Work           = "work_per_address"
	SignIns        = "sign_ins_per_hour"
	Players        = "players_per_address"
	Messages       = "messages_per_second"
	Sessions       = "sessions_max"
	DirectWatchers = "direct_watchers_max"
	Streams        = "event_streams_max"
	AddressStreams = "event_streams_per_address"
	Downloads      = "download_memory"
	Placements     = "placements_waiting"
	OtherRequests  = "processors" // the Gate has refused something other than a placement
	Files          = "open_files" // of the operating system
)

// PlayersAdvice is the warning about players who wait for the budget of their address.
const PlayersAdvice = "tiles have to wait: too many players at one address, or one person under many names. " +
	"To allow more: placed ctl settings set --players-per-address NUMBER"

// limitAdvice says for each limit what happened, and how an operator allows more.
var limitAdvice = map[string]string{
	Connections: "people are turned away: too many connections from one address. " +
		"To allow more: placed ctl settings set --connections-per-address NUMBER",
	Requests: "people are turned away: too many requests from one address. " +
		"To allow more: placed ctl settings set --requests-per-second NUMBER",
	Work: "costly requests are turned away: one address asks for too many histories, past boards or pictures. " +
		"To allow more: placed ctl settings set --requests-per-second NUMBER, with a number above 1000",
	SignIns: "new guests are turned away: too many from one address or network. " +
		"To allow more: placed ctl settings set --sign-ins-per-hour NUMBER",
	Players: PlayersAdvice,
	Messages: "messages are refused: too many in one session. " +
		"To allow more, start placed with a higher --messages-per-second",
	Sessions: "people are turned away: this node has too many sessions. " +
		"To allow more, start placed with a higher --sessions-max",
	DirectWatchers: "people are turned away: too many pages poll this node directly. " +
		"Put a cache in front of it (docs/cache), and name the cache in --trusted-proxies",
	Streams: "programs are turned away: this node has too many event streams. " +
		"To allow more, start placed with a higher --event-streams-max",
	AddressStreams: "programs are turned away: too many event streams from one address. " +
		"To allow more, start placed with a higher --event-streams-per-address",
	Downloads: "slow downloads are cut off: they hold too much memory. " +
		"To allow more, start placed with a higher --memory-limit, or put a cache in front of it (docs/cache)",
	Placements: "placements are refused: they come faster than this node can save them. " +
		"Lengthen the cooldown, or give the node more cores or a faster store",
	OtherRequests: "people are turned away: this node is overloaded. " +
		"Lengthen the cooldown, or give the node more cores or a faster store",
	Files: "people are turned away: this process may not open more files and sockets. " +
		"Raise ulimit -n, or LimitNOFILE of the systemd unit, and restart",
}

// refusalLogEvery is the shortest time between two log lines about one limit.
const refusalLogEvery = time.Minute

// refusalLog counts refusals by limit, and logs each limit at most once per refusalLogEvery.
type refusalLog struct {
	log     *slog.Logger
	counter map[string]prometheus.Counter // keyed by limit

	mu       sync.Mutex // guards the fields below
	loggedAt map[string]time.Time
	unlogged map[string]int // since the last line
}

func newRefusalLog(log *slog.Logger, set *counters.Set) *refusalLog {
	return &refusalLog{
		log:      log,
		loggedAt: map[string]time.Time{},
		unlogged: map[string]int{},
		counter: set.Vec("placed_turned_away_total",
			"Connections, requests, sign-ins, tiles and messages that a limit has refused, by limit.",
			"limit", slices.Collect(maps.Keys(limitAdvice))...),
	}
}

// RecordRefusal counts and logs a refusal by a limit that another package enforces. who is an address, a user or nil.
func (l *Clients) RecordRefusal(limit string, allowed int, who any) {
	l.refusalLog.record(limit, allowed, who)
}

// Warnings returns advice for operators about limits that refused people recently, or that a proxy has disabled.
func (l *Clients) Warnings() []string {
	warnings := l.refusalLog.recentWarnings()
	if l.proxyHidesClients.Load() {
		warnings = append(warnings, noLimitsAdvice)
	}
	if time.Since(time.UnixMilli(l.localProxyMs.Load())) < warningTTL {
		warnings = append(warnings, localProxyAdvice)
	}
	if visit := l.lastCDN.Load(); visit != nil && time.Since(visit.at) < warningTTL {
		warnings = append(warnings, cdnAdvice(visit.name))
	} else if l.suspectsProxy() {
		warnings = append(warnings, untrustedProxyAdvice)
	}
	return warnings
}

// record counts and logs a refusal. allowed is the limit's value; who is an address, a user or nil.
func (r *refusalLog) record(limit string, allowed int, who any) {
	r.counter[limit].Inc()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unlogged[limit]++
	if loggedAt, ok := r.loggedAt[limit]; ok && time.Since(loggedAt) < refusalLogEvery {
		return
	}
	details := []any{"allowed", allowed, "times", r.unlogged[limit]}
	if who != nil {
		details = append(details, "who", who)
	}
	r.log.Warn(limitAdvice[limit], details...)
	r.loggedAt[limit], r.unlogged[limit] = time.Now(), 0
}

// warningTTL is how long a refusal stays in the operators' status.
const warningTTL = 10 * time.Minute

// recentWarnings returns the warnings logged within warningTTL. It leaves the limit Players to Budgets.Warning.
func (r *refusalLog) recentWarnings() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	warnings := []string{}
	for _, limit := range slices.Sorted(maps.Keys(r.loggedAt)) {
		if limit != Players && time.Since(r.loggedAt[limit]) < warningTTL {
			warnings = append(warnings, limitAdvice[limit])
		}
	}
	return warnings
}

// acceptFailed notices that the process has used up its file descriptors.
func (r *refusalLog) acceptFailed(err error) {
	if errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) {
		r.record(Files, 0, nil)
	}
}
