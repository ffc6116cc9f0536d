package membership

import (
	"fmt"

	"github.com/placed-board/placed/actors/internal/fitness"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
)

// decisionValidMs is how long Duties relies on a decision. The node decides every second, so an older decision means
// that the process has been frozen.
const decisionValidMs = 2000

var errClockFarOff = fmt.Errorf("%w: this node's clock is wrong, so it stores nothing: use another node",
	board.ErrRefused)

// decision is a result of package fitness, with the facts that led to it. It never changes once decide has stored it.
type decision struct {
	facts     fitness.Facts
	clock     node.ClockState // shows later whether the clock has jumped since the decision
	condition fitness.Condition
	duties    duty.Set
}

// Duties returns what this node may do now.
func (h *Health) Duties() duty.Set {
	d := h.current()
	if h.node.MonoMs()-d.facts.NowMs > decisionValidMs {
		d = h.decide()
	}
	return d.duties
}

// OthersServeBetter reports whether this node fails the balancer's check, while another node passes it.
func (h *Health) OthersServeBetter() bool {
	d := h.current()
	return !d.duties.Has(duty.TakePlayers) && d.facts.OthersTakePlayers()
}

// MayPlan reports whether this node may carry out planned changes of the settings. The caller must first read the time
// with GuardedClock.Now, so that the answer takes any jump up to that reading into account.
func (h *Health) MayPlan() bool { return h.current().duties.Has(duty.Plan) }

// CheckWrite returns an error that wraps board.ErrRefused if this node must not store changes.
func (h *Health) CheckWrite() error {
	h.node.Clock.Now() // makes the clock notice a jump, so that current decides again
	if !h.current().duties.Has(duty.Write) {
		return errClockFarOff
	}
	return nil
}

// ClockAheadMs returns how far this node's clock is ahead of the median of all members.
func (h *Health) ClockAheadMs() int64 { return h.current().facts.ClockAheadMs() }

// current returns the newest decision. If the clock has jumped since that decision, current decides again, so that no
// change is stored with a wrong time. Unlike Duties, current does not check the decision's age. That check detects a
// frozen process, and a freeze by itself costs neither duty.Plan nor duty.Write.
func (h *Health) current() *decision {
	d := h.decision.Load()
	if d == nil || h.node.Clock.JumpedSince(d.clock, user.MaxClockSkewMs) {
		return h.decide()
	}
	return d
}

// decide gathers the facts, lets package fitness judge them, and stores the result as the newest decision. It waits for
// no I/O, and tells no other node: announce does that.
func (h *Health) decide() *decision {
	h.decideMu.Lock()
	defer h.decideMu.Unlock()
	_, trusted := h.node.Clock.Now()
	d := &decision{clock: h.node.Clock.State()}
	d.facts = h.gatherFacts(trusted)
	h.peers.recordOutsiders(d.facts.NowMs, d.facts.Outsiders)
	d.condition = h.decider.Decide(&d.facts)
	d.duties = d.condition.Duties()
	before := h.decision.Swap(d)
	if before != nil {
		h.logChange(before, d)
	}
	return d
}

