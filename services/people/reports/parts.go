package reports

import (
	"slices"

	"github.com/placed-board/placed/board"
)

const (
	// laterNotesMax is how many notes (a part's reason and text) a report shows after the first one.
	// So it fits into one commit. Further ones are only counted.
	laterNotesMax = 30
	// reportersListedMax is how many reporters a report names. Further ones show once earlier ones are removed.
	reportersListedMax = 30
	// mergeTiles is the distance within which open reports about one painter merge.
	mergeTiles = 20
)

// parts is a report, as the list of what its reporters have sent, oldest first. A part never changes.
type parts []*board.Report

func (p parts) first() *board.Report { return p[0] }

// accepts reports whether a new part is about the same thing, and so merges into this report.
func (p parts) accepts(part *board.Report) bool {
	first := p.first()
	if first.User != part.User {
		return false
	}
	if first.Group != "" || part.Group != "" {
		return first.Group == part.Group && first.Template == part.Template
	}
	dx, dy := first.X-part.X, first.Y-part.Y
	return max(dx, -dx, dy, -dy) <= mergeTiles
}

// has reports whether the sender of a part has said the same before.
func (p parts) has(part *board.Report) bool {
	return slices.ContainsFunc(p, func(earlier *board.Report) bool {
		return earlier.Reporter == part.Reporter && repeats(part, earlier)
	})
}

// merged returns the report as the staff sees it.
// It counts each reporter once, and has each note that says something new.
func (p parts) merged() board.Report {
	report := *p.first()
	shown := parts{p.first()} // the parts whose notes the report has
	var reporters []board.UserID
	counted := map[board.UserID]bool{}
	for _, part := range p {
		if !counted[part.Reporter] {
			counted[part.Reporter] = true
			reporters = append(reporters, part.Reporter)
		}
		saysTheSame := func(earlier *board.Report) bool { return repeats(part, earlier) }
		if len(shown) <= laterNotesMax && !slices.ContainsFunc(shown, saysTheSame) {
			shown = append(shown, part)
			report.Later += part.Reason + ": " + part.Text + "\n" // texts have no line breaks
		}
	}
	report.Count = len(reporters)
	listed := reporters[:min(len(reporters), reportersListedMax)]
	report.Reporters = board.NewUserList(listed...)
	return report
}

// repeats reports whether a part has the reason of an earlier one, and either the same text or none.
func repeats(part, earlier *board.Report) bool {
	return part.Reason == earlier.Reason && (part.Text == "" || part.Text == earlier.Text)
}
