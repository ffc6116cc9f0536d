//go:build integration

package browser

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testproxy"
)

// TestOutageOfCassandra runs outage.test.mjs with a store that hangs, which takes the longest to notice.
func TestOutageOfCassandra(t *testing.T) {
	t.Parallel()
	relay := testproxy.New(t, cassandratest.SharedAddr(t))
	s := startServer(t, cooldown, "--width=100", "--height=100", "--store=cassandra", "--create-schema",
		"--cassandra-hosts", relay.Addr(), "--cassandra-keyspace", cassandratest.NewKeyspace())

	mux := http.NewServeMux()
	on := func(command string, do func()) {
		mux.HandleFunc("POST /"+command, func(http.ResponseWriter, *http.Request) { do() })
	}
	on("slow", func() { relay.Delay(testproxy.ToClient, time.Second) })
	on("kill", func() { relay.Hold(testproxy.ToServer) })
	on("start", func() {
		relay.Delay(testproxy.ToClient, 0)
		relay.Release(testproxy.ToServer)
	})
	control := httptest.NewServer(mux)
	t.Cleanup(control.Close)
	runScript(t, s, "outage.test.mjs", t.ArtifactDir(), "PLACED_STORE_CONTROL_URL="+control.URL, "PLACED_STORE_SLOWS=1")
}

// TestOutageOfAnOwner runs outage.test.mjs on an edge.
func TestOutageOfAnOwner(t *testing.T) {
	t.Parallel()
	if *onCluster {
		t.Skip("a cluster on Cassandra has no edges")
	}
	gossip, remote := testport.Browser.Free(t), testport.Browser.Free(t)
	owner := startServer(t, cooldown, "--width=100", "--height=100",
		"--gossip-listen", gossip, "--remote-listen", remote)
	edge := startServer(t, cooldown, "--edge-of", remote, "--data-dir", owner.data)
	edge.data = owner.data // has the admin token
	runScript(t, edge, "outage.test.mjs", t.ArtifactDir(), "PLACED_STORE_CONTROL_URL="+owner.control(t))
}
