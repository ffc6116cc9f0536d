//go:build integration

package cassandra

import (
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/apptest"
)

// While Cassandra refuses writes, nobody can place. /readyz returns the node's Readiness, which must name the cause.
func TestNodeIsNotReadyWhileWritesAreRefused(t *testing.T) {
	adminConfig, cfg := strictSchema(t)
	admin := rawSession(t, adminConfig)
	system := apptest.StartActors(t, mustOpen(t, cfg), prometheus.NewRegistry(), func(s *board.Settings) { s.Width, s.Height = 50, 50 })
	ready := func() bool { return system.Reader.Readiness().Ready }
	mustExec(t, admin, "REVOKE MODIFY ON KEYSPACE "+cfg.Keyspace+" FROM placed")
	eventually(t, "the node is not ready, and says why", func() bool {
		r := system.Reader.Readiness()
		return !r.Ready && strings.Contains(strings.Join(r.Reasons, "\n"), "no MODIFY permission")
	})
	mustExec(t, admin, "GRANT MODIFY ON KEYSPACE "+cfg.Keyspace+" TO placed")
	eventually(t, "the node is ready again", ready)
}
