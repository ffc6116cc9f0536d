//go:build integration && linux

package main

import (
	"path/filepath"
	"testing"

	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testfile"
)

// onCluster adds the flags for three nodes on Cassandra to a command line.
func onCluster(t *testing.T, args ...string) []string {
	t.Helper()
	return append(args, "--store", "cassandra", "--nodes", "3", "--listeners", "3",
		"--cassandra-hosts", cassandratest.SharedAddr(t), "--keyspace", cassandratest.NewKeyspace())
}

// TestClusterCrowd checks that bench notices what a kill causes. Otherwise its zeros would prove nothing.
func TestClusterCrowd(t *testing.T) {
	dir := t.TempDir()
	report, _, _ := benchReport(t, onCluster(t, "crowd", "--sessions", "300", "--rate", "30", "--users", "300",
		"--window", "2s", "--duration", "2s", "--data-dir", dir)...)
	wantChecks(t, report, "lost acknowledgements", "extra tiles", "viewers dropped", "faults named")
	wantFigures(t, report, "acceptedRatio", "screenP99Seconds", "requestsPerPlacement",
		"killDropped", "killViews", "reconnectSeconds")
	// The resize is only seconds before the kill, so the nodes may lack the frames and send repairs instead.
	if report.Figures["repeatedFrames"]+report.Figures["repairedChunks"] == 0 {
		t.Error("the returning viewers got nothing of what they had missed")
	}
	if report.Figures["killDroppedElsewhere"] >= report.Figures["killDropped"] {
		t.Error("the killed node's viewers count as those of other nodes")
	}
	if len(testfile.Read(t, filepath.Join(dir, "1", "node.log"))) == 0 {
		t.Error("the first node's log is empty")
	}
}

// TestClusterCrowdOutage checks that --outage cuts each viewer once, and kills no node.
func TestClusterCrowdOutage(t *testing.T) {
	report, _, _ := benchReport(t, onCluster(t, "crowd", "--outage", "--sessions", "300", "--rate", "30", "--users", "300",
		"--window", "2s", "--duration", "2s")...)
	wantChecks(t, report, "lost acknowledgements", "extra tiles", "outage: viewers dropped again",
		"outage: viewers that did not come back", "outage: players and listeners dropped")
	if got := report.Figures["outageDropped"]; got != 300 {
		t.Errorf("%v viewers were dropped, want all 300", got)
	}
}
