package fitness

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/internal/duty"
)

// A node of the previous release would otherwise misjudge the store, the clock and the rank of this node.
func TestEveryConditionIsMarkedAsReported(t *testing.T) {
	const marks = 1<<0 | 1<<21
	for _, f := range []Facts{{}, {SoleOwner: true}, {Edge: true}, {LockedOut: true, TimerLag: always(600)}} {
		var d Decider
		if got := d.Decide(&f); got&marks != marks {
			t.Errorf("%+v: got the condition %b, want the bits %b", f, got, marks)
		}
	}
}

// The cases that a cluster of three peers cannot show. actors/faulty_node_test.go has the others.
func TestDecide(t *testing.T) {
	const (
		hour     = 3_600_000
		outdated = duty.ShowTiles | duty.ShowRecords | duty.TakePlayers
	)
	owner := func(skewMs int64) OtherNode { return OtherNode{Address: "a", SkewMs: skewMs} }
	edge := func(skewMs int64, c Condition) OtherNode {
		return OtherNode{Address: "b", Edge: true, SkewMs: skewMs, Condition: c}
	}
	rivals := func(c Condition) []OtherNode {
		return []OtherNode{{Address: "a", Condition: c, Side: []string{"a", "b"}}}
	}
	for name, c := range map[string]struct {
		facts Facts
		lost  duty.Set
	}{
		"a single node without its store": {Facts{StoreSilentMs: hour, StoreLatency: always(hour)}, 0},
		"an owner, whatever its edges say": {
			Facts{SoleOwner: true, WritesFail: true, Peers: []OtherNode{edge(hour, 0), edge(hour, 0)}}, 0,
		},
		"the only edge of a dead owner": {Facts{Edge: true, StoreSilentMs: hour, MissingMembers: 1}, 0},
		"two edges of a dead owner": {
			Facts{Edge: true, StoreSilentMs: hour, MissingMembers: 1, Peers: []OtherNode{edge(0, NoStore)}}, 0,
		},
		"an edge that hears nobody": {Facts{Edge: true, StoreSilentMs: hour, MissingMembers: 2}, outdated},
		"an edge of a private board without its owner": {
			Facts{Edge: true, StoreSilentMs: hour, Private: true, Peers: []OtherNode{edge(0, 0)}}, outdated | duty.Own,
		},
		"an edge whose clock is 2 s off": {Facts{Edge: true, Peers: []OtherNode{owner(2000)}}, 0},
		"an edge whose clock is an hour off": {
			Facts{Edge: true, Peers: []OtherNode{owner(hour)}}, duty.All &^ duty.ShowTiles,
		},
		"edges that agree against the owner": {Facts{Edge: true, Peers: []OtherNode{owner(hour), edge(0, 0)}}, 0},
		"the later of two clocks":            {Facts{Peers: []OtherNode{owner(-hour)}}, duty.Plan},
		"the earlier of two clocks":          {Facts{Peers: []OtherNode{owner(hour)}}, 0},
		"a clock that is 1 s off": {
			Facts{Peers: []OtherNode{owner(1000), owner(1000)}}, duty.Own | duty.Plan,
		},
		"the store outvotes one of two clocks": {
			Facts{StoreSkewMs: hour, Peers: []OtherNode{owner(hour)}}, duty.All &^ duty.ShowTiles,
		},
		"two clocks outvote the store":                {Facts{StoreSkewMs: hour, Peers: []OtherNode{owner(0)}}, 0},
		"a single node and a store with another time": {Facts{StoreSkewMs: hour}, 0},
		"one of two nodes that hears nothing":         {Facts{StoreSilentMs: hour, MissingMembers: 1}, outdated},
		"only writes fail": {
			Facts{WritesFail: true, Peers: []OtherNode{owner(0)}}, duty.Own | duty.TakePlayers,
		},
		"a first node with the wrong keyspace": {Facts{ForeignClusterSize: 2}, duty.TakePlayers},
		"a lone node that refuses one other":   {Facts{ForeignClusterSize: 1}, 0},
		"a node without processor time": {
			Facts{TimerLag: always(600), Peers: []OtherNode{owner(0), owner(0)}}, outdated | duty.Own,
		},
		"a node that is refused at its start": {Facts{LockedOut: true}, duty.All &^ duty.Write},
		"a node that a wrong node refuses": {
			Facts{InCluster: true, LockedOut: true, Outsiders: rivals(KeyMismatch)}, 0,
		},
		"a wrong key beside a right one": {
			Facts{Observed: KeyMismatch | BehindBalancer, InCluster: true, Outsiders: rivals(0)},
			duty.All &^ duty.Write,
		},
		"a peer has adopted the common key": {Facts{Observed: KeyMismatch, Peers: rivals(0)}, 0},
		"a slow node beside spare nodes": {
			Facts{
				TimerLag: always(600), Peers: []OtherNode{owner(0), owner(0)},
				Outsiders: slices.Repeat(rivals(CutOff), 3),
			},
			outdated | duty.Own,
		},
		"all have another key": {Facts{Observed: KeyMismatch, Peers: rivals(KeyMismatch)}, 0},
		"players, and a larger side without any": {
			Facts{InCluster: true, Observed: HasPlayers, Outsiders: rivals(0)}, 0,
		},
		"a full node":                             {Facts{Observed: Full, Peers: rivals(0)}, duty.TakeNewConnections},
		"all nodes are full":                      {Facts{Observed: Full, Peers: rivals(Full)}, 0},
		"only a faulty node has room":             {Facts{Observed: Full, Peers: rivals(Slow)}, 0},
		"only a node without a balancer has room": {Facts{Observed: Full | BehindBalancer, Peers: rivals(0)}, 0},
		"a full disk beside a node that drains": {
			Facts{Observed: DiskFull, RunsJobs: true, Peers: rivals(Draining)}, 0,
		},
		"a full disk beside an edge": {Facts{Observed: DiskFull, RunsJobs: true, Peers: []OtherNode{edge(0, 0)}}, 0},
		"a late node misses its late peers": {
			Facts{TimerLag: always(400), Outsiders: rivals(Lagging | TimersLate)}, duty.ShowTiles | duty.ShowRecords,
		},
		"a busy node": {Facts{TimerLag: always(400), Peers: []OtherNode{owner(0), owner(0)}}, 0},
		"all lack processor time": {
			Facts{TimerLag: always(600), Peers: []OtherNode{edge(0, Lagging), edge(0, Lagging)}}, 0,
		},
		"a larger side that is stopping": {
			Facts{Outsiders: []OtherNode{{Condition: Draining, Side: []string{"a", "b"}}}}, 0,
		},
	} {
		var d Decider
		f := c.facts
		f.Address = "c"
		d.Decide(&f)
		f.NowMs += StoreGraceMs
		if got := duty.All &^ d.Decide(&f).Duties(); got != c.lost {
			t.Errorf("%s gives up %q, want %q", name, got, c.lost)
		}
	}
}

