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
	Connections = "connections_per_address"
	Requests    = "requests_per_second"
	SignIns     = "sign_ins_per_hour"
	Messages    = "messages_per_second"
	Sessions    = "sessions_max"
	Files       = "open_files" // of the operating system
)

// limitAdvice says for each limit what happened, and how an operator allows more.
var limitAdvice = map[string]string{
	Connections: "people are turned away: too many connections from one address. To allow more: placed ctl settings set --connections-per-address NUMBER",
	Requests:    "people are turned away: too many requests from one address. To allow more: placed ctl settings set --requests-per-second NUMBER",
	SignIns:     "new guests are turned away: too many from one network. To allow more: placed ctl settings set --sign-ins-per-hour NUMBER",
	Messages:    "messages are refused: too many in one session. To allow more, start placed with a higher --messages-per-second",
	Sessions:    "people are turned away: this node has too many sessions. To allow more, start placed with a higher --sessions-max",
	Files:       "people are turned away: this process may not open more files and sockets. Raise ulimit -n, or LimitNOFILE of the systemd unit, and restart",
}

// turnedAwayEvery is the shortest time between two log lines about one limit.
const turnedAwayEvery = time.Minute

// turnedAway counts refusals by limit, and logs each limit at most once per turnedAwayEvery.
type turnedAway struct {
	log     *slog.Logger
	counter map[string]prometheus.Counter // by limit

	mu    sync.Mutex // guards the fields below
	said  map[string]time.Time
	times map[string]int // since the last line
}

func newTurnedAway(log *slog.Logger, set *counters.Set) *turnedAway {
	return &turnedAway{
		log: log, said: map[string]time.Time{}, times: map[string]int{},
		counter: set.Vec("placed_turned_away_total", "Connections, requests, sign-ins and messages that a limit has refused, by limit.", "limit",
			slices.Collect(maps.Keys(limitAdvice))...),
	}
}

// TurnAway counts and logs a refusal by a limit that another package enforces. who is an address, a user or nil.
func (l *Peers) TurnAway(limit string, allowed int, who any) { l.turnedAway.by(limit, allowed, who) }

// Warnings returns advice for operators about limits that refused people recently, or that a proxy has disabled.
func (l *Peers) Warnings() []string {
	warnings := l.turnedAway.lately()
	if l.hidesVisitors.Load() {
		warnings = append(warnings, noLimitsAdvice)
	}
	return warnings
}

// by counts and logs a refusal. allowed is the limit's value; who is an address, a user or nil.
func (t *turnedAway) by(limit string, allowed int, who any) {
	t.counter[limit].Inc()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.times[limit]++
	if said, ok := t.said[limit]; ok && time.Since(said) < turnedAwayEvery {
		return
	}
	details := []any{"allowed", allowed, "times", t.times[limit]}
	if who != nil {
		details = append(details, "who", who)
	}
	t.log.Warn(limitAdvice[limit], details...)
	t.said[limit], t.times[limit] = time.Now(), 0
}

// latelyMax is how long a refusal stays in the operators' status.
const latelyMax = 10 * time.Minute

// lately returns the warnings logged within latelyMax.
func (t *turnedAway) lately() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	said := []string{}
	for _, limit := range slices.Sorted(maps.Keys(t.said)) {
		if time.Since(t.said[limit]) < latelyMax {
			said = append(said, limitAdvice[limit])
		}
	}
	return said
}

// acceptFailed notices that the process has used up its file descriptors.
func (t *turnedAway) acceptFailed(err error) {
	if errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) {
		t.by(Files, 0, nil)
	}
}
