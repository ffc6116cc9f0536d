package preview

import (
	"context"
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/groups"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/problem"
)

// backdropRGB is the colour around a template and in its transparent tiles. White tiles stand out from it.
const backdropRGB = 0xe4e8ef

// GetTemplate answers GET /api/v1/groups/{group}/previews/{picture} with a PNG of a group's template.
// It checks the group before the cache, so a removal takes effect at once.
func (a *API) GetTemplate(w http.ResponseWriter, r *http.Request) error {
	if a.deps.Settings().GroupsOff {
		return problem.New(problem.GroupsOff, "")
	}
	group := a.deps.Groups.Known(board.GroupID(r.PathValue("group")))
	i := slices.IndexFunc(group.Templates, func(t board.Template) bool { return t.Picture == r.PathValue("picture") })
	if i < 0 {
		return groups.Problem(board.ErrNoGroup)
	}
	return a.serve(w, r, func(ctx context.Context) ([]byte, error) {
		art, err := a.deps.Artwork(ctx, group.ID, group.Templates[i])
		if err != nil {
			return nil, groups.Problem(err)
		}
		return drawTemplate(art.Picture)
	})
}

// drawTemplate draws a template in the middle of a preview. It enlarges or shrinks it by a whole factor.
func drawTemplate(template *board.Picture) ([]byte, error) {
	palette := make([]board.PaletteEntry, board.PaletteMax)
	for i, rgb := range template.Palette {
		palette[i].RGB = rgb
	}
	palette[board.TemplateTransparent].RGB = backdropRGB

	// At most one of zoom and shrink is above 1.
	fittingZoom := min(fullWidth/template.Width, fullHeight/template.Height)
	zoom := max(fittingZoom, 1)
	shrink := max(divideRoundingUp(template.Width, fullWidth), divideRoundingUp(template.Height, fullHeight))
	width := max(template.Width*zoom/shrink, 1)
	height := max(template.Height*zoom/shrink, 1)
	left := (fullWidth - width) / 2
	top := (fullHeight - height) / 2

	pixels := slices.Repeat([]board.Colour{board.TemplateTransparent}, fullWidth*fullHeight)
	for y := range height {
		tileY := y * shrink / zoom
		for x := range width {
			tileX := x * shrink / zoom
			colour := template.Tiles[tileY*template.Width+tileX]
			pixels[(top+y)*fullWidth+left+x] = board.Colour(colour)
		}
	}
	return picture.PNG(board.Rect{Width: fullWidth, Height: fullHeight}, pixels, palette)
}
