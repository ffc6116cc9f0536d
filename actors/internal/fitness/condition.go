// Package fitness decides which duties a node has, so that one faulty machine does not stop the board.
// Begin with the table consequences, then read Decider.Decide.
//
// One decision is made elsewhere. Package cluster gives up a node's shards and regions if the node reaches too few
// members, and reports that as Facts.Isolated.
//
// A node judges only itself, by comparing itself with the other nodes. It gives up duties if the other nodes are better
// off. A store failure or an overload that all nodes share is no node's fault, and moves neither work nor viewers.
//
// The package uses these terms:
//   - A duty is something that a node does for its board, such as owning shards (duty.Own), running plans
//     (duty.Plan) or storing changes (duty.Write). Package duty lists them all.
//   - A finding is one statement about a node, such as Slow. A node's condition is the set of its findings.
//     "The node finds Slow" means that it adds Slow to its condition.
//   - A peer is another member of the cluster whose status message has arrived lately.
//   - A node's side is the node and its peers. A split cluster has several sides.
//   - An outsider is a node that runs, according to the roster in the store, but is not in this node's side.
//   - A node takes players if the load balancer should send players to it.
//   - An edge is a node that owns nothing. It uses the store of its owner, the one node that owns everything.
//     That node is also called a sole owner.
//   - Tiles are the live board, which a node gets from its peers.
//   - Records are all other public data, such as names and the board's history, which a node reads from the store.
//   - A plan is a change of the settings that is scheduled for a certain time.
//
// Like the actors' cores, this package reads no clock and does no I/O. Package membership gathers the facts.
package fitness

import (
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
)

// Condition is a set of findings about a node. Nodes of different releases exchange their conditions, so a bit must
// never change its meaning.
type Condition uint32

// The findings.
const (
	// Reported is set in every condition that Decide returns. It distinguishes a healthy node from a node of release
	// 0.5.0 or older, which sends 0.
	Reported Condition = 1 << iota

	// These are symptoms. They cost no duty, because all nodes may have them.

	NoStore     // the store does not answer, or refuses writes
	Lagging     // most calls to the store are slow, or most timers fire late
	Interrupted // the node has lost contact with all its peers more than once lately, or its actors keep panicking

	// These are stages of a node's life.

	Joining  // the node has not compared itself with the other nodes yet
	Loading  // the node does not have the whole board yet
	Draining // the node is about to stop

	// These are faults.

	StoreLost    // the store works for a peer, but not for this node
	RecordsStale // other nodes may have stored changes that this node could not read
	TilesStale   // the node may lack tiles, or not know who may see them; only with RecordsStale or RecordsLate
	CutOff       // another side serves the board (see sides.go), or the node reaches too few members
	LostTieBreak // an equal side serves the board too, and takes the players
	Refused      // the node has the wrong key or keyspace
	Slow         // the store latency or the timer lag has reached slowMs, and other nodes are clearly quicker
	Unstable     // the node is Interrupted, and other nodes can take over
	Crashing     // the peers have seen the node crash repeatedly, or the node is Unstable because of panics
	ClockJumped  // the node's clock has jumped ahead, and is not trusted yet
	ClockLeads   // the node's clock is ahead of its only peer's clock
	ClockOff     // the clock is too wrong for exact cooldowns; also set with ClockJumped if a peer can take over
	ClockFarOff  // the node's clock is wrong by more than farOffMs
	_            // reserved; release 0.6.0 sets it together with Slow

	// Releases up to 0.6.0 ignore the findings from here on.

	// ReportedV2 is set in every condition that Decide returns. It distinguishes this release from 0.6.0, which neither
	// answers clock probes nor ranks sides.
	ReportedV2
	TimersLate     // a symptom: at least one timer has fired late recently
	StoreLate      // a symptom: at least one call to the store was slow recently
	RecordsLate    // the node is late in reading what others have stored; no fault, as overload may be the cause
	BehindBalancer // a load balancer checks the node regularly
	HasPlayers     // the node has websockets
	KeyMismatch    // the node's session key is not the board's; no fault if all nodes have that key
	Full           // the node has nearly as many websockets as it allows
	Overflowing    // the node is Full, and a peer has room
)

