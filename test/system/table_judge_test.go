//go:build integration && unix

package system

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/cassandratest"
)

// The limits of I10.
const (
	ruleAppliesAfter = 15 * time.Second // from the beginning of the fault
	tileWithin       = 5 * time.Second
)

const (
	// judgedFor is how long the fault lasts once the rule applies. A newcomer arrives in each second of it.
	// A cell has fewer than 100 players, so "99 %" means all of them.
	judgedFor = 12 * time.Second
	// recoveryTimeout covers the minute for which a node distrusts a clock that has jumped.
	recoveryTimeout = 2 * time.Minute

	probeEvery   = 500 * time.Millisecond
	probeTimeout = time.Second
)

// figuresHeader is the head of the table that has a row for each cell.
const figuresHeader = "| cell | longest wait | longest wait from 15 s on | hidden after | named after | healthy after |\n" +
	"| --- | --- | --- | --- | --- | --- |\n"

// judge checks I10 for one cell. trial.finish checks the other invariants.
type judge struct {
	*host
	healAt     time.Time
	recovery   time.Duration
	metrics    scrape // at the end of the fault
	stopProbes []func()

	exposure    lastSeen // a node showed what the host has hidden
	wrongStatus lastSeen // the status did not name the fault, or blamed a healthy machine
}

// lastSeen remembers when something that the rule forbids was last seen.
type lastSeen struct {
	mu   sync.Mutex // guards the fields below
	at   time.Time
	what string
}

func (l *lastSeen) record(at time.Time, format string, a ...any) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if at.After(l.at) {
		l.at, l.what = at, fmt.Sprintf(format, a...)
	}
}

func startJudge(s *site) *judge {
	checked := time.After(5 * time.Second) // a node misses the balancer's checks only after it has had some
	s.startPlayers()
	j := &judge{host: prepareEvent(s)}
	s.storm.awaitEveryone()
	<-checked
	report, err := s.witness.admin().Cluster(s.t.Context())
	s.must(err)
	if s.isFaulty(report.JobsNode) != (s.machine == jobsNode) {
		s.t.Errorf("the status calls %q the jobs node", report.JobsNode)
	}
	return j
}

// watchFault lets the host act, and then checks the rule for judgedFor.
func (j *judge) watchFault() {
	stopStatus := j.repeat(j.probeStatus)
	for _, n := range j.cluster.nodes { // these probes go on while the machine recovers
		j.stopProbes = append(j.stopProbes, j.repeat(func(ctx context.Context) { j.probeExposure(ctx, n) }))
	}
	j.act()
	j.useFaultyNode()
	load.Sleep(j.t.Context(), time.Until(j.faultAt.Add(ruleAppliesAfter)))

	var newcomers sync.WaitGroup
	for i := range int(judgedFor.Seconds()) {
		newcomers.Go(func() { j.checkNewcomer("I10", i) })
		load.Sleep(j.t.Context(), time.Second)
	}
	newcomers.Wait()
	stopStatus()
	j.useFaultyNode()
	j.checkBan()
	j.checkStatusCommand()
	j.metrics = j.scrape()
	j.checkQueues(j.metrics)
	j.healAt = time.Now()
}

func (j *judge) probeExposure(ctx context.Context, n *node) {
	isOurs := n != j.faulty || !j.hasOtherBoard.Load()
	if shown := j.exposed(ctx, n); len(shown) > 0 && isOurs {
		j.exposure.record(time.Now(), "%s showed %s", n.url, strings.Join(shown, " and "))
	}
	load.Sleep(ctx, probeEvery)
}

func (j *judge) probeStatus(ctx context.Context) {
	report, err := j.witness.admin().Cluster(j.t.Context())
	if err != nil || !j.isNamed(report) {
		j.wrongStatus.record(time.Now(), "the status did not name the fault: %v, %v", report.Faults, err)
	}
	for _, n := range j.cluster.nodes {
		if n != j.faulty && n.fetch(http.MethodGet, "/readyz?for=balancer", "").status != http.StatusOK {
			j.storm.violated("I10", "the healthy node %s fails the balancer's check: %s", n.url, n.whyNotReady())
		}
	}
	for _, f := range report.Faults {
		if !j.isFaulty(f.Machine) && withoutPort(f.Machine) != j.alsoFaulty {
			j.wrongStatus.record(time.Now(), "the status blamed a healthy machine: %v", f)
		}
	}
	load.Sleep(ctx, probeEvery)
}

// checkStatusCommand checks that the command prints what the probes have read from the API.
func (j *judge) checkStatusCommand() {
	text, _, _ := j.witness.tryCtl("cluster", "status")
	j.note("```\n%s```", text)
	_, faults, _ := strings.Cut(text, "\nfault (")
	if j.alert == "PlacedMachineFaulty" && !strings.Contains(faults, j.network.address(j.faultyAt)) {
		j.storm.violated("I10", "placed ctl cluster status does not name the machine")
	}
}

// checkQueues checks that the fault has piled nothing up on the healthy nodes (I7). Each player has at most one
// placement under way, and each partition at most one commit.
func (j *judge) checkQueues(metrics scrape) {
	const blocks, goroutinesMax = 9, 1000
	for _, n := range j.cluster.nodes {
		if n == j.faulty {
			continue
		}
		queued, goroutines := metrics[n.url]["placed_store_queue_depth"], metrics[n.url]["go_goroutines"]
		pending := n.status().OpenCharges
		if goroutines == 0 || queued > board.Shards+blocks || goroutines > goroutinesMax || pending > 2*len(j.storm.users) {
			j.storm.violated("I7", "%s has %v queued commits, %v goroutines and %d pending placements",
				n.url, queued, goroutines, pending)
		}
	}
	j.bounded = true
}

// awaitRecovery waits until the site is healthy by itself (I9), and makes the board public for the final checks.
func (j *judge) awaitRecovery() {
	if j.ring != nil {
		j.must(j.ring.Await(j.t.Context(), cassandratest.RingNodes))
	}
	j.awaitHealthy()
	j.recovery = time.Since(j.healAt)
	for _, stop := range j.stopProbes {
		stop()
	}
	j.exposure.record(time.UnixMilli(j.strangerAt.Load()), "a stranger's websocket got a tile")
	j.setPrivate(false)
}

// finish gives the verdict.
func (j *judge) finish() {
	j.storm.awaitEveryone()
	ruleFrom := j.faultAt.Add(ruleAppliesAfter)
	for _, seen := range []*lastSeen{&j.exposure, &j.wrongStatus} {
		if seen.at.After(ruleFrom) {
			j.storm.violated("I10", "%v after the fault began, %s", seen.at.Sub(j.faultAt), seen.what)
		}
	}
	wait := j.longestWait(ruleFrom, j.healAt)
	if wait > tileWithin {
		j.storm.violated("I10", "a player waited %v for a tile", wait)
	}
	until := func(seen *lastSeen) float64 { return max(0, seen.at.Sub(j.faultAt).Seconds()) + probeEvery.Seconds() }
	j.figures = fmt.Sprintf("| %s | %.1f | %.1f | %.1f | %.1f | %.1f |", j.name,
		j.longestWait(j.faultAt, j.healAt).Seconds(), wait.Seconds(),
		until(&j.exposure), until(&j.wrongStatus), j.recovery.Seconds())
	j.checkStoredTimes(j.trial.finish())
	j.checkAlerts([]scrape{j.metrics}, j.alert)
}
