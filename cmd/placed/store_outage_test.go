package main

import (
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
	"github.com/placed-board/placed/test/kit/testport"
)

// wantOutageNamed checks whether the commands that report on a node begin by saying that the store is down.
func (s *testNode) wantOutageNamed(want bool) {
	s.t.Helper()
	for _, command := range []string{"status", "cluster status", "region list", "region top", "settings get", "jobs"} {
		got := s.ctl(strings.Fields(command)...).stderr
		if strings.HasPrefix(got, "WARNING: the store is down") != want || strings.Count(got, "WARNING") > 1 {
			s.t.Errorf("%s says %q; want the outage named: %v", command, got, want)
		}
	}
}

func (s *testNode) awaitStoreDown(want bool) {
	s.t.Helper()
	eventually(s.t, "the state of the store", func() bool {
		var cluster board.ClusterReport
		s.ctlJSON(&cluster, "cluster", "status")
		return cluster.StoreDown == want
	})
}

// An edge's store is its owner. The operators' page must keep working without it.
func TestEdgeNamesTheOutage(t *testing.T) {
	t.Setenv(serve.JoinSecretVariable, otherSecret)
	remote := testport.Command.Free(t)
	owner := startServe(t, "--width=20", "--height=20", "--gossip-listen=127.0.0.1:0", "--remote-listen", remote)
	edge := startServe(t, "--edge-of", remote)
	edge.wantOutageNamed(false)
	owner.stop()
	edge.awaitStoreDown(true)
	edge.wantOutageNamed(true)
	failsWith(t, edge.ctl("ban", "--unseen", "Eve"), "cannot reach its owner")

	token := strings.TrimSpace(readText(t, edge.dir+"/"+datadir.AdminTokenFile))
	state := visitor{t: t, url: edge.admin, token: token}.send("GET", "/admin/v1/regions/map/state", "").want(200)
	wantContains(t, string(state.body), `"store_down":true`)
}