// consequence says what a finding costs, and what operators read about it. docs/alerts.md describes the same faults.
type consequence struct {
	finding Condition
	lost    duty.Set
	kind    board.FaultKind // "" if the finding is no fault
	label   string          // of the metric placed_not_ready; "" if the node stays ready
	detail  string          // continues a sentence whose subject is the node
}

// consequences has a row for each finding that costs a duty.
//
// The order matters, because Condition.Fault reports the first match. So a cause comes before its effects. For example,
// Slow comes before CutOff, because a slow node may also lose its peers.
var consequences = []consequence{
	{finding: Joining, lost: duty.Own | duty.Plan},
	{finding: Loading, lost: duty.TakePlayers},
	{finding: Draining, lost: duty.Own | duty.TakePlayers},
	{finding: Overflowing, lost: duty.TakeNewcomers},
	{
		Refused, duty.TakePlayers, board.FaultRefused, "cut",
		"has another key or board than the other nodes: check its session key, its secret and --cassandra-keyspace",
	},
	{
		Slow, duty.Own | duty.TakePlayers, board.FaultSlow, "slow",
		"is much slower than the other nodes: check its processor, memory and network",
	},
	{Crashing, duty.TakePlayers, board.FaultUnstable, "", "keeps crashing: read its log"},
	{
		Unstable, duty.Own | duty.TakePlayers, board.FaultUnstable, "unstable",
		"keeps losing the other nodes, or its actors keep panicking: read its log, and check its network",
	},
	{
		CutOff, duty.All &^ duty.Write, board.FaultCut, "cut",
		"does not reach the other nodes: check its --join, its secret and the network",
	},
	{
		LostTieBreak, duty.TakePlayers, board.FaultCut, "stranger",
		"serves the board apart from other nodes: check --join, the secret and the network",
	},
	{
		StoreLost, duty.Own | duty.TakePlayers, board.FaultStore, "store_here",
		"cannot use the store, although other nodes can: check its network",
	},
	{
		RecordsStale, duty.ShowRecords | duty.TakePlayers, board.FaultStore, "store_here",
		"has lost the store or was frozen, and is catching up: if this lasts, check its network",
	},
	{finding: RecordsLate, lost: duty.ShowRecords},
	{finding: TilesStale, lost: duty.ShowTiles},
	{
		ClockJumped, duty.Plan, board.FaultClock, "leapt",
		"has a clock that leapt ahead, and is not trusted yet: check its time service",
	},
	{
		ClockOff, duty.Own | duty.Plan, board.FaultClock, "clock",
		"has a clock that differs from the others, or has just jumped: check its time service",
	},
	// With such a wrong clock, the node would let bans and sign-ins end at the wrong time.
	{finding: ClockFarOff, lost: duty.Write | duty.ShowRecords | duty.TakePlayers | duty.TakeNewcomers},
	{
		ClockLeads, duty.Plan, board.FaultClock, "",
		"has a clock that is ahead of the only other node: check the time service on both",
	},
}

// HasAny reports whether the condition has one of the given findings.
func (c Condition) HasAny(findings Condition) bool { return c&findings != 0 }

// Duties returns what a node in this condition may do.
func (c Condition) Duties() duty.Set {
	duties := duty.All
	for _, f := range consequences {
		if c.HasAny(f.finding) {
			duties &^= f.lost
		}
	}
	return duties
}

// Fault returns the main fault of a node in this condition: the first of its findings in consequences that has a kind.
// The address only fills in fault.Machine.
func (c Condition) Fault(address string) (fault board.Fault, found bool) {
	c &^= ClockJumped // a jump is a fault only if another node can take over, and ClockOff is then set too
	for _, f := range consequences {
		if c.HasAny(f.finding) && f.kind != "" {
			return board.Fault{Machine: address, Kind: f.kind, Detail: f.detail}, true
		}
	}
	return board.Fault{}, false
}

// EachNotReady calls visit with the label of each finding that makes a node not ready, and a sentence for operators.
func (c Condition) EachNotReady(visit func(label, text string)) {
	for _, f := range consequences {
		if c.HasAny(f.finding) && f.label != "" {
			visit(f.label, string(f.kind)+": this node "+f.detail)
		}
	}
}

// If returns c if applies is true, and otherwise the empty condition.
func (c Condition) If(applies bool) Condition {
	if applies {
		return c
	}
	return 0
}
