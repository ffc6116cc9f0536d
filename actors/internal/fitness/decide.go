package fitness

import (
	"slices"

	"github.com/placed-board/placed/internal/duty"
)

// HiccupMs is how long a node may stand still, or be out of reach, without counting as faulty (invariant I11).
const HiccupMs = 4000

// With these limits, a node finds its fault within about 7 s. Invariant I10 in ARCHITECTURE.md promises that the board
// works again after 15 s, so the load balancer and the browsers have the remaining time to react.
const (
	// storeSilentMs is how long the store can be silent before it counts as unreachable.
	// The node probes the store every second.
	storeSilentMs = 2500
	// StoreGraceMs is how long the store must fail for this node, while it works for a peer, before the node finds
	// StoreLost. The node waits because nodes notice an outage of the whole store at different moments.
	StoreGraceMs = 3000
	// olderReleaseGraceMs replaces StoreGraceMs if the store seems to work only for peers of release 0.5.0 or older.
	// Those releases take longer to notice an outage.
	olderReleaseGraceMs = 15_000
	// outOfTouchMs is how long a node may go without news of the board, and still show the board.
	outOfTouchMs = storeSilentMs + StoreGraceMs

	// laggingMs is the store latency or timer lag from which a node is Lagging.
	laggingMs = 200
	// slowMs is the store latency or timer lag from which a node is Slow, if enough other nodes are healthy.
	slowMs = 500

	// interruptionMs is how long all peers must be silent to count as an interruption.
	// Each peer sends its status every second.
	interruptionMs = 2000
	// FlappingMs is the period within which a second interruption makes a node Interrupted, and a second crash makes it
	// Crashing.
	FlappingMs = 30_000

	// settledSplitMs is how long the groups of a split cluster may need to learn their true sizes.
	settledSplitMs = 10_000
)

// Some findings are held for these periods after their cause has ended.
const (
	// tilesCatchUpMs gives the node's copy of the board time to catch up. The node learns from its peers' next status
	// messages that it has missed tiles, and then fetches those tiles.
	tilesCatchUpMs = 3000
	// recordsCatchUpMs lets the services read the records that they have missed. It includes the time for a hanging
	// read to time out.
	recordsCatchUpMs = 7000
	// slowHoldMs keeps a slow node from taking its work back at once. Without its work, the node seems quick again.
	slowHoldMs = 10_000
)

// Decider finds a node's condition. It remembers how long symptoms have lasted. The zero value is ready for use.
type Decider struct {
	last            Condition // the result of the previous decision; 0 before the first
	firstMs, lastMs int64     // the monotonic times of the first and the previous decision

	// The state of judgeStore.
	onlyPeersHaveStore       timer // runs while the store fails for this node, but works for a peer
	recordsStale, tilesStale hold

	// The state of judgeGroup.
	outnumbered timer // runs while another group is larger than this node's group
	staysCutOff bool  // the group was outnumbered for settledSplitMs, and has been outnumbered or tied ever since
	cutOff      hold

	// The state of judgePace, which judges both the node's speed and its stability.
	slow, starved    hold
	inInterruption   bool // all peers were silent at the previous decision
	interruptedOnce  hold // active after an interruption has begun
	interruptedTwice hold // active after an interruption has begun while interruptedOnce was active

	// The state of judgeClock.
	outvoted bool // the clock was ClockFarOff when the node last had peers
}

// Decide returns the node's condition. The node calls it about once a second.
func (d *Decider) Decide(f *Facts) Condition {
	if d.last == 0 {
		d.firstMs, d.lastMs = f.NowMs, f.NowMs
	}
	c := Reported | AnswersClockProbes | f.Stage | ClockJumped.If(!f.ClockTrusted)
	c |= NoStore.If(f.WritesFail || f.StoreSilentMs > storeSilentMs)
	if !f.SoleOwner { // no other node could take over the duties of a sole owner
		c |= d.judgeStore(f, c.HasAny(NoStore))
		c |= d.judgeGroup(f)
		c |= d.judgePace(f, c.HasAny(NoStore))
		c |= d.judgeClock(f)
	}
	d.last, d.lastMs = c, f.NowMs
	return c
}

