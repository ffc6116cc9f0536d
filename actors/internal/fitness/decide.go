package fitness

import (
	"slices"

	"github.com/placed-board/placed/internal/duty"
)

// Decider finds a node's condition. The zero value is ready for use. It is not safe for concurrent use.
type Decider struct {
	last    Condition // the result of the previous decision; 0 before the first
	lastMs  int64     // Facts.NowMs at the previous decision
	firstMs int64     // Facts.NowMs at the first decision

	// Each judge applies the rules for one kind of fault, and remembers how long their causes have lasted.
	store         storeJudge
	sides         sideJudge
	slowness      slownessJudge
	interruptions interruptionJudge
	panics        panicJudge
	clock         clockJudge
	overload      overloadJudge
}

// Decide returns the node's condition. The node calls it about once a second.
func (d *Decider) Decide(f *Facts) Condition {
	if d.last == 0 {
		d.firstMs, d.lastMs = f.NowMs, f.NowMs
	}
	found := Reported | ReportedV2 | f.Observed
	found |= Overflowing.If(found.HasAny(Full) && f.anyPeerHasRoom())
	found |= d.store.symptom(f)
	if !f.SoleOwner { // no other node could take over the duties of a sole owner
		found |= d.store.judge(f, d.last, d.lastMs)
		found |= d.sides.judge(f, d.last)
		found |= d.judgeSpeedAndStability(f)
		found |= d.clock.judge(f, f.NowMs-d.firstMs)
		found |= LeavesJobs.If(f.mustLeaveJobs(d.last))
		found = d.overload.postponeFaults(f, found, d.last)
	}
	d.last, d.lastMs = found, f.NowMs
	return found
}

// judgeSpeedAndStability returns the findings of a node that works, but works badly. Such a node is better than no
// node. So it reports only its symptoms, unless other nodes can take over.
func (d *Decider) judgeSpeedAndStability(f *Facts) Condition {
	found := d.slowness.judge(f, f.NowMs-d.lastMs)
	isLate := found.HasAny(TimersLate | Lagging)
	found |= d.interruptions.judge(f, isLate)
	found |= d.panics.judge(f)
	found |= Crashing.If(f.KeepsCrashing)
	if f.othersCanTakeOver() {
		return found
	}
	// No other node could do the work instead, so the node keeps its duties, and only reports its symptoms.
	// It even keeps showing the board while it lacks CPU time. The findings of storeJudge still apply.
	const symptoms = Lagging | TimersLate | StoreLate | Interrupted
	return found & symptoms
}

// othersCanTakeOver reports whether healthy other nodes are at least half of all running nodes.
//
// A node that reaches neither the store nor any other node cannot count them. If it expects two or more other members,
// it assumes that they are healthy, and that its own network has failed.
func (f *Facts) othersCanTakeOver() bool {
	reachesNothing := len(f.otherNodes()) == 0 && f.storeFails()
	if reachesNothing {
		return f.ExpectedMembers >= 2
	}
	return f.isAtLeastHalf(len(f.healthyOthers()))
}

// anyPeerHasRoom reports whether new players could connect to a peer instead of this node.
func (f *Facts) anyPeerHasRoom() bool {
	return slices.ContainsFunc(f.Peers, func(peer OtherNode) bool {
		if f.Observed.HasAny(BehindBalancer) && !peer.Condition.HasAny(BehindBalancer) {
			return false // this node's players come through a balancer, which does not know the peer
		}
		return peer.takesPlayers() && !peer.Condition.HasAny(Full)
	})
}

// mustLeaveJobs reports whether the jobs should move off this node, or stay off it, because of its disk. Placements
// need no disk, so a node with a full disk keeps its work until the jobs come to it.
func (f *Facts) mustLeaveJobs(last Condition) bool {
	canRunJobs := func(peer OtherNode) bool {
		return !peer.Edge && peer.Condition.Duties().Has(duty.Own) && !peer.Condition.HasAny(DiskFull)
	}
	wouldRunJobs := f.RunsJobs || last.HasAny(LeavesJobs)
	return f.Observed.HasAny(DiskFull) && wouldRunJobs && slices.ContainsFunc(f.Peers, canRunJobs)
}
