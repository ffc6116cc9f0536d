package fitness

import (
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
)

// consequence says what a finding costs, and what operators read about it. docs/cluster.md has the same table of faults.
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
