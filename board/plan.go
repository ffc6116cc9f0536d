package board

import (
	"cmp"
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
	announcementDue := s.Announcement != "" && s.AnnouncementUntilMs != 0 && s.AnnouncementUntilMs <= nowMs
	changeDue := len(s.Plan) > 0 && s.Plan[0].AtMs <= nowMs
	switch {
	case s.State != StateOpen || !announcementDue && !changeDue:
		return PlanStep{}, false
	case announcementDue && (!changeDue || s.AnnouncementUntilMs < s.Plan[0].AtMs):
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

// NextTurn returns the next planned change that flips Frozen, so that the board opens or closes. It returns false if there is none. The name
// has nothing to do with a user's turn.
func (s *Settings) NextTurn() (PlannedChange, bool) {
	for future := *s; len(future.Plan) > 0; {
		step, ok := future.Step(future.Plan[0].AtMs)
		if !ok {
			break // a board that is being loaded carries out no planned change
		}
		if future = step.Next; future.Frozen != s.Frozen {
			return step.Change, true
		}
	}
	return PlannedChange{}, false
}
