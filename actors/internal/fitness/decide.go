package fitness

// Decider finds a node's condition. The zero value is ready for use. It is not safe for concurrent use.
type Decider struct {
	started bool      // Decide has been called
	firstMs int64     // Facts.NowMs at the first decision
	lastMs  int64     // Facts.NowMs at the previous decision
	last    Condition // the result of the previous decision, which the other nodes have been told

	// Each judge applies the rules for one subject, and remembers how long the causes of its findings have lasted.
	store         storeJudge
	records       recordsJudge
	sides         sideJudge
	slowness      slownessJudge
	interruptions interruptionJudge
	panics        panicJudge
	clock         clockJudge
	overload      overloadJudge
}

// Decide returns the node's condition. The node calls it about once a second.
func (d *Decider) Decide(f *Facts) Condition {
	if !d.started {
		d.started, d.firstMs, d.lastMs = true, f.NowMs, f.NowMs
	}
	found := formatBits | f.Observed | judgeRoom(f) | d.store.symptom(f)
	if !f.SoleOwner { // no other node could take over the duties of a sole owner
		found |= d.compareWithOthers(f)
		if d.overload.excuses(f, found, d.last) {
			found = withPrecautionsInstead(found)
		}
	}
	d.last, d.lastMs = found, f.NowMs
	return found
}

// compareWithOthers returns the findings that can make the node leave its duties to other nodes.
func (d *Decider) compareWithOthers(f *Facts) Condition {
	gapMs, uptimeMs := f.NowMs-d.lastMs, f.NowMs-d.firstMs
	found := d.store.judge(f, d.last)
	found |= d.records.judge(f, gapMs, found.HasAny(StoreLost))
	found |= d.sides.judge(f, d.last)
	found |= d.judgeSpeedAndStability(f, gapMs)
	found |= d.clock.judge(f, uptimeMs)
	found |= judgeDisk(f, d.last)
	return found
}

// judgeSpeedAndStability returns the findings of a node that works, but works badly. Such a node is better than no
// node. So unless other nodes can take over, the result has only symptoms, which cost no duty.
func (d *Decider) judgeSpeedAndStability(f *Facts, gapMs int64) Condition {
	found := d.slowness.judge(f, gapMs)
	isLate := found.HasAny(TimersLate | Lagging)
	found |= d.interruptions.judge(f, isLate)
	found |= d.panics.judge(f)
	found |= Crashing.If(f.KeepsCrashing)
	if !f.othersCanTakeOver() {
		return found & symptoms
	}
	return found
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
