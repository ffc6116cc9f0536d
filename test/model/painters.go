package model

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
)

// readPainters compares the list of painters under each of its filters.
func (g *game) readPainters(got, want *lines) {
	writes := filter(byPlayers(g.writes), func(w write) bool { return w.at > g.eventStart(forever) })
	if len(writes) == 0 {
		return
	}
	middle := writes[len(writes)/2]
	for label, q := range map[string]board.PaintersQuery{
		"all":            {},
		"in one colour":  {Colour: &middle.colour},
		"in the past":    {SinceMs: middle.at, UntilMs: g.endOf(last(writes).at)},
		"of new names":   {JoinedSinceMs: middle.player.joined},
		"of older names": {JoinedUntilMs: g.endOf(middle.player.joined), Colour: &middle.colour},
	} {
		q.Rect, label = everywhere, fmt.Sprint("painters ", label)
		for _, p := range must(g.admin.FindPainters(g.ctx, q)).People {
			if q.ChecksPeople() && !slices.ContainsFunc(g.players, func(known *player) bool {
				return known.name == string(p.User) && g.arrivalIsKnown(known)
			}) {
				continue
			}
			got.add("%s: %s has placed %d tiles, and %d show", label, p.User, p.Placements, p.Tiles)
		}
		for _, p := range g.players {
			placed := filter(byPlayer(writes, p), func(w write) bool { return selects(q, w) })
			if len(placed) > 0 && (!q.ChecksPeople() || g.arrivalIsKnown(p)) {
				shown := filter(placed, func(w write) bool { return g.shown(w.tile, forever) == w })
				want.add("%s: %s has placed %d tiles, and %d show", label, p.name, len(placed), len(shown))
			}
		}
	}
}

// readParties compares whom a tap on the desk's preview adds, for the tile that a player has painted last.
func (g *game) readParties(got, want *lines) {
	writes := byPlayers(g.writes)
	if len(writes) == 0 {
		return
	}
	const format = "a tap on %v adds %s"
	tile := last(writes).tile
	type party struct {
		Sample  []string
		SinceMs int64 `json:"since_ms"`
	}
	type answer struct{ Parties []party }
	url := fmt.Sprintf("%s/admin/v1/parties?tile=%d,%d", g.admin.URL, tile.X, tile.Y)
	if found := decode[answer](must(g.call(g.admin.Token, http.MethodGet, url, nil))).Parties; len(found) > 0 {
		got.add(format, tile, found[0].Sample[0])
		if found[0].SinceMs < g.eventStart(forever) { // the desk rolls back from that time
			got.add("the party on %v reaches into a finished event", tile)
		}
	}
	if painter := g.shown(tile, forever).player; painter != nil && slices.Contains(g.visibleTiles(), tile) {
		want.add(format, tile, painter.name)
	}
}

// readPictures compares the picture that the desk shows before it bans the player who has painted last.
func (g *game) readPictures(got, want *lines) {
	writes := byPlayers(g.eventWrites(forever))
	if len(writes) == 0 || !last(writes).player.existsAt(forever) {
		return
	}
	const format = "the picture of %s has %v in colour %d"
	newest := last(writes)
	if g.shown(newest.tile, forever) != newest {
		return
	}
	type picture struct {
		User  string
		Tiles []int
	}
	rect := board.Rect{X: newest.tile.X, Y: newest.tile.Y, Width: 1, Height: 1}
	body := map[string]any{"users": []string{newest.player.name}, "rect": rect, "since_ms": 1}
	answer := must(g.call(g.admin.Token, http.MethodPost, g.admin.URL+"/admin/v1/pictures", body))
	for _, found := range decode[[]picture](answer) {
		if len(found.Tiles) == 2 {
			got.add(format, found.User, newest.tile, found.Tiles[1])
		}
	}
	want.add(format, newest.player.name, newest.tile, newest.colour)
}

// selects reports whether a query counts a player's placement.
func selects(q board.PaintersQuery, w write) bool {
	within := func(at, since, until int64) bool { return since <= at && (until == 0 || at <= until) }
	return (q.Colour == nil || *q.Colour == w.colour) &&
		within(w.at, q.SinceMs, q.UntilMs) && within(w.player.joined, q.JoinedSinceMs, q.JoinedUntilMs)
}

// endOf returns the last millisecond of the action that began at a time.
func (g *game) endOf(at int64) int64 {
	if next := slices.Index(g.times, at) + 1; next < len(g.times) {
		return g.times[next] - 1
	}
	return forever
}

// arrivalIsKnown reports whether the node must know when a player has joined.
// An erasure deletes that. The node stores it in the background, so a crash may lose it until their next placement.
func (g *game) arrivalIsKnown(p *player) bool {
	placedSince := func(w write) bool { return w.player == p && w.at > g.lastCrash }
	return p.existsAt(forever) && slices.ContainsFunc(g.writes, placedSince)
}
