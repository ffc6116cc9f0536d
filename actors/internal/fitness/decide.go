package fitness

import (
	"slices"

	"github.com/placed-board/placed/internal/duty"
)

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
)

// Decider finds a node's condition. It remembers how long symptoms have lasted. The zero value is ready for use.
type Decider struct {
	last            Condition // the result of the previous decision; 0 before the first
	firstMs, lastMs int64     // the monotonic times of the first and the previous decision

	// The state of judgeStore.
	onlyPeersHaveStore       timer // runs while the store fails for this node, but works for a peer
	missesRecords            timer // the same, but only while reads fail
	settings                 settingsWait
	noStore, behind          hold
	recordsStale, tilesStale hold

	// The state of judgeGroup.
	outnumbered timer // runs while another group is larger than this node's group
	staysCutOff bool  // the group was outnumbered for settledSplitMs, and has been outnumbered or tied ever since
	cutOff      hold

	pace pace

	// The state of judgeClock.
	outvoted bool // the clock was ClockFarOff when the node last had peers
}

// Decide returns the node's condition. The node calls it about once a second.
func (d *Decider) Decide(f *Facts) Condition {
	if d.last == 0 {
		d.firstMs, d.lastMs = f.NowMs, f.NowMs
	}
	c := Reported | AnswersClockProbes | f.Stage | ClockJumped.If(!f.ClockTrusted)
	noStore := f.WritesFail || f.StoreSilentMs > storeSilentMs
	// One answer among many timeouts must not convince the peers that the store works for this node.
	c |= NoStore.If(d.noStore.update(f.NowMs, noStore, StoreGraceMs))
	if !f.SoleOwner { // no other node could take over the duties of a sole owner
		c |= d.judgeStore(f, noStore)
		c |= d.judgeGroup(f)
		c |= d.pace.judge(f, noStore, f.NowMs-d.lastMs)
		c |= d.judgeClock(f)
	}
	d.last, d.lastMs = c, f.NowMs
	return c
}

// judgeStore finds out whether other nodes may be storing changes that this node cannot read. If the store fails for
// all nodes, nothing can change, so all nodes keep showing the board.
func (d *Decider) judgeStore(f *Facts, noStore bool) Condition {
	onlyPeersHaveStoreMs := d.onlyPeersHaveStore.update(f.NowMs, noStore && f.anyPeerWithout(NoStore))
	graceMs := int64(longGraceMs)
	// A node without processor time may have answers in its sockets that it has not read yet.
	isBusy := d.last.HasAny(TimersLate)
	if d.last.HasAny(StoreLost) || !isBusy && slices.ContainsFunc(f.Peers, reportsQuickStore) {
		graceMs = StoreGraceMs
	}
	storeLost := onlyPeersHaveStoreMs >= graceMs

	// Privacy cannot wait for the proof of a fault, so a node that is merely late also shows nothing.
	storeSilent := f.StoreSilentMs > storeSilentMs
	missesRecordsMs := d.missesRecords.update(f.NowMs, storeSilent && slices.ContainsFunc(f.Peers, reportsWorkingStore))
	lacksSettingsMs := d.settings.update(f)
	behind := d.behind.update(f.NowMs, max(missesRecordsMs, lacksSettingsMs) >= StoreGraceMs, tilesCatchUpMs)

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
	missesChanges := storeSilent && (storeLost || d.last.HasAny(RecordsStale))
	isStuck := lacksSettingsMs >= longGraceMs
	recordsStale := d.recordsStale.update(f.NowMs, missesChanges || outOfTouch || wasFrozen || isStuck, recordsCatchUpMs)
	lacksRecords := recordsStale || behind

	// Tiles come from the peers, so a node with stale records may still show a public board. A private board needs
	// current records, which say who may see it. The board is known to be public if this node's settings say so,
	// no peer has newer settings, and some peer has current records. Just after a freeze, the peers' statuses may be
	// outdated, so they confirm nothing.
	confirmedPublic := !f.Private && !wasFrozen && !f.lacksSettings() && f.anyPeerWithout(RecordsStale)
	tilesStale := d.tilesStale.update(f.NowMs, lacksRecords && !confirmedPublic, tilesCatchUpMs)

	// Once the board is confirmed as public, TilesStale lasts another tilesCatchUpMs, or until the records are current.
	return StoreLost.If(storeLost) | RecordsStale.If(recordsStale) | Behind.If(behind) |
		TilesStale.If(lacksRecords && tilesStale)
}

// reportsWorkingStore reports whether a peer is newer than release 0.5.0, and says that it can use the store.
func reportsWorkingStore(peer Other) bool {
	return peer.Condition.HasAny(Reported) && !peer.Condition.HasAny(NoStore)
}

// reportsQuickStore reports whether a peer says that it can use the store without delays.
func reportsQuickStore(peer Other) bool {
	return reportsWorkingStore(peer) && !peer.Condition.HasAny(Lagging)
}

// settingsWait measures how long a node has lacked the settings that a peer has.
type settingsWait struct {
	version uint64 // of the node's settings at the previous update
	waiting timer
}

// update returns the wait in milliseconds. Each version that the node reads begins a new wait, so that a series of
// quick changes does not add up.
func (w *settingsWait) update(f *Facts) int64 {
	if f.SettingsVersion != w.version {
		*w = settingsWait{version: f.SettingsVersion}
	}
	return w.waiting.update(f.NowMs, f.lacksSettings())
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
	// A node without processor time may only be late in reading its peers' statuses.
	isStarved := d.last.HasAny(TimersLate) && d.last.HasAny(Lagging)
	isProven := outnumbered && (!isStarved || outnumberedMs >= HiccupMs)
	cutOff := d.cutOff.update(f.NowMs, isProven || d.staysCutOff || f.Isolated, tilesCatchUpMs)
	aloneAgainstCluster := len(own) == 1 && f.ForeignNodes > 1
	return CutOff.If(cutOff) | LostTieBreak.If(lostTie) | OtherBoard.If(aloneAgainstCluster)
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
