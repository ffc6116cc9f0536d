package board

import (
	"errors"
	"fmt"
	"slices"
	"unicode/utf8"
)

// Validate returns every invalid value, joined into one error.
func (s *Settings) Validate() error {
	var errs []error
	fail := func(format string, a ...any) { errs = append(errs, fmt.Errorf(format, a...)) }
	if s.Width < 1 || s.Width > SideMax {
		fail("width %d is not possible: a board has 1 to %d tiles a side", s.Width, SideMax)
	}
	if s.Height < 1 || s.Height > SideMax {
		fail("height %d is not possible: a board has 1 to %d tiles a side", s.Height, SideMax)
	}
	if s.CooldownMs < 0 || s.CooldownMs > CooldownMsMax {
		fail("a cooldown of %g hours is not possible: use 0 to 24", float64(s.CooldownMs)/(60*60*1000))
	}
	if s.RegionSize < BlockSize || s.RegionSize > SideMax || s.RegionSize%BlockSize != 0 {
		fail("region size %d is not possible: use a multiple of %d, up to %d", s.RegionSize, BlockSize, SideMax)
	}
	if n := len(s.Palette); n < PaletteMin || n > PaletteMax {
		fail("palette of %d colours is not within %d..%d", n, PaletteMin, PaletteMax)
	}
	for i, e := range s.Palette {
		if e.RGB > 0xffffff {
			fail("palette entry %d: colour %#x is not within 0..0xffffff", i, e.RGB)
		}
		if e.Name == "" || len(e.Name) > PaletteNameBytesMax || !utf8.ValidString(e.Name) {
			fail("palette entry %d: name must have 1..%d bytes of UTF-8", i, PaletteNameBytesMax)
		}
	}
	if len(s.Palette) > 0 && !slices.ContainsFunc(s.Palette, func(e PaletteEntry) bool { return !e.Closed }) {
		fail("every palette entry is closed: freeze the board instead")
	}
	if len(s.Protected) > ProtectedMax {
		fail("%d protected areas are more than %d", len(s.Protected), ProtectedMax)
	}
	for _, r := range s.Protected {
		if !r.Valid() {
			fail("the protected area %d,%d,%d,%d is empty, or reaches beyond the %d tiles of the largest board's side", r.X, r.Y, r.Width, r.Height, SideMax)
		}
	}
	if n := len(s.Announcement) - AnnouncementBytesMax; n > 0 {
		fail("the announcement is %d bytes too long, at most %d are possible", n, AnnouncementBytesMax)
	}
	if !utf8.ValidString(s.Announcement) {
		fail("the announcement is not UTF-8")
	}
	if s.AnnouncementUntilMs < 0 || s.AnnouncementUntilMs > 0 && s.Announcement == "" {
		fail("there is no announcement that could end at that time: give one too")
	}
	if s.OpensMs != 0 || s.ClosesMs != 0 {
		fail("opens_ms and closes_ms follow from the plan and cannot be set: plan a change of frozen instead")
	}
	if s.NewcomerWaitMs < 0 || s.NewcomerWaitMs > CooldownMsMax {
		fail("the newcomers' wait must be between 0 and 24 hours")
	}
	if len(s.SignIn) > SignInBytesMax {
		fail("the sign-in mode has %d bytes, at most %d are allowed", len(s.SignIn), SignInBytesMax)
	}
	for _, limit := range []struct {
		name  string
		value int
	}{
		{"connections per address", s.ConnectionsPerAddress},
		{"requests per second", s.RequestsPerSecond},
		{"sign-ins per hour", s.SignInsPerHour},
	} {
		if limit.value < 0 || limit.value > AddressLimitMax {
			fail("%s: %d is not within 0..%d", limit.name, limit.value, AddressLimitMax)
		}
	}
	if err := s.validatePlan(); err != nil {
		errs = append(errs, err)
	}
	if s.State != StateOpen && s.State != StateLoading {
		fail("state %q is neither %q nor %q", s.State, StateOpen, StateLoading)
	}
	return errors.Join(errs...)
}

// ValidateChange checks next as the successor of s: valid by itself, without removing a palette entry. Changes that it plans must still be
// valid when they are due.
func (s *Settings) ValidateChange(next *Settings) error {
	err := next.Validate()
	if len(next.Palette) < len(s.Palette) {
		err = errors.Join(err, fmt.Errorf("palette shrinks from %d to %d colours: close entries instead", len(s.Palette), len(next.Palette)))
	}
	if fault := s.validatePlanChange(next); fault != nil {
		err = errors.Join(err, fault)
	}
	return err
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

// dryRunPlan tries the planned changes in order, and returns why each one that would be dropped is not possible, by ID.
func (s *Settings) dryRunPlan() map[string]error {
	dropped := map[string]error{}
	for future := *s; len(future.Plan) > 0; {
		future.Announcement, future.AnnouncementUntilMs, future.State = "", 0, StateOpen
		step, _ := future.Step(future.Plan[0].AtMs)
		if step.Dropped != nil {
			dropped[step.Change.ID] = step.Dropped
		}
		future = step.Next
	}
	return dropped
}

// validatePlanChange returns an error if a change that next adds to the plan would not be possible when it is due, or would make another planned
// change impossible. A change that has become impossible otherwise is dropped when its time comes.
func (s *Settings) validatePlanChange(next *Settings) error {
	added := slices.ContainsFunc(next.Plan, func(c PlannedChange) bool { return !s.hasPlanned(c.ID) })
	if !added || next.validatePlan() != nil {
		return nil // nothing new, or Validate reports the error
	}
	droppedBefore := s.dryRunPlan()
	var errs []error
	dropped := next.dryRunPlan()
	for i := range next.Plan {
		id := next.Plan[i].ID
		if err := dropped[id]; err != nil && droppedBefore[id] == nil {
			errs = append(errs, fmt.Errorf("planned change %q would be impossible by then: %w", id, err))
		}
	}
	return errors.Join(errs...)
}

// hasPlanned reports whether the plan has a change with this ID.
func (s *Settings) hasPlanned(id string) bool {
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
		if c := &next.Plan[i]; !s.hasPlanned(c.ID) {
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
