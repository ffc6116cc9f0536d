package fitness

import (
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
)

// consequence says what a finding costs, and what operators read about it.
// docs/alerts.md describes the same faults.
type consequence struct {
	finding Condition
	lost    duty.Set        // the duties that the node gives up
	kind    board.FaultKind // how operators' messages name the fault; "" if no message reports the finding
	label   string          // the reason in the metric placed_not_ready; "" if EachNotReady skips the finding
	detail  string          // continues a sentence whose subject is the node
}

// consequences has a row for each finding that costs a duty.
//
// The order matters, because Condition.Fault reports the first match. So a cause comes before its effects. For example,
// Slow comes before CutOff, because a slow node may also lose its peers.
// Operators' alerts depend on the labels, so a label keeps its spelling even if its finding has another name.
// In the details, "its secret" is the join secret, which lets a machine become a node of the board.
var consequences = []consequence{
	{finding: Joining, lost: duty.Own | duty.Plan},
	{finding: Loading, lost: duty.TakePlayers},
	{finding: Draining, lost: duty.Own | duty.TakePlayers},
	{finding: Overflowing, lost: duty.TakeNewConnections},
	{
		finding: Refused, lost: duty.TakePlayers, kind: board.FaultRefused, label: "cut",
		detail: "has another key or board than the other nodes: " +
			"check its session key, its secret and --cassandra-keyspace",
	},
	{
		finding: Slow, lost: duty.Own | duty.TakePlayers, kind: board.FaultSlow, label: "slow",
		detail: "is much slower than the other nodes: check its processor, memory and network",
	},
	// Between its crashes the node works, so it may own and is ready. But each crash would disconnect its players.
	{finding: Crashing, lost: duty.TakePlayers, kind: board.FaultUnstable, detail: "keeps crashing: read its log"},
	{
		finding: Unstable, lost: duty.Own | duty.TakePlayers, kind: board.FaultUnstable, label: "unstable",
		detail: "keeps losing the other nodes, or its actors keep panicking: read its log, and check its network",
	},
	// The node may still write: its clock is not in doubt, and the store refuses a commit that conflicts with another.
	{
		finding: CutOff, lost: duty.All &^ duty.Write, kind: board.FaultCut, label: "cut",
		detail: "does not reach the other nodes: check its --join, its secret and the network",
	},
	{
		finding: LostTieBreak, lost: duty.TakePlayers, kind: board.FaultCut, label: "stranger",
		detail: "serves the board apart from other nodes: check --join, the secret and the network",
	},
	{
		finding: StoreLost, lost: duty.Own | duty.TakePlayers, kind: board.FaultStore, label: "store_here",
		detail: "cannot use the store, although other nodes can: check its network",
	},
	{
		finding: RecordsStale, lost: duty.ShowRecords | duty.TakePlayers, kind: board.FaultStore, label: "store_here",
		detail: "has lost the store or was frozen, and is catching up: if this lasts, check its network",
	},
	{finding: RecordsLate, lost: duty.ShowRecords},
	{finding: TilesStale, lost: duty.ShowTiles},
	{
		// Only EachNotReady uses this row's kind and detail. Fault skips the row.
		finding: ClockJumped, lost: duty.Plan, kind: board.FaultClock, label: "leapt",
		detail: "has a clock that leapt ahead, and is not trusted yet: check its time service",
	},
	{
		finding: ClockOff, lost: duty.Own | duty.Plan, kind: board.FaultClock, label: "clock",
		detail: "has a clock that differs from the others, or has just jumped: check its time service",
	},
	// With such a wrong clock, the node would let bans and sign-ins end at the wrong time.
	// Together with ClockOff, which is always set too, this row leaves the node only duty.ShowTiles.
	{finding: ClockFarOff, lost: duty.Write | duty.ShowRecords | duty.TakePlayers | duty.TakeNewConnections},
	{
		finding: ClockLeads, lost: duty.Plan, kind: board.FaultClock,
		detail: "has a clock that is ahead of the only other node: check the time service on both",
	},
	// Gossip says only whether a node owns its share, so the node cannot give up the ops shard alone.
	{
		finding: LeavesJobs, lost: duty.Own, kind: board.FaultDisk,
		detail: "has a full disk, so it leaves its work to the others: free some space for its --data-dir",
	},
}

// Duties returns what a node in this condition may do.
func (c Condition) Duties() duty.Set {
	duties := duty.All
	for _, row := range consequences {
		if c.HasAny(row.finding) {
			duties &^= row.lost
		}
	}
	return duties
}

func (c Condition) mayOwn() bool { return c.Duties().Has(duty.Own) }

// Fault returns the main fault of a node in this condition: the first of its findings in consequences that has a kind.
// ClockJumped is never the main fault. The address only fills in fault.Machine.
func (c Condition) Fault(address string) (fault board.Fault, found bool) {
	// A jump of the clock is a fault only if another node may own. ClockOff is then set too, and reports it.
	c &^= ClockJumped
	for _, row := range consequences {
		if c.HasAny(row.finding) && row.kind != "" {
			return board.Fault{Machine: address, Kind: row.kind, Detail: row.detail}, true
		}
	}
	return board.Fault{}, false
}

// EachNotReady lists the faults that make /readyz fail: the findings that have a label in consequences. It calls visit
// with each label, and a sentence for operators. Package membership adds the other reasons, such as loading.
func (c Condition) EachNotReady(visit func(label, text string)) {
	for _, row := range consequences {
		if c.HasAny(row.finding) && row.label != "" {
			visit(row.label, string(row.kind)+": this node "+row.detail)
		}
	}
}
