package e2e

import (
	"path/filepath"
	"testing"
)

// TestDeskEvening fails if a moderator with nothing but a link cannot clean up after trolls.
func TestDeskEvening(t *testing.T) {
	t.Parallel()
	for _, device := range []string{"desktop", "phone"} {
		t.Run(device, func(t *testing.T) {
			t.Parallel()
			runScript(t, startServer(t, 0), "desk.test.mjs", t.ArtifactDir(), "PLACED_DEVICE="+device)
		})
	}
}

// TestDeskHost fails if a host's tool does something other than it says, or hides a failure. One moderator works on a second
// node, an edge, which keeps serving the desk after the script has killed the node with the store.
func TestDeskHost(t *testing.T) {
	t.Parallel()
	remote := freeAddresses(t, 1)[0]
	owner := startServerOn(t, 0, nil, "--gossip-listen", "127.0.0.1:0", "--remote-listen", remote)
	edge := startServerOn(t, 0, nil, "--edge-of", remote, "--data-dir", owner.data)
	runScript(t, owner, "desk-host.test.mjs", t.ArtifactDir(), "PLACED_EDGE_URL="+edge.url, "PLACED_HOST_LINK_FILE="+filepath.Join(owner.data, "host-link"))
}
