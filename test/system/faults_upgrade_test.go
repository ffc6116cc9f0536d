//go:build integration && unix

package system

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/store/migrate"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testprogram"
)

// upgradeScenarios bring this build together with nodes of earlier releases.
var upgradeScenarios = []scenario{
	{name: "short rolling upgrade", short: true, parallel: true, run: upgrade{held: true}.onCassandra},
	{name: "short rolling upgrade with edges", short: true, parallel: true, run: upgrade{}.withEdges},
	{name: "rolling upgrade", run: upgrade{crowded: true}.onCassandra},
	{name: "rolling upgrade of a held board", run: upgrade{crowded: true, held: true}.onCassandra},
	{name: "rolling upgrade with edges", run: upgrade{crowded: true}.withEdges},
	{name: "older node stops the upgrade", short: true, parallel: true, run: olderNodeStopsTheUpgrade},
	{name: "older node stays out", run: olderNodeStaysOut},
	{name: "older edge stays out", run: olderEdgeStaysOut},
	{name: "older edge leaves", run: olderEdgeLeaves},
}

// storedFormat returns the board's format, as a node of an earlier release reports it.
func (n *node) storedFormat() int {
	n.t.Helper()
	var report struct{ Upgrade struct{ Level *int } }
	n.ctl(&report, "cluster", "status")
	if report.Upgrade.Level == nil {
		n.t.Fatal("the status lacks the board's level")
	}
	return *report.Upgrade.Level
}

// upgrade replaces the nodes of the previous release one by one.
// Players come through a load balancer, and newcomers keep taking names.
type upgrade struct {
	// crowded makes crowdedUsers place. On Cassandra, none of them may be refused, so the cores must be idle.
	crowded bool
	// held starts a board on Cassandra with a hold, which keeps it in the oldest format.
	// Without a hold, the first name raises such a board to migrate.Previous.
	held bool
}

const (
	// crowdedUsers place once per upgradeCooldown, which makes 333 placements a second.
	crowdedUsers, upgradeCooldown = 333, time.Second

	newcomerEvery    = 500 * time.Millisecond
	healthCheckEvery = 50 * time.Millisecond
)

var upgradeFlags = []string{
	"--width", "300", "--height", "250", "--cooldown", upgradeCooldown.String(), "--drain-notice", "500ms",
}

func (u upgrade) onCassandra(tr *trial) {
	previous := testprogram.PreviousRelease.Program(tr.t)
	tr.cluster = startCluster(tr.t, setup{flags: upgradeFlags, configure: func(i int, n *node) {
		n.binary = previous
		if u.held && i == 0 {
			n.env = append(n.env, "PLACED_HOLD_LEVEL=0.2.0")
		}
	}})
	first := tr.cluster.nodes[0]
	first.env = tr.cluster.nodes[1].env // the hold is stored now, and this build refuses to start with one
	crowd := u.startPlayers(tr)
	if u.held {
		tr.checkOldFormat(first)
	} else {
		tr.awaitPreviousFormat(first)
	}
	tr.upgradeAll(crowd)
	if u.crowded {
		tr.checkNoneFailed()
	}
}

// withEdges allows refusals, because nobody can place while the owner restarts.
func (u upgrade) withEdges(tr *trial) {
	o := tr.startOwnerWithEdges(testprogram.PreviousRelease.Program(tr.t), 2)
	crowd := u.startPlayers(tr)
	tr.checkOldFormat(o.node)
	tr.upgradeAll(crowd)
}

// startOwnerWithEdges starts the trial's cluster, whose nodes all run the same program.
func (tr *trial) startOwnerWithEdges(binary string, edges int) *owner {
	o := newOwner(tr.t, upgradeFlags...)
	tr.cluster = &testCluster{t: tr.t, nodes: []*node{o.node}}
	for range edges { // at a fixed address, an upgraded edge replaces the old one at once
		edge := newEdge(tr.t, o.remote, "--remote-listen", testport.System.Free(tr.t), "--drain-notice", "500ms")
		tr.cluster.nodes = append(tr.cluster.nodes, edge)
	}
	for _, n := range tr.cluster.nodes {
		n.binary = binary
		n.start()
	}
	o.awaitEdges(edges)
	return o
}

// startPlayers starts the storm and the newcomers. It returns when some newcomers have their names.
func (u upgrade) startPlayers(tr *trial) *newcomers {
	balancer, l := tr.startBalancer(), validLoad()
	l.contested = 0
	if u.crowded {
		l.users = crowdedUsers
	}
	tr.stormOn([]*node{balancer}, l)
	crowd := tr.startNewcomers(balancer)
	crowd.checkNext()
	return crowd
}

// checkOldFormat checks on a node of an earlier release that the board still needs a migration.
func (tr *trial) checkOldFormat(old *node) {
	tr.t.Helper()
	if format := old.storedFormat(); format >= migrate.Previous {
		tr.t.Fatalf("the board has format %d already, so no node would migrate it", format)
	}
}

// awaitPreviousFormat waits until a node of the previous release knows that the board has the format migrate.Previous.
func (tr *trial) awaitPreviousFormat(old *node) {
	tr.t.Helper()
	eventually(tr.t, waitTimeout, "the format to rise", func() bool { return old.storedFormat() == migrate.Previous })
}

