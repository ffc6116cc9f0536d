//go:build unix

package system_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/placed-board/placed/actors"
)

// processScenarios kill, pause, restart, add and drain nodes. Most also keep changing the region size.
var processScenarios = []scenario{
	{name: "processes in a row", short: true, run: processesInARow},
	{name: "killed node", run: killedNode},
	{name: "all killed at once", run: allKilledAtOnce},
	{name: "paused for 1 s", run: pausedFor(time.Second)},
	{name: "paused for 10 s", run: pausedFor(10 * time.Second)},
	{name: "paused for 60 s", run: pausedFor(time.Minute)},
	{name: "crash points of several nodes", run: crashPointsOfNodes},
	{name: "rolling restart", run: rollingRestart},
	{name: "join and drain", run: joinAndDrain},
	{name: "flapping node", run: flappingNode},
	{name: "two operators", run: twoOperators},
	{name: "wrong clocks", run: wrongClocks},
	{name: "region sizes", run: regionSizes},
	{name: "long storm", run: longStorm},
}

// validLoad is a load without invalid placements, for scenarios in which none may fail.
func validLoad() workload {
	l := usual()
	l.attack, l.impatient = 0, 0
	return l
}

// processesInARow runs the process faults one after another on one cluster.
func processesInARow(f *trial) {
	f.begin(setup{binary: crashing}, usual())
	f.resizing(time.Second)
	f.killed(f.c.list[2])
	f.crashed(f.c.list[1], actors.CrashAfterShardCommit)
	f.crashed(f.c.list[0], actors.CrashAfterBlockCommit)
	f.paused(f.c.list[1], 2*time.Second)
	f.c.list[0].signal(syscall.SIGHUP) // with nothing to reload, it must keep running
	f.allKilled()
	f.drained(f.c.list[2])
	f.finish()
}

// killedNode is kill -9 of each node in turn.
func killedNode(f *trial) {
	f.begin(setup{}, usual())
	f.resizing(time.Second)
	for _, n := range f.c.list {
		f.killed(n)
	}
	f.finish()
}

// killed kills a node with kill -9, waits until the others place, and starts it again.
func (f *trial) killed(n *node) {
	f.t.Helper()
	over := f.fault("kill -9 of node %d", f.number(n))
	n.kill()
	f.s.awaitUsersNotOn(n)
	n.start()
	over()
	f.awaitRecovery()
}

// number returns a node's position in the cluster, starting at 1.
func (f *trial) number(n *node) int { return slices.Index(f.c.list, n) + 1 }

// awaitRecovery waits until all nodes that run see each other, and everybody places.
func (f *trial) awaitRecovery() {
	f.t.Helper()
	nodes := f.c.running()
	for _, n := range nodes {
		f.c.awaitMembers(n, len(nodes))
	}
	f.s.awaitEveryone()
}

// restartsWith stops a node gracefully and launches it with an extra environment variable, without waiting. undo removes the variable.
func (f *trial) restartsWith(n *node, env string) (back func()) {
	f.t.Helper()
	n.stop()
	before := n.env
	n.env = append(slices.Clone(before), env)
	n.launch()
	return func() { n.env = before }
}

// crashed crashes a node at a placement's crash point, while other nodes own some of the shards and regions involved.
func (f *trial) crashed(n *node, point string) {
	f.t.Helper()
	over := f.fault("node %d dies at %s", f.number(n), point)
	back := f.restartsWith(n, fmt.Sprintf("PLACED_CRASH_AT=%s:%d", point, 1+rand.IntN(40)))
	n.awaitCrash(point)
	back()
	f.s.awaitUsersNotOn(n)
	n.start()
	over()
	f.awaitRecovery()
}

func crashPointsOfNodes(f *trial) {
	f.begin(setup{binary: crashing}, usual())
	f.resizing(time.Second)
	for i, point := range placementPoints {
		f.crashed(f.c.list[i%clusterNodes], point)
		f.crashed(f.c.list[(i+1)%clusterNodes], point)
	}
	f.stopResizing()
	for i, point := range []string{actors.CrashBeforeSettingsCommit, actors.CrashAfterSettingsCommit} {
		n, other := f.c.list[i], f.c.list[2]
		before := other.settings()
		over := f.fault("node %d dies at %s", i+1, point)
		back := f.restartsWith(n, "PLACED_CRASH_AT="+point)
		n.awaitReady()
		if _, stderr, code := n.tryCtl("settings", "set", "--announcement", point); code != 1 || !oneLine(stderr) {
			f.t.Errorf("ctl of a node that dies at %s: code %d, %q", point, code, stderr)
		}
		n.awaitCrash(point)
		back()
		n.start()
		over()
		f.awaitRecovery()
		want := before.Version + uint64(i) // the version advances only if the crash follows the commit
		for _, n := range f.c.list {
			if got := n.settings(); got.Version != want || (got.Announcement == point) != (i > 0) {
				f.t.Errorf("%s after a crash at %s: version %d with announcement %q, want %d", n.url, point, got.Version, got.Announcement, want)
			}
		}
	}
	f.finish()
}

