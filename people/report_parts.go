package people

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// A report that the staff sees is merged from parts, each of which one player has sent. The parts are kept, so that a
// removal can hide those of its users, and its undo can bring them back.

const (
	// reportNotesMax is how many later notes a report shows, so that it fits into one commit. Further ones are only counted.
	reportNotesMax = 30
	// reportersListedMax is how many reporters a report names. Further ones show once earlier ones are removed.
	reportersListedMax = 30
)

// openReport is a report that waits for a moderator.
type openReport struct {
	board.Report                 // the first part
	parts        []*board.Report // oldest first. They never change
}

// handledReport records that somebody has closed a report.
type handledReport struct {
	board.Report // as it was closed
	parts        []*board.Report
	reopened     bool
}

// visible returns a report of the parts that no removal hides, or nil if there are none.
func (r *reports) visible(parts []*board.Report) *openReport {
	hidden := func(part *board.Report) bool { return r.removed(part.Reporter, part.AtMs) }
	if slices.ContainsFunc(parts, hidden) {
		parts = slices.DeleteFunc(slices.Clone(parts), hidden)
	}
	if len(parts) == 0 {
		return nil
	}
	return &openReport{*parts[0], parts}
}

// waiting returns the visible parts of the open reports, oldest report first.
func (r *reports) waiting() (list []*openReport) {
	for _, stored := range r.open {
		if o := r.visible(stored.parts); o != nil {
			list = append(list, o)
		}
	}
	return list
}

// merged returns the report as the staff sees it. It counts each reporter once, and has each note that says something new.
func (o *openReport) merged() board.Report {
	report, notes := o.Report, []*board.Report{o.parts[0]}
	var reporters []board.UserID
	counted := map[board.UserID]bool{}
	for _, part := range o.parts {
		if !counted[part.Reporter] {
			counted[part.Reporter], reporters = true, append(reporters, part.Reporter)
		}
		isKnown := func(note *board.Report) bool { return repeats(part, note) }
		if len(notes) <= reportNotesMax && !slices.ContainsFunc(notes, isKnown) {
			notes = append(notes, part)
			report.Later += part.Reason + ": " + part.Text + "\n" // texts have no line breaks
		}
	}
	report.Count = len(reporters)
	report.Reporters = board.NewUserList(reporters[:min(len(reporters), reportersListedMax)]...)
	return report
}

// has reports whether the sender of a part has said the same before.
func (o *openReport) has(part *board.Report) bool {
	return slices.ContainsFunc(o.parts, func(earlier *board.Report) bool {
		return earlier.Reporter == part.Reporter && repeats(part, earlier)
	})
}

// repeats reports whether a part has neither another reason nor another text than an earlier one.
func repeats(part, earlier *board.Report) bool {
	return part.Reason == earlier.Reason && (part.Text == "" || part.Text == earlier.Text)
}
