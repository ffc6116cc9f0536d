//go:build integration && unix

package system

import (
	"fmt"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
)

// TestModerationInAStorm bans and unbans a user, protects and clears an area, and kills the node during a clear job,
// all under load.
func TestModerationInAStorm(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--width", "300", "--height", "250", "--cooldown", "50ms")
	s := startStorm(t, n, singleNodeLoad())
	s.awaitEveryone()
	s.awaitAccepted(300)
	from, to := s.ban(s.users[3])
	cleared := s.protectAndClear(board.Rect{Width: 20, Height: 20})
	cleared += s.killWhileClearing(board.Rect{X: 20, Y: 0, Width: 280, Height: 250})
	s.awaitEveryone()
	s.finish()
	byKind := map[board.Kind]int{}
	for _, p := range readJournals(t, n.dir).placements {
		byKind[p.Kind]++
		if p.User == s.users[3].name && p.AtMs > from && p.AtMs < to {
			t.Errorf("a placement of a banned user, %d ms after the ban: %+v", p.AtMs-from, p)
		}
	}
	if byKind[board.KindClear] != cleared || cleared == 0 {
		t.Errorf("the jobs have placed %d tiles, the journals have %v", cleared, byKind)
	}
}

// ban bans a user, checks the effect, and lifts the ban. It returns an interval in which the user was certainly banned.
func (s *storm) ban(u *painter) (fromMs, toMs int64) {
	s.t.Helper()
	s.node.ctl(nil, "ban", string(u.name), "--why", "system test")
	fromMs = time.Now().UnixMilli()
	was := s.recorder.answerCount("banned")
	eventually(s.t, waitTimeout, "the banned user to be refused", func() bool { return s.recorder.answerCount("banned") >= was+2 })
	s.awaitAccepted(100)
	if me, err := u.first.HTTP().Me(s.t.Context()); err != nil || me.BannedUntilMs != board.BannedForever {
		s.t.Errorf("got %+v, %v, want a permanent ban", me, err)
	}
	toMs = time.Now().UnixMilli()
	s.node.ctl(nil, "unban", string(u.name), "--why", "system test")
	placed := u.placed.Load()
	eventually(s.t, waitTimeout, "the user to place again", func() bool { return u.placed.Load() > placed })
	return fromMs, toMs
}

// protectAndClear protects the contested corner, clears it, checks that it stays clear, and unprotects it. It
// returns how many tiles were cleared.
func (s *storm) protectAndClear(area board.Rect) int {
	s.t.Helper()
	// checkCleared reads the diagonal, and a clear job skips tiles of colour 0. Somebody may still erase one tile, so wait for two.
	eventually(s.t, waitTimeout, "two painted tiles on the diagonal", func() bool {
		painted := 0
		for at, key := range s.recorder.newest() {
			if area.Contains(at) && at.X-area.X == at.Y-area.Y && s.recorder.placement(key).Colour != 0 {
				painted++
			}
		}
		return painted >= 2
	})
	s.node.set("--protect", rectText(area))
	was := s.recorder.answerCount("protected")
	var job board.Job
	s.node.ctl(&job, "clear", rectText(area), "--wait", "--why", "system test")
	if !job.Done || job.Placed == 0 || job.Placed != job.Charged || job.Rect != area {
		s.t.Errorf("clearing %v: %+v", area, job)
	}
	s.awaitAccepted(100)
	eventually(s.t, waitTimeout, "somebody to be refused", func() bool { return s.recorder.answerCount("protected") > was })
	s.checkCleared(area)
	s.node.set("--no-protect")
	s.awaitEveryone()
	return job.Placed
}

// checkCleared checks that the board and the tile details show an area as cleared.
func (s *storm) checkCleared(area board.Rect) {
	s.t.Helper()
	if why := poll(waitTimeout, func() string { return s.findPainted(area) }); why != "" {
		s.t.Errorf("after the clear job, %s", why)
	}
	kinds := map[string]int{}
	for i := range 20 {
		tile, err := s.node.api().Tile(s.t.Context(), area.X+i, area.Y+i)
		if err != nil {
			s.t.Fatal(err)
		}
		kinds[tile.Kind]++
	}
	if kinds["clear"] == 0 {
		s.t.Errorf("no tile says that it was cleared: %v", kinds)
	}
}

// findPainted describes a tile in area whose colour is not 0. It returns "" if there is none.
func (s *storm) findPainted(area board.Rect) string {
	body, err := s.node.api().Board(s.t.Context())
	if err != nil {
		return err.Error()
	}
	for id, c := range chunksOf(s.t, body) {
		for i, colour := range c.Tiles {
			if at := id.Point(i); colour != 0 && area.Contains(at) {
				return fmt.Sprintf("tile %v shows colour %d", at, colour)
			}
		}
	}
	return ""
}

// killWhileClearing kills the node during a clear job, which the next process must finish. It returns how many tiles were
// cleared.
func (s *storm) killWhileClearing(area board.Rect) int {
	s.t.Helper()
	job, err := s.node.admin().Clear(s.t.Context(), area, "system test")
	if err != nil {
		s.t.Fatal(err)
	}
	s.node.kill()
	s.node.start()
	eventually(s.t, waitTimeout, "the clear job to finish", func() bool {
		jobs, err := s.node.admin().Jobs(s.t.Context())
		if err != nil {
			s.t.Fatal(err)
		}
		for _, j := range jobs {
			if j.ID == job.ID {
				job = j
				return j.Done
			}
		}
		s.t.Fatalf("job %s is not listed after the restart: %v", job.ID, jobs)
		return false
	})
	if job.Placed == 0 || job.Placed != job.Charged {
		s.t.Errorf("clearing %v: %+v", area, job)
	}
	return job.Placed
}

func rectText(r board.Rect) string { return fmt.Sprintf("%d,%d,%d,%d", r.X, r.Y, r.Width, r.Height) }
