package fitness

import "slices"

const (
	// outOfTouchMs is how long a node may go without news of the board, and still show the board.
	outOfTouchMs = storeTimeoutMs + StoreGraceMs
	// tilesCatchUpMs gives the node's copy of the board time to catch up. The node learns from its peers' next status
	// messages that it has missed tiles, and then fetches those tiles.
	tilesCatchUpMs = 3000
	// recordsCatchUpMs gives the node time to read the records that it has missed. It includes the time for a hanging
	// read to time out.
	recordsCatchUpMs = 7000
)

// recordsJudge finds out whether other nodes may be storing changes that this node cannot read. The node could then
// show what a moderator has hidden. If the store fails for all nodes, nothing can change, so all nodes keep showing the
// board.
//
// The judge asks three questions:
//
//	Is the node behind, if only because of overload?  RecordsLate   the node hides its records
//	Is the node behind because of a fault?            RecordsStale  the node also sends its players away
//	If it is behind, could the board be private?      TilesStale    the node also hides its tiles
type recordsJudge struct {
	silentOnlyHere stopwatch // runs while the store is silent for this node, and works for a peer
	settingsWait   settingsWait
	wasStale       bool // the previous answer of isStale

	late, stale, mayBePrivate hold // each keeps the answer to one question, while the node catches up
}

// judge returns RecordsLate, RecordsStale and TilesStale, as far as they apply. gapMs is the time since the previous
// decision. storeLost says that the node is StoreLost.
func (j *recordsJudge) judge(f *Facts, gapMs int64, storeLost bool) Condition {
	// A long gap between two decisions shows that the process was frozen, while other members may have gone on.
	wasFrozen := gapMs > outOfTouchMs && f.ExpectedMembers > 0
	lacksSettingsMs := j.settingsWait.update(f)

	late := j.isLate(f, lacksSettingsMs)
	stale := j.isStale(f, lacksSettingsMs, storeLost, wasFrozen)
	if !late && !stale {
		return 0
	}
	// Tiles come from the peers, so the node may still show a public board. A private board needs current records,
	// which say who may see it. Just after a freeze, the peers' statuses may be outdated, so they confirm nothing.
	surelyPublic := !wasFrozen && f.peersConfirmPublicBoard()
	mayBePrivate := j.mayBePrivate.update(f.NowMs, !surelyPublic, tilesCatchUpMs)
	return RecordsLate.If(late) | RecordsStale.If(stale) | TilesStale.If(mayBePrivate)
}

// isLate reports whether the node is RecordsLate. That finding protects privacy, so it never waits for longGraceMs.
// TilesStale cannot outlast it, so it is held long enough for the tiles to catch up.
func (j *recordsJudge) isLate(f *Facts, lacksSettingsMs int64) bool {
	silentOnlyHereMs := j.silentOnlyHere.update(f.NowMs, f.storeIsSilent() && f.anyPeerWithout(NoStore))
	isBehind := silentOnlyHereMs >= StoreGraceMs || lacksSettingsMs >= StoreGraceMs
	return j.late.update(f.NowMs, isBehind, tilesCatchUpMs)
}

// isStale reports whether the node is RecordsStale.
func (j *recordsJudge) isStale(f *Facts, lacksSettingsMs int64, storeLost, wasFrozen bool) bool {
	// The node cannot read, and has either lost the store or not yet caught up with earlier changes.
	cannotCatchUp := f.storeIsSilent() && (storeLost || j.wasStale)
	// The node hears neither the store nor enough members, so it must assume that the others go on without it.
	outOfTouch := f.StoreSilentMs > outOfTouchMs && f.hearsTooFewMembers()
	// The node still has not read the settings that a peer has had for a long time.
	settingsStuck := lacksSettingsMs >= longGraceMs

	stale := j.stale.update(f.NowMs, cannotCatchUp || outOfTouch || settingsStuck || wasFrozen, recordsCatchUpMs)
	j.wasStale = stale
	return stale
}

// peersConfirmPublicBoard reports whether the node's settings make the board public, and are the newest settings.
// Only a peer with current records can vouch that the store has no newer settings.
func (f *Facts) peersConfirmPublicBoard() bool {
	return !f.Private && !f.lacksSettings() && f.anyPeerWithout(RecordsStale|RecordsLate)
}

// lacksSettings reports whether a peer has newer settings. This node has then missed a change in the store.
func (f *Facts) lacksSettings() bool {
	return slices.ContainsFunc(f.Peers, func(peer OtherNode) bool { return peer.SettingsVersion > f.SettingsVersion })
}

// settingsWait measures how long a node has lacked the settings that a peer has.
type settingsWait struct {
	version uint64 // of the node's settings at the previous update
	waiting stopwatch
}

// update returns the wait in milliseconds. Each version that the node reads begins a new wait, so that a series of
// quick changes does not add up.
func (w *settingsWait) update(f *Facts) int64 {
	if f.SettingsVersion != w.version {
		*w = settingsWait{version: f.SettingsVersion}
	}
	return w.waiting.update(f.NowMs, f.lacksSettings())
}
