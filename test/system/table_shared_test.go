//go:build integration && unix

package system

import (
	"math/rand/v2"
	"syscall"
	"time"

	"github.com/placed-board/placed/bench/load"
)

// These rows of the fault table overload all machines alike, so no machine is faulty. Each row runs on a site of its
// own, with an audience (table_audience_test.go). All have the same judge (table_shared_judge_test.go).

const (
	sharedFor = 20 * time.Second // how long a steady overload lasts
	outageFor = 3 * time.Second  // of the switch

	hiccups        = 6
	betweenHiccups = time.Second

	fewViewers, manyViewers = 300, 900
	// usualPlayers place 30 tiles a second.
	usualPlayers = int(30 * (tableCooldown + playerPause) / time.Second)
)

// sharedRow is an overload that all machines share.
type sharedRow struct {
	name    string
	viewers int
	// overload returns when the overload has ended. It runs beside the test's goroutine.
	overload func(*sharedSite)
	// storeDelay returns how late one answer of Cassandra is during delayStore. Other rows have nil.
	storeDelay func() time.Duration
	// overloaded is what every node's status must call overloaded; "" demands nothing.
	overloaded string
	// stall is how long the row itself may hold up a refusal.
	stall time.Duration
	// alone is set if the row needs the real cores, and would disturb other rows.
	alone bool
}

var sharedRows = []sharedRow{
	{
		name: "full cores", viewers: fewViewers, overload: (*sharedSite).starveAll, overloaded: "processors",
		stall: 3 * slowStop, // the player's node, the shard's node, and the player's node again
	},
	{
		name: "slow Cassandra", viewers: fewViewers, overload: (*sharedSite).delayStore, overloaded: "store",
		storeDelay: func() time.Duration { return 300 * time.Millisecond },
	},
	{name: "uneven Cassandra", viewers: fewViewers, overload: (*sharedSite).delayStore, storeDelay: unevenDelay},
	hiccupRow("hiccups of 2.5 s", 2500*time.Millisecond),
	hiccupRow("hiccups of 3 s", 3*time.Second),
	{name: "switch outage", viewers: fewViewers, overload: (*sharedSite).interruptSwitch, stall: outageFor},
	{name: "ten times the placements", viewers: manyViewers, overload: (*sharedSite).placeTenfold, alone: true},
	{name: "all viewers return", viewers: manyViewers, overload: func(s *sharedSite) { s.audience.dropAll() }},
}

func hiccupRow(name string, length time.Duration) sharedRow {
	overload := func(s *sharedSite) { s.stopInTurn(length) }
	return sharedRow{name: name, viewers: manyViewers, overload: overload, stall: length}
}

func unevenDelay() time.Duration {
	if rand.IntN(10) < 3 {
		return 700 * time.Millisecond
	}
	return 0
}

func sharedScenarios() (scenarios []scenario) {
	for _, row := range sharedRows {
		run := func(tr *trial) { runSharedRow(startSharedSite(tr, row), row) }
		scenarios = append(scenarios, scenario{name: "shared: " + row.name, parallel: !row.alone, run: run})
	}
	return scenarios
}

// runSharedRow lets people use a site during an overload, and checks I11.
func runSharedRow(s *sharedSite, row sharedRow) {
	players, stopPlayers := s.audience.play(usualPlayers - len(s.storm.users))
	defer stopPlayers()
	s.storm.awaitUsers(players)
	j := startSharedJudge(s, row)
	defer j.stopProbes()
	j.watchOverload()
	j.watchRecovery(players)
	stopPlayers()
	j.finish()
}

// sharedSite is a site with a host and an audience.
type sharedSite struct {
	*host
	audience   *audience
	storeProxy *cqlProxy // nil unless the row delays the store
	stoodStill *node     // while the host made the board private; nil if no node did
}

func startSharedSite(tr *trial, row sharedRow) *sharedSite {
	shared := &sharedSite{}
	var s *site
	if row.storeDelay == nil {
		s = startQuickSite(tr, ordinaryNode)
	} else { // the nodes get no route to Cassandra, so they cannot avoid the proxy
		s = &site{trial: tr, machine: ordinaryNode, network: newNetwork(tr.t, spareMachine+1)}
		shared.storeProxy = startCQLProxy(tr.t, s.network.testAddress(), tr.stores.singleNode(tr.t), row.storeDelay)
		s.start([]string{shared.storeProxy.address})
	}
	s.startPlayers()
	shared.host = prepareEvent(s)
	shared.audience = connectAudience(s.storm, row.viewers)
	return shared
}

// starveAll slows down all nodes. They run at different moments, as processes on full cores do.
func (s *sharedSite) starveAll() {
	end := time.Now().Add(sharedFor)
	for _, n := range s.cluster.nodes {
		stop := s.starve(n.signal)
		defer stop()
		load.Sleep(s.t.Context(), (slowStop+slowRun)/clusterNodes)
	}
	load.Sleep(s.t.Context(), time.Until(end))
}

func (s *sharedSite) delayStore() {
	s.storeProxy.delaying.Store(true)
	load.Sleep(s.t.Context(), sharedFor)
	s.storeProxy.delaying.Store(false)
}

// stopInTurn lets one node after the other stand still. The host does not use the first, and so can act meanwhile.
func (s *sharedSite) stopInTurn(length time.Duration) {
	s.stoodStill = s.faulty
	for i := range hiccups {
		if i > 0 {
			load.Sleep(s.t.Context(), betweenHiccups)
		}
		n := s.cluster.nodes[(s.faultyAt+i)%clusterNodes]
		endFault := s.fault("node %d stands still", s.number(n))
		n.signal(syscall.SIGSTOP)
		load.Sleep(s.t.Context(), length)
		n.signal(syscall.SIGCONT)
		endFault()
	}
}

func (s *sharedSite) interruptSwitch() {
	s.network.setSwitch("down")
	load.Sleep(s.t.Context(), outageFor)
	s.network.setSwitch("up")
}

func (s *sharedSite) placeTenfold() {
	_, stop := s.audience.play(9 * usualPlayers)
	load.Sleep(s.t.Context(), sharedFor)
	stop()
}
