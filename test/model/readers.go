package model

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// reader is one way to read the node. Its function describes what the node shows, and what the model expects.
type reader struct {
	name string
	read func(g *game, got, want *lines)
}

var readers = []reader{
	{"board", (*game).readBoard},
	{"settings", (*game).readSettings},
	{"regions", (*game).readRegions},
	{"stranger", (*game).readAsStranger},
	{"access", (*game).readAccess},
	{"blocked words", (*game).readBlockedWords},
	{"past", (*game).readPast},
	{"tile details", (*game).readTiles},
	{"histories", (*game).readHistories},
	{"export", (*game).readExport},
	{"stream", (*game).readStream},
	{"rankings", (*game).readRankings},
	{"groups", (*game).readGroups},
	{"guests", (*game).readGuests},
	{"cards", (*game).readCards},
	{"pasted list", (*game).readPastedAgain},
	{"directory", (*game).readDirectory},
	{"finished events", (*game).readFinishedEvents},
	{"atlases", (*game).readAtlases},
	{"ending", (*game).readEnding},
	{"reports", (*game).readReports},
	{"painters", (*game).readPainters},
	{"parties", (*game).readParties},
	{"pictures", (*game).readPictures},
	{"timing", (*game).readTiming},
	{"projector", (*game).readProjector},
}

// lines are facts in words. Their order does not matter.
type lines []string

func (l *lines) add(format string, args ...any) { *l = append(*l, fmt.Sprintf(format, args...)) }

// without returns the lines that other lacks.
func (l lines) without(other lines) lines {
	rest := slices.Clone(l)
	for _, line := range other {
		if i := slices.Index(rest, line); i >= 0 {
			rest = slices.Delete(rest, i, i+1)
		}
	}
	return rest
}

func equal[T comparable](what string, got, want T) error {
	if got != want {
		return fmt.Errorf("%s is %v, want %v", what, got, want)
	}
	return nil
}

// found reports whether a request has found something. It fails for all errors but "not found".
func found(err error) bool {
	if statusOf(err) == http.StatusNotFound {
		return false
	}
	check(err)
	return true
}

// look waits until each reader agrees with the model.
func (g *game) look() {
	g.tell("look")
	second := time.Now().Truncate(time.Second).Add(time.Second) // the past has only whole seconds
	time.Sleep(time.Until(second))
	g.seconds = append(g.seconds, second.UnixMilli())
	for _, r := range readers {
		g.compare(r)
	}
}

func (g *game) compare(r reader) {
	g.eventually(func() {
		var got, want lines
		if err := try(func() { r.read(g, &got, &want) }); err != nil {
			check(fmt.Errorf("cannot read %s: %w", r.name, err))
		}
		if extra, missing := got.without(want), want.without(got); len(extra)+len(missing) > 0 {
			check(fmt.Errorf("%s: only the node has %q, and only the model has %q", r.name, extra, missing))
		}
	})
}

// addPicture describes the size of a picture, and its tiles that are not blank.
func (l *lines) addPicture(label string, size board.Rect, colourAt func(board.Point) board.Colour) {
	l.add("%s is %dx%d", label, size.Width, size.Height)
	for i := range size.Width * size.Height {
		tile := board.Point{X: i % size.Width, Y: i / size.Width}
		if colour := colourAt(tile); colour != 0 {
			l.add("%s has colour %d on %v", label, colour, tile)
		}
	}
}

func (l *lines) addBody(label string, body *wire.BoardBody) {
	chunks := map[board.ChunkID]*board.Tiles{}
	for _, c := range body.Chunks {
		chunks[c.Chunk] = new(board.Tiles)
		check(chunks[c.Chunk].SetImage(c.Image, body.ColourWidth))
	}
	l.addPicture(label, board.Rect{Width: body.Width, Height: body.Height}, func(tile board.Point) board.Colour {
		if chunk := chunks[tile.Chunk()]; chunk != nil {
			return chunk[tile.Tile()]
		}
		return 0
	})
}

// pictureAt returns the model's colours at a time.
func (m *model) pictureAt(at int64) func(board.Point) board.Colour {
	writes := m.eventWrites(at)
	return func(tile board.Point) board.Colour { return last(onTile(writes, tile)).colour }
}

func (g *game) readBoard(got, want *lines) {
	got.addBody("the board", must(g.api(nil).Board(g.ctx)))
	want.addPicture("the board", g.current().size, g.pictureAt(forever))
	shown := must(g.api(nil).Config(g.ctx)).Settings
	got.add("title %q, closed %t", shown.Title, shown.Frozen)
	want.add("title %q, closed %t", g.current().title, g.current().closed)
	isProtected := func(p board.Point) bool {
		return slices.ContainsFunc(shown.Protected, func(r board.Rect) bool { return r.Contains(p) })
	}
	isOutside := func(p board.Point) bool { return !slices.Contains(g.openTiles(), p) }
	got.add("open area %v, protected %v", shown.OpenArea, filter(g.visibleTiles(), isProtected))
	want.add("open area %v, protected %v", g.current().area, filter(g.visibleTiles(), isOutside))
}

