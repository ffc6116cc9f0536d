package model

import (
	"net/http"

	"github.com/placed-board/placed/board"
)

// otherProjector flips one of the projector's switches.
func otherProjector(g *game) patch {
	if g.roll(2) == 0 {
		return patch{Curtain: new(!g.current().curtain)}
	}
	return patch{ProjectorNamesOff: new(!g.current().namesOff)}
}

// readProjector compares what a projector learns. It relies on the staff's list of reports, which readReports checks.
func (g *game) readProjector(got, want *lines) {
	type config struct {
		Settings   board.Settings `json:"settings"`
		ReportOpen bool           `json:"report_open"`
	}
	node := decode[config](must(g.call(g.visitor(), http.MethodGet, g.url+"/api/v1/config", nil)))
	const format = "curtain %t, names off %t, a report is open %t"
	got.add(format, node.Settings.Curtain, node.Settings.ProjectorNamesOff, node.ReportOpen)
	want.add(format, g.current().curtain, g.current().namesOff, len(g.openReports()) > 0)
}
