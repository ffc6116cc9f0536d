// Package fitness decides what a node may do for its board: own, plan, write, serve readers, and take players (I10).
// No other code makes that decision. Begin with the table lostDuties, then read Decider.Decide.
//
// A node judges only itself, by comparing itself with the others. It steps back if they are better off.
// A problem that all nodes share, such as a store that is down, costs no node its duties.
//
// Like the actors' cores, this package reads no clock and does no I/O. Package membership gathers the facts.
package fitness

import (
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
)

// Condition is a set of findings about a node. Nodes tell each other theirs, so a bit never changes its meaning.
type Condition uint32

// The findings.
const (
	// Reported is always set. Nodes up to 0.5.0 report no condition.
	Reported Condition = 1 << iota

	// These are symptoms. They cost nothing, because all nodes may have them.

	NoStore     // the store does not answer, or refuses writes
	Lagging     // calls of the store take a while
	Interrupted // the node has lost all other nodes more than once lately

	// These are stages of a node's life.

	Joining  // it has not compared itself with the other nodes yet
	Loading  // it does not have the whole board yet
	Draining // it is about to stop

	// These are faults.

	StoreLost    // the store works for another node, but not for this one
	RecordsStale // other nodes may have stored changes that this node could not read
	TilesStale   // as RecordsStale, and no other node confirms that the live board is still public
	CutOff       // a larger group of nodes serves the board without this one
	LostTieBreak // an equally large group serves the board too, and takes the players
	OtherBoard   // this node is alone, and a cluster with another board expects it as a member
	Slow         // it is much slower than the others
	Unstable     // it is Interrupted, and the others are not
	Crashing     // its peers have seen it crash repeatedly
	ClockJumped  // its clock has jumped ahead, and is not trusted yet
	ClockLeads   // its clock is ahead of that of the only other node
	ClockOff     // its clock is too far from the others for exact cooldowns
	ClockFarOff  // its clock is off by several seconds
	Starved      // it is Slow for lack of processor time, so it may learn of a removal much too late
)

// lostDuties says which duties each finding costs, and what operators read about it.
// A cause comes before the findings that it can bring about: a slow node also misreads the others' clocks.
var lostDuties = []struct {
	finding Condition
	duties  duty.Set
	kind    board.FaultKind // "" if the finding names no fault
	detail  string
}{
	{finding: Joining, duties: duty.Own | duty.Plan},
	{finding: Loading, duties: duty.TakePlayers},
	{finding: Draining, duties: duty.Own | duty.TakePlayers},
	{
		Slow, duty.Own | duty.TakePlayers,
		board.FaultSlow, "is much slower than the other nodes: check its processor, memory and network",
	},
	{finding: Starved, duties: duty.ShowTiles | duty.ShowRecords},
	{
		Unstable, duty.Own | duty.TakePlayers,
		board.FaultUnstable, "keeps losing the other nodes: check its network",
	},
	{Crashing, duty.TakePlayers, board.FaultUnstable, "keeps crashing: read its log"},
	{
		CutOff, duty.All &^ duty.Write,
		board.FaultCut, "does not reach the other nodes: check its --join, its secret and the network",
	},
	{
		LostTieBreak, duty.TakePlayers,
		board.FaultCut, "serves the board apart from other nodes: check --join, the secret and the network",
	},
	{
		OtherBoard, duty.TakePlayers,
		board.FaultRefused, "has another board than the nodes that try to join it: check --cassandra-keyspace",
	},
	{
		StoreLost, duty.Own | duty.TakePlayers,
		board.FaultStore, "cannot use the store, although other nodes can: check its network",
	},
	{
		RecordsStale, duty.ShowRecords | duty.TakePlayers,
		board.FaultStore, "has lost the store or was frozen, and is catching up: if this lasts, check its network",
	},
	{finding: TilesStale, duties: duty.ShowTiles},
	{
		ClockOff, duty.Own | duty.Plan,
		board.FaultClock, "has a clock that differs from the others, or has just jumped: check its time service",
	},
	// The node would let bans and sign-ins end at the wrong time.
	{finding: ClockFarOff, duties: duty.Write | duty.ShowRecords | duty.TakePlayers},
	{
		ClockLeads, duty.Plan,
		board.FaultClock, "has a clock that is ahead of the only other node: check the time service on both",
	},
	{finding: ClockJumped, duties: duty.Plan},
}

// HasAny reports whether the condition has one of the given findings.
func (c Condition) HasAny(findings Condition) bool { return c&findings != 0 }

// Duties returns what a node in this condition may do.
func (c Condition) Duties() duty.Set {
	duties := duty.All
	for _, f := range lostDuties {
		if c.HasAny(f.finding) {
			duties &^= f.duties
		}
	}
	return duties
}

// Fault returns the main fault of a node in this condition, if it has one.
func (c Condition) Fault(address string) (fault board.Fault, found bool) {
	for _, f := range lostDuties {
		if c.HasAny(f.finding) && f.kind != "" {
			return board.Fault{Machine: address, Kind: f.kind, Detail: f.detail}, true
		}
	}
	return board.Fault{}, false
}

// If returns the findings if they apply, and otherwise none.
func (c Condition) If(applies bool) Condition {
	if applies {
		return c
	}
	return 0
}
