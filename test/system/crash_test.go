//go:build integration && unix

package system

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/actors/crashpoint"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// crashTimeout is the timeout for reaching a crash point. It includes the time that the node takes to start.
const crashTimeout = readyTimeout

// placementPoints are the crash points that a placement passes, in their order.
var placementPoints = []string{
	crashpoint.BeforeShardCommit, crashpoint.AfterShardCommit, crashpoint.BeforeBlockCommit, crashpoint.AfterBlockCommit,
	crashpoint.BeforeRemoval,
}

// newCrashingNode returns a node that dies where crashAt says, started and stopped once so that its board exists and the
// first commits of its shards are done.
func newCrashingNode(t *testing.T, flags ...string) *node {
	t.Helper()
	binary, err := faultyBinary()
	if err != nil {
		t.Fatal(err)
	}
	n := newNode(t, flags...)
	n.binary = binary
	n.start()
	eventually(t, readyTimeout, "the settings to be active on every shard", func() bool { return n.status().InForce })
	n.stop()
	return n
}

func (n *node) crashAt(point string) { n.env = []string{"PLACED_CRASH_AT=" + point} }

func (n *node) noCrash() { n.env = nil }

// awaitCrash waits until SIGKILL has ended the process.
func (n *node) awaitCrash(point string) {
	n.t.Helper()
	n.awaitExit(crashTimeout)
	status, ok := n.process.State().Sys().(syscall.WaitStatus)
	if !ok || !status.Signaled() || status.Signal() != syscall.SIGKILL {
		n.t.Fatalf("no crash at %s: %s", point, n.process.Report())
	}
}

// TestCrashPointsAreAllTested fails when a crash point is added that no test here covers.
func TestCrashPointsAreAllTested(t *testing.T) {
	tested := strings.Join(append(placementPoints, crashpoint.BeforeSettingsCommit, crashpoint.AfterSettingsCommit), " ")
	if all := strings.Join(crashpoint.All, " "); all != tested {
		t.Errorf("crash points are %s, tested are %s", all, tested)
	}
}

// TestCrashAtEveryPointOfOnePlacement crashes the node at each step of a placement that is sent only once. A recorded placement must
// reach the board without a retry; an unrecorded one must leave no trace. Either way, a retry after the restart must not place it twice
// (I2, I3).
func TestCrashAtEveryPointOfOnePlacement(t *testing.T) {
	t.Parallel()
	for _, point := range placementPoints {
		t.Run(point, func(t *testing.T) {
			// Each point needs a new board. Otherwise the removal of an earlier placement from the outbox could pass the point first.
			n := newCrashingNode(t, "--width", "200", "--height", "200", "--cooldown", "0s")
			rec := newRecorder()
			n.crashAt(point)
			n.start()
			sender := newSingleSender(t, n, rec, "sender", board.Point{X: 7, Y: 60})
			sender.send()
			n.awaitCrash(point)
			if point == crashpoint.BeforeRemoval {
				eventually(t, waitTimeout, "the answer that the node sent before it died", func() bool { return sender.accepted.Load() != nil })
			} else if o := sender.accepted.Load(); o != nil {
				t.Errorf("got the answer %+v from a node that died first", o)
			}
			n.noCrash()
			n.start()
			sender.awaitOutcome(point, point != crashpoint.BeforeShardCommit)
			sender.retryUntilAccepted(point)
			body := (&storm{t: t, node: n, recorder: rec}).awaitConverged(n.verify().Placements)
			_ = sender.session.Close()
			n.stop()
			j := readJournals(t, n.dir)
			j.check(t, rec, body)
			if len(j.placements) != 1 {
				t.Errorf("%d placements, want 1", len(j.placements))
			}
		})
	}
}

// singleSender is a user whose only placement is sent once, without automatic retries.
type singleSender struct {
	t        *testing.T
	node     *node
	rec      *recorder
	session  *client.Session
	name     board.UserID
	nonce    uint64
	at       board.Point
	accepted atomic.Pointer[board.PlaceOutcome] // the first acceptance
}

const singleColour = 5

func newSingleSender(t *testing.T, n *node, rec *recorder, name string, at board.Point) *singleSender {
	t.Helper()
	s := &singleSender{t: t, node: n, rec: rec, name: board.UserID(name), nonce: rand.Uint64(), at: at}
	s.session = n.connect(client.Options{Name: name, Hooks: client.Hooks{OnPlaced: func(o board.PlaceOutcome) {
		if o.Verdict == board.VerdictAccepted {
			s.accepted.CompareAndSwap(nil, &o)
		}
		rec.recordAnswer(s.name, o)
	}}})
	return s
}

