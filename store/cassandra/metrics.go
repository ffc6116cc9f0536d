package cassandra

import (
	"context"
	"errors"
	"time"

	"github.com/gocql/gocql"
	"github.com/prometheus/client_golang/prometheus"
)

// Values of the label op.
const (
	opCommit      = "commit"
	opCreate      = "create"
	opMeta        = "meta" // the board's description, write checks, and Cassandra's system tables
	opHead        = "head"
	opRow         = "row"  // one or several rows, by their keys
	opRows        = "rows" // a page of all rows of a shard
	opJournal     = "journal"
	opBlocks      = "blocks"
	opTouchBlock  = "touch_block" // writes to the table blocks
	opSnapshots   = "snapshots"   // lists a block's slots
	opSnapshot    = "snapshot"    // reads one slot
	opPutSnapshot = "put_snapshot"
	opRoster      = "roster"
)

// Values of the label outcome. A conditional write is "applied" or "refused". Any other outcome leaves it unknown.
const (
	outcomeOK          = "ok"
	outcomeApplied     = "applied"     // the condition held
	outcomeRefused     = "refused"     // the condition did not hold
	outcomeTimeout     = "timeout"     // no answer in time, from the coordinator or from the replicas
	outcomeUnavailable = "unavailable" // the coordinator knows that too few replicas are up
	outcomeConnection  = "connection"  // no connection, or one that broke
	outcomeCancelled   = "given_up"    // cancelled by the caller
	outcomeFailed      = "failed"
)

var (
	opLabels = []string{
		opCommit, opCreate, opMeta, opHead, opRow, opRows, opJournal, opBlocks, opTouchBlock,
		opSnapshots, opSnapshot, opPutSnapshot, opRoster,
	}
	failureLabels = []string{outcomeTimeout, outcomeUnavailable, outcomeConnection, outcomeCancelled, outcomeFailed}
)

// metrics counts the requests to Cassandra.
type metrics struct {
	requests *prometheus.CounterVec
	purposes *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
}

// newMetrics creates the series up front, so that they are exported as 0. The series by purpose are the exception:
// most of them appear with their first request. r may be nil.
func newMetrics(r prometheus.Registerer) *metrics {
	m := &metrics{
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "placed_cassandra_requests_total", Help: "Requests to Cassandra, by operation and outcome.",
		}, []string{"op", "outcome"}),
		purposes: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "placed_cassandra_requests_by_purpose_total",
			Help: "Requests to Cassandra, by the worker that made them or else by their kind of data.",
		}, []string{"purpose", "op"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "placed_cassandra_request_duration_seconds",
			Help:    "Duration of requests to Cassandra, including failed ones.",
			Buckets: prometheus.ExponentialBuckets(0.0005, 2, 14), // 0.5 ms to 4 s
		}, []string{"op"}),
	}
	for _, op := range opLabels {
		m.seconds.WithLabelValues(op)
		outcomes := []string{outcomeOK}
		if op == opCommit || op == opCreate {
			outcomes = []string{outcomeApplied, outcomeRefused}
		}
		for _, outcome := range append(outcomes, failureLabels...) {
			m.requests.WithLabelValues(op, outcome)
		}
	}
	m.purposes.WithLabelValues(purposeHealth, opMeta) // a metric without any series would not be exported
	if r != nil {
		r.MustRegister(m.requests, m.purposes, m.seconds)
	}
	return m
}

// RegisterMetrics registers a Store's metrics without opening one, for callers that need only the names.
func RegisterMetrics(r prometheus.Registerer) { newMetrics(r) }

// observe records a request that reads, or that writes without a condition.
func (m *metrics) observe(ctx context.Context, kind requestKind, start time.Time, err error) {
	m.record(ctx, kind, start, outcomeOf(ctx, err, outcomeOK))
}

// observeCAS records a conditional write, which the driver calls CAS (compare and set).
func (m *metrics) observeCAS(ctx context.Context, kind requestKind, start time.Time, applied bool, err error) {
	outcome := outcomeRefused
	if applied {
		outcome = outcomeApplied
	}
	m.record(ctx, kind, start, outcomeOf(ctx, err, outcome))
}

func (m *metrics) record(ctx context.Context, kind requestKind, start time.Time, outcome string) {
	m.requests.WithLabelValues(kind.op, outcome).Inc()
	m.purposes.WithLabelValues(kind.purpose(ctx), kind.op).Inc()
	m.seconds.WithLabelValues(kind.op).Observe(time.Since(start).Seconds())
}

// outcomeOf returns the outcome label of a request.
func outcomeOf(ctx context.Context, err error, success string) string {
	code, _ := errorCode(err)
	timedOut := code == gocql.ErrCodeWriteTimeout || code == gocql.ErrCodeReadTimeout ||
		code == gocql.ErrCodeCASWriteUnknown
	disconnected := errors.Is(err, gocql.ErrConnectionClosed) || errors.Is(err, gocql.ErrNoConnections) ||
		errors.Is(err, gocql.ErrNoConnectionsStarted)
	switch {
	case err == nil || errors.Is(err, gocql.ErrNotFound):
		return success
	case ctx.Err() != nil:
		return outcomeCancelled
	case code == gocql.ErrCodeUnavailable:
		return outcomeUnavailable
	case timedOut || errors.Is(err, gocql.ErrTimeoutNoResponse):
		return outcomeTimeout
	case disconnected:
		return outcomeConnection
	}
	return outcomeFailed
}
