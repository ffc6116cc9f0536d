package model

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// This file has planned changes. A plan falls due within the action that makes it, or else after the game.
// So the model always knows the order of plans and actions.

// plan is a planned change.
type plan struct {
	due     int64
	patches []patch
}

func (p plan) String() string { return fmt.Sprintf("%s for %d", describe(p.patches...), p.due) }

func (p plan) equals(other plan) bool { return p.String() == other.String() }

func (s settings) hasPlan(p plan) bool { return slices.ContainsFunc(s.plans, p.equals) }

// plansPatch reports whether a patch is planned for a time, perhaps with others.
func (s settings) plansPatch(due int64, p patch) bool {
	same := func(other patch) bool { return describe(other) == describe(p) }
	return slices.ContainsFunc(s.plans, func(all plan) bool {
		return all.due == due && slices.ContainsFunc(all.patches, same)
	})
}

// planOf returns a plan of the node. It is only good for comparing.
func planOf(c board.PlannedChange) plan { return plan{c.AtMs, []patch{c.Patch}} }

func (s settings) withPlan(p plan) settings {
	s.plans = append(slices.Clone(s.plans), p)
	slices.SortStableFunc(s.plans, func(a, b plan) int { return cmp.Compare(a.due, b.due) })
	return s
}

func (s settings) withoutPlan(p plan) settings {
	s.plans = filter(s.plans, func(other plan) bool { return !p.equals(other) })
	return s
}

// afterFirstPlan returns the settings after the earliest plan. An invalid one is dropped.
// A planned pause leaves a closed board closed.
func (s settings) afterFirstPlan() settings {
	first := s.plans[0]
	if next := s.with(first.patches...); next.isValid() {
		next.paused = next.paused && (s.paused || !s.closed)
		return next.withoutPlan(first)
	}
	return s.withoutPlan(first)
}

// plannedFor returns the settings after all plans up to a time.
func (s settings) plannedFor(at int64) settings {
	for len(s.plans) > 0 && s.plans[0].due <= at {
		s = s.afterFirstPlan()
	}
	return s
}

// future returns the settings after each plan.
func (s settings) future() (versions []settings) {
	for len(s.plans) > 0 {
		s = s.afterFirstPlan()
		versions = append(versions, s)
	}
	return versions
}

// invalidPlans returns the times of the plans that will be dropped.
func (s settings) invalidPlans() (times []int64) {
	for ; len(s.plans) > 0; s = s.afterFirstPlan() {
		if !s.with(s.plans[0].patches...).isValid() {
			times = append(times, s.plans[0].due)
		}
	}
	return times
}

// mayBecome reports whether next is valid, and has no invalid plan that was not invalid before.
func (s settings) mayBecome(next settings) bool {
	isNew := func(due int64) bool { return !slices.Contains(s.invalidPlans(), due) }
	return next.isValid() && !slices.ContainsFunc(next.invalidPlans(), isNew)
}

// plansForNextEvent returns the planned pauses and defences. Protected areas end with their event.
func (s settings) plansForNextEvent() (kept []plan) {
	lasts := func(p patch) bool {
		isDefence := slices.ContainsFunc(topics[:], func(t topic) bool { return t.isIn(p) })
		return p.Paused != nil || isDefence && p.Frozen == nil && p.Protected == nil
	}
	for _, p := range s.plans {
		p.patches = filter(p.patches, lasts)
		if p.patches != nil {
			kept = append(kept, p)
		}
	}
	return kept
}

// plannable are the settings that plans change. Scenes choose the last one.
var plannable = []chooser{
	otherLimit, otherPlayers, otherWait, otherProtectedArea, pausedOrOpen, closedOrOpen,
	otherSize, someOpenArea, captchaOnOrOff, privateOrPublic,
}

// somePatches returns a patch of any setting and, half of the time, a new title.
func (g *game) somePatches() []patch {
	patches := []patch{pick(g, plannable)(g)}
	if g.roll(2) == 0 {
		patches = append(patches, newTitle(g))
	}
	return patches
}

// inSomeDays returns a time after the game. A later action may get an earlier one.
func (g *game) inSomeDays() int64 { return g.now + int64(1+g.roll(2))*(24*time.Hour).Milliseconds() }

