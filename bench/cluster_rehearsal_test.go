//go:build integration && linux

package main

import (
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/cassandratest"
)

// TestClusterRehearsal runs HAProxy, three nodes and Cassandra. benchReport fails if a tile is lost or extra.
func TestClusterRehearsal(t *testing.T) {
	report, stdout, progress := benchReport(t, "rehearsal", "--store", "cassandra", "--nodes", "3",
		"--cassandra-hosts", cassandratest.SharedAddr(t), "--keyspace", cassandratest.NewKeyspace(),
		"--players", "1000", "--placements", "2000", "--side", "200",
		"--rate", "10", "--newcomers", "1", "--viewers", "5", "--duration", "5s")
	wantFigures(t, report, "cores", "balancerCores", "cassandraCores", "requestsPerPlacement", "newPastP50Ns",
		"cassandraCpuPerPlacementNs", "rankingsAfterKillNs")
	for _, line := range []string{"kill, resize", "warming Cassandra up", "shards: commit", "rankings: head", "takeover"} {
		if !strings.Contains(stdout+progress, line) {
			t.Errorf("the output lacks %q", line)
		}
	}
}
