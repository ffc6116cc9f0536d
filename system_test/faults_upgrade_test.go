//go:build integration && unix

package system_test

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/testkit/testport"
)

// upgradeScenarios replace nodes of an earlier release one by one.
// Players come through a load balancer, and newcomers keep taking names.
var upgradeScenarios = []scenario{
	{name: "rolling upgrade", run: fromPreviousRelease.onCassandra},
	{name: "rolling upgrade with edges", run: fromPreviousRelease.withEdges},
	{name: "rolling upgrade from 0.5.0", run: fromRelease050.onCassandra},
	{name: "rolling upgrade from 0.5.0 with edges", run: fromRelease050.withEdges},
	{name: "rolling upgrade from 0.4.0", run: fromRelease040.onCassandra},
	{name: "rolling upgrade from 0.4.0 with edges", run: fromRelease040.withEdges},
	{name: "rolling upgrade from 0.3.0", run: fromRelease030.onCassandra},
	{name: "rolling upgrade from 0.3.0 with edges", run: fromRelease030.withEdges},
	{name: "rolling upgrade from 0.2.0", run: fromRelease020.onCassandra},
	{name: "rolling upgrade from 0.2.0 with edges", run: fromRelease020.withEdges},
}

// upgrade is a rolling upgrade from a release to this build.
type upgrade struct {
	from string // the release's number
	// lacksRenames is set if the release lacks renames and saved turns, which the scenario uses. It cannot come back afterwards.
	lacksRenames bool
}

var (
	fromPreviousRelease = upgrade{from: "0.6.0"}
	fromRelease050      = upgrade{from: "0.5.0"}
	fromRelease040      = upgrade{from: "0.4.0"}
	fromRelease030      = upgrade{from: "0.3.0"}
	fromRelease020      = upgrade{from: "0.2.0", lacksRenames: true}
)

const (
	// upgradeUsers place once per upgradeCooldown and upgradePause, which makes 333 placements a second.
	upgradeUsers, upgradeCooldown = 417, time.Second
	// upgradePause covers the margin that a new owner adds to a cooldown. Within it, 0.4.0 and older may answer "busy" instead of "cooldown".
	upgradePause     = user.MaxClockSkewMs * time.Millisecond
	newcomerEvery    = 500 * time.Millisecond
	healthCheckEvery = 50 * time.Millisecond
)

var upgradeFlags = []string{"--width", "300", "--height", "250", "--cooldown", upgradeCooldown.String(), "--drain-notice", "500ms"}

// releasesMu keeps tests from building the same release at once.
var releasesMu sync.Mutex

// releasedBinary returns the program of a release. It builds the commit that CHANGELOG.md names from git's history.
// PLACED_SYSTEM_RELEASES may name a folder of built programs instead, such as placed-0.3.0.
func releasedBinary(t *testing.T, version string) string {
	t.Helper()
	releasesMu.Lock()
	defer releasesMu.Unlock()
	program := filepath.Join(cmp.Or(os.Getenv("PLACED_SYSTEM_RELEASES"), binaries), "placed-"+version)
	if _, err := os.Stat(program); err == nil {
		return program
	}
	title := regexp.MustCompile(`(?m)^## ` + regexp.QuoteMeta(version) + ` \(commit (\w+)\)$`)
	entry := title.FindStringSubmatch(readFile(t, "../CHANGELOG.md"))
	if entry == nil {
		t.Fatalf("CHANGELOG.md names no commit for %s", version)
	}
	const script = `git -C .. archive "$1" | tar -x -C "$2" && go build -C "$2" -o "$3" ./cmd/placed`
	build := exec.CommandContext(t.Context(), "sh", "-c", script, "sh", entry[1], t.TempDir(), program)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build %s: %v. Fetch git's whole history, or set PLACED_SYSTEM_RELEASES\n%s", version, err, out)
	}
	return program
}

func (u upgrade) onCassandra(tr *trial) {
	previous := releasedBinary(tr.t, u.from)
	tr.cluster = startCluster(tr.t, setup{flags: upgradeFlags, binary: func() (string, error) { return previous, nil }})
	refusal := "a board of level 5" // on Cassandra, a new name raises the level
	if u.lacksRenames {
		refusal = "has format 102"
	}
	tr.upgradeAll(u, refusal)
	tr.checkNoneFailed()
}

// withEdges allows refusals, because nobody can place while the owner restarts.
func (u upgrade) withEdges(tr *trial) {
	previous := releasedBinary(tr.t, u.from)
	o := newOwner(tr.t, upgradeFlags...)
	tr.cluster = &testCluster{t: tr.t, nodes: []*node{o.node}}
	for range 2 { // at a fixed address, an upgraded edge replaces the old one at once
		tr.cluster.nodes = append(tr.cluster.nodes, newEdge(tr.t, o.remote, "--remote-listen", testport.System.Free(tr.t), "--drain-notice", "500ms"))
	}
	for _, n := range tr.cluster.nodes {
		n.binary = previous
		n.start()
	}
	o.awaitEdges(2)
	refusal := ""
	if u.lacksRenames {
		refusal = "install the same version on both"
	}
	tr.upgradeAll(u, refusal)
}

