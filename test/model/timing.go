package model

import (
	"net/http"
	"net/url"

	"github.com/placed-board/placed/services/history/timing"
)

// readTiming compares how many placements the timing of the latest painter covers. Nobody paints like a program.
func (g *game) readTiming(got, want *lines) {
	writes := byPlayers(g.writes)
	if len(writes) == 0 || !last(writes).player.existsAt(forever) {
		return
	}
	p := last(writes).player
	inEvent := filter(byPlayer(writes, p), func(w write) bool { return w.at > g.eventStart(forever) })
	address := g.admin.URL + "/admin/v1/timing?user=" + url.QueryEscape(p.name)
	answer := must(g.call(g.admin.Token, http.MethodGet, address, nil))
	found := decode[timing.Comparison](answer).Players[0]
	const format = "%s has %d timed placements (unusual: %t)"
	got.add(format, found.User, found.Facts.Placements, found.Facts.Unusual)
	want.add(format, p.name, len(inEvent), false)
}