// paused suspends a node for d. It resumes believing that it still owns its partitions.
func (f *trial) paused(n *node, d time.Duration) {
	f.t.Helper()
	over := f.fault("node %d is paused for %v", f.number(n), d)
	awake := time.After(d)
	n.signal(syscall.SIGSTOP)
	if d >= 10*time.Second {
		f.s.awaitUsersNotOn(n)
	}
	<-awake
	n.signal(syscall.SIGCONT)
	over()
	f.awaitRecovery()
	if d > time.Second && n.metrics()["placed_cluster_pauses_total"] == 0 {
		f.t.Errorf("node %d did not notice that it was paused for %v", f.number(n), d)
	}
}

func pausedFor(d time.Duration) func(*trial) {
	return func(f *trial) {
		f.begin(setup{}, usual())
		f.resizing(time.Second)
		for _, n := range f.c.list {
			f.paused(n, d)
		}
		f.stopResizing()
		f.finish()
	}
}

// allKilled kills all nodes at once and starts them in any order.
func (f *trial) allKilled() {
	f.t.Helper()
	over := f.fault("all nodes are killed")
	for _, n := range f.c.list {
		n.signal(syscall.SIGKILL)
	}
	for _, n := range f.c.list {
		<-n.ended
	}
	for _, i := range rand.Perm(len(f.c.list)) {
		f.c.list[i].launch()
		<-time.After(rand.N(500 * time.Millisecond))
	}
	for _, n := range f.c.list {
		n.awaitReady()
	}
	over()
	f.awaitRecovery()
}

func allKilledAtOnce(f *trial) {
	f.begin(setup{}, usual())
	f.resizing(time.Second)
	for range 3 {
		f.allKilled()
	}
	f.finish()
}

// drained stops a node gracefully while the others serve, and starts it again.
func (f *trial) drained(n *node) {
	f.t.Helper()
	over := f.fault("drain of node %d", f.number(n))
	n.ctl(nil, "cluster", "drain")
	if code := n.awaitEnd(stopWithin); code != 0 {
		f.t.Errorf("a drained node ended with code %d:\n%s", code, tail(n.stderr.String(), 4000))
	}
	f.s.awaitUsersNotOn(n)
	n.start()
	over()
	f.awaitRecovery()
}

// noneFailed checks that every placement was accepted eventually. Cooldown refusals from clock differences are allowed.
func (f *trial) noneFailed() {
	f.t.Helper()
	for end, n := range f.s.ledger.outcomes() {
		if end != "accepted" && end != "cooldown" {
			f.s.violated("I9", "%d placements ended as %s", n, end)
		}
	}
}

func rollingRestart(f *trial) {
	f.begin(setup{}, validLoad())
	f.resizing(time.Second)
	for range 2 {
		for _, n := range f.c.list {
			f.drained(n)
		}
	}
	f.finish()
	f.noneFailed()
}

func joinAndDrain(f *trial) {
	f.begin(setup{}, validLoad())
	f.resizing(time.Second)
	over := f.fault("a fourth node joins")
	fourth := f.c.join()
	over()
	f.awaitRecovery()
	f.drained(f.c.list[0])
	f.drained(fourth)
	over = f.fault("the fourth node leaves for good")
	fourth.stop()
	over()
	f.awaitRecovery()
	f.finish()
	f.noneFailed()
}

// flappingNode starts a node again and again and kills it before or soon after it serves.
func flappingNode(f *trial) {
	f.begin(setup{}, usual())
	f.resizing(time.Second)
	n := f.c.list[2]
	over := f.fault("node 3 comes and goes")
	n.kill()
	for range 10 {
		n.launch()
		<-time.After(rand.N(3 * time.Second))
		if !n.running() {
			f.t.Fatalf("the node ended by itself:\n%s", tail(n.stderr.String(), 4000))
		}
		n.kill()
		f.s.awaitUsersNotOn(n)
	}
	n.start()
	over()
	f.awaitRecovery()
	f.finish()
}

// logged reports whether a node's log contains text.
func (n *node) logged(text string) bool { return strings.Contains(n.stderr.String(), text) }
