package preview

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/groups"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/problem"
)

// previewBackdrop is the colour around a template and in its transparent tiles, as 0xRRGGBB. White tiles stand out from it.
const previewBackdrop = 0xe4e8ef

// groupPreview returns the name of a group, and the path of a picture of the template to which its link leads.
// Both are empty if visitors cannot see the group. The path is also empty if it has no template.
func (a *API) groupPreview(id board.GroupID, settings *board.Settings) (name board.Name, image string) {
	if !id.Valid() || settings.GroupsOff {
		return "", ""
	}
	g := a.deps.Groups.Known(id)
	if n := len(g.Templates); n > 0 {
		image = fmt.Sprintf("/api/v1/groups/%s/previews/%s", id, g.Templates[n-1].Picture)
	}
	return g.Name, image
}

// GetGroupPreview answers GET /api/v1/groups/{group}/previews/{picture}: a PNG of a template.
// It checks the group before the cache, so a removal takes effect at once.
func (a *API) GetGroupPreview(w http.ResponseWriter, r *http.Request) error {
	if a.deps.Settings().GroupsOff {
		return problem.New(problem.GroupsOff, "")
	}
	g := a.deps.Groups.Known(board.GroupID(r.PathValue("group")))
	i := slices.IndexFunc(g.Templates, func(t board.Template) bool { return t.Picture == r.PathValue("picture") })
	if i < 0 {
		return groups.Problem(board.ErrNoGroup)
	}
	template := g.Templates[i]
	return a.pictures.Serve(w, r, slowcache.Key{What: r.URL.Path}, "image/png", func(ctx context.Context) (slowcache.Response, error) {
		art, err := a.deps.Artwork(ctx, g.ID, template)
		if err != nil {
			return slowcache.Response{}, groups.Problem(err)
		}
		png, err := drawTemplate(art.Picture)
		return slowcache.Response{Body: png}, err
	})
}

// drawTemplate draws a picture in the middle of a preview. Tiles get whole pixels if they fit.
func drawTemplate(p *board.Picture) ([]byte, error) {
	palette := make([]board.PaletteEntry, board.PaletteMax)
	for i, rgb := range p.Palette {
		palette[i].RGB = rgb
	}
	palette[board.TemplateTransparent].RGB = previewBackdrop

	zoom := max(min(previewWidth/p.Width, previewHeight/p.Height), 1)
	shrink := max((p.Width+previewWidth-1)/previewWidth, (p.Height+previewHeight-1)/previewHeight)
	width, height := max(p.Width*zoom/shrink, 1), max(p.Height*zoom/shrink, 1)
	pixels := slices.Repeat([]board.Colour{board.TemplateTransparent}, previewWidth*previewHeight)
	for y := range height {
		row := pixels[((previewHeight-height)/2+y)*previewWidth+(previewWidth-width)/2:]
		for x := range width {
			row[x] = board.Colour(p.Tiles[y*shrink/zoom*p.Width+x*shrink/zoom])
		}
	}
	return picture.PNG(board.Rect{Width: previewWidth, Height: previewHeight}, pixels, palette)
}
