//go:build integration && unix

package system

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/placed-board/placed/test/kit/cassandratest"
)

// The namespaces of a site with a ring. The nodes and their spare come first.
const (
	firstCassandra  = spareMachine + 1
	faultyCassandra = firstCassandra + cassandratest.RingNodes - 1
	spareCassandra  = faultyCassandra + 1
)

// tableStores starts Cassandra for the cells of the fault table. They share it, because a start takes long.
type tableStores struct {
	t *testing.T // of the whole campaign

	startSingle sync.Once
	single      string     // host:port
	schemaMu    sync.Mutex // held while a cell creates its keyspace

	ring *tableRing // cells with a ring run one at a time
}

// singleNode returns the address of a Cassandra node to which all networks can have a route.
func (st *tableStores) singleNode(t *testing.T) string {
	st.startSingle.Do(func() {
		options := cassandratest.Options{
			Dir: st.t.TempDir(), ListenAddress: newNetwork(st.t, 0).testAddress(), Disposable: true,
		}
		server, err := cassandratest.Start(t.Context(), options)
		if err != nil {
			t.Fatal(err)
		}
		st.t.Cleanup(func() { _ = server.Kill() })
		st.single = server.Addr()
	})
	if st.single == "" {
		t.Fatal("Cassandra has not started")
	}
	return st.single
}

// tableRing is three Cassandra nodes, each in its own namespace. The last one gets the faults.
type tableRing struct {
	*cassandratest.Ring
	network *network
	disk    string   // of the last node
	env     []string // of the next node that starts
	spoiled bool     // a cell has left traces, so the next cell needs a new ring
}

// healthyRing returns a ring whose nodes all see each other.
func (st *tableStores) healthyRing(t *testing.T) *tableRing {
	if st.ring != nil && !st.ring.spoiled {
		return st.ring
	}
	if st.ring != nil {
		_ = st.ring.Kill()
	}
	dir := st.t.TempDir()
	r := &tableRing{network: newNetwork(st.t, spareCassandra+1), disk: filepath.Join(dir, "node3")}
	mountSmallDisk(st.t, r.disk)
	hosts := r.network.addresses(firstCassandra, spareCassandra+1)
	prefix := func(host string) []string {
		return slices.Concat(r.network.execPrefix(firstCassandra+slices.Index(hosts, host)), []string{"env"}, r.env)
	}
	ctx, cancel := context.WithTimeout(t.Context(), ringTimeout)
	defer cancel()
	options := cassandratest.Options{Dir: dir, CQLPort: 9042, StoragePort: 7000, Prefix: prefix}
	ring, err := cassandratest.StartRingAt(ctx, options, hosts[:cassandratest.RingNodes])
	if err != nil {
		t.Fatal(err)
	}
	st.t.Cleanup(func() { _ = ring.Kill() })
	r.Ring, st.ring = ring, r
	return r
}

func (r *tableRing) faulty() *cassandratest.Node { return r.Nodes[cassandratest.RingNodes-1] }

// addresses returns the addresses of the namespaces from first up to, but without, end.
func (w *network) addresses(first, end int) (addresses []string) {
	for i := first; i < end; i++ {
		addresses = append(addresses, w.address(i))
	}
	return addresses
}

// mountSmallDisk mounts a disk that a test can fill, until the test ends.
func mountSmallDisk(t *testing.T, dir string) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	command(t, "", "mount", "-t", "tmpfs", "-o", "size=512m,mode=700", "tmpfs", dir)
	t.Cleanup(func() { command(t, "", "umount", "--lazy", dir) })
}
