//go:build unix

package system_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// dieWithin is the timeout for reaching a crash point.
const dieWithin = 30 * time.Second

// placementPoints are the crash points that a placement passes, in their order.
var placementPoints = []string{
	actors.CrashBeforeShardCommit, actors.CrashAfterShardCommit, actors.CrashBeforeBlockCommit, actors.CrashAfterBlockCommit,
	actors.CrashBeforeRemoval,
}

// newCrashingNode returns a node that dies where crashAt says, started and stopped once so that its board exists and the
// first commits of its shards are done.
func newCrashingNode(t *testing.T, flags ...string) *node {
	t.Helper()
	binary, err := crashing()
	if err != nil {
		t.Fatal(err)
	}
	n := newNode(t, flags...)
	n.binary = binary
	n.start()
	eventually(t, readyWithin, "the settings to be active on every shard", func() bool { return n.status().InForce })
	n.stop()
	return n
}

func (n *node) crashAt(point string) { n.env = []string{"PLACED_CRASH_AT=" + point} }

func (n *node) noCrash() { n.env = nil }

// awaitCrash waits until SIGKILL has ended the process.
func (n *node) awaitCrash(point string) {
	n.t.Helper()
	n.awaitEnd(dieWithin)
	status, ok := n.cmd.ProcessState.Sys().(syscall.WaitStatus)
	if !ok || !status.Signaled() || status.Signal() != syscall.SIGKILL {
		n.t.Fatalf("at %s placed ended with %v:\n%s", point, n.cmd.ProcessState, tail(n.stderr.String(), 4000))
	}
}

// TestCrashPointsAreAllTested fails when a crash point is added that no test here covers.
func TestCrashPointsAreAllTested(t *testing.T) {
	tested := strings.Join(append(placementPoints, actors.CrashBeforeSettingsCommit, actors.CrashAfterSettingsCommit), " ")
	if all := strings.Join(actors.CrashPoints, " "); all != tested {
		t.Errorf("crash points are %s, tested are %s", all, tested)
	}
}

// TestCrashAtEveryPointOfOnePlacement crashes the node at each step of a placement that is sent only once. A recorded placement must
// reach the board without a retry; an unrecorded one must leave no trace. Either way, a retry after the restart must not place it twice
// (I2, I3).
func TestCrashAtEveryPointOfOnePlacement(t *testing.T) {
	t.Parallel()
	n := newCrashingNode(t, "--width", "200", "--height", "200", "--cooldown", "0s")
	told := newRecorder()
	var body *wire.BoardBody
	for i, point := range placementPoints {
		recorded := point != actors.CrashBeforeShardCommit
		n.crashAt(point)
		n.start()
		lone := newSingleSender(t, n, told, fmt.Sprintf("sender %d", i), board.Point{X: 7 * i, Y: 60})
		lone.send()
		n.awaitCrash(point)
		if answered := lone.accepted.Load() != nil; answered != (point == actors.CrashBeforeRemoval) {
			t.Errorf("died at %s: answered is %v", point, answered)
		}
		n.noCrash()
		n.start()
		lone.awaitOutcome(point, recorded)
		lone.retryUntilAccepted(point)
		body = (&storm{t: t, node: n, ledger: told}).converged(n.verify().Placements)
		_ = lone.session.Close()
		n.stop()
	}
	j := readJournals(t, n.dir)
	j.check(t, told, body)
	if len(j.placements) != len(placementPoints) {
		t.Errorf("%d placements, want %d", len(j.placements), len(placementPoints))
	}
}

// singleSender is a user whose only placement is sent once, without automatic retries.
type singleSender struct {
	t        *testing.T
	node     *node
	told     *recorder
	session  *client.Session
	name     board.UserID
	nonce    uint64
	at       board.Point
	accepted atomic.Pointer[board.PlaceOutcome] // the first acceptance
}

const singleColour = 5

func newSingleSender(t *testing.T, n *node, told *recorder, name string, at board.Point) *singleSender {
	t.Helper()
	l := &singleSender{t: t, node: n, told: told, name: board.UserID(name), nonce: rand.Uint64(), at: at}
	l.session = n.connect(client.Options{Name: name, Hooks: client.Hooks{OnPlaced: func(o board.PlaceOutcome) {
		if o.Verdict == board.VerdictAccepted {
			l.accepted.CompareAndSwap(nil, &o)
		}
		told.heard(l.name, o)
	}}})
	return l
}

func (l *singleSender) send() {
	l.t.Helper()
	l.told.sent(l.name, 1, l.nonce, l.at, singleColour)
	if err := l.session.PlaceAs(1, l.nonce, l.at, singleColour); err != nil {
		l.t.Fatal(err)
	}
}

// awaitOutcome waits until the placement is on the board without a retry, or, if it was not recorded, checks that the user
// still has the first turn.
func (l *singleSender) awaitOutcome(point string, recorded bool) {
	l.t.Helper()
	eventually(l.t, moreWithin, "every accepted placement to be on the board", func() bool { return l.node.status().OpenCharges == 0 })
	tile, err := l.node.api().Tile(l.t.Context(), l.at.X, l.at.Y)
	if err != nil {
		l.t.Fatal(err)
	}
	me, err := l.session.HTTP().Me(l.t.Context())
	if err != nil {
		l.t.Fatal(err)
	}
	if tile.Placed != recorded || (me.Turn == 2) != recorded {
		l.t.Errorf("died at %s: turn %d is next, the tile is %+v", point, me.Turn, tile)
	}
}

// retryUntilAccepted resends the placement and checks that the acceptance matches the board.
func (l *singleSender) retryUntilAccepted(point string) {
	l.t.Helper()
	was := l.told.answered("accepted")
	var again time.Time
	eventually(l.t, moreWithin, "the retry to be accepted", func() bool {
		if now := time.Now(); now.After(again) {
			again = now.Add(retryAfter)
			l.told.sent(l.name, 1, l.nonce, l.at, singleColour)
			_ = l.session.PlaceAs(1, l.nonce, l.at, singleColour) // until there is a connection
		}
		return l.told.answered("accepted") > was
	})
	o := l.accepted.Load()
	tile, err := l.node.api().Tile(l.t.Context(), l.at.X, l.at.Y)
	if err != nil || tile.User != l.name || tile.Sequence != o.Sequence || o.Turn != 1 || o.NextTurn != 2 {
		l.t.Errorf("died at %s: the answer was %+v, the board has %+v (%v)", point, o, tile, err)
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
		passage := 1 + random.IntN(150)
		n.crashAt(fmt.Sprintf("%s:%d", point, passage))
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
	for _, point := range []string{actors.CrashBeforeSettingsCommit, actors.CrashAfterSettingsCommit} {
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
		if point == actors.CrashAfterSettingsCommit {
			want++
		}
		if got := n.settings(); got.Version != want || (got.Announcement == point) != (want > before.Version) {
			t.Errorf("died at %s: version %d with announcement %q, want version %d", point, got.Version, got.Announcement, want)
		}
		n.verify()
		n.stop()
	}
}
