//go:build integration && campaign && unix

package system

import "testing"

// TestStreamThroughTenKills runs checkStreamThroughKills on both stores.
func TestStreamThroughTenKills(t *testing.T) {
	t.Run("embedded", func(t *testing.T) { checkStreamThroughKills(t, startOwnerWithEdges(t, 2), 10) })
	t.Run("cassandra", func(t *testing.T) { checkStreamThroughKills(t, startCluster(t, setup{flags: defaultFlags}), 10) })
}
