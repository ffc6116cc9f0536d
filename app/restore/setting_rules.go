package restore

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// This file lists the protecting settings: the settings that are protections. As a rule, the target takes a setting's
// value and plans from the newest decision. But that decision may not suit the backup's older tiles.
// For example, a host may have removed private tiles before making the board public.
// So five settings have an exception to the rule. The exceptions are at the end of the file.

// setting describes one protecting setting.
type setting struct {
	protection Protection
	fields     []string // the JSON names of the setting's fields in board.Settings

	// isOn reports whether the value restricts anything.
	// A number counts as on unless it is 0. So even a very generous limit per address counts as on.
	isOn      func(*board.Settings) bool
	sameValue func(a, b *board.Settings) bool
	copyValue func(to, from *board.Settings)

	// exception adjusts the newest decision to the backup. It may be nil.
	exception func(*choice)
}

// name identifies the setting in stored rows.
func (s *setting) name() string { return s.fields[0] }

// choice is the input and the output of an exception.
type choice struct {
	// An exception reads these fields.
	before          board.Settings // the target's settings so far: the backup's, plus what is already kept
	otherEvent      bool           // the newest decision was last in effect in a different event than the backup's
	nowMs           int64
	backupIsPrivate bool
	// onlyStepsDiffer is set if the times of the newest decision and of the target's decision differ only in
	// decisionTime.Steps. Normally, this means that a plan has run, and that no person has changed the setting.
	onlyStepsDiffer bool

	// An exception may change the remaining fields.

	// chosen starts as a copy of the field before, but with the decision's value, and with only the decision's plans.
	// The target takes only this setting's value and plans from chosen.
	chosen board.Settings
	// setsAside says what becomes of a decision that the exception refuses:
	//   - true: the decision is saved for the next restore.
	//   - false: the refusal is final. The target's value stays, but gets the decision's time.
	//     So the next restore does not try the decision again.
	setsAside bool
	// note tells the operator why the newest decision does not apply.
	note string
}

// protectingSettings are kept in this order. The exceptions of the sign-in mode and the guest list depend on the
// settings before them.
var protectingSettings = []setting{
	{
		protection: Private, fields: []string{"private"}, exception: stayPrivate,
		isOn:      func(s *board.Settings) bool { return s.Private },
		sameValue: func(a, b *board.Settings) bool { return a.Private == b.Private && a.PrivateByHost == b.PrivateByHost },
		copyValue: copyPrivacy,
	},
	{
		protection: SignInMode, fields: []string{"sign_in"}, exception: keepSignInRestricted,
		isOn:      restrictsSignIn,
		sameValue: func(a, b *board.Settings) bool { return a.SignIn == b.SignIn },
		copyValue: func(to, from *board.Settings) { to.SignIn = from.SignIn },
	},
	{
		protection: InvitesOnly, fields: []string{"invites_only"}, exception: keepGuestList,
		isOn:      func(s *board.Settings) bool { return s.InvitesOnly },
		sameValue: func(a, b *board.Settings) bool { return a.InvitesOnly == b.InvitesOnly },
		copyValue: func(to, from *board.Settings) { to.InvitesOnly = from.InvitesOnly },
	},
	{
		protection: Pause, fields: []string{"frozen", "paused"}, exception: chooseSchedule,
		isOn:      isPaused,
		sameValue: func(a, b *board.Settings) bool { return a.Frozen == b.Frozen && a.Paused == b.Paused },
		copyValue: func(to, from *board.Settings) { to.Frozen, to.Paused = from.Frozen, from.Paused },
	},
	{
		protection: ProtectedAreas, fields: []string{"protected"}, exception: mergeAreasOfOtherEvent,
		isOn:      func(s *board.Settings) bool { return len(s.Protected) > 0 },
		sameValue: func(a, b *board.Settings) bool { return slices.Equal(a.Protected, b.Protected) },
		copyValue: func(to, from *board.Settings) { to.Protected = from.Protected },
	},
	{
		protection: BlockedWords, fields: []string{"blocked_words_id"},
		isOn:      func(s *board.Settings) bool { return s.BlockedWordsID != "" },
		sameValue: func(a, b *board.Settings) bool { return a.BlockedWordsID == b.BlockedWordsID },
		copyValue: func(to, from *board.Settings) { to.BlockedWordsID = from.BlockedWordsID },
	},
	plainSetting(Captcha, "captcha"),
	plainSetting(NewcomerWait, "newcomer_wait_ms"),
	plainSetting(KeepNames, "keep_names"),
	plainSetting(AddressLimits, "connections_per_address"),
	plainSetting(AddressLimits, "requests_per_second"),
	plainSetting(AddressLimits, "sign_ins_per_hour"),
	plainSetting(AddressLimits, "players_per_address"),
	plainSetting(GroupsOff, "groups_off"),
	plainSetting(RankingsOff, "rankings_off"),
	plainSetting(Curtain, "curtain"),
	plainSetting(ProjectorNamesOff, "projector_names_off"),
}

