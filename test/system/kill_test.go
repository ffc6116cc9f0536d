//go:build integration && unix

package system

import (
	"math/rand/v2"
	"testing"

	"github.com/placed-board/placed/board"
)

// kills is how often a node is killed in one storm.
const kills = 4

// singleNodeLoad is the load of most tests with one node.
func singleNodeLoad() workload {
	return workload{users: 32, mirrors: 5, area: board.Rect{Width: 300, Height: 250}, colours: 16, attack: 0.15}
}

// TestKillInAStorm repeatedly kills and restarts a node at random moments (I1 to I5, I9).
func TestKillInAStorm(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--width", "300", "--height", "250", "--cooldown", "100ms")
	s := startStorm(t, n, singleNodeLoad())
	random := rand.New(rand.NewPCG(seed, 1))
	s.awaitEveryone()
	for range kills {
		s.awaitAccepted(1 + random.IntN(300))
		n.kill()
		n.start()
		s.awaitEveryone()
		s.awaitReconnected()
	}
	s.checkNoRefetch()
	s.finish()
}
