package measure

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// Range and precision of all histograms: 1 us to 60 s with three significant digits.
const (
	histogramMax    = 60 * time.Second
	histogramDigits = 3
	recorderStripes = 16
)

// Recorder collects latencies from many goroutines in HDR histograms. Use NewRecorder.
type Recorder struct {
	stripes [recorderStripes]struct {
		mu        sync.Mutex
		histogram *hdrhistogram.Histogram // guarded by mu; nil until the first value
	}
	clamped atomic.Int64
}

// NewRecorder returns an empty recorder.
func NewRecorder() *Recorder { return &Recorder{} }

func newHistogram() *hdrhistogram.Histogram {
	return hdrhistogram.New(1, histogramMax.Microseconds(), histogramDigits)
}

// Record adds one latency. worker selects a lock stripe and may be any number. Values are clamped to between 1 us and 60 s;
// Summary.Clamped counts those above.
func (r *Recorder) Record(worker int, latency time.Duration) {
	if latency > histogramMax {
		latency = histogramMax
		r.clamped.Add(1)
	}
	stripe := &r.stripes[uint(worker)%recorderStripes]
	stripe.mu.Lock()
	defer stripe.mu.Unlock()
	if stripe.histogram == nil {
		stripe.histogram = newHistogram()
	}
	// The value was clamped to the histogram's range, so this cannot fail.
	_ = stripe.histogram.RecordValue(max(1, latency.Microseconds()))
}

// Summary merges what was recorded so far.
func (r *Recorder) Summary() Summary {
	all := newHistogram()
	for i := range r.stripes {
		stripe := &r.stripes[i]
		stripe.mu.Lock()
		if stripe.histogram != nil {
			all.Merge(stripe.histogram)
		}
		stripe.mu.Unlock()
	}
	at := func(percentile float64) time.Duration {
		return time.Duration(all.ValueAtPercentile(percentile)) * time.Microsecond
	}
	return Summary{
		Count: all.TotalCount(), Clamped: r.clamped.Load(),
		P50: at(50), P90: at(90), P99: at(99), P999: at(99.9),
		Max:  time.Duration(all.Max()) * time.Microsecond,
		Mean: time.Duration(all.Mean() * float64(time.Microsecond)),
	}
}

// Summary is one distribution of latencies. In JSON all durations are nanoseconds.
type Summary struct {
	Count   int64         `json:"count"`
	Clamped int64         `json:"clamped"` // values above the histogram's range, recorded as its maximum
	P50     time.Duration `json:"p50Ns"`
	P90     time.Duration `json:"p90Ns"`
	P99     time.Duration `json:"p99Ns"`
	P999    time.Duration `json:"p999Ns"`
	Max     time.Duration `json:"maxNs"`
	Mean    time.Duration `json:"meanNs"`
}

// Latencies holds the histograms of an open-loop run, without the warm-up. Response counts from the intended send time, which avoids
// coordinated omission. Service counts from the actual send. Lag is the generator's own delay.
type Latencies struct {
	plan     PlanConfig
	Response *Recorder
	Service  *Recorder
	Lag      *Recorder
	// Optional per-second figures, which include the warm-up.
	Offered, Accepted *Timeline // by intended send time and by answer time
	// Until, if above 0, keeps events that are due from then on out of the histograms.
	Until time.Duration
	sent  atomic.Int64
}

// NewLatencies returns empty histograms for a run of this plan.
func NewLatencies(plan PlanConfig) *Latencies {
	return &Latencies{plan: plan, Response: NewRecorder(), Service: NewRecorder(), Lag: NewRecorder()}
}

// Sent records that an event was sent. ready is its intended time, or the time of the user's previous answer if that came later. The
// time from ready to sent is the generator's lag. All times count from the start of the run.
func (l *Latencies) Sent(worker int, intended, ready, sent time.Duration) {
	l.Offered.Add(intended, 0)
	if !l.measured(intended) {
		return
	}
	l.sent.Add(1)
	l.Lag.Record(worker, sent-max(intended, ready))
}

// Answered records the final answer of an event.
func (l *Latencies) Answered(worker int, intended, sent, answered time.Duration) {
	l.Accepted.Add(answered, answered-intended)
	if !l.measured(intended) {
		return
	}
	l.Response.Record(worker, answered-intended)
	l.Service.Record(worker, answered-sent)
}

func (l *Latencies) measured(intended time.Duration) bool {
	return l.plan.Measured(intended) && (l.Until == 0 || intended < l.Until)
}

// MeasuredSent is the number of events sent after the warm-up.
func (l *Latencies) MeasuredSent() int64 { return l.sent.Load() }
