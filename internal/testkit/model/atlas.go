package model

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"regexp"
	"slices"

	"github.com/placed-board/placed/board"
)

var atlasData = regexp.MustCompile(`type="application/json">(.*)</script>`)

// readAtlases compares the frames and the works on the pages of finished events.
func (g *game) readAtlases(got, want *lines) {
	for i, e := range g.finished {
		if g.corrected(e).hidden {
			continue
		}
		path := fmt.Sprintf("/archive/%d/", i+1)
		atlas := decode[struct {
			FramesMs []int64 `json:"frames_ms"`
			Works    []struct {
				Name string
				Last int
			}
		}](atlasData.FindSubmatch(g.get(path))[1])
		lastFrame, public := len(atlas.FramesMs)-1, filter(g.eventWrites(e.end-1), g.opened)
		for frame := range lastFrame {
			picture := must(png.Decode(bytes.NewReader(g.get(fmt.Sprintf("%sframe-%d.png", path, frame))))).(*image.Paletted)
			for colour := board.Colour(1); colour < colours; colour++ {
				isPublic := func(w write) bool { return w.colour == colour && w.at <= atlas.FramesMs[frame] }
				if slices.Contains(picture.Pix, byte(colour)) && !slices.ContainsFunc(public, isPublic) {
					got.add("%s has the hidden colour %d in frame %d", path, colour, frame)
				}
			}
		}
		for _, work := range atlas.Works {
			if work.Last == lastFrame { // the model does not know the times of the other frames
				got.add("%s has a work of %s", path, work.Name)
			}
		}
		for _, name := range g.works(e) {
			want.add("%s has a work of %s", path, name)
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
