package actors

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// metrics are the actors' counters. Every label value is exported from the start, with 0.
type metrics struct {
	placements    *prometheus.CounterVec // by result
	commits       *prometheus.CounterVec // by class and outcome
	resent        *prometheus.CounterVec // by class
	commitSeconds *prometheus.HistogramVec
	commitRows    *prometheus.HistogramVec
	storeErrors   *prometheus.CounterVec
	restarts      *prometheus.CounterVec
	reloads       *prometheus.CounterVec
	undeliverable *prometheus.CounterVec
	envelopes     *prometheus.CounterVec
	resends       prometheus.Counter
	dropped       prometheus.Counter
	plan          *prometheus.CounterVec
	problems      prometheus.Counter
	frames        prometheus.Counter
	roundSeconds  prometheus.Histogram
}

var (
	resultLabels = func() []string {
		labels := []string{"accepted", "charged", "unknown"}
		for _, r := range board.Refusals[1:] {
			labels = append(labels, r.Label)
		}
		return labels
	}()
	kindLabels     = []string{"shard", "user", "region", "feed", "subscriber", "settings"}
	classLabels    = []string{"shard", "block", "settings"}
	outcomeLabels  = []string{"applied", "moved", "unknown"} // "moved" is a conflict
	planLabels     = []string{"carried_out", "dropped", "announcement_ended"}
	envelopeLabels = []string{"taken", "malformed", "newer_settings", "deltas_full"}
	opLabels       = []string{
		"load_shard", "read_row", "load_block", "check_head", "put_snapshot", "read_settings",
		"read_tile", "tile_history", "user_history", "plan_rollback", "list_blocks",
	}
)

func newMetrics(r prometheus.Registerer) *metrics {
	counter := func(name, help string) prometheus.Counter {
		return register(r, prometheus.NewCounter(prometheus.CounterOpts{Name: name, Help: help}))
	}
	counterBy := func(label string, values []string, name, help string) *prometheus.CounterVec {
		v := prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, []string{label})
		for _, value := range values {
			v.WithLabelValues(value)
		}
		return register(r, v)
	}
	buckets := prometheus.ExponentialBuckets(0.0005, 2, 13)
	m := &metrics{
		placements:    counterBy("result", resultLabels, "placed_placements_total", "Answers to placements, by result."),
		resent:        counterBy("class", classLabels, "placed_store_commits_resent_total", "Conditional writes retried after an unknown outcome."),
		storeErrors:   counterBy("op", opLabels, "placed_store_errors_total", "Failed store operations, by operation."),
		restarts:      counterBy("kind", kindLabels, "placed_actor_restarts_total", "Actors restarted after a panic, by kind."),
		reloads:       counterBy("class", classLabels, "placed_partition_reloads_total", "Partitions reloaded after a conflict or handover."),
		undeliverable: counterBy("kind", kindLabels, "placed_undeliverable_total", "Messages for actors on unreachable nodes, by kind."),
		envelopes:     counterBy("result", envelopeLabels, "placed_envelopes_total", "Messages from other nodes, by result."),
		plan:          counterBy("result", planLabels, "placed_settings_plan_total", "Planned changes that became due, and expired announcements."),
		resends:       counter("placed_charges_resent_total", "Placements sent to their region again."),
		dropped:       counter("placed_charges_dropped_total", "Placements that a block had no room for; their shards send them again."),
		problems:      counter("placed_stored_data_problems_total", "Stored data that could not be used."),
		frames:        counter("placed_frames_total", "Frames made."),
		commits: register(r, prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "placed_store_commits_total", Help: "Conditional writes, by class of partition and outcome.",
		}, []string{"class", "outcome"})),
		commitSeconds: register(r, prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "placed_store_operation_duration_seconds", Help: "Duration of conditional writes.", Buckets: buckets,
		}, []string{"op"})),
		commitRows: register(r, prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "placed_store_commit_rows", Help: "Rows of a commit.", Buckets: prometheus.ExponentialBuckets(1, 2, 9),
		}, []string{"class"})),
		roundSeconds: register(r, prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "placed_fanout_round_seconds", Help: "Time a subscriber took to write a frame to its sessions.", Buckets: buckets,
		})),
	}
	for _, class := range classLabels {
		for _, outcome := range outcomeLabels {
			m.commits.WithLabelValues(class, outcome)
		}
	}
	return m
}

