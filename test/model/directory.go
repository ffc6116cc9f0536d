package model

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// This file has what everybody sees of listed groups. All templates are at (0,0), so a group's newest covers its others.

// newestPicture returns the colours that a group wants on the first tiles of the board, or nil.
// The node says which template is the newest, and readGroups checks the templates themselves.
func (g *game) newestPicture(group group) []byte {
	if !group.shown || len(group.templates) == 0 {
		return nil
	}
	newest := last(must(g.api(nil).Group(g.ctx, board.GroupVersion{ID: group.id})).Templates)
	return uniquePicture(g.number(group.templates[newest.ID].at)).Tiles
}

// paintForGroup lets somebody place the first tile of a group's picture, whether they follow it or not.
func (g *game) paintForGroup() {
	g.compare(reader{"groups", (*game).readGroups})
	if wanted := g.newestPicture(pick(g, g.groups(isShown))); wanted != nil {
		g.placeAs(g.somebody(), board.Point{}, board.Colour(wanted[0]))
	}
}

func (g *game) readDirectory(got, want *lines) {
	const format = "%s has %d followers, a picture: %t, and %d %%"
	for _, group := range must(g.api(nil).Directory(g.ctx, "", 1)).Groups {
		got.add(format, group.Name, group.Followers, group.Template != nil, group.Percent)
	}
	if group := must(g.api(nil).Tile(g.ctx, 0, 0)).Group; group != nil {
		got.add("the first tile belongs to %s", group.Name)
	}
	for _, group := range g.groups(func(group group) bool { return group.shown && group.listed }) {
		wanted, right, all := g.newestPicture(group), 0, 0
		for x, colour := range wanted {
			if tile := (board.Point{X: x}); g.current().shown().Contains(tile) {
				if all++; g.shown(tile, forever).colour == board.Colour(colour) {
					right++
				}
			}
		}
		want.add(format, group.name, len(g.followers(group.id)), wanted != nil, 100*right/max(all, 1))
		first := g.shown(board.Point{}, forever)
		if wanted != nil && first.colour == board.Colour(wanted[0]) && slices.Contains(g.followers(group.id), first.player) {
			want.add("the first tile belongs to %s", group.name)
		}
	}
}
