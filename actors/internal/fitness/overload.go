package fitness

import (
	"github.com/placed-board/placed/board"
)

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

// Overloaded returns what most nodes of the side wait for, if anything. own is this node's condition.
func (f *Facts) Overloaded(own Condition) []board.Resource {
	side := append([]OtherNode{{Condition: own}}, f.Peers...)
	lagging, withLateTimers := 0, 0
	for _, member := range side {
		if member.Condition.HasAny(Lagging) {
			lagging++
		}
		if member.Condition.HasAny(TimersLate) {
			withLateTimers++
		}
	}
	switch {
	case 2*lagging <= len(side):
		return nil
	case 2*withLateTimers > len(side): // without processor time, the store seems slow too
		return []board.Resource{board.ResourceProcessors}
	}
	return []board.Resource{board.ResourceStore}
}
