package cluster

import (
	"bytes"
	"context"
	"errors"
	"log"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"
)

// warningsOnly passes on only warnings and errors of protoactor, which logs every connection at level info.
type warningsOnly struct{ slog.Handler }

// Enabled implements slog.Handler.
func (q warningsOnly) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= slog.LevelWarn && q.Handler.Enabled(ctx, level)
}

// suspicionSteps are the prefixes of memberlist's log lines about suspicions. It has no other way to report them.
var suspicionSteps = []struct{ label, prefix string }{
	{"suspected", "[INFO] memberlist: Suspect "},
	{"refuted", "[WARN] memberlist: Refuting a "},
	{"dead", "[INFO] memberlist: Marking "},
}

// joinWithWrongKey begins memberlist's log line about a node that tries to join with another key.
const joinWithWrongKey = "[ERR] memberlist: failed to receive: no installed keys could decrypt the message"

// wrongKeyPrefixes are the prefixes of memberlist's log lines about gossip with a wrong key or none. The rest of the line names the sender.
var wrongKeyPrefixes = []string{
	"[ERR] memberlist: Decrypt packet failed: ",
	joinWithWrongKey,
	"[ERR] memberlist: failed to receive: encryption is configured but remote state is not encrypted",
	"[ERR] memberlist: failed to receive: remote state is encrypted and encryption is not configured",
}

// gossipLog handles memberlist's log lines. It counts errors, warnings, suspicions and nodes outside the cluster, and logs at most one every
// gossipLogEvery.
type gossipLog struct {
	cluster  *Cluster
	warnings rateLimitedLog
}

func newGossipLog(c *Cluster) *log.Logger {
	return log.New(&gossipLog{cluster: c, warnings: rateLimitedLog{every: gossipLogEvery}}, "", 0)
}

// Write implements io.Writer.
func (g *gossipLog) Write(line []byte) (int, error) {
	c := g.cluster
	text := string(bytes.TrimSpace(line))
	for _, step := range suspicionSteps {
		if strings.HasPrefix(text, step.prefix) {
			c.metrics.suspicions.WithLabelValues(step.label).Inc()
		}
	}
	if rest, ok := strings.CutPrefix(text, joinWithWrongKey); ok {
		c.refusals.add(strings.TrimPrefix(rest, " from="), ErrOtherSecret, 0)
	}
	for _, prefix := range wrongKeyPrefixes {
		if rest, ok := strings.CutPrefix(text, prefix); ok {
			c.metrics.gossipErrors.Inc()
			c.reportOutsider("gossip", errors.New(strings.TrimPrefix(prefix, "[ERR] memberlist: ")+rest))
			return len(line), nil
		}
	}
	level := slog.LevelDebug
	if strings.HasPrefix(text, "[ERR]") || strings.HasPrefix(text, "[WARN]") {
		c.metrics.gossipErrors.Inc()
		if g.warnings.allow() {
			level = slog.LevelWarn
		}
	}
	c.config.Logger.Log(context.Background(), level, "gossip", "said", text)
	return len(line), nil
}

// drop counts a packet that this node cannot use, and logs each reason at a limited rate.
func (c *Cluster) drop(reason string, err error) {
	c.metrics.dropped.WithLabelValues(reason).Inc()
	if c.dropLogs[reason].allow() {
		c.config.Logger.Warn("a packet was dropped", "reason", reason, "error", err)
	}
}

// rateLimitedLog limits how often a log line is written.
type rateLimitedLog struct {
	every    time.Duration
	loggedAt atomic.Int64 // Unix nanoseconds
}

func rateLimitedLogs(names []string) map[string]*rateLimitedLog {
	m := map[string]*rateLimitedLog{}
	for _, name := range names {
		m[name] = &rateLimitedLog{every: gossipLogEvery}
	}
	return m
}

// allow reports whether the line may be written now. If so, the next interval starts.
func (s *rateLimitedLog) allow() bool {
	now, logged := time.Now().UnixNano(), s.loggedAt.Load()
	return (now-logged >= int64(s.every) || now < logged) && s.loggedAt.CompareAndSwap(logged, now)
}

// reportOutsider counts a refused contact from outside the cluster, and logs it at a limited rate.
func (c *Cluster) reportOutsider(what string, err error) {
	c.metrics.refused.WithLabelValues(what).Inc()
	if c.refusalLogs[what].allow() {
		c.config.Logger.Warn("refused a contact from outside the cluster", "what", what, "error", err)
	}
}
