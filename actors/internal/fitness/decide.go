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

// excuseOverload postpones the faults that missing messages cause, if the node lacks processor time. Those messages
// may then wait in the node's sockets. The node shows nothing new, but keeps its work and its viewers.
func (d *Decider) excuseOverload(f *Facts, c Condition) Condition {
	const fromSilence = CutOff | LostTieBreak | StoreLost | RecordsStale
	overloaded := d.overloaded.update(f.NowMs, c.HasAny(TimersLate) && c.HasAny(Lagging), HiccupMs)
	faultyMs := d.excused.update(f.NowMs, c.HasAny(fromSilence))
	patienceMs := int64(overloadPatienceMs)
	if f.isHalf(f.healthyWithout(TimersLate)) {
		patienceMs = HiccupMs
	}
	isNew := c.HasAny(fromSilence) && !d.last.HasAny(fromSilence)
	if !overloaded || !isNew || faultyMs >= patienceMs || c.HasAny(Slow|Refused) {
		return c
	}
	return c&^fromSilence | RecordsLate | TilesStale.If(c.HasAny(CutOff))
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
	lateMs := max(missesRecordsMs, lacksSettingsMs)
	recordsLate := d.recordsLate.update(f.NowMs, lateMs >= StoreGraceMs, tilesCatchUpMs)

	// A node that hears neither the store nor a majority of the cluster must assume that the fault is its own.
	// For an edge, half of the cluster is enough, counting the edge itself. So in a cluster of one owner and one edge,
	// the edge keeps showing the board when the owner dies.
	heard := 1 + len(f.Peers) // including this node
	hearsOnlyHalf := f.MissingMembers == heard
	inMinority := f.MissingMembers > heard || (hearsOnlyHalf && !f.Edge)
	outOfTouch := inMinority && f.StoreSilentMs > outOfTouchMs
	// A long gap between two decisions means that the process was frozen, while the other members may have gone on.
	wasFrozen := f.ExpectedMembers > 0 && f.NowMs-d.lastMs > outOfTouchMs
	// Stale records stay stale for as long as the store is silent.
	missesChanges := storeSilent && (storeLost || d.recordsStale.isActive(d.lastMs))
	isStuck := lacksSettingsMs >= longGraceMs
	recordsStale := d.recordsStale.update(f.NowMs, missesChanges || outOfTouch || wasFrozen || isStuck, recordsCatchUpMs)
	lacksRecords := recordsStale || recordsLate

	// Tiles come from the peers, so a node with stale records may still show a public board. A private board needs
	// current records, which say who may see it. The board is known to be public if this node's settings say so,
	// no peer has newer settings, and some peer has current records. Just after a freeze, the peers' statuses may be
	// outdated, so they confirm nothing.
	confirmedPublic := !f.Private && !wasFrozen && !f.lacksSettings() && f.anyPeerWithout(RecordsStale|RecordsLate)
	tilesStale := d.tilesStale.update(f.NowMs, lacksRecords && !confirmedPublic, tilesCatchUpMs)

	// Once the board is confirmed as public, TilesStale lasts another tilesCatchUpMs, or until the records are current.
	return StoreLost.If(storeLost) | RecordsStale.If(recordsStale) | RecordsLate.If(recordsLate) |
		TilesStale.If(lacksRecords && tilesStale)
}

// reportsWorkingStore reports whether a peer is newer than release 0.5.0, and says that it can use the store.
func reportsWorkingStore(peer OtherNode) bool {
	return peer.Condition.HasAny(Reported) && !peer.Condition.HasAny(NoStore)
}

// reportsQuickStore reports whether a peer says that it can use the store without delays.
func reportsQuickStore(peer OtherNode) bool {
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

// hasRoomElsewhere reports whether the balancer could send newcomers to a peer.
func (f *Facts) hasRoomElsewhere() bool {
	return slices.ContainsFunc(f.Peers, func(peer OtherNode) bool {
		c := peer.Condition
		isReachable := c.HasAny(BehindBalancer) || !f.Observed.HasAny(BehindBalancer)
		return isReachable && !c.HasAny(Full) && peer.takesPlayers()
	})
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
