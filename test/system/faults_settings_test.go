//go:build integration && unix

package system

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// resizeTimeout is how long an operator waits for a node to change the region size before asking the next one.
const resizeTimeout = 3 * time.Second

// startResizing periodically changes the region size through any node that answers, until stopResizing or finish is called.
// Refusals and timeouts are tolerated, since a node or the store may be down.
func (tr *trial) startResizing(every time.Duration) {
	tr.t.Helper()
	var admins []*client.Admin
	for _, n := range tr.cluster.nodes {
		admins = append(admins, n.admin())
	}
	sizes := []int{200, 300, 1000, 500, 100}
	changed, done := 0, make(chan struct{})
	change := func(a *client.Admin) error {
		ctx, cancel := context.WithTimeout(tr.t.Context(), resizeTimeout)
		defer cancel()
		now, err := a.Settings(ctx)
		if err == nil {
			_, err = a.ChangeSettings(ctx, now.Version, client.SettingsPatch{RegionSize: &sizes[changed%len(sizes)]}, "campaign")
		}
		return err
	}
	var operator sync.WaitGroup
	operator.Go(func() {
		tick := time.NewTicker(every)
		defer tick.Stop()
		for i := 0; ; i++ {
			select {
			case <-done:
				return
			case <-tr.t.Context().Done():
				return
			case <-tick.C:
			}
			if change(admins[i%len(admins)]) == nil {
				changed++
			}
		}
	})
	tr.stopResizing = sync.OnceFunc(func() {
		tr.t.Helper()
		close(done)
		operator.Wait()
		tr.note("The region size was changed %d times meanwhile.", changed)
		if changed == 0 {
			tr.t.Error("nobody could change the region size")
		}
	})
}

// regionSizes checks that changing the region size causes no refusals and little extra latency.
func regionSizes(tr *trial) {
	const phase = 20 * time.Second
	tr.begin(setup{}, validLoad())
	from := time.Now()
	<-time.After(phase)
	tr.storm.awaitEveryone()
	baseline := tr.slowest(from, time.Now())
	from = time.Now()
	endFault := tr.fault("the region size changes twice a second")
	tr.startResizing(500 * time.Millisecond)
	<-time.After(phase)
	tr.storm.awaitEveryone()
	tr.stopResizing()
	endFault()
	changing := tr.slowest(from, time.Now())
	tr.note("The slowest placement took %v, and %v while the region size changed.", baseline, changing)
	if limit := baseline + time.Second; changing > limit {
		tr.storm.violated("I9", "a placement took %v while the region size changed, want at most %v", changing, limit)
	}
	tr.finish()
	tr.checkNoneFailed()
}

// slowest returns the longest latency of the accepted placements that were sent between from and to.
func (tr *trial) slowest(from, to time.Time) time.Duration {
	var slowest time.Duration
	for _, p := range tr.storm.recorder.All {
		if sent := tr.storm.recorder.began.Add(p.Sent); p.Accepted() && sent.After(from) && sent.Before(to) {
			slowest = max(slowest, p.AcceptedAt-p.Sent)
		}
	}
	return slowest.Round(time.Millisecond)
}

