package fitness

import (
	"slices"

	"github.com/placed-board/placed/internal/duty"
)

// Facts are what a node knows about itself and the other nodes at one moment.
type Facts struct {
	// The node itself.
	NowMs     int64 // from a monotonic clock
	Address   string
	InCluster bool   // the node gossips, though it may have no peers at the moment
	Edge      bool   // the node is an edge
	SoleOwner bool   // the node is a sole owner, so no other node can take over
	RunsJobs  bool   // the node owns the ops shard
	TimerLag  Delays // how late the node's timers fire; they are late if the node lacks CPU time
	Panics    int64  // how often an actor has panicked since the start

	// Observed has the findings that need no comparison with other nodes, such as Loading. Decide finds all others.
	Observed Condition

	// The store. The node probes it with a call every second.
	StoreSilentMs   int64  // the time since the store last answered a probe
	StoreLatency    Delays // how long the probes take, including the wait for the CPU
	StoreSkewMs     int64  // how far the store's clock is ahead of this node's, roughly; 0 if unknown
	WritesFail      bool   // the store refuses writes, according to its health check
	SettingsVersion uint64 // the newest version of the board's settings that the node has read
	Private         bool   // those settings make the board private

	// The other nodes of this board.
	Peers           []OtherNode
	Outsiders       []OtherNode
	ExpectedMembers int   // how many other members should be running
	MissingMembers  int   // how many of those have fallen silent without announcing that they stop
	PeersSilentMs   int64 // the time since a status last arrived from any member; 0 before the first status
	KeepsCrashing   bool  // a peer reports that this node keeps crashing, which a new process cannot know itself
	OthersMayOwn    bool  // gossip knows another node that may own shards and regions
	Isolated        bool  // gossip works, but the actors' messages reach too few of the other members

	// Nodes refuse to gossip with each other if their session keys or keyspaces differ.
	ForeignClusterSize int  // the number of nodes in the largest cluster that this node has refused; 0 if none
	LockedOut          bool // the nodes that this node should join have refused it ever since its start
}

// Delays summarises the last few measurements of a delay.
type Delays struct {
	MinMs, MedianMs, MaxMs int64
}

// OtherNode is what a node knows about a peer or an outsider.
type OtherNode struct {
	Address         string
	Condition       Condition
	SettingsVersion uint64

	// These fields are set only for a peer.
	Edge         bool
	Ready        bool // its /readyz succeeds
	ClockUnknown bool // the peer's clock has not been measured yet
	// SkewMs is how far the peer's clock is ahead of this node's. It is negative if the peer's clock is behind.
	// Network delays make the measurement inexact, so it is the possible value that is nearest to 0.
	SkewMs int64

	// This field is set only for an outsider.
	Side []string // the addresses of the outsider and its peers, sorted
}

func (o OtherNode) takesPlayers() bool { return o.Condition.Duties().Has(duty.TakePlayers) }

// Side returns the addresses of the node and its peers, sorted.
func (f *Facts) Side() []string {
	side := []string{f.Address}
	for _, peer := range f.Peers {
		side = append(side, peer.Address)
	}
	slices.Sort(side)
	return side
}

// otherNodes returns the peers and the outsiders.
func (f *Facts) otherNodes() []OtherNode { return slices.Concat(f.Peers, f.Outsiders) }

// OthersTakePlayers reports whether another node takes players. A locked-out node cannot tell, and assumes so.
func (f *Facts) OthersTakePlayers() bool {
	return f.LockedOut || slices.ContainsFunc(f.otherNodes(), OtherNode.takesPlayers)
}

// anyPeerWithout reports whether some peer has none of the findings.
func (f *Facts) anyPeerWithout(findings Condition) bool {
	return slices.ContainsFunc(f.Peers, func(peer OtherNode) bool { return !peer.Condition.HasAny(findings) })
}

// healthyOthers returns the other nodes that take players, and are neither NoStore, Lagging nor Interrupted.
func (f *Facts) healthyOthers() (healthy []OtherNode) {
	for _, other := range f.otherNodes() {
		if other.takesPlayers() && !other.Condition.HasAny(NoStore|Lagging|Interrupted) {
			healthy = append(healthy, other)
		}
	}
	return healthy
}

// countHealthyWithout counts the healthy other nodes that do not have a symptom.
func (f *Facts) countHealthyWithout(symptom Condition) (count int) {
	for _, other := range f.healthyOthers() {
		if !other.Condition.HasAny(symptom) {
			count++
		}
	}
	return count
}

// hearsTooFewMembers reports whether at least as many members are missing as are present.
//
// For an edge, more members must be missing than are present. So the only edge of an owner keeps showing the board
// when the owner dies. Only the owner has the store, so nothing can change meanwhile.
func (f *Facts) hearsTooFewMembers() bool {
	present := 1 + len(f.Peers) // including this node
	if f.Edge {
		return present < f.MissingMembers
	}
	return present <= f.MissingMembers
}

// isAtLeastHalf reports whether count nodes are at least half of all running nodes, including this node.
// Outsiders that are CutOff do not count as running, because they take no part in serving the board.
func (f *Facts) isAtLeastHalf(count int) bool {
	running := 1 + len(f.Peers)
	for _, outsider := range f.Outsiders {
		if !outsider.Condition.HasAny(CutOff) {
			running++
		}
	}
	return 2*count >= running
}

// othersHaveSpareCPU reports whether healthy other nodes with punctual timers are at least half of all running nodes.
func (f *Facts) othersHaveSpareCPU() bool { return f.isAtLeastHalf(f.countHealthyWithout(TimersLate)) }
