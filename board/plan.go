package board

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
)

// Limits of planned changes.
const (
	PlanMax        = 64
	PlanIDBytesMax = 32
	PlanAheadMsMax = 366 * 24 * 60 * 60 * 1000
)

// PlannedChange is a scheduled change of settings. It is applied once, by the commit that removes it from the plan.
type PlannedChange struct {
	ID     string        `json:"id"`
	AtMs   int64         `json:"at_ms"` // Unix milliseconds
	Patch  SettingsPatch `json:"patch"`
	By     string        `json:"by"`
	Why    string        `json:"why"`
	MadeMs int64         `json:"made_ms"` // when it was planned
}

// AddPlan adds a change to the plan, after others with the same time. It copies the plan, so other copies of s do not change.
func (s *Settings) AddPlan(c PlannedChange) {
	s.Plan = append(slices.Clone(s.Plan), c)
	slices.SortStableFunc(s.Plan, func(a, b PlannedChange) int { return cmp.Compare(a.AtMs, b.AtMs) })
}

// RemovePlan takes a change off the plan, and reports whether it was there.
func (s *Settings) RemovePlan(id string) bool {
	i := slices.IndexFunc(s.Plan, func(c PlannedChange) bool { return c.ID == id })
	if i < 0 {
		return false
	}
	s.Plan = slices.Concat(s.Plan[:i:i], s.Plan[i+1:])
	return true
}

// PlanStep is one change of settings that is due: a planned change, applied or dropped, or the end of an announcement.
type PlanStep struct {
	Next    Settings
	Change  PlannedChange // zero: the announcement has ended
	Dropped error         // why the change is no longer valid; Next then omits it
}

// Step returns the earliest step that is due at nowMs (Unix milliseconds); false when none is.
func (s *Settings) Step(nowMs int64) (PlanStep, bool) {
	ends := s.Announcement != "" && s.AnnouncementUntilMs != 0 && s.AnnouncementUntilMs <= nowMs
	due := len(s.Plan) > 0 && s.Plan[0].AtMs <= nowMs
	switch {
	case s.State != StateOpen || !ends && !due:
		return PlanStep{}, false
	case ends && (!due || s.AnnouncementUntilMs < s.Plan[0].AtMs):
		next := *s
		next.Announcement, next.AnnouncementUntilMs = "", 0
		return PlanStep{Next: next}, true
	}
	change := s.Plan[0]
	without := *s
	without.Plan = slices.Clone(s.Plan[1:])
	next := change.Patch.Apply(without)
	if err := s.ValidateChange(&next); err != nil {
		return PlanStep{Next: without, Change: change, Dropped: err}, true
	}
	return PlanStep{Next: next, Change: change}, true
}

// Public returns the settings that everybody may see. The plan, which names operators, is replaced by the time at which it opens or
// closes the board. The rules of sign-in and the limits of an address are left out.
func (s *Settings) Public() Settings {
	out := *s
	out.Plan, out.SignIn, out.KeepNames, out.NewcomerWaitMs = nil, "", false, 0
	out.ConnectionsPerAddress, out.RequestsPerSecond, out.SignInsPerHour = 0, 0, 0
	turn, _ := s.NextTurn() // AtMs is 0 if there is none
	if s.Frozen {
		out.OpensMs = turn.AtMs
	} else {
		out.ClosesMs = turn.AtMs
	}
	return out
}

// NextTurn returns the next planned change that flips Frozen, so that the board opens or closes. It returns false if there is none. The name
// has nothing to do with a user's turn.
func (s *Settings) NextTurn() (PlannedChange, bool) {
	for at := *s; len(at.Plan) > 0; {
		step, ok := at.Step(at.Plan[0].AtMs)
		if !ok {
			break // a board that is being loaded carries out no planned change
		}
		if at = step.Next; at.Frozen != s.Frozen {
			return step.Change, true
		}
	}
	return PlannedChange{}, false
}