// After a freeze, old messages make all look well. The node must still catch up before it shows anything.
func TestThawedNodeCatchesUpFirst(t *testing.T) {
	var d Decider
	f := Facts{ExpectedMembers: 2, Peers: []OtherNode{{}, {}}}
	d.Decide(&f)
	f.NowMs += 60_000
	if duties := d.Decide(&f).Duties(); duties.Has(duty.ShowTiles) || duties.Has(duty.ShowRecords) {
		t.Errorf("it may %v", duties)
	}
}

// The store's clock alone may delay a node, but must not keep the board closed.
func TestLoneNodeTrustsItsClockInTheEnd(t *testing.T) {
	var d Decider
	f := Facts{InCluster: true, StoreSkewMs: 60_000}
	first := d.Decide(&f).Duties()
	f.NowMs += trustStoreClockMs
	if later := d.Decide(&f).Duties(); first != duty.ShowTiles || later != duty.All {
		t.Errorf("it may %q at first, and %q later", first, later)
	}
}

func always(ms int64) Delays { return Delays{ms, ms, ms} }

func TestSharedOverloadOnlyPostponesAFault(t *testing.T) {
	var d Decider
	late := OtherNode{Condition: Lagging | TimersLate, Side: []string{"b", "c"}}
	f := Facts{Address: "a", TimerLag: always(400), Outsiders: []OtherNode{late}}
	for ; f.NowMs < 2*overloadPatienceMs; f.NowMs += 1000 {
		duties := d.Decide(&f).Duties()
		if duties.Has(duty.ShowTiles) || duties.SendsViewersAway() != (f.NowMs >= overloadPatienceMs) {
			t.Fatalf("after %d ms, the node may %v", f.NowMs, duties)
		}
	}
}

// A node may have missed a removal during a freeze. It cannot catch up while the store is down for all.
func TestOverloadDoesNotExcuseStaleRecords(t *testing.T) {
	var d Decider
	peer := OtherNode{Condition: NoStore}
	f := Facts{TimerLag: always(400), ExpectedMembers: 2, Peers: []OtherNode{peer, peer}}
	d.Decide(&f)
	for f.NowMs = 10_000; f.NowMs < 40_000; f.NowMs += 1000 {
		f.StoreSilentMs = f.NowMs
		if d.Decide(&f).Duties().Has(duty.ShowRecords) {
			t.Fatalf("the node shows its records after %d ms", f.NowMs)
		}
	}
}

// A laptop's clock may jump when its time service starts. No other machine could do better.
func TestJumpOfTheOnlyClockIsNoFault(t *testing.T) {
	for _, othersServe := range []bool{false, true} {
		found := new(Decider).Decide(&Facts{Observed: ClockJumped, OthersMayOwn: othersServe})
		if _, faulty := found.Fault(""); faulty != othersServe || found.Duties().Has(duty.Plan) {
			t.Errorf("others serve: %v; faulty: %v; the node may %q", othersServe, faulty, found.Duties())
		}
	}
}
