package board

import "fmt"

// ReportState says whether a moderator has handled a report.
type ReportState string

// The states of a report.
const (
	ReportOpen      ReportState = "open"
	ReportSettled   ReportState = "settled"   // a moderator has dealt with it
	ReportDismissed ReportState = "dismissed" // a moderator found nothing wrong
)

// Report is a complaint by one or more players about what somebody painted. X, Y, Reason and Text come from the first reporter.
type Report struct {
	ID        string      `json:"id"`
	X         int         `json:"x"`
	Y         int         `json:"y"`
	User      UserID      `json:"user"`   // who painted the tile
	Count     int         `json:"count"`  // how many players reported it
	Reason    string      `json:"reason"` // picture, text, bot or other
	Text      string      `json:"text"`
	Reporter  UserID      `json:"reporter"`
	AtMs      int64       `json:"at_ms"` // Unix milliseconds
	State     ReportState `json:"state"`
	By        string      `json:"by,omitempty"`         // who handled it
	HandledMs int64       `json:"handled_ms,omitempty"` // when, in Unix milliseconds
	// Later has a line "reason: text" for each merged report that said something new, oldest first. It is no slice, so that == keeps working.
	Later string `json:"later,omitempty"`
	// Reporters are the first 30 players who have reported it. Reporter is the first of them.
	Reporters UserList `json:"reporters,omitempty"`
	// Job is the ID of the rollback that closed the report by hiding its placement. Undoing that job reopens the report.
	Job string `json:"job,omitempty"`
	// Group is set if the report is about a group instead of a tile. User is then the author of what was reported,
	// or empty if that is unknown.
	Group     GroupID `json:"group,omitempty"`
	GroupName Name    `json:"group_name,omitempty"`
	// GroupNamedBy is the player who chose GroupName, if that is known. The name ends with their erasure.
	GroupNamedBy UserID `json:"group_named_by,omitempty"`
	// Template is the ID of the group's template, if the report is about one.
	Template      string `json:"template,omitempty"`
	TemplateTitle string `json:"template_title,omitempty"`
}

// ReportRateError means that a user has used up the hourly quota of reports.
type ReportRateError struct {
	PerHour int   // the quota
	WaitMs  int64 // until the next report is accepted
}

// Error tells the user how long to wait.
func (e *ReportRateError) Error() string {
	const minuteMs = 60_000
	return fmt.Sprintf("you can send %d reports an hour. Try again in %d min", e.PerHour, (e.WaitMs+minuteMs-1)/minuteMs)
}
