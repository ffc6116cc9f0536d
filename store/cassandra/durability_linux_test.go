//go:build integration

package cassandra

import (
	"errors"
	"strconv"
	"strings"
	"testing"
)

func wantRisk(t *testing.T, err error, texts ...string) {
	t.Helper()
	if !errors.Is(err, ErrNotDurable) {
		t.Fatalf("got %v, want ErrNotDurable", err)
	}
	wantErrorLine(t, err, texts...)
}

// Silence must mean that Cassandra syncs. The grant that the error names lets the check see the setting.
func TestDurabilityOfAStockCassandra(t *testing.T) {
	admin, user := strictSchema(t)
	wantRisk(t, mustOpen(t, user).CheckDurability(t.Context()), "GRANT SELECT ON system_views.settings TO placed")
	allowed := newRole(t, admin, "SELECT ON KEYSPACE "+admin.Keyspace, "SELECT ON system_views.settings")
	wantRisk(t, mustOpen(t, allowed).CheckDurability(t.Context()), "is periodic", `"commitlog_sync: batch"`)
}

// A keyspace can skip the commit log, however safely Cassandra syncs that log.
func TestDurabilityOfAKeyspace(t *testing.T) {
	cfg := freshSchema(t)
	s := mustOpen(t, cfg)
	if err := s.CheckDurability(t.Context()); err != nil {
		t.Fatalf("a safe Cassandra: %v", err)
	}
	mustExec(t, rawSession(t, cfg), "ALTER KEYSPACE "+cfg.Keyspace+" WITH durable_writes = false")
	wantRisk(t, s.CheckDurability(t.Context()), "ALTER KEYSPACE "+cfg.Keyspace+" WITH durable_writes = true")
}

// Each host has its own setting. A dead host must neither hide a risk nor keep a node from starting.
func TestDurabilityAsksEveryHost(t *testing.T) {
	ring := newFakeRing(t)
	mustExec(t, ring.admin, "CREATE TABLE lossy_settings (name text PRIMARY KEY, value text)")
	mustExec(t, ring.admin, "INSERT INTO lossy_settings (name, value) VALUES ('commitlog_sync', 'periodic')")
	safe, dead, lossy := ring.listen(t, 1), ring.listen(t, 2), ring.listen(t, 3)
	lossy.isLossy.Store(true)
	s := mustOpen(t, ring.introduce(t, safe, dead, lossy))
	dead.stop()

	check := s.DurabilityCheck()
	wantRisk(t, check.Round(t.Context()), "On "+lossy.address.String()+", commitlog_sync is periodic")
	lossy.stop()
	eventually(t, "only the safe host answers", func() bool { return check.Round(t.Context()) == nil })
	safe.stop()
	eventually(t, "no host answers", func() bool { return IsTemporary(s.CheckDurability(t.Context())) })
	if err := check.Round(t.Context()); err != nil {
		t.Errorf("an outage: got %v, want no warning about settings", err)
	}
}

// The warning must appear once the ring has room for more replicas, and only then.
func TestReplicaCheck(t *testing.T) {
	if err := mustOpen(t, freshSchema(t)).checkReplicas(t.Context()); err != nil {
		t.Errorf("a ring of one node: %v", err)
	}
	ring := newFakeRing(t)
	cfg := ring.introduce(t, ring.listen(t, 1), ring.listen(t, 2), ring.listen(t, 3))
	st := mustOpen(t, cfg)
	check := st.ReplicaCheck()
	setReplicas := func(n string) {
		replication := "{'class': 'SimpleStrategy', 'replication_factor': " + n + "}"
		mustExec(t, ring.admin, "ALTER KEYSPACE "+cfg.Keyspace+" WITH replication = "+replication)
	}
	defer setReplicas("1") // other tests read every keyspace, which needs a quorum
	for _, n := range []string{"1", "2", "3"} {
		setReplicas(n)
		err := check.Round(t.Context())
		warns := err != nil && strings.Contains(err.Error(), "Raise the replication factor")
		if warns != (n != "3") || err != nil && !warns {
			t.Errorf("%s replicas on three nodes: got %v", n, err)
		}
		if got := strconv.Itoa(st.Replicas()); got != n {
			t.Errorf("the store reports %s replicas, want %s", got, n)
		}
	}
}
