//go:build integration

package browser

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testwait"
)

// TestPageOfAnOutdatedNode fails if people see JSON or lose their picture while two of three nodes are down, or if
// they must reload afterwards. The test kills one node, and the script kills the node with the store.
func TestPageOfAnOutdatedNode(t *testing.T) {
	t.Parallel()
	remote := testport.Browser.Free(t)
	owner := startServer(t, 0, "--gossip-listen", "127.0.0.1:0", "--remote-listen", remote)
	survivor := startServer(t, 0, "--edge-of", remote, "--data-dir", owner.data)
	third := startServer(t, 0, "--edge-of", remote, "--data-dir", owner.data)
	admin := &client.Admin{URL: survivor.admin, Token: owner.adminToken(t)}
	testwait.Within(readyTimeout)(t, "the survivor to list all nodes", func() bool {
		report, err := admin.Cluster(t.Context())
		return err == nil && len(report.Members) == 3
	})
	// A node misses only members that have sent a status since they were listed. The session marks such a status.
	session, err := client.Dial(t.Context(), third.url, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	testwait.Within(readyTimeout)(t, "the survivor to hear of the session", func() bool {
		report, err := admin.Cluster(t.Context())
		return err == nil && slices.ContainsFunc(report.Members, func(m board.NodeReport) bool { return m.Sessions > 0 })
	})
	if err := third.kill(); err != nil {
		t.Fatal(err)
	}
	runScript(t, owner, "outdated.test.mjs", t.ArtifactDir(), "PLACED_EDGE_URL="+survivor.url)
}
