package setup

import (
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// settingsChange is the body of PUT /settings: all settings, or a patch. It may also add or cancel planned changes.
type settingsChange struct {
	Base       *uint64         `json:"base"` // the version that the change was made from
	Settings   json.RawMessage `json:"settings"`
	Patch      json.RawMessage `json:"patch"`
	PlanAdd    []planAdd       `json:"plan_add"`
	PlanRemove []string        `json:"plan_remove"` // by ID
	staff.Authorship
}

// planAdd schedules a change.
type planAdd struct {
	AtMs  int64           `json:"at_ms"` // Unix milliseconds
	Patch json.RawMessage `json:"patch"`
}

func (c *settingsChange) changesPlan() bool { return len(c.PlanAdd) > 0 || len(c.PlanRemove) > 0 }

// validate checks that the request has a base and something to change.
func (c *settingsChange) validate() error {
	switch {
	case c.Base == nil:
		return problem.New(problem.BadRequest, "base is needed: the version that the change was made from")
	case c.Settings != nil && c.Patch != nil:
		return problem.New(problem.BadRequest, "settings or patch, not both")
	case c.Settings == nil && c.Patch == nil && !c.changesPlan():
		return problem.New(problem.BadRequest, "either settings or patch is needed, or a change of the plan")
	}
	return nil
}

// apply returns the next version of the settings, which it has validated.
func (c *settingsChange) apply(current *board.Settings, nowMs int64) (board.Settings, error) {
	next, err := c.applyToFields(current)
	if err != nil {
		return board.Settings{}, err
	}
	if next.Protected == nil {
		next.Protected = []board.Rect{} // so that JSON has [] and not null
	}
	next.Version = current.Version + 1
	if err := c.applyToPlan(&next, nowMs); err != nil {
		return board.Settings{}, err
	}
	faults := errors.Join(current.ValidateChange(&next), current.CheckTimes(&next, nowMs))
	if faults != nil {
		return board.Settings{}, problem.Faults(faults)
	}
	return next, nil
}

// applyToFields returns a copy of the settings with the request's immediate change, if it has one.
func (c *settingsChange) applyToFields(current *board.Settings) (board.Settings, error) {
	if c.Settings != nil {
		return decodeReplacement(current, c.Settings)
	}
	if c.Patch == nil {
		return *current, nil
	}
	patch, err := decodePatch(c.Patch)
	if err != nil {
		return board.Settings{}, err
	}
	return patch.Apply(*current), nil
}

// applyToPlan takes changes off the plan and puts new ones on it.
// The ID of a new one is the version that adds it, with a suffix if that version adds several.
func (c *settingsChange) applyToPlan(next *board.Settings, nowMs int64) error {
	for _, id := range c.PlanRemove {
		if !next.RemovePlan(id) {
			return notPlanned(next.Plan, id)
		}
	}
	for i, add := range c.PlanAdd {
		id := strconv.FormatUint(next.Version, 10)
		if len(c.PlanAdd) > 1 {
			id += "." + strconv.Itoa(i+1)
		}
		patch, err := decodePatch(add.Patch)
		if err != nil {
			return err
		}
		next.AddPlan(board.PlannedChange{ID: id, AtMs: add.AtMs, Patch: patch, By: c.By, Why: c.Why, MadeMs: nowMs})
	}
	return nil
}

// notPlanned returns the problem for an ID that is not on the plan. It lists the IDs that are.
func notPlanned(plan []board.PlannedChange, id string) error {
	if len(plan) == 0 {
		return staff.BadRequestf("there is no change %q: nothing is planned", id)
	}
	var ids []string
	for _, planned := range plan {
		ids = append(ids, planned.ID)
	}
	return staff.BadRequestf("there is no change %q. The planned changes are: %s", id, strings.Join(ids, ", "))
}

// decodeReplacement decodes a request that replaces all settings. The fields of KeptIfOmitted keep their
// values when they are left out, as the API promises. To reset one, a request must name it.
func decodeReplacement(current *board.Settings, encoded []byte) (board.Settings, error) {
	next := current.KeptIfOmitted() // has only those fields
	if err := httpjson.DecodeStrict(encoded, &next); err != nil {
		return next, err
	}
	if next.State == "" {
		next.State = current.State
	}
	if next.State != current.State {
		return next, problem.New(problem.BadRequest, "the field state is read-only")
	}
	if next.SignIn != current.SignIn {
		return next, problem.New(problem.BadRequest, "sign_in is read-only: start the nodes with another --auth")
	}
	sameID := func(a, b board.PlannedChange) bool { return a.ID == b.ID }
	if next.Plan != nil && !slices.EqualFunc(next.Plan, current.Plan, sameID) {
		return next, problem.New(problem.BadRequest, "the plan is changed by plan_add and plan_remove")
	}
	next.Plan = current.Plan
	if next.Regions != nil && !slices.Equal(next.Regions, current.Regions) {
		return next, problem.New(problem.BadRequest, "regions is read-only: change it with POST /admin/v1/regions")
	}
	next.Regions = nil
	if next.RegionSize == current.RegionSize {
		next.Regions = current.Regions
	}
	next.PrivateByHost = current.PrivateByHost && next.Private
	if !next.Frozen { // only a frozen board can be paused
		next.Paused = false
	}
	return next, nil
}

// decodePatch decodes the fields that change. It refuses null, which would otherwise count as a field that is left out.
func decodePatch(encoded []byte) (board.SettingsPatch, error) {
	var fields map[string]json.RawMessage
	if err := httpjson.DecodeStrict(encoded, &fields); err != nil {
		return board.SettingsPatch{}, err
	}
	for name, value := range fields {
		if string(value) == "null" {
			return board.SettingsPatch{}, staff.BadRequestf("%q cannot be null", name)
		}
	}
	var patch board.SettingsPatch
	err := httpjson.DecodeStrict(encoded, &patch)
	return patch, err
}
