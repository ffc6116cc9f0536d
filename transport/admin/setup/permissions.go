package setup

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// A route's role says who may call it. The checks in this file go further: they depend on what the request asks for.

// checkMayChange refuses a change of settings that exceeds the caller's role.
// Planning a change, or cancelling it, takes at least the role that making it would take.
func checkMayChange(caller route.Caller, change *settingsChange, plan []board.PlannedChange) error {
	switch {
	case caller.Has(route.Operator):
		return nil
	case change.Settings != nil:
		return problem.New(problem.Forbidden, "only an operator may replace all settings. Send a patch instead")
	case change.changesPlan() && !caller.Has(route.Host):
		return problem.New(problem.Forbidden, "ask a host to change the plan")
	}
	if change.Patch != nil {
		if err := checkMayPatch(caller, change.Patch); err != nil {
			return err
		}
	}
	var patches []json.RawMessage
	for _, add := range change.PlanAdd {
		patches = append(patches, add.Patch)
	}
	for _, planned := range plan {
		if slices.Contains(change.PlanRemove, planned.ID) {
			patch, _ := json.Marshal(planned.Patch) // cannot fail, because it was stored as JSON
			patches = append(patches, patch)
		}
	}
	for _, patch := range patches {
		if err := checkMayPatch(caller, patch); err != nil {
			return err
		}
		if setsPrivate(patch) { // a plan could overrule what an operator decides later
			return problem.New(problem.Forbidden, `ask an operator to plan a change of "private"`)
		}
	}
	return nil
}

// checkMayPatch refuses a patch with a setting that the caller, a host or moderator, may not change.
func checkMayPatch(caller route.Caller, patch json.RawMessage) error {
	var fields map[string]json.RawMessage
	if err := httpjson.DecodeStrict(patch, &fields); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		setting, _ := board.SettingNamed(name)
		if setting.Role == board.RoleNone { // unknown, or only for operators
			return problem.New(problem.Forbidden, fmt.Sprintf("ask an operator to change %.40q with placed ctl", name))
		}
		if !caller.Has(route.RoleOf(setting.Role)) {
			return problem.New(problem.Forbidden, fmt.Sprintf("ask a host to change %q", name))
		}
	}
	return nil
}

// checkMayOpenOrClose lets only hosts and operators open or close the board.
// Moderators may not turn a closed board into a paused one either, because they could then resume it.
func checkMayOpenOrClose(caller route.Caller, current, next *board.Settings) error {
	switch {
	case caller.Has(route.Host):
		return nil
	case isClosed(current) && !isClosed(next):
		return problem.New(problem.Forbidden, "the board is closed. Ask a host to open it")
	case !isClosed(current) && isClosed(next):
		return problem.New(problem.Forbidden,
			`ask a host to close the board. To pause it, set both "frozen" and "paused"`)
	}
	return nil
}

// isClosed reports whether the board is closed. A frozen board is either paused or closed.
func isClosed(s *board.Settings) bool { return s.Frozen && !s.Paused }
