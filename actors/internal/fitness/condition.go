package fitness

// Condition is a set of findings about a node. Nodes of different releases exchange their conditions, so a bit must
// never change its meaning. New findings are therefore added at the end, whatever their kind.
type Condition uint32

// The findings.
const (
	// Reported and ReportedV2 are set in every condition that Decide returns. A node of the previous release distrusts
	// a condition that lacks them.
	Reported Condition = 1 << iota

	// These are symptoms.

	NoStore     // the store does not answer, or refuses writes
	Lagging     // most calls to the store are slow, or most timers fire late
	Interrupted // the node has lost contact with all its peers more than once lately, or its actors keep panicking

	// These are stages of a node's life.

	Joining  // the node has not compared itself with the other nodes yet
	Loading  // the node does not have the whole board yet
	Draining // the node is about to stop

	// These are faults, and findings that accompany a fault.

	StoreLost    // the store works for a peer, but not for this node
	RecordsStale // other nodes may have stored changes that this node could not read
	TilesStale   // the node may lack tiles, or not know who may see them; only with RecordsStale or RecordsLate
	CutOff       // another side serves the board, or the node reaches too few members
	LostTieBreak // an equally strong side serves the board too, and takes the players
	Refused      // the other nodes refuse this node, because it has the wrong session key or Cassandra keyspace
	Slow         // the node's timers or its calls to the store are very late, and other nodes are clearly quicker
	Unstable     // the node is Interrupted, and other nodes can take over
	Crashing     // the peers have seen the node crash repeatedly, or the node is Unstable because of panics
	ClockJumped  // the node's clock has jumped ahead, and is not trusted yet
	ClockLeads   // the node's clock is ahead of its only peer's clock
	ClockOff     // the clock is too wrong for exact cooldowns; also set with ClockJumped if Facts.OthersMayOwn
	ClockFarOff  // the node's clock is wrong by several seconds or more; only with ClockOff
	_            // unused

	ReportedV2 // see Reported

	// These are symptoms too. They are more sensitive than Lagging, because a single delay is enough.

	TimersLate // at least one timer has fired late recently, which shows a lack of CPU time
	StoreLate  // at least one call to the store was slow recently

	// The next finding is neither a symptom nor a fault. It costs a duty, but does not blame the node.

	// RecordsLate is the milder form of RecordsStale. The node is behind with the records, so it does not show them.
	// But overload may be the cause, so the node keeps its players.
	RecordsLate

	// These describe the node's situation, and are no faults.

	BehindBalancer // a load balancer checks the node regularly
	HasPlayers     // the node has open websockets
	KeyMismatch    // the node's session key, which signs sign-ins, differs from the key that the store expects
	Full           // the node has nearly as many websockets as it allows
	Overflowing    // the node is Full, and a peer has room

	DiskFull   // a symptom: the node's own disk has no space for the files of the jobs, such as a copy of the board
	LeavesJobs // a fault: the jobs node is DiskFull, and a peer can take over. This is the last bit that fits
)

// HasAny reports whether the condition has at least one of the given findings.
func (c Condition) HasAny(findings Condition) bool { return c&findings != 0 }

// If returns c if applies is true, and otherwise the empty condition. Slow.If(isSlow) is either Slow or 0.
func (c Condition) If(applies bool) Condition {
	if applies {
		return c
	}
	return 0
}