// plainSetting describes a boolean or numeric field of board.SettingFields that has no exception.
func plainSetting(p Protection, name string) setting {
	field, _ := board.SettingNamed(name)
	return setting{
		protection: p, fields: []string{name},
		isOn:      func(s *board.Settings) bool { return field.Value(s) != 0 },
		sameValue: func(a, b *board.Settings) bool { return field.Value(a) == field.Value(b) },
		copyValue: func(to, from *board.Settings) {
			var patch board.SettingsPatch
			field.Patch(&patch, field.Value(from))
			*to = patch.Apply(*to)
		},
	}
}

// copyPrivacy never lets a host publish the tiles of a backup that an operator had made private.
func copyPrivacy(to, from *board.Settings) {
	to.PrivateByHost = from.PrivateByHost && !to.PrivateByOperator()
	to.Private = from.Private
}

func restrictsSignIn(s *board.Settings) bool { return s.SignIn != "" && s.SignIn != "open" }

// Two fields store a board's three states. Frozen stops placing, and Paused says that the stop is temporary.

func isOpen(s *board.Settings) bool   { return !s.Frozen }
func isPaused(s *board.Settings) bool { return s.Frozen && s.Paused }
func isClosed(s *board.Settings) bool { return s.Frozen && !s.Paused }

func hasOrPlansPause(s *board.Settings) bool {
	pauses := func(c board.PlannedChange) bool { return c.Patch.Paused != nil && *c.Patch.Paused }
	return isPaused(s) || slices.ContainsFunc(s.Plan, pauses)
}

// stayPrivate leaves a private backup private, even if the board was made public later. The operator may have
// removed private tiles first, and the restore brings those tiles back.
// A plan can still make the target public:
//   - The backup's own plan takes effect if it is due, and no person has changed the setting since the backup.
//   - A newer plan is kept if it has not run yet. The report warns of that plan.
func stayPrivate(c *choice) {
	// onlyStepsDiffer says that no person has changed the setting since the backup.
	// afterPlansUpTo gives the backup's settings once its due plans have run.
	backupPlanPublishes := c.onlyStepsDiffer && !afterPlansUpTo(&c.before, c.nowMs).Private
	wouldBecomePublic := !c.chosen.Private && c.before.Private
	if wouldBecomePublic && !backupPlanPublishes {
		copyPrivacy(&c.chosen, &c.before)
		c.note = "The board is private, as in the backup. " +
			"To make it public again, run: placed ctl settings set --private=false"
	}
}

// widensAccess reports whether a change of the settings lets more people see the board.
// It ignores the room code, because a code never makes up for the need for an invite.
func widensAccess(before, after *board.Settings) bool {
	return after.Access(false).IsWiderThan(before.Access(false))
}

