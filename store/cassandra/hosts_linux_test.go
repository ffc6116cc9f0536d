//go:build integration

package cassandra

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testproxy"
)

// TestHosts runs the real driver against hosts that fail and move. The cases share one keyspace.
func TestHosts(t *testing.T) {
	ring := newFakeRing(t)
	for name, test := range map[string]func(*testing.T, *fakeRing){
		"one freezes":                testOneHostFreezes,
		"one is frozen at the start": testOneHostFrozenAtStart,
		"one is replaced":            testOneHostReplaced,
		"all move":                   testAllHostsMove,
		"a forwarded port":           testForwardedPort,
		"a slow contact point":       testSlowContactPoint,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, ring)
		})
	}
}

// awaitSilent waits until exactly these hosts are avoided.
func awaitSilent(t *testing.T, s *Store, hosts ...*fakeHost) {
	t.Helper()
	var want []store.AvoidedHost
	for _, h := range hosts {
		want = append(want, store.AvoidedHost{Address: h.address.String(), Cause: causeSilent})
	}
	eventually(t, "health lists exactly the silent hosts", func() bool {
		health := s.Health(t.Context())
		if health.Err != nil {
			t.Fatalf("the store is unhealthy: %v", health.Err)
		}
		return slices.Equal(health.Avoided, want)
	})
}

// awaitRing waits until the store knows these addresses and no others, and can read.
func awaitRing(t *testing.T, s *Store, addresses ...string) {
	t.Helper()
	eventually(t, "the store uses "+strings.Join(addresses, ", "), func() bool {
		known := addressesOf(s.session.hosts.all())
		_, err := s.Head(t.Context(), store.Shard(1))
		return err == nil && known == strings.Join(addresses, ", ")
	})
}

func testOneHostFreezes(t *testing.T, ring *fakeRing) {
	a, b, c := ring.listen(t, 1), ring.listen(t, 2), ring.listen(t, 3)
	cfg := ring.introduce(t, a, b, c)
	cfg.Hosts = cfg.Hosts[:1]
	s := mustOpen(t, cfg)
	if a.statusAsked.Load() {
		t.Error("a host that is cut off could make the driver drop the healthy hosts")
	}
	before := c.statements.Load()
	eventually(t, "the host is probed", func() bool { return c.statements.Load() >= before+2 })
	awaitSilent(t, s)
	c.frozen.Store(true)
	defer c.stop() // Close would wait for a request there
	awaitSilent(t, s, c)
	for shard := range 12 {
		mustApply(t, s, shardCommit(shard, 1, 1)) // on the frozen host, it would hang for all of waitTimeout
	}
}

func testOneHostFrozenAtStart(t *testing.T, ring *fakeRing) {
	a, b, c := ring.listen(t, 1), ring.listen(t, 2), ring.listen(t, 3)
	cfg := ring.introduce(t, a, b, c)
	c.frozen.Store(true)
	cfg.Hosts = append(cfg.Hosts, c.address.String()) // more likely to be tried first
	cfg.Keyspace, cfg.Replication = cfg.Keyspace+"_new", "1"
	ctx, cancel := context.WithTimeout(t.Context(), cfg.Timeout) // too short to wait for the frozen host
	defer cancel()
	if err := CreateSchema(ctx, cfg); err != nil {
		t.Fatal(err)
	}
	awaitSilent(t, mustOpen(t, cfg), c)
}

func testOneHostReplaced(t *testing.T, ring *fakeRing) {
	a, b, old, successor := ring.listen(t, 1), ring.listen(t, 2), ring.listen(t, 3), ring.listen(t, 4)
	cfg := ring.introduce(t, a, b, old)
	cfg.Hosts = cfg.Hosts[2:] // the driver reads the ring again when this host stops
	s := mustOpen(t, cfg)
	mustExec(t, ring.admin, "DELETE FROM others WHERE host IN (?, ?) AND host_id = ?", a.number, b.number, old.id)
	replaced := ring.introduce(t, a, b, successor)
	old.stop()
	awaitRing(t, s, replaced.Hosts...)
	awaitSilent(t, s)
}

func testAllHostsMove(t *testing.T, ring *fakeRing) {
	var before, after []*fakeHost
	for i := range byte(3) {
		before, after = append(before, ring.listen(t, 1+i)), append(after, ring.listen(t, 4+i))
		after[i].id = before[i].id
	}
	cfg := ring.introduce(t, before...)
	cfg.Hosts = append(cfg.Hosts, after[0].address.String()) // like a name's future address: useless until introduced
	s := mustOpen(t, cfg)
	moved := ring.introduce(t, after...)
	for _, h := range before {
		h.stop()
	}
	awaitRing(t, s, moved.Hosts...)
}

func testForwardedPort(t *testing.T, ring *fakeRing) {
	host := ring.listen(t, 2)
	host.advertise = net.IPv4(127, 0, 0, 99)
	cfg := ring.introduce(t, host)
	tunnel := testproxy.New(t, host.address.String())
	cfg.Hosts = []string{tunnel.Addr()}
	s := mustOpen(t, cfg)

	host.id = gocql.MustRandomUUID() // shows when the driver has read the ring again
	ring.introduce(t, host)
	tunnel.Cut()
	eventually(t, "the driver has read the ring again", func() bool {
		hosts := s.session.hosts.all()
		return len(hosts) == 1 && hosts[0].HostID() == host.id.String()
	})
	awaitRing(t, s, tunnel.Addr())

	host.stop()
	eventually(t, "errors name the host", func() bool {
		_, err := s.Head(t.Context(), store.Shard(1))
		return errors.Is(err, gocql.ErrNoConnections) && strings.Contains(err.Error(), tunnel.Addr())
	})
}

func testSlowContactPoint(t *testing.T, ring *fakeRing) {
	cfg := ring.direct
	distant := testproxy.New(t, cfg.Hosts[0])
	cfg.Hosts = []string{distant.Addr()}
	distant.Hold(testproxy.ToClient)
	release := time.AfterFunc(shortTimeout*3/2, func() { distant.Release(testproxy.ToClient) })
	defer release.Stop()
	rawSession(t, cfg)
}
