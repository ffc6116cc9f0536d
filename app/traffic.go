package app

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/internal/traffic"
	"github.com/placed-board/placed/internal/worker"
)

const (
	// shareTrafficEvery is how often a node sends its rates to the jobs node, and gets the sum of all nodes back.
	shareTrafficEvery = time.Second
	// ratesKeptFor is how long the rates of a node count towards that sum.
	ratesKeptFor = 2 * shareTrafficEvery
	// trafficKeptFor is how long a node keeps each sum. It is the width of the graphs.
	trafficKeptFor = 3 * time.Minute
)

// Traffic keeps the last minutes of the whole cluster's answers to placements, for the operators' page.
// Every node keeps its own history, so the death of the jobs node only leaves a gap.
type Traffic struct {
	address  string // of this node
	takeOwn  func() traffic.Counts
	jobsNode func() string
	share    call[trafficReport, trafficReport]
	rates    *nodeReports[traffic.Counts]

	// Only the worker uses these two.
	takenAt    time.Time
	sharedWith string // the jobs node that answered in the last round, or ""

	mu      sync.Mutex // guards history
	history []timedRates
}

type timedRates struct {
	at    time.Time
	rates traffic.Counts
}

// trafficReport holds the rates of one node, or in a reply those of all nodes.
type trafficReport struct {
	Address string         `json:"address"`
	Rates   traffic.Counts `json:"rates"`
	// At their first contact, a node and the jobs node exchange their histories, because either may have just started.
	First   bool             `json:"first,omitempty"`
	History []traffic.Sample `json:"history,omitempty"`
}

func newTraffic(cfg *Config) *Traffic {
	t := &Traffic{
		address: cfg.Owner.Address, takeOwn: cfg.Reader.TakeTraffic, jobsNode: cfg.Reader.JobsNode,
		rates: newNodeReports[traffic.Counts](ratesKeptFor), takenAt: time.Now(),
	}
	t.share = onJobsNode(cfg, "traffic", t.collect)
	return t
}

// collect runs on the jobs node. It keeps a node's rates, and returns the sum of all nodes.
func (t *Traffic) collect(_ context.Context, report trafficReport) (reply trafficReport, _ error) {
	for _, rates := range t.rates.add(report.Address, report.Rates) {
		reply.Rates = reply.Rates.Plus(rates)
	}
	if report.First {
		t.prepend(report.History)
		reply.History = t.History()
	}
	return reply, nil
}

// worker returns the work of extending the history.
func (t *Traffic) worker() worker.Worker {
	return worker.Worker{Name: "traffic", Every: shareTrafficEvery, Round: t.round}
}

func (t *Traffic) round(ctx context.Context) error {
	elapsed := time.Since(t.takenAt)
	if elapsed < shareTrafficEvery/2 { // after a late round: so short a time gives no useful rate
		return nil
	}
	t.takenAt = time.Now()
	jobsNode := t.jobsNode()
	report := trafficReport{Address: t.address, Rates: t.takeOwn().PerSecond(elapsed.Seconds())}
	if jobsNode != t.sharedWith {
		report.First, report.History = true, t.History()
	}
	reply, err := t.share(ctx, report)
	switch {
	case err != nil: // the status reports a jobs node that is down or older
		t.sharedWith = ""
	case report.First: // a new jobs node has not heard from all nodes yet, so its sum would be too low
		t.sharedWith = jobsNode
		t.prepend(reply.History)
	default:
		t.add(reply.Rates)
	}
	return nil
}

// add appends the current rates to the history, and drops old ones.
func (t *Traffic) add(rates traffic.Counts) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for len(t.history) > 0 && time.Since(t.history[0].at) >= trafficKeptFor {
		t.history = t.history[1:]
	}
	t.history = append(t.history, timedRates{time.Now(), rates})
}

// prepend copies the samples of another node that are older than this node's history.
func (t *Traffic) prepend(samples []traffic.Sample) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var older []timedRates
	for _, sample := range samples {
		at := time.Now().Add(-time.Duration(sample.AgeMs) * time.Millisecond)
		if len(t.history) == 0 || at.Before(t.history[0].at) {
			older = append(older, timedRates{at, sample.Counts})
		}
	}
	t.history = slices.Concat(older, t.history)
}

// History returns about one sample a second, oldest first. It has none for the time without a jobs node.
func (t *Traffic) History() (samples []traffic.Sample) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, entry := range t.history {
		if age := time.Since(entry.at); age < trafficKeptFor {
			samples = append(samples, traffic.Sample{AgeMs: age.Milliseconds(), Counts: entry.rates})
		}
	}
	return samples
}
