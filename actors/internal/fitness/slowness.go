package fitness

import (
	"slices"
)

const (
	// laggingMs is the store latency or timer lag that counts as late.
	laggingMs = 200
	// slowMs is the store latency or timer lag from which a node is Slow, if the other nodes are clearly quicker.
	slowMs = 500
	// slowHoldMs keeps a slow node from taking its work back at once. Without its work, the node seems quick again.
	slowHoldMs = 10_000
	// newsMs is how long a busy node may need to tell its peers that a symptom has begun or ended.
	newsMs = 2000

	// interruptionMs is how long all peers must be silent to count as an interruption.
	// Each peer sends its status every second.
	interruptionMs = 2000
	// FlappingMs is the period within which a second interruption makes a node Interrupted, and a second crash makes it
	// Crashing.
	FlappingMs = 30_000

	// A node's actors keep panicking if panicRoundsMax decisions find new panics, each within FlappingMs of the last.
	panicRoundsMax = 4
	// panicHoldMs is long, because the panics end when the node gives its work away, and would return with that work.
	panicHoldMs = 600_000
)

// pace finds out whether a node is slow, keeps losing its peers, or keeps crashing.
//
// Overload gives every node the same symptoms, but not at the same moment. So a node calls itself faulty only if its
// symptom lasts, while at least half of all nodes have no trace of that symptom.
type pace struct {
	timersLate, storeLate   hold  // the traces that the node reports to its peers
	starving                timer // runs while the timers are typically slowMs late
	waiting                 timer // runs while even the quickest probes of the store take slowMs
	slow, starved, unstable hold  // the faults

	inInterruption   bool // all peers were silent at the previous decision
	justInterrupted  hold // active during an interruption, and for newsMs after it
	interruptedOnce  hold // active after an interruption has begun
	interruptedTwice hold // active after an interruption has begun while interruptedOnce was active

	panics              int64 // Facts.Panics at the previous decision
	panicRounds         int   // how many decisions in the current series have found new panics
	panicked, panicking hold
}

// judge returns the node's symptoms and faults. sinceDecisionMs is the time since the previous call.
func (p *pace) judge(f *Facts, noStore bool, sinceDecisionMs int64) Condition {
	stoodStill := sinceDecisionMs > interruptionMs
	timersLate := p.timersLate.update(f.NowMs, stoodStill || f.TimerLag.MaxMs >= laggingMs, newsMs)
	storeLate := p.storeLate.update(f.NowMs, f.StoreLatency.MaxMs >= laggingMs, slowHoldMs)
	typicalMs := max(f.StoreLatency.MedianMs, f.TimerLag.MedianMs)
	interrupted := p.trackInterruptions(f, timersLate || typicalMs >= laggingMs)
	panicking := p.trackPanics(f)
	symptoms := Lagging.If(typicalMs >= laggingMs) | TimersLate.If(timersLate) | StoreLate.If(storeLate) |
		Interrupted.If(interrupted || panicking)

	starvingMs := p.starving.update(f.NowMs, f.TimerLag.MedianMs >= slowMs)
	halfArePunctual := f.isHalf(f.healthyWithout(TimersLate))
	wasSlow := p.slow.isActive(f.NowMs)
	starves := starvingMs >= newsMs && (wasSlow || halfArePunctual)
	// Require two quick peers, because one may just be lucky with an uneven store.
	quickStores := f.healthyWithout(StoreLate)
	waitingMs := p.waiting.update(f.NowMs, f.StoreLatency.MinMs >= slowMs)
	waitsForStore := waitingMs >= newsMs && quickStores >= 2 && f.isHalf(quickStores)
	staysSlow := wasSlow && typicalMs >= slowMs
	slow := p.slow.update(f.NowMs, starves || waitsForStore || staysSlow, slowHoldMs)
	// A starved node could go on showing what a moderator has just hidden. It then needs time to read the records.
	starved := p.starved.update(f.NowMs, starves, recordsCatchUpMs)

	// Only the statuses that arrive after an interruption show whether the peers were interrupted or late too.
	reconnected := !p.inInterruption && p.justInterrupted.isActive(f.NowMs)
	unstable := p.unstable.update(f.NowMs, interrupted && reconnected && halfArePunctual, FlappingMs)

	// A node with these faults is better than no node, so they count only while other nodes can take over.
	halfAreHealthy := f.isHalf(f.healthyWithout(0))
	// A node that reaches neither the store nor any other node cannot count the healthy nodes. If it expects at least
	// two other members, it assumes that its own network has failed.
	unplugged := len(f.Peers)+len(f.Outsiders) == 0 && f.ExpectedMembers > 1 && noStore
	faults := Slow.If(slow) | (RecordsLate | TilesStale).If(starved) |
		Unstable.If(unstable || panicking) | Crashing.If(f.KeepsCrashing || panicking)
	return symptoms | faults.If(halfAreHealthy || unplugged)
}

// healthyWithout counts the other nodes that take players, have no serious symptom, and lack the given findings too.
func (f *Facts) healthyWithout(findings Condition) (healthy int) {
	for _, other := range slices.Concat(f.Peers, f.Outsiders) {
		if !other.Condition.HasAny(NoStore|Lagging|Interrupted|findings) && other.takesPlayers() {
			healthy++
		}
	}
	return healthy
}

// isHalf reports whether a number of nodes is at least half of all running nodes, including this node.
// It leaves out the outsiders that have yielded, such as spare nodes.
func (f *Facts) isHalf(nodes int) bool {
	all := 1 + len(f.Peers)
	for _, outsider := range f.Outsiders {
		if !outsider.Condition.HasAny(CutOff) {
			all++
		}
	}
	return 2*nodes >= all
}
