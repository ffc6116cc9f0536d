package fitness

const (
	// lateMs is the store latency or timer lag from which a node has the symptoms Lagging, StoreLate or TimersLate.
	lateMs = 200
	// slowMs is the store latency or timer lag from which a node is Slow, if the other nodes are clearly quicker.
	slowMs = 500
	// stallMs is the gap between two decisions that counts as a late timer. The usual gap is one second.
	stallMs = 2000
	// statusDelayMs is how long a busy node may need to tell its peers that a symptom has begun or ended.
	statusDelayMs = 2000
	// storeLateHoldMs is long, so that a node does not seem quick after a few lucky calls to an overloaded store.
	storeLateHoldMs = 10_000
	// slowHoldMs keeps a slow node from taking its work back at once. Without its work, the node seems quick again.
	slowHoldMs = 10_000
)

// slownessJudge finds out whether a node is much slower than the other nodes.
//
// Overload gives every node the same symptom, but not at the same moment. So a node first waits statusDelayMs for news
// from the other nodes. It is Slow only if at least half of all nodes are then still free of the symptom.
type slownessJudge struct {
	timersVeryLate stopwatch // runs while most timers are at least slowMs late
	storeVeryLate  stopwatch // runs while even the quickest probes of the store take at least slowMs

	timersLate, storeLate, slow hold // each keeps the finding of that name
	catchingUp                  hold // active while the node is starved of CPU time, and until it has caught up
}

// judge returns the symptoms and the faults that come from delays. gapMs is the time since the previous decision.
func (j *slownessJudge) judge(f *Facts, gapMs int64) Condition {
	medianDelayMs := max(f.StoreLatency.MedianMs, f.TimerLag.MedianMs)
	anyTimerLate := f.TimerLag.MaxMs >= lateMs || gapMs > stallMs
	anyProbeLate := f.StoreLatency.MaxMs >= lateMs
	found := Lagging.If(medianDelayMs >= lateMs)
	found |= TimersLate.If(j.timersLate.update(f.NowMs, anyTimerLate, statusDelayMs))
	found |= StoreLate.If(j.storeLate.update(f.NowMs, anyProbeLate, storeLateHoldMs))

	// A node that is Slow already stays Slow while its delays last, without a new comparison with the other nodes.
	wasSlow := j.slow.isActive(f.NowMs)
	staysSlow := wasSlow && medianDelayMs >= slowMs
	starved := j.isStarvedOfCPU(f, wasSlow)
	slowStore := j.isStoreSlowOnlyHere(f)
	found |= Slow.If(j.slow.update(f.NowMs, starved || slowStore || staysSlow, slowHoldMs))

	// A starved node falls behind, and could go on showing what a moderator has just hidden.
	catchingUp := j.catchingUp.update(f.NowMs, starved, recordsCatchUpMs)
	if catchingUp {
		found |= RecordsLate | TilesStale
	}
	return found
}

// isStarvedOfCPU reports whether the node's timers have been very late for a while, and the other nodes' timers are
// punctual. A node that was Slow already skips the comparison.
func (j *slownessJudge) isStarvedOfCPU(f *Facts, wasSlow bool) bool {
	veryLateForMs := j.timersVeryLate.update(f.NowMs, f.TimerLag.MedianMs >= slowMs)
	return veryLateForMs >= statusDelayMs && (wasSlow || f.othersHaveSpareCPU())
}

// isStoreSlowOnlyHere reports whether the store has been very slow for this node for a while, and is quick for others.
func (j *slownessJudge) isStoreSlowOnlyHere(f *Facts) bool {
	veryLateForMs := j.storeVeryLate.update(f.NowMs, f.StoreLatency.MinMs >= slowMs)
	quickNodes := f.countHealthyWithout(StoreLate)
	// One quick node is not enough, because it may just be lucky with an overloaded store.
	othersAreQuick := quickNodes >= 2 && f.isAtLeastHalf(quickNodes)
	return veryLateForMs >= statusDelayMs && othersAreQuick
}
