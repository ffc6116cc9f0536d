package ctl

import (
	"regexp"
	"strings"
	"testing"
	"text/tabwriter"

	"github.com/placed-board/placed/board"
)

// During an upgrade, the operator must see which nodes are left.
func TestClusterStatusShowsVersions(t *testing.T) {
	var out strings.Builder
	w := tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0)
	printCluster(w, board.ClusterReport{Members: []board.NodeReport{{Address: "a:1", Heard: true, Version: "v2"}, {Address: "b:1", Version: "v1"}}})
	w.Flush()
	if !regexp.MustCompile(`version\na:1 .* v2\nb:1 .* v1\n`).MatchString(out.String()) {
		t.Errorf("got\n%s", &out)
	}
}

// A faulty node must not look like one that starts or stops on purpose.
func TestClusterStatusNamesFaults(t *testing.T) {
	var out strings.Builder
	w := tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0)
	printCluster(w, board.ClusterReport{
		Members:  []board.NodeReport{{Address: "a:1", Heard: true, Serving: true, Ready: true}, {Address: "b:1", Heard: true}},
		JobsNode: "a:1", Stopped: []string{"c:1"},
		Faults: []board.Fault{
			{Machine: "b:1", Kind: board.FaultStore, Detail: "cannot use the store"},
			{Machine: "d:9042", Kind: board.FaultCassandra, Detail: "is slow"},
		},
	})
	w.Flush()
	for _, want := range []string{
		`a:1 +serves  `, `b:1 +faulty \(store\)`, "jobs node: a:1", "stopped.*: c:1",
		"the node b:1 cannot use the store", "the Cassandra host d:9042 is slow",
	} {
		if !regexp.MustCompile(want).MatchString(out.String()) {
			t.Errorf("want %q in\n%s", want, &out)
		}
	}
}
