package restore

import (
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
)

// Report tells the operator which protections a restore or a reset has kept, and which it may have lost.
type Report struct {
	// Counts has the number of kept decisions, indexed by Protection.
	// A setting counts as 1 if the restore has changed its value, unless it is off now (see Lifted).
	Counts [len(protectionNames)]int
	// Lifted has the protecting settings that are on in the backup, and that somebody has turned off since.
	Lifted []Protection
	// NamesAndInvites counts the kept names and invites, and the uses of sign-in links. These are not protections.
	NamesAndInvites int
	// ReportDecisions counts the staff's kept decisions about the reports that players send to moderators
	// (package services/people/reports).
	ReportDecisions int
	// ReplacedWasUpToDate is set if the replaced board knew all that the backup and the newest copy know about people.
	// Otherwise the replaced board is outdated, unrelated, unreadable or absent, so later decisions may be lost.
	ReplacedWasUpToDate bool
	// ReplacedWasUnchanged is set if the replaced board was in a data directory, and still had the unchanged mark.
	ReplacedWasUnchanged bool

	// Access says who may see the target when a node starts to serve it.
	Access board.Access
	// PlanWidensAccess is set if a plan that is not due yet will show the target to more people.
	PlanWidensAccess bool
	// backupNeededRoomCode is set if the backup was private with a room code. The target cannot tell that if an
	// interrupted restore has already changed it.
	backupNeededRoomCode bool

	// Lost has a sentence for each reason why the board may lack protections.
	Lost []string
	// Notes has a sentence for each other thing that the operator would not expect.
	Notes []string
}

// Kept returns a line for each kind of thing that was kept, such as "erasures: 2".
func (r *Report) Kept() (lines []string) {
	for p, count := range r.Counts {
		switch {
		case count == 0: // nothing of this kind was kept
		case Protection(p).isSetting():
			lines = append(lines, Protection(p).String())
		default:
			lines = append(lines, fmt.Sprintf("%v: %d", Protection(p), count))
		}
	}
	for _, p := range r.Lifted {
		lines = append(lines, fmt.Sprintf("lifted: %v", p))
	}
	if r.ReportDecisions > 0 {
		lines = append(lines, fmt.Sprintf("decisions about reports: %d", r.ReportDecisions))
	}
	if r.NamesAndInvites > 0 {
		lines = append(lines, fmt.Sprintf("new names and invites: %d", r.NamesAndInvites))
	}
	return lines
}

// addSetting records how the kept value of a setting differs from the backup's value.
func (r *Report) addSetting(s *setting, backup, kept *board.Settings) {
	switch {
	case s.sameValue(backup, kept): // nothing to report
	case s.isOn(kept):
		r.Counts[s.protection] = 1
	case s.isOn(backup) && !slices.Contains(r.Lifted, s.protection):
		r.Lifted = append(r.Lifted, s.protection)
	}
}

// addUnreadable records that a part of a board cannot be read.
func (r *Report) addUnreadable(what string, err error) {
	r.addLossf("The restore cannot read %s: %v.", what, err)
}

func (r *Report) addLossf(format string, args ...any) { r.Lost = addSentence(r.Lost, format, args...) }

func (r *Report) addNotef(format string, args ...any) {
	r.Notes = addSentence(r.Notes, format, args...)
}

// addSentence appends a sentence unless the list has it already. The two newer boards often cause the same sentence.
func addSentence(list []string, format string, args ...any) []string {
	sentence := fmt.Sprintf(format, args...)
	if slices.Contains(list, sentence) {
		return list
	}
	return append(list, sentence)
}
