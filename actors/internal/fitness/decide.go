package fitness

import "slices"

// HiccupMs is how long a node may stand still without counting as faulty (invariant I11).
const HiccupMs = 4000

// With these limits, a node finds its fault within about 8 s, unless the cluster is overloaded too. Invariant I10 in
// ARCHITECTURE.md promises that the board works again after 15 s, so the load balancer and the browsers have the
// remaining time to react.
const (
	// storeSilentMs is how long the store can be silent before it counts as unreachable.
	// The node probes the store every second.
	storeSilentMs = 2500
	// StoreGraceMs is how long the store must fail for this node, while it works for a peer, before the node finds
	// StoreLost. The node waits because nodes notice an outage of the whole store at different moments.
	StoreGraceMs = 3000
	// longGraceMs replaces StoreGraceMs unless the store works well for some peer. An overloaded store leaves single
	// nodes without an answer by chance, and releases up to 0.5.0 take longer to notice an outage.
	longGraceMs = 15_000
	// outOfTouchMs is how long a node may go without news of the board, and still show the board.
	outOfTouchMs = storeSilentMs + StoreGraceMs
	// overloadPatienceMs is how long a node postpones a fault while most nodes lack processor time. Its work and its
	// viewers would only add to their load.
	overloadPatienceMs = 60_000
)

// Some findings are held for these periods after their cause has ended.
const (
	// tilesCatchUpMs gives the node's copy of the board time to catch up. The node learns from its peers' next status
	// messages that it has missed tiles, and then fetches those tiles.
	tilesCatchUpMs = 3000
	// recordsCatchUpMs lets the services read the records that they have missed. It includes the time for a hanging
	// read to time out.
	recordsCatchUpMs = 7000
)

// Decider finds a node's condition. It remembers how long symptoms have lasted. The zero value is ready for use.
type Decider struct {
	last            Condition // the result of the previous decision; 0 before the first
	firstMs, lastMs int64     // the monotonic times of the first and the previous decision

	// The state of judgeStore.
	onlyPeersHaveStore       timer // runs while the store fails for this node, but works for a peer
	missesRecords            timer // the same, but only while reads fail
	settings                 settingsWait
	noStore, recordsLate     hold
	recordsStale, tilesStale hold

	sides      sides
	overloaded hold  // the node has lacked processor time lately
	excused    timer // runs while the node has a fault that overload may explain
	pace       pace

	// The state of judgeClock.
	outvoted bool // the clock was ClockFarOff when the node last had peers
}

// Decide returns the node's condition. The node calls it about once a second.
func (d *Decider) Decide(f *Facts) Condition {
	if d.last == 0 {
		d.firstMs, d.lastMs = f.NowMs, f.NowMs
	}
	c := Reported | ReportedV2 | f.Observed
	c |= Overflowing.If(c.HasAny(Full) && f.hasRoomElsewhere())
	noStore := f.WritesFail || f.StoreSilentMs > storeSilentMs
	// One answer among many timeouts must not convince the peers that the store works for this node.
	c |= NoStore.If(d.noStore.update(f.NowMs, noStore, StoreGraceMs))
	if !f.SoleOwner { // no other node could take over the duties of a sole owner
		c |= d.judgeStore(f, noStore)
		c |= d.sides.judge(f, d.last)
		c |= d.pace.judge(f, noStore, f.NowMs-d.lastMs)
		c |= d.judgeClock(f)
		c = d.excuseOverload(f, c)
	}
	d.last, d.lastMs = c, f.NowMs
	return c
}

// hasRoomElsewhere reports whether the balancer could send newcomers to a peer.
func (f *Facts) hasRoomElsewhere() bool {
	return slices.ContainsFunc(f.Peers, func(peer OtherNode) bool {
		c := peer.Condition
		isReachable := c.HasAny(BehindBalancer) || !f.Observed.HasAny(BehindBalancer)
		return isReachable && !c.HasAny(Full) && peer.takesPlayers()
	})
}