// upgradeAll upgrades the cluster's nodes in order. The first node goes back to the previous release once on the way.
func (tr *trial) upgradeAll(crowd *newcomers) {
	nodes := tr.cluster.nodes
	first, last, previous := nodes[0], nodes[len(nodes)-1], nodes[0].binary
	began, accepted := time.Now(), tr.storm.recorder.acceptances()

	tr.replace(first, placedBinary, crowd)
	tr.awaitPreviousFormat(last)
	tr.checkRenames(first, last)
	tr.checkCards(first, last)
	tr.checkSettingsSurvive(first, last)
	tr.replace(first, previous, crowd)
	for _, n := range nodes {
		tr.replace(n, placedBinary, crowd)
	}

	rate := float64(tr.storm.recorder.acceptances()-accepted) / time.Since(began).Seconds()
	crowd.stop()
	crowd.check(crowd.named)
	tr.note("%.0f placements a second. The longest that a player was refused: %v.", rate, tr.longestRefusal(began))
	tr.note("%d newcomers got their names, the slowest after %v.", len(crowd.named), crowd.longest.Round(time.Millisecond))

	first.ctl(nil, "people", "rename", crowd.named[0].name, "renamed") // a name from before the upgrade
	tr.awaitName(last, crowd.named[0].token, "renamed")
	tr.finish()
}

// replace restarts a node with another program. It returns when players and newcomers have used the cluster again.
func (tr *trial) replace(n *node, binary string, crowd *newcomers) {
	tr.t.Helper()
	program := filepath.Base(binary)
	if binary == placedBinary {
		program = "this build"
	}
	endFault := tr.fault("node %d restarts with %s", tr.number(n), program)
	n.stop()
	n.binary = binary
	n.start()
	endFault()
	tr.storm.awaitEveryone()
	tr.storm.awaitAccepted(2 * len(tr.storm.users))
	crowd.checkNext()
}

// checkRenames checks that each release reads the names that the other has written.
func (tr *trial) checkRenames(upgraded, old *node) {
	tr.t.Helper()
	status, token := old.claim("Ann", "")
	if status != http.StatusOK {
		tr.t.Fatalf("the old node answers a claim with %d", status)
	}
	upgraded.ctl(nil, "people", "rename", "Ann", "Berta")
	tr.awaitName(old, token, "Berta")
	old.ctl(nil, "people", "rename", "Berta", "Clara")
	tr.awaitName(upgraded, token, "Clara")
}

// checkCards checks that each release signs in the guest of a card that the other has made.
func (tr *trial) checkCards(upgraded, old *node) {
	tr.t.Helper()
	for name, nodes := range map[string][2]*node{"Dora": {upgraded, old}, "Emil": {old, upgraded}} {
		maker, other := nodes[0], nodes[1]
		cards, err := maker.admin().CreateInvites(tr.t.Context(), 0, []string{name}, 0, "")
		if err != nil {
			tr.t.Fatal(err)
		}
		guest := &client.API{URL: other.url}
		if _, err := guest.UseInvite(tr.t.Context(), cards[0].Link, ""); err != nil {
			tr.t.Fatal(err)
		}
		tr.awaitName(other, guest.Token(), name)
	}
}

// awaitName waits until a node knows the owner of a token by that name.
func (tr *trial) awaitName(n *node, token, name string) {
	tr.t.Helper()
	eventually(tr.t, waitTimeout, fmt.Sprintf("node %d to know the name %q", tr.number(n), name), func() bool {
		return strings.Contains(string(n.fetch(http.MethodGet, "/api/v1/me", token).body), `"user":"`+name+`"`)
	})
}

// checkSettingsSurvive checks that each release keeps the settings that the other has written.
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

// longestRefusal returns the longest time since began that a user went without an accepted placement, apart from their cooldown.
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
			longest = max(longest, times[i+1]-times[i]-upgradeCooldown)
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
	if c.tr.t.Context().Err() != nil {
		return // the test has failed before
	}
	if slices.Sort(statuses[:]); statuses != [2]int{http.StatusOK, http.StatusConflict} {
		c.tr.t.Errorf("two visitors who asked for %q got %v", name, statuses)
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.named, c.longest = append(c.named, namedPlayer{name, cmp.Or(tokens[:]...)}), max(c.longest, time.Since(began))
}

// checkNext waits for three more newcomers, and checks their names.
func (c *newcomers) checkNext() {
	c.tr.t.Helper()
	named := func() []namedPlayer {
		c.mu.Lock()
		defer c.mu.Unlock()
		return c.named
	}
	before := len(named())
	eventually(c.tr.t, waitTimeout, "newcomers to get names", func() bool { return len(named()) >= before+3 })
	c.check(named()[before:])
}

// check checks that every node knows the players by their names.
func (c *newcomers) check(players []namedPlayer) {
	c.tr.t.Helper()
	for _, p := range players {
		for _, n := range c.tr.cluster.nodes {
			me := n.fetch(http.MethodGet, "/api/v1/me", p.token)
			if !strings.Contains(string(me.body), `"user":"`+p.name+`"`) {
				c.tr.t.Errorf("node %d does not know %q: %d %s", c.tr.number(n), p.name, me.status, me.body)
			}
		}
	}
}
