//go:build integration && unix

package system

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"syscall"
	"time"

	"github.com/placed-board/placed/actors/crashpoint"
)

// processScenarios kill, pause, restart, add and drain nodes. Most also keep changing the region size.
// None is short: TestClusterInAStorm covers these faults in `make test`.
var processScenarios = []scenario{
	{name: "processes in a row", run: processesInARow},
	{name: "killed node", run: killedNode},
	{name: "all killed at once", run: allKilledAtOnce},
	{name: "paused for 1 s", run: pausedFor(time.Second)},
	{name: "paused for 60 s", run: pausedFor(time.Minute)},
	{name: "crash points of several nodes", run: clusterCrashPoints},
	{name: "rolling restart", run: rollingRestart},
	{name: "join and drain", run: joinAndDrain},
	{name: "two operators", run: twoOperators},
	{name: "wrong clocks", run: wrongClocks},
	{name: "region sizes", run: regionSizes},
	{name: "regions change", run: regionsChange},
	{name: "long storm", run: longStorm},
}

// validLoad is a load without invalid placements, for scenarios in which none may fail.
func validLoad() workload {
	l := defaultLoad()
	l.attack, l.impatient = 0, 0
	return l
}

// processesInARow runs the process faults one after another on one cluster.
func processesInARow(tr *trial) {
	tr.begin(setup{binary: faultyBinary}, defaultLoad())
	tr.startResizing(time.Second)
	tr.killAndRestart(tr.cluster.nodes[2])
	tr.crashAndRestart(tr.cluster.nodes[1], crashpoint.AfterShardCommit)
	tr.crashAndRestart(tr.cluster.nodes[0], crashpoint.AfterBlockCommit)
	tr.pauseAndResume(tr.cluster.nodes[1], 8*time.Second) // long enough for a takeover
	tr.cluster.nodes[0].signal(syscall.SIGHUP)            // with nothing to reload, it must keep running
	tr.killAllAndRestart()
	tr.drainAndRestart(tr.cluster.nodes[2])
	tr.finish()
}

// killedNode is kill -9 of each node in turn.
func killedNode(tr *trial) {
	tr.begin(setup{}, defaultLoad())
	tr.startResizing(time.Second)
	for _, n := range tr.cluster.nodes {
		tr.killAndRestart(n)
	}
	tr.finish()
}

// killAndRestart kills a node with kill -9, waits until the others place, and starts it again.
func (tr *trial) killAndRestart(n *node) {
	tr.t.Helper()
	endFault := tr.fault("kill -9 of node %d", tr.number(n))
	n.kill()
	tr.storm.awaitUsersNotOn(n)
	n.start()
	endFault()
	tr.awaitRecovery()
}

// restartWithEnv stops a node gracefully and launches it with an extra environment variable, without waiting. undo removes the variable.
func (tr *trial) restartWithEnv(n *node, env string) (undo func()) {
	tr.t.Helper()
	n.stop()
	before := n.env
	n.env = append(slices.Clone(before), env)
	n.launch()
	return func() { n.env = before }
}

// crashAndRestart crashes a node at a placement's crash point, while other nodes own some of the shards and regions involved.
func (tr *trial) crashAndRestart(n *node, point string) {
	tr.t.Helper()
	endFault := tr.fault("node %d dies at %s", tr.number(n), point)
	undo := tr.restartWithEnv(n, fmt.Sprintf("PLACED_CRASH_AT=%s:%d", point, 1+rand.IntN(40)))
	n.awaitCrash(point)
	undo()
	tr.storm.awaitUsersNotOn(n)
	n.start()
	endFault()
	tr.awaitRecovery()
}

func clusterCrashPoints(tr *trial) {
	tr.begin(setup{binary: faultyBinary}, defaultLoad())
	tr.startResizing(time.Second)
	for i, point := range placementPoints {
		tr.crashAndRestart(tr.cluster.nodes[i%clusterNodes], point)
		tr.crashAndRestart(tr.cluster.nodes[(i+1)%clusterNodes], point)
	}
	tr.stopResizing()
	for i, point := range []string{crashpoint.BeforeSettingsCommit, crashpoint.AfterSettingsCommit} {
		n, other := tr.cluster.nodes[i], tr.cluster.nodes[2]
		before := other.settings()
		endFault := tr.fault("node %d dies at %s", i+1, point)
		undo := tr.restartWithEnv(n, "PLACED_CRASH_AT="+point)
		n.awaitReady()
		if _, stderr, code := n.tryCtl("settings", "set", "--announcement", point); code != 1 || !oneLine(stderr) {
			tr.t.Errorf("ctl of a node that dies at %s: code %d, %q", point, code, stderr)
		}
		n.awaitCrash(point)
		undo()
		n.start()
		endFault()
		tr.awaitRecovery()
		want := before.Version + uint64(i) // the version advances only if the crash follows the commit
		for _, n := range tr.cluster.nodes {
			if got := n.settings(); got.Version != want || (got.Announcement == point) != (i > 0) {
				tr.t.Errorf("%s after a crash at %s: version %d with announcement %q, want %d", n.url, point, got.Version, got.Announcement, want)
			}
		}
	}
	tr.finish()
}