// validatePlan checks the plan's size, order and entries, without applying them.
func (s *Settings) validatePlan() error {
	var errs []error
	if len(s.Plan) > PlanMax {
		errs = append(errs, fmt.Errorf("%d planned changes are more than %d", len(s.Plan), PlanMax))
	}
	seen := map[string]bool{}
	for i := range s.Plan {
		switch c := &s.Plan[i]; {
		case c.ID == "" || len(c.ID) > PlanIDBytesMax || seen[c.ID]:
			errs = append(errs, fmt.Errorf("planned change %q: its ID must be unique and have 1..%d bytes", c.ID, PlanIDBytesMax))
		case c.Patch.Empty():
			errs = append(errs, fmt.Errorf("planned change %q changes nothing", c.ID))
		case i > 0 && c.AtMs < s.Plan[i-1].AtMs:
			errs = append(errs, fmt.Errorf("planned change %q is listed after a later one", c.ID))
		case len(c.By) > UserBytesMax || len(c.Why) > WhyBytesMax:
			errs = append(errs, fmt.Errorf("planned change %q: who or why is too long", c.ID))
		}
		seen[s.Plan[i].ID] = true
	}
	return errors.Join(errs...)
}

// planFaults tries the planned changes in order, and returns why each one that would be dropped is not possible, by ID.
func (s *Settings) planFaults() map[string]error {
	faults := map[string]error{}
	for at := *s; len(at.Plan) > 0; {
		at.Announcement, at.AnnouncementUntilMs, at.State = "", 0, StateOpen
		step, _ := at.Step(at.Plan[0].AtMs)
		if step.Dropped != nil {
			faults[step.Change.ID] = step.Dropped
		}
		at = step.Next
	}
	return faults
}

// validatePlanOf returns an error if a change that next adds to the plan would not be possible when it is due, or would make another planned
// change impossible. A change that has become impossible otherwise is dropped when its time comes.
func (s *Settings) validatePlanOf(next *Settings) error {
	added := slices.ContainsFunc(next.Plan, func(c PlannedChange) bool { return !s.plans(c.ID) })
	if !added || next.validatePlan() != nil {
		return nil // nothing new, or Validate reports the error
	}
	before := s.planFaults()
	var errs []error
	faults := next.planFaults()
	for i := range next.Plan {
		id := next.Plan[i].ID
		if err := faults[id]; err != nil && before[id] == nil {
			errs = append(errs, fmt.Errorf("planned change %q would be impossible by then: %w", id, err))
		}
	}
	return errors.Join(errs...)
}

// plans reports whether the plan has a change with this ID.
func (s *Settings) plans(id string) bool {
	return slices.ContainsFunc(s.Plan, func(c PlannedChange) bool { return c.ID == id })
}

// CheckTimes returns an error if next adds times to s that are in the past or too far ahead of nowMs (Unix
// milliseconds).
func (s *Settings) CheckTimes(next *Settings, nowMs int64) error {
	var errs []error
	check := func(what string, atMs int64) {
		switch {
		case atMs <= nowMs:
			errs = append(errs, fmt.Errorf("%s: its time is %d s in the past", what, (nowMs-atMs)/1000))
		case atMs > nowMs+PlanAheadMsMax:
			errs = append(errs, fmt.Errorf("%s: its time is over a year ahead", what))
		}
	}
	for i := range next.Plan {
		if c := &next.Plan[i]; !s.plans(c.ID) {
			check(fmt.Sprintf("planned change %q", c.ID), c.AtMs)
			if until := c.Patch.AnnouncementUntilMs; until != nil && *until != 0 && *until <= c.AtMs {
				errs = append(errs, fmt.Errorf("planned change %q: its announcement would end before it begins", c.ID))
			}
		}
	}
	if until := next.AnnouncementUntilMs; until != 0 && until != s.AnnouncementUntilMs {
		check("the end of the announcement", until)
	}
	return errors.Join(errs...)
}
