package restore

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/placed-board/placed/board"
)

// This file compares and copies the plans of one setting. Settings.Plan lists all plans of a board.
// One plan can change several settings, so each setting looks only at its own part of the plan.
// For example, the plan "at 18:00, pause and turn the captcha on" has one part for Pause and one for Captcha.

func (s *setting) hasField(f board.SettingField) bool { return slices.Contains(s.fields, f.Name) }

// partOf returns the part of a plan that concerns the setting, or false if the plan has no such part.
func (s *setting) partOf(plan board.PlannedChange) (board.PlannedChange, bool) {
	isPatched := func(f board.SettingField) bool { return s.hasField(f) && f.IsPatched(&plan.Patch) }
	if !slices.ContainsFunc(board.SettingFields, isPatched) {
		return plan, false
	}
	plan.Patch = plan.Patch.Only(s.hasField)
	return plan, true
}

// plansIn returns the setting's part of each plan in settings.
func (s *setting) plansIn(settings *board.Settings) (parts []board.PlannedChange) {
	for _, plan := range settings.Plan {
		if part, ok := s.partOf(plan); ok {
			parts = append(parts, part)
		}
	}
	return parts
}

// samePlan reports whether two plans do the same at the same time. It ignores their IDs, which a restore changes.
func samePlan(a, b board.PlannedChange) bool {
	return a.AtMs == b.AtMs && reflect.DeepEqual(a.Patch, b.Patch)
}

func containsPlan(plans []board.PlannedChange, plan board.PlannedChange) bool {
	return slices.ContainsFunc(plans, func(other board.PlannedChange) bool { return samePlan(other, plan) })
}

func (s *setting) sameValueAndPlans(a, b *board.Settings) bool {
	return s.sameValue(a, b) && slices.EqualFunc(s.plansIn(a), s.plansIn(b), samePlan)
}

// replacePlans replaces this setting's plans in target by its plans in source. Plans for other settings stay.
// It returns the number of plans that it has removed or added.
func (s *setting) replacePlans(target, source *board.Settings) (count int) {
	before, wanted := s.plansIn(target), s.plansIn(source)
	var remaining []board.PlannedChange
	for _, plan := range target.Plan {
		if part, ok := s.partOf(plan); ok && !containsPlan(wanted, part) {
			// Remove this setting's part from the plan.
			plan.Patch = plan.Patch.Only(func(f board.SettingField) bool { return !s.hasField(f) })
			count++
		}
		if !plan.Patch.Empty() {
			remaining = append(remaining, plan)
		}
	}
	target.Plan = remaining
	for _, part := range wanted {
		if !containsPlan(before, part) {
			// A plan's ID names the version of the settings that added the plan, so use the target's version.
			// AddPlan adds a suffix if the ID is taken.
			part.ID = fmt.Sprintf("%d.%d", target.Version, len(target.Plan)+1)
			target.AddPlan(part)
			count++
		}
	}
	return count
}

// afterPlansUpTo returns the settings after all plans up to a time have run.
func afterPlansUpTo(s *board.Settings, atMs int64) board.Settings {
	future := *s
	for {
		step, ok := future.Step(atMs) // computes the settings after the earliest plan that is due
		if !ok {
			return future
		}
		future = step.Next
	}
}
