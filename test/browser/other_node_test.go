//go:build integration

package browser

import "testing"

// TestReturnToAnotherNode fails if each viewer of a dead node needs repairs of their own, which makes the return slow.
func TestReturnToAnotherNode(t *testing.T) {
	t.Parallel()
	owner, edge := startOwnerAndEdge(t)
	runScript(t, owner, "other-node.test.mjs", t.ArtifactDir(), "PLACED_EDGE_URL="+edge.url)
}
