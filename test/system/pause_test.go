//go:build integration && unix

package system

import (
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/bench/load"
)

// pauseFor is longer than any retry interval, and shorter than the time after which sessions give up on a node.
const pauseFor = 5 * time.Second

// TestPauseInAStorm suspends a node with SIGSTOP, like a paused virtual machine. After SIGCONT, every placement must be answered and no
// session may have reconnected (I1, I3, I9).
func TestPauseInAStorm(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--width", "300", "--height", "250", "--cooldown", "100ms")
	s := startStorm(t, n, singleNodeLoad())
	s.awaitEveryone()
	s.awaitAccepted(200)
	n.signal(syscall.SIGSTOP)
	was := s.recorder.acceptances()
	load.Sleep(t.Context(), pauseFor) // the fault itself takes this long
	if now := s.recorder.acceptances(); now > was+len(s.users) {
		t.Errorf("%d acceptances came from a paused node", now-was)
	}
	n.signal(syscall.SIGCONT)
	s.awaitEveryone()
	s.awaitAccepted(200)
	resent := uint64(0)
	for _, session := range s.sessions() {
		resent += session.Stats().PlacesResent
	}
	s.checkStayedConnected()
	if resent == 0 {
		t.Error("nobody sent a placement again")
	}
	s.finish()
}
