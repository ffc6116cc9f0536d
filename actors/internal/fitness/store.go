package fitness

import (
	"slices"
)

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
