//go:build integration && unix

package system

import (
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
)

// awaitCurrentEpoch waits until each user has placed tiles on the board that the node serves now, and returns its epoch.
func (s *storm) awaitCurrentEpoch() uint64 {
	s.t.Helper()
	body := s.node.board()
	for _, session := range s.sessions() {
		eventually(s.t, waitTimeout, "every session to follow the board", func() bool { return session.Hello().Epoch == body.Epoch })
	}
	for range 3 {
		s.awaitEveryone()
	}
	return body.Epoch
}

// checkStore checks that the store in dir has the accepted placements of its epoch, and none of other epochs. For a restored store, from
// and to say when the backup ran: it must also have what was accepted before, and may have what was sent meanwhile.
func (s *storm) checkStore(dir string, epoch uint64, from, to time.Duration) {
	s.t.Helper()
	turns, checked := map[attempt]uint64{}, 0
	for _, p := range readStore(s.t, dir).placements {
		turns[attempt{p.User, p.Nonce}] = p.Turn
	}
	for key, acceptedIn := range s.workload.epochs.Range {
		p, turn := s.recorder.placement(key.(attempt)), turns[key.(attempt)]
		if acceptedIn == epoch || p.AcceptedAt < from {
			if checked++; turn != p.Turn {
				s.t.Errorf("%s lacks %+v", filepath.Base(dir), p)
			}
		} else if turn != 0 && p.Sent > to {
			s.t.Errorf("%s has %+v of another board", filepath.Base(dir), p)
		}
	}
	if checked == 0 {
		s.t.Errorf("no placement was accepted for %s", filepath.Base(dir))
	}
}

// TestBoardIsReplacedUnderLoad takes a backup under load, kills the node, restores the backup and later resets the board. Sessions must
// follow each new epoch by themselves. The restored board must have the placements accepted before the backup, and none from after it.
func TestBoardIsReplacedUnderLoad(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--width", "300", "--height", "200", "--cooldown", "50ms")
	s := startStorm(t, n, workload{users: 16, mirrors: 4, area: board.Rect{Width: 300, Height: 200}, colours: 16, epochs: &sync.Map{}})
	first := s.awaitCurrentEpoch()

	archive := filepath.Join(t.TempDir(), "board.tar")
	began := time.Since(s.recorder.began)
	n.run("backup", archive, "--admin", n.adminURL, "--data-dir", n.dir)
	backedUp := time.Since(s.recorder.began)
	s.awaitAccepted(100)
	n.kill()
	n.run("restore", archive, "--data-dir", n.dir, "--yes", "--why", "system test")
	n.start()
	second := s.awaitCurrentEpoch()
	n.verify()

	n.ctl(nil, "board", "reset", "--yes", "--why", "system test", "--backup", filepath.Join(t.TempDir(), "second.tar"))
	third := s.awaitCurrentEpoch()
	s.stop()
	s.settle()
	if first == second || second == third || first == third {
		t.Errorf("got epochs %x, %x and %x, want three different ones", first, second, third)
	}
	s.awaitConverged(n.verify().Placements)
	if history := n.settingsHistory(); len(history) != 1 || history[0].Why != "reset: system test" || history[0].CooldownMs != 50 || history[0].Width != 300 {
		t.Errorf("the settings after the reset are %+v", history)
	}
	n.stop()

	replaced, err := filepath.Glob(filepath.Join(n.dir, "board.replaced-*"))
	if err != nil || len(replaced) != 2 {
		t.Fatalf("want two replaced boards, got %v, %v", replaced, err)
	}
	slices.Sort(replaced)
	s.checkStore(replaced[0], first, 0, 0)
	s.checkStore(replaced[1], second, began, backedUp)
	s.checkStore(filepath.Join(n.dir, "board"), third, 0, 0)
	records := readStore(t, replaced[1]).settings
	if last := records[len(records)-1]; last.Why != "restored: system test" {
		t.Errorf("the history of the restored board ends with %+v", last)
	}
}