func (s *singleSender) send() {
	s.t.Helper()
	s.rec.recordSent(s.name, 1, s.nonce, s.at, singleColour)
	if err := s.session.PlaceAs(1, s.nonce, s.at, singleColour); err != nil {
		s.t.Fatal(err)
	}
}

// awaitOutcome waits until the placement is on the board without a retry, or, if it was not recorded, checks that the user
// still has the first turn.
func (s *singleSender) awaitOutcome(point string, recorded bool) {
	s.t.Helper()
	eventually(s.t, waitTimeout, "every recorded placement to reach the board", func() bool { return s.node.status().OpenCharges == 0 })
	tile, err := s.node.api().Tile(s.t.Context(), s.at.X, s.at.Y)
	if err != nil {
		s.t.Fatal(err)
	}
	me, err := s.session.HTTP().Me(s.t.Context())
	if err != nil {
		s.t.Fatal(err)
	}
	if tile.Placed != recorded || (me.Turn == 2) != recorded {
		s.t.Errorf("died at %s: turn %d is next, the tile is %+v", point, me.Turn, tile)
	}
}

// retryUntilAccepted resends the placement and checks that the acceptance matches the board.
func (s *singleSender) retryUntilAccepted(point string) {
	s.t.Helper()
	was := s.rec.answerCount("accepted")
	var again time.Time
	eventually(s.t, waitTimeout, "the retry to be accepted", func() bool {
		if now := time.Now(); now.After(again) {
			again = now.Add(retryAfter)
			s.rec.recordSent(s.name, 1, s.nonce, s.at, singleColour)
			_ = s.session.PlaceAs(1, s.nonce, s.at, singleColour) // until there is a connection
		}
		return s.rec.answerCount("accepted") > was
	})
	o := s.accepted.Load()
	tile, err := s.node.api().Tile(s.t.Context(), s.at.X, s.at.Y)
	if err != nil || tile.User != s.name || tile.Sequence != o.Sequence || o.Turn != 1 || o.NextTurn != 2 {
		s.t.Errorf("died at %s: the answer was %+v, the board has %+v (%v)", point, o, tile, err)
	}
}

// TestCrashAtEveryPointInAStorm crashes the node under load, after passing each point a random number of times.
func TestCrashAtEveryPointInAStorm(t *testing.T) {
	t.Parallel()
	n := newCrashingNode(t, "--width", "300", "--height", "250", "--cooldown", "100ms")
	n.start()
	s := startStorm(t, n, singleNodeLoad())
	s.awaitEveryone()
	n.kill()
	random := rand.New(rand.NewPCG(seed, 2))
	for _, point := range placementPoints {
		hits := 1 + random.IntN(150)
		n.crashAt(fmt.Sprintf("%s:%d", point, hits))
		n.launch()
		n.awaitCrash(point)
	}
	n.noCrash()
	n.start()
	s.awaitEveryone()
	s.finish()
}

// TestCrashAroundASettingsCommit checks that an unacknowledged change is applied fully or not at all, and that a client can tell which
// after the restart.
func TestCrashAroundASettingsCommit(t *testing.T) {
	t.Parallel()
	n := newCrashingNode(t, "--width", "200", "--height", "200", "--cooldown", "1s")
	for _, point := range []string{crashpoint.BeforeSettingsCommit, crashpoint.AfterSettingsCommit} {
		n.crashAt(point)
		n.start()
		before := n.settings()
		_, stderr, code := n.tryCtl("settings", "set", "--announcement", point)
		if code != 1 || !oneLine(stderr) {
			t.Errorf("ctl of a node that dies at %s: code %d, %q", point, code, stderr)
		}
		n.awaitCrash(point)
		n.noCrash()
		n.start()
		want := before.Version
		if point == crashpoint.AfterSettingsCommit {
			want++
		}
		if got := n.settings(); got.Version != want || (got.Announcement == point) != (want > before.Version) {
			t.Errorf("died at %s: version %d with announcement %q, want version %d", point, got.Version, got.Announcement, want)
		}
		n.verify()
		n.stop()
	}
}
