//go:build integration && unix

package system

import (
	"net/http"
	"slices"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
)

// The fault table crosses every kind of machine with every fault. Each cell is a scenario that runs on a site of its
// own (table_site_test.go), injects its fault (table_faults_test.go), and has the same judge (table_judge_test.go).
// The judge applies time limits, so only `make system-test` runs the table.

// machine is a column of the table.
type machine string

const (
	ordinaryNode  machine = "node"
	jobsNode      machine = "jobs node"
	edgeNode      machine = "edge"
	cassandraNode machine = "Cassandra"
)

// fault is a row of the table.
type fault struct {
	name string
	// inject begins the fault on the site's faulty machine. heal ends it.
	inject func(s *site) (heal func())
	// named lists what the status may call the fault of a node. It calls all faults of Cassandra board.FaultCassandra.
	named []board.FaultKind
	// notOn lists the machines that cannot have the fault. Cassandra has no balancer, and none of placed's flags.
	// An edge has no keyspace, cannot start before its owner, and has no store but its owner.
	notOn []machine
}

type kinds = []board.FaultKind

var (
	onlyPlaced   = []machine{cassandraNode}
	onlyPeers    = []machine{cassandraNode, edgeNode}
	onlyOrdinary = []machine{cassandraNode, edgeNode, jobsNode}
)

var tableFaults = []fault{
	{"dead", (*site).powerOff, kinds{board.FaultGone}, nil},
	{"frozen", (*site).freeze, kinds{board.FaultGone}, nil},
	{"slow", (*site).slowDown, kinds{board.FaultSlow, board.FaultUnstable}, nil},
	{"flapping network", (*site).flapNetwork, kinds{board.FaultUnstable}, nil},
	{"flapping process", (*site).crashRepeatedly, kinds{board.FaultUnstable}, nil},
	{"panicking actors", (*site).panicRepeatedly, kinds{board.FaultUnstable}, onlyPeers},

	{"cut from peers", cutFrom((*site).peerAddresses, bothWays), kinds{board.FaultCut}, nil},
	{"deaf to peers", cutFrom((*site).peerAddresses, inbound), kinds{board.FaultCut}, nil},
	{"mute to peers", cutFrom((*site).peerAddresses, outbound), kinds{board.FaultCut}, nil},
	{"cut from store", cutFrom((*site).storeAddresses, bothWays), kinds{board.FaultStore}, nil},
	{"deaf to store", cutFrom((*site).storeAddresses, inbound), kinds{board.FaultStore}, nil},
	{"mute to store", cutFrom((*site).storeAddresses, outbound), kinds{board.FaultStore}, nil},
	{"cut from peers and store", cutFrom((*site).innerAddresses, bothWays), kinds{board.FaultGone}, onlyPeers},
	{"cut from balancer", cutFrom((*site).balancerAddresses, bothWays), kinds{board.FaultBalancer}, onlyPlaced},
	{"deaf to balancer", cutFrom((*site).balancerAddresses, inbound), kinds{board.FaultBalancer}, onlyPlaced},
	{"mute to balancer", cutFrom((*site).balancerAddresses, outbound), kinds{board.FaultBalancer}, onlyPlaced},

	{"wrong join", (*site).joinWrongly, kinds{board.FaultCut}, onlyPlaced},
	{"wrong secret", (*site).useWrongSecret, kinds{board.FaultRefused}, onlyPlaced},
	{"wrong keyspace", (*site).useWrongKeyspace, kinds{board.FaultRefused}, onlyPeers},
	{"wrong secret, starts first", startsFirst((*site).useWrongSecret), kinds{board.FaultRefused}, onlyOrdinary},
	{"wrong keyspace, starts first", startsFirst((*site).useWrongKeyspace), kinds{board.FaultRefused}, onlyOrdinary},
	{"previous release", (*site).runPreviousRelease, nil, onlyPlaced},

	{"clock ahead", shiftClock(time.Hour), kinds{board.FaultClock}, nil},
	{"clock behind", shiftClock(-time.Hour), kinds{board.FaultClock}, nil},
	{"full disk", (*site).fillDisk, kinds{board.FaultDisk}, nil},
	{"new address", (*site).replaceMachine, nil, nil},
}