// upgradeAll upgrades the cluster's nodes in order, and goes back once on the way. Then it uses a feature,
// and starts the earlier release again. That has to serve, or to fail with refusal unless that is "".
func (tr *trial) upgradeAll(u upgrade, refusal string) {
	nodes := tr.cluster.nodes
	first, last, previous := nodes[0], nodes[len(nodes)-1], nodes[0].binary
	balancer, l := tr.startBalancer(), validLoad()
	l.users, l.pause, l.contested = upgradeUsers, upgradePause, 0
	tr.stormOn([]*node{balancer}, l)
	crowd := tr.startNewcomers(balancer)
	began, accepted := time.Now(), tr.storm.recorder.acceptances()

	tr.replace(first, placedBinary, crowd)
	if u.lacksRenames {
		tr.checkFeaturesWait(first, u.from)
	} else {
		tr.checkOldFeaturesWork(first, last)
	}
	tr.checkSettingsSurvive(first, last)
	tr.replace(first, previous, crowd)
	for _, n := range nodes {
		tr.replace(n, placedBinary, crowd)
	}
	rate := float64(tr.storm.recorder.acceptances()-accepted) / time.Since(began).Seconds()
	crowd.stop()
	crowd.checkOn(nodes[:1], len(crowd.named))
	tr.note("%.0f placements a second. The longest that a player was refused: %v. %d newcomers got their names, the slowest after %v.",
		rate, tr.longestRefusal(began), len(crowd.named), crowd.longest.Round(time.Millisecond))

	eventually(tr.t, waitTimeout, "a rename to be allowed", func() bool {
		_, err := first.admin().Rename(tr.t.Context(), "newcomer 0", "renamed", "")
		return err == nil
	})
	if first.status().Store == "cassandra" {
		eventually(tr.t, waitTimeout, "a new name to raise the level", func() bool {
			_, err := first.api().Login(tr.t.Context(), fmt.Sprint("late ", time.Now().UnixMilli()))
			return err == nil && first.status().Upgrade.Level == 5
		})
	}
	last.stop()
	last.binary = previous
	if refusal != "" {
		last.checkStartFails(refusal)
		last.binary = placedBinary
	}
	last.start()
	tr.awaitName(last, crowd.tokenOf("newcomer 0"), "renamed")
	tr.finish()
}

// replace restarts a node with another program, and waits until players and newcomers have used the cluster for a while.
func (tr *trial) replace(n *node, binary string, crowd *newcomers) {
	tr.t.Helper()
	release := filepath.Base(binary)
	if binary == placedBinary {
		release = "this build"
	}
	endFault := tr.fault("node %d restarts with %s", tr.number(n), release)
	n.stop()
	n.binary = binary
	n.start()
	endFault()
	tr.storm.awaitEveryone()
	tr.storm.awaitAccepted(2 * upgradeUsers)
	crowd.checkOn(tr.cluster.nodes, 3)
}

// checkFeaturesWait checks that features wait for the two old nodes, which run that version.
func (tr *trial) checkFeaturesWait(upgraded *node, version string) {
	tr.t.Helper()
	status, _, _ := upgraded.tryCtl("cluster", "status")
	_, refusal, _ := upgraded.tryCtl("people", "rename", "newcomer 0", "renamed")
	tr.t.Log("\n" + status + refusal)
	if !strings.Contains(status, "cannot be turned on yet") || strings.Count(refusal, version) != 2 {
		tr.t.Errorf("the status and the refusal must name both old nodes")
	}
	if _, refusal, _ := upgraded.tryCtl("settings", "set", "--saved-turns", "2"); !strings.Contains(refusal, version) {
		tr.t.Errorf("saved turns must wait for the old nodes, got %q", refusal)
	}
}

// checkOldFeaturesWork checks that a feature of both releases works at once in a mixed cluster, and that each release reads what the other wrote.
func (tr *trial) checkOldFeaturesWork(upgraded, old *node) {
	tr.t.Helper()
	eventually(tr.t, waitTimeout, "renames not to wait", func() bool { // a node that starts alone waits for older ones
		var report board.ClusterReport
		upgraded.ctl(&report, "cluster", "status")
		return !slices.Contains(report.Upgrade.Waiting, "renames")
	})
	status, token := old.claim("Ann", "")
	if status != http.StatusOK {
		tr.t.Fatalf("the old node answers a claim with %d", status)
	}
	upgraded.ctl(nil, "people", "rename", "Ann", "Berta")
	tr.awaitName(old, token, "Berta")
	old.ctl(nil, "people", "rename", "Berta", "Clara")
	tr.awaitName(upgraded, token, "Clara")
}

// awaitName waits until a node knows the owner of a token by that name.
func (tr *trial) awaitName(n *node, token, name string) {
	tr.t.Helper()
	eventually(tr.t, waitTimeout, fmt.Sprintf("node %d to know the name %q", tr.number(n), name), func() bool {
		return strings.Contains(string(n.fetch(http.MethodGet, "/api/v1/me", token).body), `"user":"`+name+`"`)
	})
}