func (g *game) readPast(got, want *lines) {
	epoch := must(g.api(nil).Config(g.ctx)).Epoch
	for _, at := range g.seconds {
		label := fmt.Sprint("the board of action ", g.number(at))
		if body, err := g.api(nil).BoardAt(g.ctx, epoch, at); found(err) {
			got.addBody(label, body)
		}
		if !g.hiddenAt(at) {
			want.addPicture(label, g.settingsAt(at).size, g.publicPictureAt(at))
		}
	}
}

func (g *game) readTiles(got, want *lines) {
	for _, tile := range g.visibleTiles() {
		details, w := must(g.api(nil).Tile(g.ctx, tile.X, tile.Y)), g.shown(tile, forever)
		got.add("%v has colour %d", tile, details.Colour)
		want.add("%v has colour %d", tile, w.colour)
		if item, ok := details.ByPlayer(); ok {
			g.addItems(got, "details", item)
		}
		g.addWrites(want, "details", w)
	}
}

// addItems describes players' placements as the node lists them. Those of a tile must be in the right order.
func (g *game) addItems(l *lines, label string, items ...board.HistoryItem) {
	counts := map[board.Point]int{}
	for _, item := range filter(items, func(item board.HistoryItem) bool { return item.Kind == board.KindUser.String() }) {
		tile := board.Point{X: item.X, Y: item.Y}
		counts[tile]++
		l.add("%s of %v #%d: colour %d by %s in action %d", label, tile, counts[tile], item.Colour, item.User, g.number(item.AtMs))
	}
}

// addWrites is addItems for the model.
func (g *game) addWrites(l *lines, label string, writes ...write) {
	var items []board.HistoryItem
	for _, w := range byPlayers(writes) {
		items = append(items, board.HistoryItem{
			X: w.tile.X, Y: w.tile.Y, Colour: w.colour, User: board.UserID(w.player.name), AtMs: w.at, Kind: board.KindUser.String(),
		})
	}
	g.addItems(l, label, items...)
}

// allPages returns a whole history, oldest first.
func allPages(read func(page string) (client.HistoryPage, error)) (items []board.HistoryItem) {
	for page := must(read("")); ; page = must(read(page.Next)) {
		if items = append(items, page.Items...); page.Next == "" {
			slices.Reverse(items)
			return items
		}
	}
}

func (g *game) readHistories(got, want *lines) {
	const pageSize = 3
	for _, tile := range g.visibleTiles() {
		g.addItems(got, "history", allPages(func(page string) (client.HistoryPage, error) {
			return g.api(nil).TileHistory(g.ctx, tile.X, tile.Y, page, pageSize)
		})...)
		g.addWrites(want, "history", onTile(g.eventWrites(forever), tile)...)
	}
	for _, p := range g.players {
		g.addItems(got, p.name+"'s history", allPages(func(page string) (client.HistoryPage, error) {
			return g.api(nil).UserHistory(g.ctx, board.UserID(p.name), page, pageSize)
		})...)
		g.addWrites(want, p.name+"'s history", byPlayer(g.eventWrites(forever), p)...)
	}
}

// addReplay describes the picture that results from some placements, hidden tiles included.
func (l *lines) addReplay(label string, start func(board.Point) board.Colour, items []board.HistoryItem) {
	for _, tile := range tiles {
		colour := start(tile)
		for _, item := range filter(items, func(item board.HistoryItem) bool { return item.X == tile.X && item.Y == tile.Y }) {
			colour = item.Colour
		}
		l.add("%s ends with colour %d on %v", label, colour, tile)
	}
}

func (g *game) readExport(got, want *lines) {
	for label, public := range map[string]bool{"whole export": false, "public export": true} {
		var file strings.Builder
		must(g.admin.Export(g.ctx, client.ExportQuery{Format: "ndjson", Names: true, Public: public}, &file))
		var items []board.HistoryItem
		for line := range strings.Lines(file.String()) {
			items = append(items, decode[board.HistoryItem]([]byte(line)))
		}
		g.addItems(got, label, items...)
		g.addWrites(want, label, filter(g.writes, func(w write) bool { return !public || g.exported(w) })...)
		got.addReplay(label, g.pictureAt(0), items)
		if public {
			want.addReplay(label, g.publicPictureAt(forever), nil)
		} else {
			want.addReplay(label, g.pictureAt(forever), nil)
		}
	}
}

