package ctl

import (
	"fmt"
	"slices"
	"text/tabwriter"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/cli"
)

// schedulesPause reports whether the flags schedule a pause: the board closes in the future and reopens later.
// Otherwise --frozen-until closes the board now.
func (c *settingsSet) schedulesPause(now time.Time) bool {
	return c.FrozenFrom.IsSet() && c.FrozenUntil.IsSet() && c.FrozenFrom.AfterMs(now) < c.FrozenUntil.AfterMs(now)
}

// replacedPlanIDs returns the IDs of the planned openings and closings that the flags replace. plan is sorted by time.
// Entries that also change other settings stay. So do later cycles, because a plan may close and open the board every night.
func (c *settingsSet) replacedPlanIDs(plan []board.PlannedChange, now time.Time) (ids []string) {
	closings := 0
	for i := range plan {
		p := &plan[i]
		rest := p.Patch
		rest.Frozen = nil
		if p.Patch.Frozen == nil || !rest.Empty() {
			continue
		}
		if *p.Patch.Frozen {
			if closings++; closings == 1 && c.FrozenFrom.IsSet() {
				ids = append(ids, p.ID)
			}
		} else if c.replacesOpening(p.AtMs, closings, now) {
			ids = append(ids, p.ID)
		}
	}
	return ids
}

// replacesOpening reports whether --frozen-until replaces the opening at atMs. closings is the number of planned closings before it.
// Openings before the start of a pause stay in the plan.
func (c *settingsSet) replacesOpening(atMs int64, closings int, now time.Time) bool {
	if !c.FrozenUntil.IsSet() {
		return false
	}
	before := atMs < c.FrozenUntil.AfterMs(now)
	if c.schedulesPause(now) {
		return closings == 1 || before && atMs > c.FrozenFrom.AfterMs(now)
	}
	return closings == 0 || before
}

// nextOpening returns the next planned opening, even if the board is open now.
func nextOpening(s board.Settings) (board.PlannedChange, bool) {
	s.Frozen = true
	return s.NextOpeningOrClosing()
}

// cancelOpening removes the next opening from the plan. Other settings in the same change stay planned.
func cancelOpening(s *board.Settings, change *client.SettingsChange) {
	found, ok := nextOpening(*s)
	if !ok {
		return
	}
	change.PlanRemove = append(change.PlanRemove, found.ID)
	if found.Patch.Frozen = nil; !found.Patch.Empty() {
		change.PlanAdd = append(slices.Clip(change.PlanAdd), client.PlannedChange{AtMs: found.AtMs, Patch: found.Patch})
	}
}

// printOpening prints when the frozen board will reopen, and how to prevent that.
func (c *settingsSet) printOpening(w *tabwriter.Writer, root *Command, r *board.SettingsRecord, now time.Time) {
	freezing := c.Frozen || c.Paused || c.FrozenUntil.IsSet() || c.CancelOpening
	if !r.Frozen || !freezing {
		return
	}
	next, ok := r.NextOpeningOrClosing()
	if c.FrozenUntil.IsSet() && next.AtMs >= c.FrozenUntil.AfterMs(now) {
		return // the operator has just asked for this opening
	}
	if !ok {
		fmt.Fprintf(w, "\nThe board is frozen until you open it: %s\n", root.CommandLine("settings set --no-frozen"))
		return
	}
	why := ""
	if next.Why != "" {
		why = ": " + next.Why
	}
	fmt.Fprintf(w, "\nThe board is frozen, but it opens by itself at %s (planned by %s%s).\nTo keep it frozen: %s\n",
		cli.FormatTime(next.AtMs), next.By, why, root.CommandLine("settings set --cancel-opening"))
}
