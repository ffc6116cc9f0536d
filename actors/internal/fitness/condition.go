package fitness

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

// HasAny reports whether the condition has one of the given findings.
func (c Condition) HasAny(findings Condition) bool { return c&findings != 0 }

// If returns c if applies is true, and otherwise the empty condition.
func (c Condition) If(applies bool) Condition {
	if applies {
		return c
	}
	return 0
}
