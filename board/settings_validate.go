package board

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// errorList collects errors, so that an operator sees all invalid values at once.
type errorList []error

func (l *errorList) addf(format string, args ...any) { *l = append(*l, fmt.Errorf(format, args...)) }

// Validate checks every setting, and returns all errors joined into one.
func (s *Settings) Validate() error {
	var errs errorList
	if s.Width < 1 || s.Width > SideMax {
		errs.addf("width %d is not possible: a board has 1 to %d tiles a side", s.Width, SideMax)
	}
	if s.Height < 1 || s.Height > SideMax {
		errs.addf("height %d is not possible: a board has 1 to %d tiles a side", s.Height, SideMax)
	}
	if s.CooldownMs < 0 || s.CooldownMs > CooldownMsMax {
		errs.addf("a cooldown of %g hours is not possible: use 0 to 24", float64(s.CooldownMs)/(60*60*1000))
	}
	s.validateLayout(&errs)
	s.validatePalette(&errs)
	s.validateOpenArea(&errs)
	if len(s.Protected) > ProtectedMax {
		errs.addf("there are %d protected areas, at most %d are allowed", len(s.Protected), ProtectedMax)
	}
	for _, r := range s.Protected {
		if !r.Valid() {
			errs.addf("the protected area %s is empty, or does not fit on the largest board (%d tiles a side)",
				FormatRect(r), SideMax)
		}
	}
	if n := len(s.Announcement) - AnnouncementBytesMax; n > 0 {
		errs.addf("the announcement is %d bytes too long, at most %d are possible", n, AnnouncementBytesMax)
	}
	if !utf8.ValidString(s.Announcement) {
		errs.addf("the announcement is not UTF-8")
	}
	if s.AnnouncementUntilMs < 0 || s.AnnouncementUntilMs > 0 && s.Announcement == "" {
		errs.addf("an end time needs an announcement, and must not be negative")
	}
	errs = append(errs, checkLine("the title", s.Title, TitleCharsMax))
	if s.PinnedGroup != "" && !s.PinnedGroup.Valid() {
		errs.addf("the pinned group %.20q is not the ID of a group: take the %d characters after ?group= in its link", s.PinnedGroup, GroupIDChars)
	}
	if s.OpensMs != 0 || s.ClosesMs != 0 || s.EndsMs != 0 {
		errs.addf("opens_ms, closes_ms and ends_ms are derived from the plan and cannot be set: plan a change of frozen instead")
	}
	if len(s.SignIn) > SignInBytesMax {
		errs.addf("the sign-in mode has %d bytes, at most %d are allowed", len(s.SignIn), SignInBytesMax)
	}
	for _, f := range SettingFields {
		f.validate(s, &errs)
	}
	errs = append(errs, s.validatePlan())
	if s.State != StateLoaded && s.State != StateLoading {
		errs.addf("state %q is neither %q nor %q", s.State, StateLoaded, StateLoading)
	}
	return errors.Join(errs...)
}

// checkLine checks one line of a host's text. what names it in the error.
func checkLine(what, text string, charsMax int) error {
	switch n := utf8.RuneCountInString(text); {
	case !utf8.ValidString(text):
		return fmt.Errorf("%s is not UTF-8", what)
	case n > charsMax:
		return fmt.Errorf("%s has %d characters: shorten it to %d", what, n, charsMax)
	case strings.ContainsFunc(text, disruptsLine):
		return fmt.Errorf("%s has a line break or a control character: write it as plain text on one line", what)
	case text != "" && strings.TrimSpace(text) == "":
		return fmt.Errorf("%s has only spaces", what)
	}
	return nil
}

// disruptsLine reports whether a character breaks a line, controls a terminal, or reorders the text that follows.
// The marks up to U+200F, which right-to-left languages need, affect only their neighbours.
func disruptsLine(r rune) bool {
	return unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp) || unicode.Is(unicode.Bidi_Control, r) && r > '\u200f'
}

func (s *Settings) validatePalette(errs *errorList) {
	if n := len(s.Palette); n < PaletteMin || n > PaletteMax {
		errs.addf("palette of %d colours is not possible: use %d to %d", n, PaletteMin, PaletteMax)
	}
	for i, e := range s.Palette {
		if e.RGB > 0xffffff {
			errs.addf("palette entry %d: colour %#x is not within 0..0xffffff", i, e.RGB)
		}
		if e.Name == "" || len(e.Name) > PaletteNameBytesMax || !utf8.ValidString(e.Name) {
			errs.addf("palette entry %d: name must have 1..%d bytes of UTF-8", i, PaletteNameBytesMax)
		}
	}
	if len(s.Palette) > 0 && !slices.ContainsFunc(s.Palette, func(e PaletteEntry) bool { return !e.Closed }) {
		errs.addf("every palette entry is closed: freeze the board instead")
	}
}