func (g *game) planAhead() { g.addPlan(plan{g.inSomeDays(), g.somePatches()}) }

func (g *game) planOpenArea() { g.addPlan(plan{g.inSomeDays(), []patch{someOpenArea(g)}}) }

func (g *game) planPause() { g.addPlan(plan{g.inSomeDays(), []patch{pausedOrOpen(g)}}) }

func (g *game) planCaptcha() { g.addPlan(plan{g.inSomeDays(), []patch{captchaOnOrOff(g)}}) }

func (g *game) addPlan(p plan) {
	g.tell("plan %v", p)
	next := g.current().withPlan(p)
	allowed := g.current().mayBecome(next)
	g.changePlans(p, next, allowed)
}

func (g *game) cancelSomePlan() { g.cancelPlan(pick(g, g.current().plans)) }

func (g *game) cancelPlan(p plan) {
	if g.current().hasPlan(p) {
		g.tell("cancel the plan %v", p)
		next := g.current().withoutPlan(p)
		g.changePlans(p, next, g.current().mayBecome(next))
	}
}

// changePlans adds a plan if next has it, and otherwise cancels it.
func (g *game) changePlans(p plan, next settings, allowed bool) {
	_, done := send(g, allowed, func() (board.SettingsRecord, error) {
		now := must(g.admin.Settings(g.ctx))
		id := last(filter(now.Plan, func(c board.PlannedChange) bool { return p.equals(planOf(c)) })).ID
		change := client.SettingsChange{Base: now.Version}
		switch {
		case next.hasPlan(p) == (id != ""): // the attempt before a crash has done it
			return now, nil
		case id == "":
			change.PlanAdd = []client.PlannedChange{{AtMs: p.due, Patch: merged(p.patches)}}
		default:
			change.PlanRemove = []string{id}
		}
		return g.admin.Change(g.ctx, change)
	})
	if done {
		g.addSettings(next)
		g.protect()
	}
}

// planSoon plans a change that leaves time for a few actions. The caller must then call awaitPlan.
func (g *game) planSoon(patches ...patch) plan {
	if g.crashIsComing { // it would take an unknown time
		g.tell("restart")
		g.start()
		g.nextMoment()
	}
	p := plan{g.now + (3*time.Second + 4*g.pause).Milliseconds(), patches}
	g.addPlan(p)
	g.nextMoment()
	return p
}

// awaitPlan waits until the time of a plan has passed.
func (g *game) awaitPlan(p plan) {
	g.tell("wait until %d", p.due)
	time.Sleep(time.Until(time.UnixMilli(p.due)))
	g.carryOutPlans()
}

// hasDuePlan reports whether the time of a plan has come.
func (s settings) hasDuePlan() bool {
	return len(s.plans) > 0 && s.plans[0].due <= time.Now().UnixMilli()
}

// carryOutPlans applies the plans that are due to the model, and waits until the node has done the same.
func (g *game) carryOutPlans() {
	for g.current().hasDuePlan() {
		g.now++ // after the version that a restore has added
		next := g.current().afterFirstPlan()
		next.decided = g.current().ranksAfter(next, 0)
		g.addUndecided(next)
	}
	g.compare(reader{"settings", (*game).readSettings})
}

// planAndWait lets a plan happen, sometimes with a crash.
func (g *game) planAndWait() {
	p := g.planSoon(g.somePatches()...)
	if g.roll(3) == 2 {
		g.crash()
	}
	g.awaitPlan(p)
}

// backUpWithPlan makes a backup whose plan is overdue at each restore. On the board, it is cancelled or happens.
func (g *game) backUpWithPlan() {
	p := g.planSoon(g.somePatches()...)
	g.backUp()
	g.nextMoment()
	if g.roll(2) == 0 {
		g.cancelPlan(p)
		g.nextMoment()
	}
	g.awaitPlan(p)
}

// backUpBeforePlanRuns makes a backup just before the board opens, closes, pauses or changes its captcha as planned.
func (g *game) backUpBeforePlanRuns() {
	p := g.planSoon(pick(g, []chooser{captchaOnOrOff, pausedOrOpen, closedOrOpen})(g))
	g.backUp()
	g.nextMoment()
	g.awaitPlan(p)
}