// judgeStore finds out whether other nodes may be storing changes that this node cannot read. If the store fails for
// all nodes, nothing can change, so all nodes keep showing the board.
func (d *Decider) judgeStore(f *Facts, noStore bool) Condition {
	onlyPeersHaveStoreMs := d.onlyPeersHaveStore.update(f.NowMs, noStore && f.anyPeerWithout(NoStore))
	graceMs := int64(olderReleaseGraceMs)
	if slices.ContainsFunc(f.Peers, reportsWorkingStore) {
		graceMs = StoreGraceMs
	}
	storeLost := onlyPeersHaveStoreMs >= graceMs

	// A node that hears neither the store nor a majority of the cluster must assume that the fault is its own.
	// For an edge, half of the cluster is enough, counting the edge itself. So in a cluster of one owner and one edge,
	// the edge keeps showing the board when the owner dies.
	heard := 1 + len(f.Peers) // including this node
	hearsOnlyHalf := f.Missing == heard
	inMinority := f.Missing > heard || (hearsOnlyHalf && !f.Edge)
	outOfTouch := inMinority && f.StoreSilentMs > outOfTouchMs
	// A long gap between two decisions means that the process was frozen, while the other members may have gone on.
	wasFrozen := f.Expected > 0 && f.NowMs-d.lastMs > outOfTouchMs
	// Stale records stay stale for as long as the store is silent.
	missesChanges := f.StoreSilentMs > storeSilentMs && (storeLost || d.last.HasAny(RecordsStale))
	recordsStale := d.recordsStale.update(f.NowMs, missesChanges || outOfTouch || wasFrozen, recordsCatchUpMs)

	// Tiles come from the peers, so a node with stale records may still show a public board. A private board needs
	// current records, which say who may see it. The board is known to be public if this node's settings say so,
	// no peer has newer settings, and some peer has current records. Just after a freeze, the peers' statuses may be
	// outdated, so they confirm nothing.
	confirmedPublic := !f.Private && !wasFrozen && !f.lacksSettings() && f.anyPeerWithout(RecordsStale)
	tilesStale := d.tilesStale.update(f.NowMs, recordsStale && !confirmedPublic, tilesCatchUpMs)

	// Once the board is confirmed as public, TilesStale lasts another tilesCatchUpMs, unless RecordsStale ends first.
	return StoreLost.If(storeLost) | RecordsStale.If(recordsStale) | TilesStale.If(recordsStale && tilesStale)
}

// reportsWorkingStore reports whether a peer is newer than release 0.5.0, and says that it can use the store.
func reportsWorkingStore(peer Other) bool {
	return peer.Condition.HasAny(Reported) && !peer.Condition.HasAny(NoStore)
}

// judgeGroup settles which group of a split cluster takes the players. The larger group wins. In a tie, the group with
// the lowest address wins. Both groups read the same roster, so they never both give up the players. judgeGroup also
// finds OtherBoard.
func (d *Decider) judgeGroup(f *Facts) Condition {
	own := f.Group()
	isOwn := func(address string) bool { return slices.Contains(own, address) }
	outnumbered, tied, lostTie := false, false, false
	for _, other := range f.Outsiders {
		// A rival is an outsider that is fit to own shards and regions, and whose group shares no node with this group.
		isRival := other.Condition.Duties().Has(duty.Own) && !slices.ContainsFunc(other.Group, isOwn)
		if !isRival {
			continue
		}
		switch {
		case len(other.Group) > len(own):
			outnumbered = true
		case len(other.Group) == len(own):
			tied = true
			lostTie = lostTie || other.Group[0] < own[0] // groups are sorted
		}
	}
	// A group that was outnumbered for settledSplitMs stays cut off in a later tie. For example, two nodes serve the
	// board, and a third is cut off. While one of the two restarts, the third must not take the players.
	outnumberedMs := d.outnumbered.update(f.NowMs, outnumbered)
	if outnumberedMs >= settledSplitMs {
		d.staysCutOff = true
	} else if !tied && !outnumbered {
		d.staysCutOff = false
	}
	cutOff := d.cutOff.update(f.NowMs, outnumbered || d.staysCutOff || f.Isolated, tilesCatchUpMs)
	aloneAgainstCluster := len(own) == 1 && f.ForeignNodes > 1
	return CutOff.If(cutOff) | LostTieBreak.If(lostTie) | OtherBoard.If(aloneAgainstCluster)
}