// twoOperators lets two operators change the same version of the settings at once, on two nodes, again and again: exactly one
// wins each version, and both are told which.
func twoOperators(tr *trial) {
	const rounds = 25
	tr.begin(setup{}, defaultLoad())
	endFault := tr.fault("two operators change the settings at once")
	first, second := tr.cluster.nodes[0].admin(), tr.cluster.nodes[1].admin()
	first.By, second.By = "operator one", "operator two"
	wins := map[string]int{}
	base := tr.cluster.nodes[2].settings().Version
	for round := range rounds {
		var both sync.WaitGroup
		var records [2]board.SettingsRecord
		var errs [2]error
		for i, a := range []*client.Admin{first, second} {
			patch := client.SettingsPatch{Announcement: new(fmt.Sprintf("round %d of %s", round, a.By))}
			if i == 0 {
				patch.RegionSize = new([]int{100, 200, 300, 500}[round%4])
			}
			both.Go(func() { records[i], errs[i] = a.ChangeSettings(tr.t.Context(), base, patch, "campaign") })
		}
		both.Wait()
		winner := 0
		if errs[0] != nil {
			winner = 1
		}
		r := records[winner]
		if errs[winner] != nil || !errors.Is(errs[1-winner], board.ErrConflict) || r.Version != base+1 || !strings.HasSuffix(r.Announcement, r.By) {
			tr.t.Errorf("round %d on version %d: %+v, %v and %+v, %v", round, base, records[0], errs[0], records[1], errs[1])
			base = tr.cluster.nodes[2].settings().Version
			continue
		}
		wins[r.By]++
		base++
	}
	endFault()
	tr.note("Of %d versions operator one made %d and operator two %d.", rounds, wins[first.By], wins[second.By])
	for _, a := range []*client.Admin{first, second} {
		history, err := a.SettingsHistory(tr.t.Context())
		if err != nil {
			tr.t.Fatal(err)
		}
		made := map[string]int{}
		slices.SortFunc(history, func(p, q board.SettingsRecord) int { return cmp.Compare(p.Version, q.Version) })
		for i, r := range history {
			if r.Version != uint64(i+1) {
				tr.t.Errorf("version %d at position %d of the history", r.Version, i+1)
			}
			made[r.By]++
		}
		if made[first.By] != wins[first.By] || made[second.By] != wins[second.By] {
			tr.t.Errorf("the history has %v, the operators were told %v", made, wins)
		}
	}
	tr.finish()
}

// clockErrors are the constant clock offsets of the nodes. They are within the tolerated skew.
var clockErrors = []time.Duration{0, 100 * time.Millisecond, -100 * time.Millisecond}

// clocks shifts the clocks of test builds, in addition to clockErrors.
type clocks struct {
	tr    *trial
	files []string
}

// configure gives a node a clock of its own.
func (c *clocks) configure(i int, n *node) {
	c.files = append(c.files, filepath.Join(c.tr.t.TempDir(), "clock"))
	c.set(i, 0)
	n.env = append(n.env, "PLACED_CLOCK_FILE="+c.files[i])
}

func (c *clocks) set(i int, offset time.Duration) {
	c.tr.t.Helper()
	temporary := c.files[i] + ".new"
	writeFile(c.tr.t, temporary, (clockErrors[i] + offset).String())
	c.tr.must(os.Rename(temporary, c.files[i]))
}

// wrongClocks shifts clocks by ten minutes, at startup and under load. Nobody may place early by the ledger's clock. The affected node
// must own nothing and report its clock error.
func wrongClocks(tr *trial) {
	k := &clocks{tr: tr}
	flags := []string{"--width", "300", "--height", "250", "--cooldown", "2s"}
	tr.beginOn(startCluster(tr.t, setup{binary: faultyBinary, configure: k.configure, flags: flags}), defaultLoad())
	tr.startResizing(time.Second)
	first, second, third := tr.cluster.nodes[0], tr.cluster.nodes[1], tr.cluster.nodes[2]

	endFault := tr.fault("node 3 starts with a clock ten minutes ahead")
	third.stop()
	k.set(2, 10*time.Minute)
	third.launch()
	tr.awaitClockError(third, 600)
	k.set(2, 0)
	endFault()
	tr.awaitRecovery()

	endFault = tr.fault("node 2 jumps ten minutes ahead")
	k.set(1, 10*time.Minute)
	tr.awaitClockError(second, 600)
	eventually(tr.t, 2*time.Minute, "the node to trust the new time", func() bool { return !strings.Contains(second.whyNotReady(), "leapt ahead") })
	tr.awaitClockError(second, 600)
	k.set(1, 0)
	endFault()
	tr.awaitRecovery()

	endFault = tr.fault("node 1 jumps ten minutes back")
	k.set(0, -10*time.Minute)
	tr.awaitClockError(first, -600)
	k.set(0, 0) // the node sees its clock jump; the others keep serving
	tr.storm.awaitEveryone()
	eventually(tr.t, 2*time.Minute, "the node to trust its clock", first.isReady)
	endFault()
	tr.awaitRecovery()
	tr.finish()
}

