package directory

import (
	"context"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/groups/artwork"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/problem"
)

// Artwork reads the picture of a group's template. The error is board.ErrNoGroup if the group no longer has it.
func (a *API) Artwork(ctx context.Context, id board.GroupID, template board.Template) (artwork.Artwork, error) {
	encoded, _, err := a.deps.Groups.Picture(ctx, id, template.Picture)
	if err != nil {
		return artwork.Artwork{}, err
	}
	picture, err := board.DecodePicture(encoded, template.Width, template.Height)
	if err != nil {
		return artwork.Artwork{}, problem.Bug(err)
	}
	return artwork.Artwork{Rect: template.Rect, Picture: picture, Palette: a.deps.Settings().Palette}, nil
}

// percentPainted returns how much of a template has the right colour on the board.
func (a *API) percentPainted(ctx context.Context, id board.GroupID, template board.Template) (int, error) {
	if !a.deps.Board.Loaded() {
		return 0, slowcache.ErrNotLoaded
	}
	art, err := a.Artwork(ctx, id, template)
	if err != nil {
		return 0, err
	}
	settings := a.deps.Settings()
	area := template.Intersect(settings.Shown())
	if !area.Valid() { // the template lies outside what players see
		return 0, nil
	}
	painted := map[board.ChunkID]*board.Tiles{}
	err = a.deps.Board.EachChunk(ctx, area, func(c board.PastChunk) { painted[c.Chunk] = c.Tiles })
	if err != nil {
		return 0, err
	}
	colourAt := func(at board.Point) board.Colour {
		tiles, ok := painted[at.Chunk()]
		if !ok {
			return 0 // the colour of an unpainted tile
		}
		return tiles[at.Tile()]
	}
	return art.Percent(area, colourAt), nil
}

// GroupOfTile returns the listed group that the tile's painter follows, if its template has the tile in this colour.
// So a group gets no credit for what others have painted. Otherwise, or if it cannot read the template, it returns nil.
func (a *API) GroupOfTile(ctx context.Context, details *board.TileDetails) *board.GroupLabel {
	placement, ok := details.ByPlayer()
	if !ok || a.deps.Settings().GroupsOff {
		return nil
	}
	const noOtherGroup = ""
	followed, _ := a.deps.Groups.Versions(placement.User, noOtherGroup)
	group := a.deps.Groups.Known(followed.ID)
	if !group.Listed {
		return nil
	}
	at := board.Point{X: details.X, Y: details.Y}
	for _, template := range slices.Backward(group.Templates) { // where they overlap, the later one wins
		if !template.Contains(at) {
			continue
		}
		art, err := a.Artwork(ctx, group.ID, template)
		if err != nil {
			return nil
		}
		colour, wanted := art.Wants(at)
		if !wanted { // the template is transparent there
			continue
		}
		if colour != details.Colour {
			return nil
		}
		return &board.GroupLabel{ID: group.ID, Name: group.Name}
	}
	return nil
}
