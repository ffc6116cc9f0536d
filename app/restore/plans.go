package restore

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/placed-board/placed/board"
)

// This file keeps a restored board from becoming less protected later than the newer board would have been.

// endedBy returns the rules of the protections of s that a change would end, after all that s has planned before it.
func endedBy(s *board.Settings, change board.PlannedChange) []*settingRule {
	before := plannedFor(s, change.AtMs-1)
	return stricterIn(before, change.Patch.Apply(before))
}

// dropCancelledPlans removes the parts of planned changes that would end a protection of newer, unless newer has them too.
// It returns the number of those changes.
func dropCancelledPlans(s, newer *board.Settings) (dropped int) {
	var plan []board.PlannedChange
	for _, change := range s.Plan {
		ended := endedBy(newer, change)
		ending := board.PlannedChange{AtMs: change.AtMs, Patch: partFor(&change.Patch, ended)}
		if len(ended) > 0 && !hasChange(newer, ending) {
			change.Patch = change.Patch.Only(func(f board.SettingField) bool { return !concerns(ended, f) })
			dropped++
		}
		if !change.Patch.Empty() {
			plan = append(plan, change)
		}
	}
	s.Plan = plan
	return dropped
}

// addPlannedProtections adds the parts of newer's plan that begin a protection, unless s has them. It returns their number.
func addPlannedProtections(s, newer *board.Settings) (added int) {
	for _, change := range newer.Plan {
		before := plannedFor(newer, change.AtMs-1)
		change.Patch = partFor(&change.Patch, stricterIn(change.Patch.Apply(before), before))
		if change.Patch.Empty() || hasChange(s, change) {
			continue
		}
		added++
		change.ID = fmt.Sprintf("%d.%d", s.Version, added) // its old ID is a version that this board has yet to reach
		s.AddPlan(change)
	}
	return added
}

// plannedFor returns the settings after all changes that are planned up to a time.
func plannedFor(s *board.Settings, atMs int64) board.Settings {
	future := *s
	for {
		step, ok := future.Step(atMs)
		if !ok {
			return future
		}
		future = step.Next
	}
}

// partFor returns the part of a patch that concerns these rules.
func partFor(patch *board.SettingsPatch, rules []*settingRule) board.SettingsPatch {
	return patch.Only(func(f board.SettingField) bool { return concerns(rules, f) })
}

func concerns(rules []*settingRule, f board.SettingField) bool {
	return slices.ContainsFunc(rules, func(r *settingRule) bool { return slices.Contains(r.fields, f.Name) })
}

// hasChange reports whether a plan has a change, perhaps as a part of a larger one. IDs can differ between boards.
func hasChange(s *board.Settings, change board.PlannedChange) bool {
	return slices.ContainsFunc(s.Plan, func(c board.PlannedChange) bool {
		part := c.Patch.Only(func(f board.SettingField) bool { return f.IsPatched(&change.Patch) })
		return c.AtMs == change.AtMs && reflect.DeepEqual(part, change.Patch)
	})
}