// awaitClockError waits until a node reports a clock error of about ahead seconds, and checks that it owns nothing and that all users can place.
func (tr *trial) awaitClockError(n *node, ahead float64) {
	tr.t.Helper()
	eventually(tr.t, takeOverTimeout, "the node to say that its clock is wrong", func() bool {
		return strings.Contains(n.whyNotReady(), "clock:")
	})
	for _, other := range tr.cluster.nodes {
		if other != n {
			tr.cluster.awaitMembers(other, clusterNodes-1)
		}
	}
	if got := n.metrics()["placed_clock_ahead_seconds"]; got < ahead-1 || got > ahead+1 {
		tr.t.Errorf("node %d says that its clock is %v s ahead, it is %v", tr.number(n), got, ahead)
	}
	if !n.logged("fault=clock") {
		tr.t.Errorf("node %d does not log that its clock is wrong", tr.number(n))
	}
	var report board.ClusterReport
	n.ctl(&report, "cluster", "status")
	for _, m := range report.Members {
		if m.Address == report.Node && m.Shards > 0 {
			tr.t.Errorf("node %d owns %d shards with a wrong clock", tr.number(n), m.Shards)
		}
	}
	tr.storm.awaitEveryone()
}

// stormLength is how long the long storm takes; PLACED_SYSTEM_STORM sets it.
var stormLength = func() time.Duration {
	if d, err := time.ParseDuration(os.Getenv("PLACED_SYSTEM_STORM")); err == nil {
		return d
	}
	return 2 * time.Minute
}()

// longStorm checks that no live node is declared dead while users place and other work saturates every core.
func longStorm(tr *trial) {
	c := startCluster(tr.t, setup{flags: []string{"--width", "300", "--height", "250", "--cooldown", "1s"}})
	tr.beginOn(c, defaultLoad())
	tr.awaitRecovery()
	tr.startResizing(time.Second)
	const views, dead = "placed_cluster_view_changes_total", `placed_cluster_suspicions_total{step="dead"}`
	before := map[*node]map[string]float64{}
	for _, n := range c.nodes {
		before[n] = n.metrics()
	}
	endFault := tr.fault("every core is busy, for %v", stormLength)
	done := make(chan struct{})
	var busy sync.WaitGroup
	for range runtime.NumCPU() {
		busy.Go(func() { burn(done) })
	}
	<-time.After(stormLength)
	close(done)
	busy.Wait()
	endFault()
	for _, n := range c.nodes {
		now := n.metrics()
		increase := func(name string) float64 { return now[name] - before[n][name] }
		tr.note("Node %d: %v suspicions of others, %v suspicions against itself refuted, %v members declared dead, %v found gone, %v pauses, %v changes of the view.",
			tr.number(n), increase(`placed_cluster_suspicions_total{step="suspected"}`), increase(`placed_cluster_suspicions_total{step="refuted"}`),
			increase(dead), increase("placed_cluster_gone_total"), increase("placed_cluster_pauses_total"), increase(views))
		if increase(dead)+increase(views)+increase("placed_cluster_gone_total") > 0 {
			tr.t.Errorf("node %d dropped a healthy member", tr.number(n))
		}
	}
	tr.finish()
}

// burn keeps a core busy.
func burn(done <-chan struct{}) {
	x := uint64(1)
	for {
		select {
		case <-done:
			return
		default:
		}
		for range 100_000 {
			x = x*6364136223846793005 + 1442695040888963407
		}
		runtime.KeepAlive(x)
	}
}