// quickCells returns the cells of the nodes and the edge. One Cassandra node is enough to show their faults.
func quickCells() []scenario {
	cells := []scenario{
		{name: "no fault", parallel: true, run: runWithoutFault},
		{name: "no store", parallel: true, run: runWithoutStore},
		{name: "second cluster", parallel: true, run: runWithSecondCluster},
		{name: "switch off for 8 s", parallel: true, run: runLongOutage},
	}
	for _, f := range tableFaults {
		for _, m := range []machine{ordinaryNode, jobsNode, edgeNode} {
			if slices.Contains(f.notOn, m) {
				continue
			}
			name := string(m) + ": " + f.name
			run := func(tr *trial) { runCell(startQuickSite(tr, m), f) }
			cells = append(cells, scenario{name: name, parallel: true, run: run})
		}
	}
	return cells
}

// ringCells returns one cell for each fault on three Cassandra nodes. One of those has the fault, if it can.
func ringCells() (cells []scenario) {
	for _, f := range tableFaults {
		m := cassandraNode
		if slices.Contains(f.notOn, m) {
			m = ordinaryNode
		}
		run := func(tr *trial) { runCell(startRingSite(tr, m), f) }
		cells = append(cells, scenario{name: "ring, " + string(m) + ": " + f.name, run: run})
	}
	both := fault{inject: (*site).powerOffWithCassandra, named: kinds{board.FaultGone}}
	run := func(tr *trial) { runCell(startRingSite(tr, ordinaryNode), both) }
	return append(cells, scenario{name: "ring, node and Cassandra: dead", run: run})
}

// runCell lets people use a site while one machine has a fault, and checks I1 to I10.
func runCell(s *site, f fault) {
	s.expectFault(f.named...)
	j := startJudge(s)
	endFault := s.fault("%s", s.name)
	s.faultAt = time.Now()
	heal := f.inject(s)
	j.watchFault()
	heal()
	endFault()
	j.awaitRecovery()
	j.finish()
}

// runWithoutFault restarts all nodes three times, and resizes the regions. No machine may be blamed, and no alert fire.
func runWithoutFault(tr *trial) {
	s := startQuickSite(tr, ordinaryNode)
	s.startPlayers()
	s.witness.set("--cooldown", tableCooldown.String())
	scrapes := []scrape{s.scrape()}
	for _, size := range []string{"200", "300", "100"} {
		for _, n := range s.cluster.nodes {
			n.stop()
			scrapes = append(scrapes, s.scrape())
			s.checkNobodyBlamed()
			n.start()
			s.awaitRecovery()
			load.Sleep(s.t.Context(), balancerRise)
			scrapes = append(scrapes, s.scrape(), s.scrape())
			s.checkNobodyBlamed()
		}
		s.witness.set("--region-size", size)
	}
	s.storm.awaitEveryone()
	scrapes = append(scrapes, s.scrape())
	s.finish()
	s.checkAlerts(scrapes, "") // as if the restarts had taken seven minutes
	s.checkNoneFailed()
}

// runWithoutStore cuts all nodes off from Cassandra. None is better than another, so viewers must keep the board.
func runWithoutStore(tr *trial) {
	s := startQuickSite(tr, ordinaryNode)
	s.startPlayers()
	var drops []drop
	for i := range clusterNodes {
		drops = append(drops, drop{node: i, in: true, peer: s.storeAddresses()[0]})
	}
	endFault := s.fault("no node reaches Cassandra")
	s.network.cut(drops...)
	load.Sleep(s.t.Context(), ruleAppliesAfter)
	for _, n := range s.cluster.nodes {
		s.awaitStoreDown(n)
		if status := n.fetch(http.MethodGet, "/readyz?for=balancer", "").status; status != http.StatusOK {
			s.storm.violated("I10", "%s answers the balancer with %d", n.url, status)
		}
	}
	s.balancer.board()
	s.storm.checkStayedConnected()
	s.checkNobodyBlamed()
	s.network.cut()
	endFault()
	s.storm.awaitEveryone()
	s.awaitHealthy()
	s.finish()
}

func (tr *trial) checkNobodyBlamed() {
	for _, n := range tr.cluster.running() {
		report, err := n.admin().Cluster(tr.t.Context())
		tr.must(err)
		if len(report.Faults) > 0 {
			tr.storm.violated("I10", "no machine is faulty, but %s says: %v", n.url, report.Faults)
		}
	}
}
