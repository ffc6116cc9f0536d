package fitness

import (
	"slices"

	"github.com/placed-board/placed/internal/duty"
)

// Facts are what a node knows about itself and the other nodes at one moment.
type Facts struct {
	NowMs     int64 // monotonic
	Address   string
	InCluster bool      // the node gossips, though it may have no peers at the moment
	Edge      bool      // the node owns nothing, and uses the store of a sole owner
	SoleOwner bool      // the node has edges and the embedded store, so no other node can take over
	Observed  Condition // the findings that need no judgement, such as Loading and HasPlayers

	StoreSilentMs int64  // the time since the store last answered the probe, a call that the node makes every second
	StoreLatency  Delays // the duration of the probe, including the wait for the processor
	TimerLag      Delays // how late the node's timers fire
	StoreSkewMs   int64  // how far the store's clock is ahead of this node's, roughly; 0 if unknown
	WritesFail    bool   // the store's health check reports an error

	Panics int64 // how often an actor has panicked since the start

	SettingsVersion uint64 // the newest version that the node has read
	Private         bool   // the settings of that version make the board private

	Peers              []OtherNode // the other members whose status has arrived lately
	Outsiders          []OtherNode // the nodes that run according to the roster, but are not peers
	ExpectedMembers    int         // how many other members should be running
	MissingMembers     int         // how many expected members have fallen silent without announcing that they stop
	PeersSilentMs      int64       // the time since a status last arrived from any member; 0 before the first status
	KeepsCrashing      bool        // a peer reports that this node keeps crashing, which a new process cannot know itself
	OthersMayOwn       bool        // gossip knows another node that may own shards and regions
	Isolated           bool        // gossip works, but the actors' messages reach too few of the other members
	ForeignClusterSize int         // clusters that serve another board may try to join this node; the size of the largest
	LockedOut          bool        // the nodes that this node should join have refused it ever since its start
}

// Delays summarises the last few measurements of a delay.
type Delays struct {
	MinMs, MedianMs, MaxMs int64 // the minimum, the median and the maximum
}

// OtherNode is what a node knows about a peer or an outsider.
type OtherNode struct {
	Address         string
	Condition       Condition
	SettingsVersion uint64

	// These fields are set only for a peer.
	Edge         bool
	SkewMs       int64 // how far the peer's clock is certainly ahead of this node's; a delay brings it nearer to 0
	ClockUnknown bool  // the peer's clock has not been measured yet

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

// OthersTakePlayers reports whether another node takes players. A locked-out node cannot tell, and assumes so.
func (f *Facts) OthersTakePlayers() bool {
	return f.LockedOut || slices.ContainsFunc(slices.Concat(f.Peers, f.Outsiders), OtherNode.takesPlayers)
}

// anyPeerWithout reports whether some peer has none of the findings.
func (f *Facts) anyPeerWithout(findings Condition) bool {
	return slices.ContainsFunc(f.Peers, func(peer OtherNode) bool { return !peer.Condition.HasAny(findings) })
}

// lacksSettings reports whether a peer has newer settings than this node.
func (f *Facts) lacksSettings() bool {
	return slices.ContainsFunc(f.Peers, func(peer OtherNode) bool { return peer.SettingsVersion > f.SettingsVersion })
}
