package model

import "github.com/placed-board/placed/board"

// readEnding compares what pages learn about the event whose ending they show. Like an atlas, that follows from
// the event's record, and so from no setting after its closing.
func (g *game) readEnding(got, want *lines) {
	span := decode[struct {
		Event         int
		PreviousEvent int `json:"previous_event"`
		Closed        *struct {
			Title string
			Area  board.Rect
		}
	}](g.get("/api/v1/past/" + must(g.api(nil).Config(g.ctx)).Epoch))
	got.add("the current event has the number %d", span.Event)
	want.add("the current event has the number %d", len(g.finished)+1)

	const closed, previous = "the closed event has the title %q and the area %v", "the ending is that of event %d"
	current := event{start: g.currentStart(), end: forever}
	if g.hasAtlas(current) {
		title, area := g.record(current)
		want.add(closed, title, area)
	}
	hasOnlyJobs := g.resultIsFinal() && !g.hasAtlas(current) // then pages show no ending, whatever the node says
	if span.Closed != nil && !hasOnlyJobs {
		got.add(closed, span.Closed.Title, span.Closed.Area)
	}
	if g.awaitsOpening() && !g.corrected(last(g.finished)).hidden {
		got.add(previous, span.PreviousEvent)
		want.add(previous, len(g.finished))
	}
}
