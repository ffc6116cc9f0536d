package webhook

import (
	"crypto/rand"
	"fmt"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
)

// reportsListedMax is how many reports a message lists. It only counts the others.
// With lineUnitsMax, this keeps it within Discord's limit.
const reportsListedMax = 5

// message is what one request tells a receiver. Chats get its lines, and other receivers its exported fields.
type message struct {
	Type string    `json:"type"`
	At   time.Time `json:"timestamp"` // of the event
	Data data      `json:"data"`

	id    string // the same in each retry
	lines []line // the first one has no text of players
	label string // for Data.URL; "" shows no link
}

type data struct {
	Title   string   `json:"title"`
	URL     string   `json:"url"`
	Count   int      `json:"count,omitempty"`
	Reports []report `json:"reports,omitempty"`
	Node    string   `json:"node,omitempty"`
	Reasons []string `json:"reasons,omitempty"`
}

// report leaves out the reporter, whom only the desk shows.
type report struct {
	ID      string     `json:"id"`
	X       int        `json:"x"`
	Y       int        `json:"y"`
	Painter board.Name `json:"painter"`
	Reason  string     `json:"reason"`
	Text    string     `json:"text"`

	// Group is set for a report about a group. Painter is then the author of what was reported, if that is known.
	Group     board.GroupID `json:"group,omitempty"`
	GroupName board.Name    `json:"group_name,omitempty"`
}

// line is one line of a chat message. A string among its args may come from anybody, so render cleans and quotes it.
type line struct {
	format string
	args   []any
}

// site is the board that messages are about.
type site struct{ title, url string }

// message returns a message whose first line is the title and then format.
func (s site) message(eventType string, at time.Time, format string, args ...any) *message {
	return &message{
		Type: eventType, At: at.UTC(), Data: data{Title: s.title, URL: s.url},
		id: "msg_" + rand.Text(), lines: []line{{"%s: " + format, append([]any{s.title}, args...)}},
	}
}

func (s site) test() *message {
	return s.message("webhook.test", time.Now(), "this is a test. The webhook works.")
}

// reported announces count new reports, and lists some of them.
func (s site) reported(count int, listed []report, at time.Time) *message {
	headline := "a new report is waiting."
	if count > 1 {
		headline = fmt.Sprintf("%d new reports are waiting.", count)
	}
	m := s.message("reports.created", at, headline)
	m.Data.Count, m.Data.Reports, m.Data.URL, m.label = count, listed, s.url+"?desk=reports", "Open the reports"
	for _, r := range listed {
		m.lines = append(m.lines, r.line())
	}
	if more := count - len(listed); more > 0 {
		m.lines = append(m.lines, line{"And %d more.", []any{more}})
	}
	return m
}

// line describes a report in a chat message.
func (r *report) line() line {
	painter := string(r.Painter)
	group := string(r.GroupName)
	var l line
	switch {
	case r.Group == "":
		l = line{"Tile %d, %d by %s, reported as %s", []any{r.X, r.Y, painter, r.Reason}}
	case painter == "":
		l = line{"Group %s, reported as %s", []any{group, r.Reason}}
	default:
		l = line{"Group %s, reported as %s for what %s made", []any{group, r.Reason, painter}}
	}
	if r.Text != "" {
		l.format += ": %s"
		l.args = append(l.args, r.Text)
	}
	return l
}

// change is a version of the settings that opens, closes, pauses or resumes the board.
type change struct {
	kind, verb string
	version    uint64
	atMs       int64
}

// changeBetween returns what two successive versions of the settings mean to players, or false if they mean the same.
func changeBetween(before, after *board.SettingsRecord) (change, bool) {
	c := change{version: after.Version, atMs: after.AtMs}
	switch {
	case before.Frozen == after.Frozen && (!after.Frozen || before.Paused == after.Paused):
		return c, false
	case after.Frozen && after.Paused:
		c.kind, c.verb = kindPauses, "paused"
	case after.Frozen:
		c.kind, c.verb = kindClosings, "closed"
	case before.Paused:
		c.kind, c.verb = kindPauses, "resumed"
	default:
		c.kind, c.verb = kindOpenings, "opened"
	}
	return c, true
}

// changed returns the message about a change. It includes the time, because a retried message arrives late.
func (s site) changed(c change) *message {
	at := time.UnixMilli(c.atMs).UTC()
	m := s.message("board."+c.verb, at, "the board "+c.verb+" at "+at.Format(time.TimeOnly)+" UTC.")
	m.label = "See the board"
	return m
}

func (s site) notReady(node string, reasons []string) *message {
	m := s.message("node.not_ready", time.Now(), "node %s is not ready.", node)
	m.Data.Node, m.Data.Reasons = node, reasons
	m.lines = append(m.lines, line{"Why: %s", []any{strings.Join(reasons, "; ")}})
	return m
}

func (s site) ready(node string) *message {
	m := s.message("node.ready", time.Now(), "node %s is ready again.", node)
	m.Data.Node = node
	return m
}

func (s site) backupFailing(node, reason string) *message {
	const format = "the backup of node %s is failing. Its newest changes are not safe."
	m := s.message("backup.failing", time.Now(), format, node)
	m.Data.Node = node
	m.Data.Reasons = []string{reason}
	m.lines = append(m.lines, line{"Why: %s", []any{reason}})
	return m
}

func (s site) backupRecovered(node string) *message {
	m := s.message("backup.recovered", time.Now(), "the backup of node %s is current again.", node)
	m.Data.Node = node
	return m
}
