//go:build integration && campaign

package cassandratest

import (
	"strings"
	"testing"
	"time"

	"github.com/gocql/gocql"
)

const reconnectTimeout = 2 * time.Minute

// TestRingWithoutOneNode kills one of three nodes and brings it back: the others notice and serve a quorum meanwhile, and
// refuse one when a second is gone. It takes a minute or more: it runs in make system-test.
func TestRingWithoutOneNode(t *testing.T) {
	ctx := t.Context()
	ring, err := StartRing(ctx, Options{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := ring.Kill(); err != nil {
			t.Error(err)
		}
	})
	if hosts := ring.Hosts(); len(hosts) != RingNodes || !strings.HasPrefix(hosts[2], "127.0.0.3:") {
		t.Fatalf("hosts %v", hosts)
	}
	session := open(t, ring.Hosts()[0])
	defer session.Close()
	for _, stmt := range []string{
		`CREATE KEYSPACE t WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}`,
		`CREATE TABLE t.kv (k text PRIMARY KEY, v int)`,
	} {
		if err := session.Query(stmt).WithContext(ctx).Exec(); err != nil {
			t.Fatal(err)
		}
	}
	write := func(v int, c gocql.Consistency) error {
		return session.Query(`INSERT INTO t.kv (k, v) VALUES ('a', ?)`, v).WithContext(ctx).Consistency(c).Exec()
	}
	if err := write(1, gocql.All); err != nil {
		t.Fatalf("all three are up: %v", err)
	}

	lose := func(node, left int) {
		t.Helper()
		if err := ring.Nodes[node].Kill(); err != nil {
			t.Fatal(err)
		}
		if err := ring.Await(ctx, left); err != nil {
			t.Fatal(err)
		}
	}
	lose(2, 2)
	if err := write(2, gocql.All); err == nil {
		t.Error("all copies were written without one node")
	}
	if err := write(3, gocql.LocalQuorum); err != nil {
		t.Errorf("a quorum without one node: %v", err)
	}
	lose(1, 1)
	if err := write(4, gocql.LocalQuorum); err == nil {
		t.Error("a quorum was written with one node of three")
	}
	if err := ring.Restart(ctx); err != nil {
		t.Fatal(err)
	}
	// The driver has lost every host, and reconnects only periodically.
	err = write(5, gocql.All)
	for end := time.Now().Add(reconnectTimeout); err != nil && time.Now().Before(end); err = write(5, gocql.All) {
		<-time.After(100 * time.Millisecond)
	}
	if err != nil {
		t.Errorf("all three are back: %v", err)
	}
}

func open(t *testing.T, addr string) *gocql.Session {
	t.Helper()
	cluster := gocql.NewCluster(addr)
	cluster.ProtoVersion = 4
	cluster.DisableInitialHostLookup = true
	cluster.Timeout = 20 * time.Second
	cluster.ConnectTimeout = 20 * time.Second
	session, err := cluster.CreateSession()
	if err != nil {
		t.Fatal(err)
	}
	return session
}
