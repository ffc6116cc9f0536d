package fitness

import (
	"slices"

	"github.com/placed-board/placed/internal/duty"
)

// A node finds a fault within about 7 s. That leaves the balancer and the pages time to react within the 15 s of I10.
const (
	// storeSilentMs is how long the store may not answer. The node calls it every second.
	storeSilentMs = 2500
	// StoreGraceMs is how long only other nodes must have had the store. Nodes notice an outage at different moments.
	StoreGraceMs = 3000

	// A node is Lagging from laggingMs of latency on. From slowMs on, it yields to nodes that are not Lagging.
	laggingMs = 200
	slowMs    = 500

	// A silence of all peers for interruptionMs is an interruption. They send their status every second.
	interruptionMs = 2000
	// FlappingMs is the period within which a second interruption, or a second crash, makes a node unstable.
	FlappingMs = 30_000

	// Some findings outlast their cause.
	tilesCatchUpMs   = 3000   // the feed fetches what it lacks after the peers' next status
	recordsCatchUpMs = 7000   // a service's read may first have to time out
	slowHoldMs       = 10_000 // a node is quicker without its work, and must not take it back at once
)

// Decider finds a node's condition. It remembers how long symptoms have lasted. The zero value is ready for use.
type Decider struct {
	last Condition

	behindOthers                           timer // runs while only other nodes have the store
	recordsStale, tilesStale, cutOff, slow hold
	inInterruption                         bool
	interruptedOnce, interruptedTwice      hold
}

// Decide returns the node's condition. The node calls it about once a second.
func (d *Decider) Decide(f *Facts) Condition {
	c := Reported | f.Stage | ClockJumped.If(!f.ClockTrusted)
	c |= NoStore.If(f.WritesFail || f.StoreSilentMs > storeSilentMs)
	if !f.SoleOwner {
		c |= d.judgeStore(f, c.HasAny(NoStore))
		c |= d.judgeGroup(f)
		c |= d.judgePace(f, c.HasAny(NoStore))
		c |= d.judgeClock(f)
	}
	d.last = c
	return c
}

// judgeStore finds out whether the board goes on without this node.
// If no node has the store, nothing can change, so all keep showing the board.
func (d *Decider) judgeStore(f *Facts, noStore bool) Condition {
	lost := d.behindOthers.runsFor(f.NowMs, noStore && f.anyPeerWithout(NoStore)) >= StoreGraceMs

	// A node that hears neither the store nor most of the others must assume that the fault is its own.
	silent := f.StoreSilentMs > storeSilentMs
	alone := f.StoreSilentMs > storeSilentMs+StoreGraceMs && f.Missing > 1+len(f.Peers)
	stillBehind := d.last.HasAny(RecordsStale) && silent
	recordsStale := d.recordsStale.holds(f.NowMs, lost && silent || alone || stillBehind, recordsCatchUpMs)

	// Tiles come from the peers. On a private board, the node would also have to know who is still a member.
	confirmedPublic := !f.Private && !f.lacksSettings() && f.anyPeerWithout(RecordsStale)
	tilesStale := d.tilesStale.holds(f.NowMs, recordsStale && !confirmedPublic, tilesCatchUpMs)

	return StoreLost.If(lost) | RecordsStale.If(recordsStale) | TilesStale.If(recordsStale && tilesStale)
}

// judgeGroup settles which side of a split cluster serves the players: the larger one, or the one with the lowest
// address. Both sides read the same roster, so they never both step back.
func (d *Decider) judgeGroup(f *Facts) Condition {
	own := f.Group()
	isOwn := func(address string) bool { return slices.Contains(own, address) }
	outnumbered, spare := false, false
	for _, other := range f.Outsiders {
		if !other.Condition.Duties().Has(duty.Own) || slices.ContainsFunc(other.Group, isOwn) {
			continue
		}
		outnumbered = outnumbered || len(other.Group) > len(own)
		spare = spare || len(other.Group) == len(own) && other.Group[0] < own[0]
	}
	cutOff := d.cutOff.holds(f.NowMs, outnumbered || f.Isolated, tilesCatchUpMs)
	return CutOff.If(cutOff) | SpareHalf.If(spare) | OtherBoard.If(len(own) == 1 && f.ForeignNodes > 1)
}

// judgePace finds a node that is slow or keeps dropping out. Such a node is better than none, so it steps back only
// while at least half of the nodes are sound. Overload therefore cannot take out one node after the other.
func (d *Decider) judgePace(f *Facts, noStore bool) Condition {
	slow := d.slow.holds(f.NowMs, f.StoreLatencyMs >= slowMs, slowHoldMs)
	interrupted := d.isInterrupted(f)

	others, sound := slices.Concat(f.Peers, f.Outsiders), 0
	for _, other := range others {
		if !other.Condition.HasAny(NoStore|Lagging|Interrupted) && other.Condition.Duties().Has(duty.TakePlayers) {
			sound++
		}
	}
	unplugged := len(others) == 0 && f.Expected > 1 && noStore
	canYield := 2*sound >= 1+len(others) || unplugged

	symptoms := Lagging.If(slow || f.StoreLatencyMs >= laggingMs) | Interrupted.If(interrupted)
	return symptoms | Slow.If(slow && canYield) | Unstable.If(interrupted && canYield)
}

// isInterrupted reports whether the node has lost all its peers twice within FlappingMs.
// With only one peer, the node cannot tell whose fault that was.
func (d *Decider) isInterrupted(f *Facts) bool {
	silence := f.Expected > 1 && f.PeersSilentMs > interruptionMs
	begins := silence && !d.inInterruption
	d.inInterruption = silence
	isSecond := begins && d.interruptedOnce.holds(f.NowMs, false, FlappingMs)
	d.interruptedOnce.holds(f.NowMs, begins, FlappingMs)
	return d.interruptedTwice.holds(f.NowMs, isSecond, FlappingMs)
}

// timer measures how long something has been true.
type timer struct {
	running bool
	sinceMs int64
}

// runsFor records whether the thing is true now, and returns for how many milliseconds it has been.
func (t *timer) runsFor(nowMs int64, isTrue bool) int64 {
	if !isTrue || !t.running {
		t.running, t.sinceMs = isTrue, nowMs
	}
	return nowMs - t.sinceMs
}

// hold keeps a finding for a while after its cause has ended.
type hold struct{ untilMs int64 }

// holds records whether the cause is present now, and reports whether it was within the last holdMs.
func (h *hold) holds(nowMs int64, cause bool, holdMs int64) bool {
	if cause {
		h.untilMs = nowMs + holdMs
	}
	return nowMs < h.untilMs
}