func register[C prometheus.Collector](r prometheus.Registerer, c C) C {
	r.MustRegister(c)
	return c
}

func className(c store.Class) string {
	switch c {
	case store.ClassShard:
		return "shard"
	case store.ClassBlock:
		return "block"
	case store.ClassSettings:
		return "settings"
	}
	return "unknown"
}

func (m *metrics) commit(c *store.Commit, took time.Duration, r store.Result, err error) {
	class, outcome := className(c.Partition.Class), "moved"
	switch {
	case err != nil:
		outcome = "unknown"
	case r.Applied || r.Head.Attempt == c.Head.Attempt:
		outcome = "applied"
	}
	m.commits.WithLabelValues(class, outcome).Inc()
	m.commitSeconds.WithLabelValues("commit_" + class).Observe(took.Seconds())
	m.commitRows.WithLabelValues(class).Observe(float64(len(c.Rows)))
}

func (m *metrics) storeError(op string) { m.storeErrors.WithLabelValues(op).Inc() }

func (m *metrics) answer(o *board.PlaceOutcome) {
	switch o.Verdict {
	case board.VerdictRefused:
		m.placements.WithLabelValues(o.Code.String()).Inc()
	case board.VerdictAccepted, board.VerdictCharged, board.VerdictUnknown:
		m.placements.WithLabelValues(o.Verdict.String()).Inc()
	}
}

// registerGauges registers the metrics that are computed at the time of a scrape.
func (s *System) registerGauges(r prometheus.Registerer) {
	gauge := func(name, help string, read func() float64) {
		r.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, read))
	}
	counter := func(name, help string, read func(feed.SubscriberCounters) int64) {
		r.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{Name: name, Help: help}, func() float64 {
			return float64(read(s.subscriberTotals()))
		}))
	}
	r.MustRegister(newRegionRates(s.Regions, s.node.Address), newReadyMetrics(s))
	gauge("placed_user_actors", "User actors alive.", func() float64 { return float64(s.users.Load()) })
	gauge("placed_regions", "Region actors alive.", func() float64 { return float64(len(s.router.allRegions())) })
	gauge("placed_blocks", "Blocks loaded.", func() float64 { return float64(s.blocks.Load()) })
	gauge("placed_online", "People connected.", func() float64 { return float64(s.Online()) })
	gauge("placed_clock_ahead_seconds", "How far this node's clock is ahead of the median of the members'.", func() float64 {
		return float64(s.aheadMs.Load()) / 1000
	})
	gauge("placed_store_queue_depth", "Partitions that wait for a store slot.", func() float64 { return float64(s.storeIO.slots.queued()) })
	gauge("placed_config_cooldown_seconds", "Cooldown of the newest settings.", func() float64 {
		return float64(s.Settings().CooldownMs) / 1000
	})
	gauge("placed_board_width", "Width of the board in tiles.", func() float64 { return float64(s.Settings().Width) })
	gauge("placed_board_height", "Height of the board in tiles.", func() float64 { return float64(s.Settings().Height) })
	gauge("placed_ws_lagging_sessions", "Sessions that wait for their sockets.", func() float64 { return float64(s.subscriberTotals().Lagging) })
	counter("placed_ws_lags_total", "Times that a session's socket was full.", func(c feed.SubscriberCounters) int64 { return c.Lags })
	counter("placed_ws_recoveries_total", "Times that a lagging session caught up.", func(c feed.SubscriberCounters) int64 { return c.Recoveries })
	counter("placed_ws_notes_dropped_total", "Answers dropped because a socket stayed full.", func(c feed.SubscriberCounters) int64 {
		return c.RepliesDropped
	})
	counter("placed_resync_requests_total", "Repairs asked for by clients.", func(c feed.SubscriberCounters) int64 { return c.Repairs })
	counter("placed_resumes_total", "Resumes asked for by clients.", func(c feed.SubscriberCounters) int64 { return c.Resumes })
}