// checkSettingsSurvive checks that an old node keeps a setting, even if it does not know it.
func (tr *trial) checkSettingsSurvive(upgraded, old *node) {
	tr.t.Helper()
	titled := upgraded.set("--title", "Spring")
	eventually(tr.t, waitTimeout, "the old node to get the settings", func() bool { return old.settings().Version == titled.Version })
	changed := old.set("--announcement", "from an old node")
	eventually(tr.t, waitTimeout, "the title to survive", func() bool {
		settings := upgraded.settings()
		return settings.Version == changed.Version && settings.Title == "Spring"
	})
}

// longestRefusal returns the longest time since began that a user went without an accepted placement, apart from their cooldown and pause.
func (tr *trial) longestRefusal(began time.Time) (longest time.Duration) {
	accepted := map[board.UserID][]time.Duration{}
	for userID, p := range tr.storm.recorder.All {
		if p.Accepted() {
			accepted[userID] = append(accepted[userID], max(p.AcceptedAt, began.Sub(tr.storm.recorder.began)))
		}
	}
	for _, times := range accepted {
		slices.Sort(times)
		for i := range len(times) - 1 {
			longest = max(longest, times[i+1]-times[i]-upgradeCooldown-upgradePause)
		}
	}
	return longest.Round(time.Millisecond)
}

// startBalancer starts a load balancer that sends each request to the next ready node. The result has only a URL.
func (tr *trial) startBalancer() *node {
	nodes := tr.cluster.nodes
	ready := make([]atomic.Bool, len(nodes))
	for i, n := range nodes {
		ready[i].Store(true)
		go func() {
			for ctx := tr.t.Context(); ctx.Err() == nil; load.Sleep(ctx, healthCheckEvery) {
				ready[i].Store(n.isReady())
			}
		}()
	}
	var requests atomic.Uint64
	server := httptest.NewServer(&httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			next := func() int { return int(requests.Add(1)) % len(nodes) }
			i := next()
			for tries := 1; tries < len(nodes) && !ready[i].Load(); tries++ {
				i = next()
			}
			r.Out.URL.Scheme, r.Out.URL.Host = "http", hostOf(nodes[i].url)
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
	})
	tr.t.Cleanup(server.Close)
	return &node{t: tr.t, url: server.URL}
}

// newcomers are visitors who take names. Two of them ask for each name at the same time.
type newcomers struct {
	tr   *trial
	stop func()

	mu      sync.Mutex    // guards the fields below
	named   []namedPlayer // oldest first
	longest time.Duration // from opening the page to the answer about the name
}

type namedPlayer struct{ name, token string }

func (tr *trial) startNewcomers(balancer *node) *newcomers {
	ctx, cancel := context.WithCancel(tr.t.Context())
	var running sync.WaitGroup
	c := &newcomers{tr: tr, stop: func() {
		cancel()
		running.Wait()
	}}
	tr.t.Cleanup(c.stop)
	running.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			running.Go(func() { c.race(balancer, fmt.Sprint("newcomer ", i)) })
			load.Sleep(ctx, newcomerEvery)
		}
	})
	return c
}

// race lets two visitors ask for a name. Exactly one has to get it.
func (c *newcomers) race(balancer *node, name string) {
	began := time.Now()
	untilAnswered := func(path, token string) (status int, next string) {
		for ; c.tr.t.Context().Err() == nil; load.Sleep(c.tr.t.Context(), refusedPause) {
			if status, next = balancer.signInAsPage(path, token); status != 0 && status < http.StatusInternalServerError {
				break
			}
		}
		return status, next
	}
	var statuses [2]int
	var tokens [2]string
	var both sync.WaitGroup
	for i := range statuses {
		both.Go(func() {
			_, visitor := untilAnswered("/api/v1/anonymous", "")
			statuses[i], tokens[i] = untilAnswered("/api/login/"+name, visitor)
		})
	}
	both.Wait()
	if slices.Sort(statuses[:]); statuses != [2]int{http.StatusOK, http.StatusConflict} {
		c.tr.t.Errorf("two visitors who asked for %q got %v", name, statuses)
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.named, c.longest = append(c.named, namedPlayer{name, cmp.Or(tokens[:]...)}), max(c.longest, time.Since(began))
}

// tokenOf returns the token of the newcomer who got a name.
func (c *newcomers) tokenOf(name string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.named[slices.IndexFunc(c.named, func(p namedPlayer) bool { return p.name == name })].token
}

// checkOn checks that every node knows the latest count newcomers by their names.
func (c *newcomers) checkOn(nodes []*node, count int) {
	c.tr.t.Helper()
	c.mu.Lock()
	latest := c.named[max(0, len(c.named)-count):]
	c.mu.Unlock()
	for _, p := range latest {
		for _, n := range nodes {
			if me := n.fetch(http.MethodGet, "/api/v1/me", p.token); !strings.Contains(string(me.body), `"user":"`+p.name+`"`) {
				c.tr.t.Errorf("node %d does not know %q: %d %s", c.tr.number(n), p.name, me.status, me.body)
			}
		}
	}
}