// listener is what a program knows that follows the event stream.
type listener struct {
	position string
	since    int64
	picture  func(board.Point) board.Colour // at that time
}

// hear returns the events after a position, until the stream has been open for a second. It also returns its first position.
func (g *game) hear(after string) (items []board.HistoryItem, position string) {
	ctx, cancel := context.WithTimeout(g.ctx, time.Second)
	defer cancel()
	for event, err := range g.api(nil).Events(ctx, client.EventOptions{After: after, OnPosition: func(id string) { position = id }}) {
		if err == nil {
			items = append(items, event.HistoryItem)
		} else if position == "" || !errors.Is(err, context.DeadlineExceeded) {
			check(err)
		}
	}
	return items, position
}

// listen remembers the present position in the stream, once that is silent.
func (g *game) listen() {
	g.eventually(func() {
		items, position := g.hear("")
		check(equal("the number of events in a pause", len(items), 0))
		g.stream = listener{position, g.now, g.pictureAt(forever)}
	})
}

func (g *game) readStream(got, want *lines) {
	items, _ := g.hear(g.stream.position)
	g.addItems(got, "stream", items...)
	g.addWrites(want, "stream", filter(g.eventWrites(forever), func(w write) bool { return w.at > g.stream.since })...)
	got.addReplay("stream", g.stream.picture, items)
	want.addReplay("stream", g.pictureAt(forever), nil)
}

// addScores describes a top list. scores has the tiles by name, and placed has all placements.
func (l *lines) addScores(label string, scores, placed map[string]int) {
	for name, count := range scores {
		rank := 1
		for _, other := range scores {
			if other > count {
				rank++
			}
		}
		l.add("%s: %s has %d of %d tiles and rank %d", label, name, count, placed[name], rank)
	}
}

// tilesByName counts the tiles of ranked players and groups. painters has one item for each tile.
func (g *game) tilesByName(painters []*player) (players, groups map[string]int) {
	players, groups = map[string]int{}, map[string]int{}
	for _, p := range filter(painters, func(p *player) bool { return p != nil && !g.banned(p) }) {
		players[p.name]++
		if group := g.rankedGroup(p); group != "" {
			groups[group]++
		}
	}
	return players, groups
}

// readRankings compares the top lists. After the closing, the size and the followers of that time count.
func (g *game) readRankings(got, want *lines) {
	rankings := must(g.api(nil).Rankings(g.ctx))
	check(equal("loading", rankings.Loading, false))
	var placed, standing []*player // one item for each tile
	for _, w := range g.eventWrites(forever) {
		placed = append(placed, w.player)
	}
	for _, tile := range filter(tiles, g.settingsAt(g.closing()).size.Contains) {
		standing = append(standing, g.artist(tile))
	}
	placedByPlayer, placedByGroup := g.tilesByName(placed)
	compare := func(label string, top board.TopLists, painters []*player) {
		for _, p := range top.Players {
			got.add("%s: %s has %d of %d tiles and rank %d", label, p.User, p.Tiles, p.Placed, p.Rank)
		}
		for _, group := range top.Groups {
			got.add("%s: %s has %d of %d tiles and rank %d", label, group.Name, group.Tiles, group.Placed, group.Rank)
			modelled := g.groupAt(group.ID, forever)
			got.add("%s: %s is listed: %t", label, group.ID, group.Listed)
			want.add("%s: %s is listed: %t", label, group.ID, modelled.shown && modelled.listed)
		}
		check(equal("ties beyond the lists", top.MoreTiedPlayers+top.MoreTiedGroups, 0)) // no game fills a list
		players, groups := g.tilesByName(painters)
		want.addScores(label, players, placedByPlayer)
		want.addScores(label, groups, placedByGroup)
	}
	got.add("%d placements by %d players", rankings.Event.Placements, rankings.Event.Players)
	placements, players := g.totals(event{end: forever})
	want.add("%d placements by %d players", placements, players)
	compare("placed", rankings.Event.Placed, placed)
	compare("standing", rankings.Event.Standing, standing)
	compare("placed in the last hour", rankings.Hour.Placed, placed) // no game lasts longer
	compare("standing of the last hour", rankings.Hour.Standing, standing)
}

func (g *game) readFinishedEvents(got, want *lines) {
	for _, e := range must(g.admin.FinishedEvents(g.ctx)) {
		got.add("event %d is listed as %q at (%d,%d) under %s", e.Number, e.Title, e.X, e.Y, e.Path)
	}
	for i, e := range g.finished {
		title, size := g.record(e)
		want.add("event %d is listed as %q at (%d,%d) under archive/%[1]d/", i+1, title, size.X, size.Y)
	}
}