// pauseAndResume suspends a node for d. It resumes believing that it still owns its partitions.
func (tr *trial) pauseAndResume(n *node, d time.Duration) {
	tr.t.Helper()
	endFault := tr.fault("node %d is paused for %v", tr.number(n), d)
	awake := time.After(d)
	n.signal(syscall.SIGSTOP)
	if d >= 10*time.Second {
		tr.storm.awaitUsersNotOn(n)
	}
	<-awake
	n.signal(syscall.SIGCONT)
	endFault()
	tr.awaitRecovery()
	if d > time.Second {
		eventually(tr.t, waitTimeout, fmt.Sprintf("node %d to notice that it was paused for %v", tr.number(n), d), func() bool {
			return n.metrics()["placed_cluster_pauses_total"] > 0
		})
	}
}

func pausedFor(d time.Duration) func(*trial) {
	return func(tr *trial) {
		tr.begin(setup{}, defaultLoad())
		tr.startResizing(time.Second)
		for _, n := range tr.cluster.nodes {
			tr.pauseAndResume(n, d)
		}
		tr.stopResizing()
		tr.finish()
	}
}

// killAllAndRestart kills all nodes at once and starts them in any order.
func (tr *trial) killAllAndRestart() {
	tr.t.Helper()
	endFault := tr.fault("all nodes are killed")
	for _, n := range tr.cluster.nodes {
		n.signal(syscall.SIGKILL)
	}
	for _, n := range tr.cluster.nodes {
		<-n.process.Exited()
	}
	for _, i := range rand.Perm(len(tr.cluster.nodes)) {
		tr.cluster.nodes[i].launch()
		<-time.After(rand.N(500 * time.Millisecond))
	}
	for _, n := range tr.cluster.nodes {
		n.awaitReady()
	}
	endFault()
	tr.awaitRecovery()
}

func allKilledAtOnce(tr *trial) {
	tr.begin(setup{}, defaultLoad())
	tr.startResizing(time.Second)
	for range 3 {
		tr.killAllAndRestart()
	}
	tr.finish()
}

// drainAndRestart stops a node gracefully while the others serve, and starts it again.
func (tr *trial) drainAndRestart(n *node) {
	tr.t.Helper()
	endFault := tr.fault("drain of node %d", tr.number(n))
	n.ctl(nil, "cluster", "drain")
	if code := n.awaitExit(stopTimeout); code != 0 {
		tr.t.Errorf("a drained node ended with code %d: %s", code, n.process.Report())
	}
	tr.storm.awaitUsersNotOn(n)
	n.start()
	endFault()
	tr.awaitRecovery()
}

// checkNoneFailed checks that every placement was accepted eventually. Cooldown refusals from clock differences are allowed.
func (tr *trial) checkNoneFailed() {
	tr.t.Helper()
	for end, n := range tr.storm.recorder.outcomes() {
		if end != "accepted" && end != "cooldown" {
			tr.storm.violated("I9", "%d placements ended as %s", n, end)
		}
	}
}

func rollingRestart(tr *trial) {
	tr.begin(setup{}, validLoad())
	tr.startResizing(time.Second)
	for range 2 {
		for _, n := range tr.cluster.nodes {
			tr.drainAndRestart(n)
		}
	}
	tr.finish()
	tr.checkNoneFailed()
}

func joinAndDrain(tr *trial) {
	tr.begin(setup{}, validLoad())
	tr.startResizing(time.Second)
	endFault := tr.fault("a fourth node joins")
	fourth := tr.cluster.join()
	endFault()
	tr.awaitRecovery()
	tr.drainAndRestart(tr.cluster.nodes[0])
	tr.drainAndRestart(fourth)
	endFault = tr.fault("the fourth node leaves for good")
	fourth.stop()
	endFault()
	tr.awaitRecovery()
	tr.finish()
	tr.checkNoneFailed()
}
