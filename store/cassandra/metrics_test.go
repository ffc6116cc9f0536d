//go:build integration

package cassandra

import (
	"errors"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testmetric"
	"github.com/placed-board/placed/test/kit/testproxy"
)

// TestRequestsAreCounted: each operation has a histogram, and a counter per outcome that is exported from the start.
func TestRequestsAreCounted(t *testing.T) {
	t.Parallel()
	cfg := freshSchema(t)
	cfg.Timeout = TimeoutDefault // the test waits for a commit to time out
	registry := prometheus.NewRegistry()
	cfg.Metrics = registry
	s, p := behindProxy(t, cfg)
	const requests = "placed_cassandra_requests_total"
	count := func(op, outcome string) float64 {
		return testmetric.Value(t, registry, requests, op+","+outcome)
	}
	all := len(opLabels)*(len(failureLabels)+1) + 2 // two operations have applied and refused instead of ok
	if n := len(testmetric.Series(t, registry, requests)); n != all {
		t.Errorf("%d series at the start, want %d", n, all)
	}
	if got := count(opMeta, outcomeOK); got != 1 {
		t.Errorf("got %v successful meta reads, want 1: not found counts as success", got)
	}
	mustApply(t, s, shardCommit(1, 1, 1, store.Row{Key: "ada", Value: []byte("1")}))
	wantNotApplied(t, s, shardCommit(1, 1, 2), 1, 1)
	if _, err := s.Row(t.Context(), store.Shard(1), "bob"); !errors.Is(err, store.ErrNotFound) {
		t.Fatal(err)
	}
	for epoch, want := range []error{nil, store.ErrExists} {
		if err := s.Create(t.Context(), store.Meta{Format: store.FormatVersion, Epoch: uint64(epoch)}); !errors.Is(err, want) {
			t.Fatalf("creation %d: got %v, want %v", epoch, err, want)
		}
	}
	unknown := count(opCommit, outcomeTimeout)
	p.Hold(testproxy.ToClient)
	_, wantUnknown := startCommit(t, s, shardCommit(1, 2, 2))
	wantUnknown()
	p.Release(testproxy.ToClient)
	for _, c := range []struct {
		op, outcome string
		least       float64 // more on a machine that is so busy that requests time out
	}{
		{opCommit, outcomeApplied, 1},
		{opCommit, outcomeRefused, 1},
		{opCommit, outcomeTimeout, unknown + 1},
		{opCreate, outcomeApplied, 1},
		{opCreate, outcomeRefused, 1},
		{opHead, outcomeOK, 1},
		{opRow, outcomeOK, 1},
	} {
		if got := count(c.op, c.outcome); got < c.least {
			t.Errorf("%v of %s ended %s, want at least %v", got, c.op, c.outcome, c.least)
		}
	}
	if n := len(testmetric.Series(t, registry, "placed_cassandra_request_duration_seconds")); n != len(opLabels) {
		t.Errorf("%d histograms, want %d", n, len(opLabels))
	}
}
