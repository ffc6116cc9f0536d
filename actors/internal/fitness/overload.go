package fitness

import "github.com/placed-board/placed/board"

const (
	// HiccupMs is how long a node may stall without counting as faulty (invariant I11 in ARCHITECTURE.md).
	HiccupMs = 4000
	// overloadPatienceMs is how long a node postpones a fault while the other nodes have no spare CPU time either.
	// Its work and its players would only add to their load.
	overloadPatienceMs = 60_000
)

// silenceFaults are the faults that a node can get merely because it has not read its messages.
const silenceFaults = CutOff | LostTieBreak | StoreLost | RecordsStale

// overloadJudge postpones the silenceFaults of a node that lacks CPU time. The messages that seem to be missing may
// then wait unread in the node's sockets.
type overloadJudge struct {
	lacksCPU hold      // active while the node is both TimersLate and Lagging, and for HiccupMs afterwards
	faulty   stopwatch // runs while the node has one of the silenceFaults, whether it is postponed or not
}

// excuses reports whether the node has silenceFaults that it should not report yet. found has the findings of all
// other judges, and last is the node's previous condition.
func (j *overloadJudge) excuses(f *Facts, found, last Condition) bool {
	lacksCPU := j.lacksCPU.update(f.NowMs, found.HasAny(TimersLate) && found.HasAny(Lagging), HiccupMs)
	faultyMs := j.faulty.update(f.NowMs, found.HasAny(silenceFaults))
	switch {
	case !lacksCPU || !found.HasAny(silenceFaults):
		return false
	case last.HasAny(silenceFaults): // the node has reported such a fault already, and does not withdraw it
		return false
	case found.HasAny(Slow | Refused): // the node gives up its players anyway
		return false
	case f.othersHaveSpareCPU(): // they could take the load, so wait only as long as a permitted stall may last
		return faultyMs < HiccupMs
	}
	return faultyMs < overloadPatienceMs
}

// withPrecautionsInstead replaces the silenceFaults in a condition by precautions. The node then keeps its work and
// its players, but stops showing what may be outdated.
func withPrecautionsInstead(c Condition) Condition {
	mayLackTiles := c.HasAny(CutOff) // tiles come from the other nodes, not from the store
	return (c &^ silenceFaults) | RecordsLate | TilesStale.If(mayLackTiles)
}

// Overloaded returns the resource for which most nodes of this side wait, or nil. own is this node's condition.
// The result has at most one element. It is a list, as in the board's status.
func (f *Facts) Overloaded(own Condition) []board.Resource {
	side := append([]OtherNode{{Condition: own}}, f.Peers...)
	mostHave := func(symptom Condition) bool {
		count := 0
		for _, node := range side {
			if node.Condition.HasAny(symptom) {
				count++
			}
		}
		return 2*count > len(side)
	}
	switch {
	case !mostHave(Lagging):
		return nil
	case mostHave(TimersLate): // this comes first, because the store seems slow too if CPU time is short
		return []board.Resource{board.ResourceProcessors}
	}
	return []board.Resource{board.ResourceStore}
}