// exposesBackup reports whether the decision would show the tiles of a private backup to more people.
func (c *choice) exposesBackup() bool { return c.backupIsPrivate && widensAccess(&c.before, &c.chosen) }

// keepSignInRestricted never replaces the backup's mode by the open mode, in which anybody can sign in.
// It also refuses the mode accounts if that would let strangers into a private backup.
func keepSignInRestricted(c *choice) {
	switch {
	case !restrictsSignIn(&c.chosen):
		c.chosen.SignIn = c.before.SignIn
	case c.exposesBackup():
		c.note = "The board has the private backup's sign-in mode, " + c.before.SignIn + ". " +
			"To use the newer mode, start placed with --auth=" + c.chosen.SignIn
		c.chosen.SignIn = c.before.SignIn
	}
}

// keepGuestList leaves a private backup its guest list, without which anybody could sign in and see the tiles.
// A plan can still end the guest list, as described at stayPrivate.
func keepGuestList(c *choice) {
	backupPlanEndsList := c.onlyStepsDiffer && !afterPlansUpTo(&c.before, c.nowMs).InvitesOnly
	if c.exposesBackup() && !backupPlanEndsList {
		c.chosen.InvitesOnly = true
		c.note = "New players need an invite, as in the private backup. " +
			"To end that, run: placed ctl settings set --invites-only=false"
	}
}

// chooseSchedule chooses between the backup's schedule and the newer schedule. A schedule is the state of being
// open, paused or closed, with the plans that change this state. Of these states, only a pause is a protection.
// A pause is kept with the whole newer schedule, because a plan of the backup could end the pause, or close the board.
// The first rule that matches applies:
//  1. If the newer board is paused now, the newer schedule wins.
//  2. If either board is closed with no planned opening, the backup's schedule wins.
//     This rule stops the newer schedule from closing an open backup, or reopening a closed backup.
//  3. If either schedule has or plans a pause, the newer schedule wins.
//  4. Otherwise no protection is involved, and the backup's schedule wins.
func chooseSchedule(c *choice) {
	switch {
	case isPaused(&c.chosen): // rule 1; c.chosen already has the newer schedule
	case c.chosen.StaysClosed() || c.before.StaysClosed(): // rule 2
		useScheduleOfBackup(c)
	case hasOrPlansPause(&c.chosen) || hasOrPlansPause(&c.before): // rule 3
	default: // rule 4
		useScheduleOfBackup(c)
	}
}

// useScheduleOfBackup sets the newer schedule aside. It adds a note if that schedule plans a pause.
func useScheduleOfBackup(c *choice) {
	if hasOrPlansPause(&c.chosen) {
		c.note = "The board has the schedule of the backup, which may lack a planned pause. " +
			"To check that, run: placed ctl settings plan list"
	}
	c.chosen = c.before
	c.setsAside = true
}

// mergeAreasOfOtherEvent adds the protected areas of a different event to the backup's areas, instead of replacing
// them.
// For example, event 1 protects a logo. Its end clears the logo and removes the area. Event 2 then protects a flag.
// A restore of event 1 brings the logo back, so the target gets both areas.
//
// Plans are not merged. The decision's plans replace the backup's plans, and may remove any area when they run.
func mergeAreasOfOtherEvent(c *choice) {
	if !c.otherEvent {
		return
	}
	c.setsAside = true // a later restore of the decision's own event can apply the decision in full
	changesAreas := func(plan board.PlannedChange) bool { return plan.Patch.Protected != nil }
	if len(c.chosen.Protected) == 0 && !slices.ContainsFunc(c.chosen.Plan, changesAreas) {
		c.chosen = c.before // the decision adds nothing, so the backup's plans stay too
		return
	}
	areas := slices.Clone(c.before.Protected)
	for _, area := range c.chosen.Protected {
		covers := func(kept board.Rect) bool { return kept.Union(area) == kept }
		if !slices.ContainsFunc(areas, covers) {
			areas = append(areas, area)
		}
	}
	c.chosen.Protected = areas
}
