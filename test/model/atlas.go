package model

import (
	"bytes"
	"fmt"
	"image"
	"image/gif"
	"image/png"
	"net/http"
	"regexp"
	"slices"

	"github.com/placed-board/placed/board"
)

var atlasData = regexp.MustCompile(`type="application/json">(.*)</script>`)

// readAtlases compares the pages of the finished events, and that of the current one.
func (g *game) readAtlases(got, want *lines) {
	current := event{start: g.currentStart(), end: forever}
	for i, e := range append(slices.Clone(g.finished), current) {
		path := fmt.Sprintf("/archive/%d/", i+1)
		if g.hasAtlas(e) {
			g.describeAtlas(want, path, e)
		}
		file, err := g.call(g.visitor(), http.MethodGet, g.url+path+"totals.json", nil)
		if found(err) {
			g.readPicture(got, path, e, decode[totals](file))
			g.readFrames(got, path, e)
		}
	}
}

// hasAtlas reports whether visitors get an event's page.
func (g *game) hasAtlas(e event) bool {
	if e.end == forever {
		return g.resultIsFinal() && len(byPlayers(g.eventWrites(forever))) > 0
	}
	return !g.corrected(e).hidden
}

// totals is the file totals.json.
type totals struct {
	Title                               string
	Width, Height, Placements, Painters int
	LastMs                              int64 `json:"last_ms"`
}

// totals counts an event's placements and players. A ban from a later event changes nothing.
func (m *model) totals(e event) (placements, players int) {
	for _, p := range m.players {
		count := len(byPlayer(m.eventWrites(e.end-1), p))
		if count > 0 && !(m.banned(p) && m.newestBan(p).at <= e.end) {
			placements += count
			players++
		}
	}
	return placements, players
}

// knowsTotals reports whether the model can tell an event's totals. It cannot if a player's ban spans the event's end,
// and was touched later: the model does not know whether that has renewed the ban.
func (m *model) knowsTotals(e event) bool {
	return !slices.ContainsFunc(m.players, func(p *player) bool {
		bans := filter(m.bans, func(b ban) bool { return b.player == p })
		return m.banned(p) && len(bans) > 1 && bans[0].at <= e.end && e.end != forever
	})
}

// describeAtlas says what the model expects of an event's page.
func (g *game) describeAtlas(want *lines, path string, e event) {
	title, size := g.record(e)
	want.add("%s has the title %q", path, title)
	if g.knowsTotals(e) {
		placements, players := g.totals(e)
		want.add("%s has %d placements by %d players", path, placements, players)
	}
	colourAt := g.publicPictureAt(e.end - 1)
	want.addPicture(path, size, func(p board.Point) board.Colour {
		return colourAt(board.Point{X: size.X + p.X, Y: size.Y + p.Y})
	})
	for _, name := range g.works(e) {
		want.add("%s has a work of %s: 1 tile by 1 painter", path, name)
	}
}

// readPicture describes an event's totals and its last picture, and checks its film.
func (g *game) readPicture(got *lines, path string, e event, t totals) {
	got.add("%s has the title %q", path, t.Title)
	if g.knowsTotals(e) {
		got.add("%s has %d placements by %d players", path, t.Placements, t.Painters)
	}
	picture := g.getPNG(path + "board.png")
	scale := picture.Rect.Dx() / t.Width
	got.addPicture(path, board.Rect{Width: t.Width, Height: t.Height}, func(tile board.Point) board.Colour {
		return board.Colour(picture.ColorIndexAt(tile.X*scale, tile.Y*scale))
	})
	if t.LastMs > 0 { // otherwise it has no film
		g.checkFilm(path, e, picture)
	}
}

func (g *game) getPNG(path string) *image.Paletted {
	return must(png.Decode(bytes.NewReader(g.get(path)))).(*image.Paletted)
}

// checkFilm checks that an event's film has the shape and the colours of its picture, and none that only hidden writes have.
func (g *game) checkFilm(path string, e event, picture *image.Paletted) {
	frames := must(gif.DecodeAll(bytes.NewReader(g.get(path + "film.gif")))).Image
	film, still := frames[0].Rect, picture.Rect
	sameShape := film.Dx()*still.Dy() == film.Dy()*still.Dx()
	check(equal("whether the film of "+path+" has the picture's shape", sameShape, true))
	public := filter(g.eventWrites(e.end-1), g.opened)
	for colour := board.Colour(1); colour < colours; colour++ {
		has := func(frame *image.Paletted) bool { return bytes.IndexByte(frame.Pix, byte(colour)) >= 0 }
		if has(picture) || !slices.ContainsFunc(public, func(w write) bool { return w.colour == colour }) {
			what := fmt.Sprintf("colour %d in the film of %s", colour, path)
			check(equal(what, slices.ContainsFunc(frames, has), has(picture)))
		}
	}
}

// readFrames describes the works on an event's last picture, and the hidden colours in its earlier ones.
func (g *game) readFrames(got *lines, path string, e event) {
	atlas := decode[struct {
		FramesMs []int64 `json:"frames_ms"`
		Works    []struct {
			Name                  string
			Last, Tiles, Painters int
		}
	}](atlasData.FindSubmatch(g.get(path))[1])
	lastFrame, public := len(atlas.FramesMs)-1, filter(g.eventWrites(e.end-1), g.opened)
	for frame := range lastFrame {
		picture := g.getPNG(fmt.Sprintf("%sframe-%d.png", path, frame))
		for colour := board.Colour(1); colour < colours; colour++ {
			isPublic := func(w write) bool { return w.colour == colour && w.at <= atlas.FramesMs[frame] }
			if slices.Contains(picture.Pix, byte(colour)) && !slices.ContainsFunc(public, isPublic) {
				got.add("%s has the hidden colour %d in frame %d", path, colour, frame)
			}
		}
	}
	for _, work := range atlas.Works {
		if work.Last == lastFrame { // the model does not know the times of the other frames
			got.add("%s has a work of %s: %d tile by %d painter", path, work.Name, work.Tiles, work.Painters)
		}
	}
}

// works returns a group's name for each of its works on an event's last picture. Players paint only the first tile of a template.
func (g *game) works(e event) (names []string) {
	var first write // the one that gave the first tile its colour
	for _, w := range onTile(g.eventWrites(e.end-1), board.Point{}) {
		if w.colour != first.colour {
			first = w
		}
	}
	if _, size := g.record(e); first.player == nil || !size.Contains(board.Point{}) {
		return nil
	}
	closed := e.end
	for _, s := range slices.Backward(filter(g.settings, func(s settings) bool { return s.at < e.end })) {
		if !s.closed {
			break
		}
		closed = s.at
	}
	group, isWork := g.groupAt(g.followed(first.player, closed), forever), map[string]bool{}
	for _, c := range g.groupChanges {
		switch wanted := uniquePicture(g.number(c.at)).Tiles; {
		case c.group != group.id || g.removed(c.by, c.at) || c.by != nil && c.at > closed:
		case c.verb == draws && board.Colour(wanted[0]) == first.colour && slices.Contains(wanted, 0):
			isWork[c.template] = true
		case c.verb == deletes:
			delete(isWork, c.template)
		}
	}
	if !group.shown || !group.listed {
		return nil
	}
	return slices.Repeat([]string{group.name}, len(isWork))
}
