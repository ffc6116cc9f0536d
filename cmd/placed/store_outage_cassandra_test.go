//go:build integration

package main

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testproxy"
)

// breakConnections lets no request through a proxy, until restore is called.
func breakConnections(t *testing.T, proxy *testproxy.Proxy) (restore func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var cutting sync.WaitGroup
	proxy.Hold(testproxy.ToServer)
	cutting.Go(func() {
		for worker.Sleep(ctx, 20*time.Millisecond) {
			proxy.Cut()
		}
	})
	return func() {
		cancel()
		cutting.Wait()
		proxy.Release(testproxy.ToServer)
	}
}

// An outage must have one name, and leave no change behind that takes effect later.
func TestOutageOfCassandra(t *testing.T) {
	proxy, keyspace := testproxy.New(t, cassandratest.SharedAddr(t)), newKeyspace(t)
	keyspace[slices.Index(keyspace, "--cassandra-hosts")+1] = proxy.Addr()
	s := serveFirstNode(t, keyspace, "--width=20", "--height=20", "--backup-to=none")
	s.paint("Ann", 1, 5)
	s.wantOutageNamed(false)
	logBefore := s.stderr.String()

	restore := breakConnections(t, proxy)
	s.awaitStoreDown(true)
	s.wantOutageNamed(true)
	changes := []string{"settings set --announcement down", "ban Ann", "clear 0,0,5,5", "people rename Ann Eve"}
	for _, change := range changes {
		failsWith(t, s.ctl(strings.Fields(change)...), "Nothing has changed: the store is down")
	}
	var status board.Status
	if s.ctlJSON(&status, "status"); !status.StoreDown || len(status.Warnings) > 0 {
		t.Errorf("the store is down: %v; got the warnings %q, want none", status.StoreDown, status.Warnings)
	}

	restore()
	eventually(t, "the store's return", func() bool { return strings.Contains(s.stderr.String(), "store works again") })
	s.wantOutageNamed(false)
	if got := s.settings("set", "--cooldown=1s"); got.Version != status.SettingsVersion+1 || got.Announcement != "" {
		t.Errorf("got %+v, want only this change since the outage", got)
	}
	wantLacks(t, s.mustCtl("ban", "list").stdout, "Ann")
	log := strings.TrimPrefix(s.stderr.String(), logBefore)
	if strings.Count(log, "store health changed") != 2 || strings.Count(log, "a write to Cassandra failed") != 1 {
		t.Errorf("want a line for the first failure, the beginning and the end, got:\n%s", log)
	}
	wantLacks(t, log, "worker=")
}