// judgePace finds out whether the node is slow, keeps losing its peers, or keeps crashing. A node with these problems
// is better than no node, so they count as faults only if other nodes can take over.
// Normally, that requires at least half of all nodes to be healthy, so overload cannot take out one node after another.
// The problems also count if the node seems unplugged: it reaches neither the store nor any other node.
func (d *Decider) judgePace(f *Facts, noStore bool) Condition {
	latencyMs := max(f.StoreLatencyMs, f.TimerLagMs)
	slow := d.slow.update(f.NowMs, latencyMs >= slowMs, slowHoldMs)
	// A node that was starved needs time to read the records that it has missed.
	starved := d.starved.update(f.NowMs, f.TimerLagMs >= slowMs, recordsCatchUpMs)
	interrupted := d.trackInterruptions(f)

	others := slices.Concat(f.Peers, f.Outsiders)
	healthy := 0
	for _, other := range others {
		if !other.Condition.HasAny(NoStore|Lagging|Interrupted) && other.Condition.Duties().Has(duty.TakePlayers) {
			healthy++
		}
	}
	// A node that reaches neither the store nor any other node cannot count the healthy nodes. If it expects at least
	// two other members, it assumes that its own network has failed.
	unplugged := len(others) == 0 && f.Expected > 1 && noStore
	halfAreHealthy := 2*healthy >= 1+len(others)
	othersCanTakeOver := halfAreHealthy || unplugged

	symptoms := Lagging.If(slow || latencyMs >= laggingMs) | Interrupted.If(interrupted)
	faults := Slow.If(slow) | Starved.If(starved) | Unstable.If(interrupted) | Crashing.If(f.KeepsCrashing)
	return symptoms | faults.If(othersCanTakeOver)
}

// trackInterruptions records whether all peers are silent, and reports whether the node is Interrupted. A node is
// Interrupted for FlappingMs after two interruptions have begun within FlappingMs. Interruptions do not count in a
// cluster of two, where the node cannot tell which side is at fault.
func (d *Decider) trackInterruptions(f *Facts) (interrupted bool) {
	silence := f.Expected > 1 && f.PeersSilentMs > interruptionMs
	begins := silence && !d.inInterruption
	d.inInterruption = silence
	isSecond := begins && d.interruptedOnce.isActive(f.NowMs)
	d.interruptedOnce.update(f.NowMs, begins, FlappingMs)
	return d.interruptedTwice.update(f.NowMs, isSecond, FlappingMs)
}

// timer measures how long a statement has been true without a break.
type timer struct {
	running bool
	sinceMs int64
}

// update records whether the statement is true now. It returns for how many milliseconds it has been true, or 0.
func (t *timer) update(nowMs int64, isTrue bool) int64 {
	if !isTrue || !t.running {
		t.running, t.sinceMs = isTrue, nowMs
	}
	return nowMs - t.sinceMs
}

// hold keeps a finding for a while after its cause has ended.
type hold struct{ untilMs int64 }

// update records whether the cause is present now, and reports whether it was present within the last holdMs.
func (h *hold) update(nowMs int64, cause bool, holdMs int64) bool {
	if cause {
		h.untilMs = nowMs + holdMs
	}
	return h.isActive(nowMs)
}

func (h *hold) isActive(nowMs int64) bool { return nowMs < h.untilMs }