// ValidateChange checks that next may replace s. It must be valid and keep all palette entries.
// It must not add an impossible change to the plan, nor make a planned one impossible.
func (s *Settings) ValidateChange(next *Settings) error {
	return errors.Join(s.validateSuccessor(next), s.validatePlanChange(next))
}

// validateSuccessor is ValidateChange without a look at the future.
func (s *Settings) validateSuccessor(next *Settings) error {
	errs := errorList{next.Validate()}
	if len(next.Palette) < len(s.Palette) {
		errs.addf("palette shrinks from %d to %d colours: close entries instead", len(s.Palette), len(next.Palette))
	}
	return errors.Join(errs...)
}

// validatePlan checks the plan's size, order and entries, without applying them.
func (s *Settings) validatePlan() error {
	var errs errorList
	if len(s.Plan) > PlanMax {
		errs.addf("%d planned changes are more than %d", len(s.Plan), PlanMax)
	}
	seen := map[string]bool{}
	for i := range s.Plan {
		switch c := &s.Plan[i]; {
		case c.ID == "" || len(c.ID) > PlanIDBytesMax || seen[c.ID]:
			errs.addf("planned change %q: its ID must be unique and have 1..%d bytes", c.ID, PlanIDBytesMax)
		case c.Patch.Empty():
			errs.addf("planned change %q changes nothing", c.ID)
		case i > 0 && c.AtMs < s.Plan[i-1].AtMs:
			errs.addf("planned change %q is listed after a later one", c.ID)
		case len(c.By) > UserBytesMax || len(c.Why) > WhyBytesMax:
			errs.addf("planned change %q: the name (by) or the note (why) is too long", c.ID)
		}
		seen[s.Plan[i].ID] = true
	}
	return errors.Join(errs...)
}

// dryRunPlan applies the whole plan to a copy of s. It returns the errors of the changes that would be dropped, by ID.
func (s *Settings) dryRunPlan() map[string]error {
	dropped := map[string]error{}
	future := *s
	future.State = StateLoaded // Step does nothing while the board is loading
	for len(future.Plan) > 0 {
		step, _ := future.Step(future.Plan[0].AtMs)
		if step.Dropped != nil {
			dropped[step.Change.ID] = step.Dropped
		}
		future = step.Next
	}
	return dropped
}

// validatePlanChange checks that each planned change of next is valid when it falls due.
// One that was impossible before blocks nothing. Step drops it.
func (s *Settings) validatePlanChange(next *Settings) error {
	if len(next.Plan) == 0 || next.Validate() != nil {
		return nil // validateSuccessor reports the error
	}
	before := *s
	before.Protected = next.Protected // no plan may keep a moderator from protecting an area
	droppedBefore := before.dryRunPlan()
	dropped := next.dryRunPlan()
	var errs errorList
	for i := range next.Plan {
		id := next.Plan[i].ID
		switch err := dropped[id]; {
		case err == nil || droppedBefore[id] != nil:
		case s.hasPlanned(id):
			errs.addf("planned change %q would be impossible by then, so cancel it first: %w", id, err)
		default:
			errs.addf("planned change %q would be impossible by then: %w", id, err)
		}
	}
	return errors.Join(errs...)
}

// hasPlanned reports whether the plan has a change with this ID.
func (s *Settings) hasPlanned(id string) bool {
	return slices.ContainsFunc(s.Plan, func(c PlannedChange) bool { return c.ID == id })
}

// CheckTimes checks the times that are new in next. Each must be after nowMs, by at most PlanAheadMsMax.
func (s *Settings) CheckTimes(next *Settings, nowMs int64) error {
	var errs errorList
	check := func(what string, atMs int64) {
		switch {
		case atMs <= nowMs:
			errs.addf("%s: its time is %d s in the past", what, (nowMs-atMs)/1000)
		case atMs > nowMs+PlanAheadMsMax:
			errs.addf("%s: its time is over a year ahead", what)
		}
	}
	for i := range next.Plan {
		if c := &next.Plan[i]; !s.hasPlanned(c.ID) {
			check(fmt.Sprintf("planned change %q", c.ID), c.AtMs)
			if until := c.Patch.AnnouncementUntilMs; until != nil && *until != 0 && *until <= c.AtMs {
				errs.addf("planned change %q: its announcement would end before it begins", c.ID)
			}
		}
	}
	if until := next.AnnouncementUntilMs; until != 0 && until != s.AnnouncementUntilMs {
		check("the end of the announcement", until)
	}
	return errors.Join(errs...)
}