// gatherFacts returns the facts for a decision. Through Peers.addFacts, it also forgets each silent member whose place
// a new member has taken. Unless the silent member announced its stop, that counts as a crash of the new member.
func (h *Health) gatherFacts(clockTrusted bool) fitness.Facts {
	n := h.node
	f := fitness.Facts{
		NowMs:           n.MonoMs(),
		Address:         n.Self.Address,
		InCluster:       n.Network != nil,
		Edge:            n.Role == node.RoleEdge,
		SoleOwner:       n.Role == node.RoleOwnerWithEdges,
		RunsJobs:        h.router.OwnsShard(board.OpsShard),
		WritesFail:      h.storeHealth().Err != nil,
		Panics:          n.Panics.Count(),
		TimerLag:        h.timerLagMs.summary(),
		SettingsVersion: n.Rules().Version(),
		Private:         n.Settings().Private,
		OthersMayOwn:    n.OthersServe(),
	}
	f.Observed |= fitness.Joining.If(n.Network != nil && !h.joined.Load())
	f.Observed |= fitness.ClockJumped.If(!clockTrusted)
	f.Observed |= fitness.Loading.If(n.Loading.Count() > 0)
	f.Observed |= fitness.Draining.If(n.Draining.Load())
	f.Observed |= fitness.DiskFull.If(n.DiskFull.Load())
	f.Observed |= fitness.HasPlayers.If(n.Online.Sessions() > 0) | fitness.KeyMismatch.If(n.OtherKey)
	if readDemand := n.Demand.Load(); readDemand != nil {
		demand := (*readDemand)()
		f.Observed |= fitness.BehindBalancer.If(demand.BehindBalancer) | fitness.Full.If(demand.Full)
	}
	if n.Network != nil {
		h.peers.addFacts(&f)
		f.LockedOut = n.Network.LockedOut()
		for _, refused := range n.Network.Refused() {
			f.ForeignClusterSize = max(f.ForeignClusterSize, refused.Nodes)
		}
	}
	h.contact.addFacts(&f)
	return f
}

// logChange logs when this node's fault begins, changes or ends. It also warns when the clocks in a cluster of two
// begin to differ.
func (h *Health) logChange(before, now *decision) {
	if now.facts.TwoClocksDiffer() && !before.facts.TwoClocksDiffer() {
		h.node.Log.Warn(
			"the clocks of the two nodes differ, so cooldowns may end early: check the time service on both",
			"differ_ms", now.facts.Peers[0].SkewMs)
	}
	earlier, _ := before.condition.Fault("") // the log needs no address
	fault, faulty := now.condition.Fault("")
	switch {
	case faulty && (fault != earlier || now.duties != before.duties):
		h.node.Log.Warn("this node "+fault.Detail, "fault", fault.Kind,
			"leaves_to_others", (duty.All &^ now.duties).String(), "clock_ahead_ms", now.facts.ClockAheadMs())
	case fault != earlier:
		h.node.Log.Info("this node is healthy again")
	}
}

// announce gossips whether this node may own shards and regions, if there is news. It may block for a moment.
func (h *Health) announce() {
	h.announceMu.Lock()
	defer h.announceMu.Unlock()
	d := h.current()
	draining := d.condition.HasAny(fitness.Draining)
	stillJoining := d.condition.HasAny(fitness.Joining) && !draining
	if h.node.Network == nil || stillJoining {
		return
	}
	now := announcement{made: true, owns: d.duties.Has(duty.Own), draining: draining}
	if now != h.announced {
		h.announced = now
		// Serve finds out by itself whether the node is draining.
		h.node.Network.Serve(now.owns)
	}
}

// announcement is what this node has last gossiped about itself.
type announcement struct {
	made     bool // false before the first announcement
	owns     bool // the node may own shards and regions
	draining bool // the node is about to stop, which is news even if owns has not changed
}

// KeepStoreContact probes the store every second, until the node stops. After each answer, it decides the node's duties
// again and updates the node's roster entry. With an embedded store, it returns at once.
func (h *Health) KeepStoreContact() {
	if !h.contact.isNeeded() {
		return
	}
	defer h.contact.withdraw()
	h.contact.run(func() rosterEntry {
		d := h.decide()
		h.fetchOutsidersSettings(&d.facts)
		return rosterEntry{Condition: d.condition, SettingsVersion: d.facts.SettingsVersion, Side: d.facts.Side()}
	})
}

// fetchOutsidersSettings makes the node read the settings if an outsider has a newer version.
// An outsider's messages do not reach this node, so only the roster shows that the outsider has changed the settings.
func (h *Health) fetchOutsidersSettings(f *fitness.Facts) {
	for _, outsider := range f.Outsiders {
		if outsider.SettingsVersion > f.SettingsVersion {
			h.router.NeedSettings(outsider.SettingsVersion)
		}
	}
}
