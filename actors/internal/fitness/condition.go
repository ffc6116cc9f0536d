package fitness

// Condition is a set of findings about a node, with one bit for each finding.
//
// Nodes of different releases exchange their conditions, so a bit must never change its meaning. Bit 20 is unused.
type Condition uint32

// A node observes these findings by itself, without a comparison with other nodes. Facts.Observed has them.
// The first four cost duties. The others only describe the node's situation.
const (
	Joining        Condition = 1 << 4  // the node has not compared itself with the other nodes yet
	Loading        Condition = 1 << 5  // the node does not have the whole board yet
	Draining       Condition = 1 << 6  // the node is about to stop
	ClockJumped    Condition = 1 << 16 // the node's clock has jumped ahead, and is not trusted yet
	BehindBalancer Condition = 1 << 25 // a load balancer checks the node regularly
	HasPlayers     Condition = 1 << 26 // the node has open websockets
	KeyMismatch    Condition = 1 << 27 // the node's key for signing sign-ins is not the key that the store expects
	Full           Condition = 1 << 28 // the node has nearly as many websockets as it allows
	DiskFull       Condition = 1 << 30 // the node's disk has no space for the jobs' files, such as a copy of the board
)

// Symptoms cost no duty, because all nodes may have them at once. Other nodes compare them with their own symptoms.
const (
	NoStore     Condition = 1 << 1  // the store does not answer, or refuses writes
	Lagging     Condition = 1 << 2  // most calls to the store are slow, or most timers fire late
	Interrupted Condition = 1 << 3  // the node has repeatedly lost all its peers, or its actors keep panicking
	TimersLate  Condition = 1 << 22 // at least one timer has fired late recently, which shows a lack of CPU time
	StoreLate   Condition = 1 << 23 // at least one call to the store was slow recently

	symptoms = NoStore | Lagging | Interrupted | TimersLate | StoreLate
)

// Precautions cost a duty, but do not blame the node. They may accompany a fault.
const (
	RecordsLate Condition = 1 << 24 // the node is behind with the records, perhaps only because of overload
	TilesStale  Condition = 1 << 9  // the node is behind with the records, and may lack tiles or not know who sees them
	Overflowing Condition = 1 << 29 // the node is Full, and a peer has room
)

// Faults cost duties, and blame the node. Operators are told about them.
const (
	StoreLost    Condition = 1 << 7  // the store works for a peer, but not for this node
	RecordsStale Condition = 1 << 8  // other nodes may have stored changes that this node could not read
	CutOff       Condition = 1 << 10 // another side serves the board, or the node reaches too few members
	LostTieBreak Condition = 1 << 11 // an equally strong side serves the board too, and takes the players
	Refused      Condition = 1 << 12 // the other nodes refuse this node for its session key or its Cassandra keyspace
	Slow         Condition = 1 << 13 // the node's timers or calls to the store are much later than those of other nodes
	Unstable     Condition = 1 << 14 // the node is Interrupted, and other nodes can take over
	Crashing     Condition = 1 << 15 // the peers have seen the node crash repeatedly, or its actors keep panicking
	ClockLeads   Condition = 1 << 17 // the node's clock is ahead of its only peer's clock
	ClockOff     Condition = 1 << 18 // the clock is too wrong for cooldowns, or has jumped while another node may own
	ClockFarOff  Condition = 1 << 19 // the node is ClockOff, by several seconds or more
	LeavesJobs   Condition = 1 << 31 // the jobs node is DiskFull, and a peer can take over
)

// formatBits are no finding. Every condition that Decide returns has them, because a node of release 0.7.0 takes a
// condition without them for that of an older release.
const formatBits Condition = 1<<0 | 1<<21

// HasAny reports whether the condition has at least one of the given findings.
func (c Condition) HasAny(findings Condition) bool { return c&findings != 0 }

// If returns c if applies is true, and otherwise the empty condition. Slow.If(isSlow) is either Slow or 0.
func (c Condition) If(applies bool) Condition {
	if applies {
		return c
	}
	return 0
}
