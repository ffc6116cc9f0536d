package preview

import (
	"cmp"
	"context"
	"fmt"
	"html"
	"math"
	"net/http"
	"regexp"
	"strconv"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/problem"
)

// Sizes of link previews, in pixels. A zoom is pixels per tile.
const (
	previewWidth       = 1200
	previewHeight      = 630
	previewWidthMin    = 600 // sites show a smaller picture as a thumbnail, or not at all
	previewHeightMin   = 315
	previewZoomMin     = 4 // the preview of a spot then reads at most 35 chunks
	previewZoomMax     = 64
	previewZoomDefault = 24 // of a link without a zoom, as on the page
	previewZoomSpot    = 2  // links from farther away preview the whole board
)

// previewQueueMax is how many previews may wait while one is drawn, because messengers do not retry. Further ones get "busy".
const previewQueueMax = 32

// Tags describes the group or the spot in r's query, or else the whole board.
func (a *API) Tags(r *http.Request, settings *board.Settings) string {
	title, link, image := TitleOf(settings), "/", "/api/v1/overview.png"
	scale := picture.WholeBoard(settings, picture.OverviewPixelsMax).Shrink
	if settings.Width/scale < previewWidthMin || settings.Height/scale < previewHeightMin || settings.Shown() != settings.Bounds() {
		image = "/api/v1/preview.png"
	}
	spot, group := r.URL.Query().Get("at"), board.GroupID(r.URL.Query().Get("group"))
	separator := "?"
	if spotPattern.MatchString(spot) {
		link, separator = link+"?at="+spot, "&"
	}
	if group.Valid() { // also if this node does not know it yet
		link += separator + "group=" + string(group)
	}
	if name, template := a.groupPreview(group, settings); name != "" {
		title, image = fmt.Sprintf("%s on %s", name, title), cmp.Or(template, image)
	} else if at, zoom, ok := parseSpot(spot); ok && settings.Shown().Contains(at) {
		title = fmt.Sprintf("(%d, %d) on %s", at.X, at.Y, title)
		image = fmt.Sprintf("/api/v1/previews/%d/%d/%d", at.X, at.Y, zoom)
	}
	return fmt.Sprintf(`<meta property="og:type" content="website">
<meta property="og:title" content="%s">
<meta property="og:description" content="One board, everybody paints on it, one tile at a time.">
<meta property="og:url" content="%s">
<meta property="og:image" content="%s">
<meta name="twitter:card" content="summary_large_image">
`, html.EscapeString(title), html.EscapeString(a.deps.PageURL(r)+link), html.EscapeString(a.deps.PageURL(r)+image))
}

var spotPattern = regexp.MustCompile(`^(\d{1,5}),(\d{1,5})(?:,(\d{1,3}(?:\.\d{1,4})?))?$`)

// parseSpot reads "x,y" or "x,y,zoom" and returns the zoom of its preview. ok is false for other text, and for a view from far away.
func parseSpot(text string) (at board.Point, zoom int, ok bool) {
	m := spotPattern.FindStringSubmatch(text)
	if m == nil {
		return at, 0, false
	}
	at.X, _ = strconv.Atoi(m[1])
	at.Y, _ = strconv.Atoi(m[2])
	linked, err := strconv.ParseFloat(m[3], 64)
	if err != nil {
		linked = previewZoomDefault
	}
	return at, min(max(int(math.Round(linked)), previewZoomMin), previewZoomMax), linked >= previewZoomSpot
}

// GetPreview answers GET /api/v1/previews/{x}/{y}/{zoom}: a PNG of the board around a tile.
func (a *API) GetPreview(w http.ResponseWriter, r *http.Request) error {
	at, err := params.PathTile(r, a.deps.Settings())
	if err != nil {
		return err
	}
	zoom, ok := params.PathInt(r, "zoom")
	if !ok || zoom < previewZoomMin || zoom > previewZoomMax {
		return problem.New(problem.BadRequest, fmt.Sprintf("zoom is a whole number from %d to %d", previewZoomMin, previewZoomMax))
	}
	return a.servePreview(w, r, at, zoom, previewHeight)
}

// GetBoardPreview answers GET /api/v1/preview.png: a small board or an open area, enlarged. The picture may be square, so that a square board fits.
func (a *API) GetBoardPreview(w http.ResponseWriter, r *http.Request) error {
	settings := a.deps.Settings().Settings
	shown := settings.Shown()
	return a.servePreview(w, r, board.Point{X: shown.X + shown.Width/2, Y: shown.Y + shown.Height/2}, 1, previewWidth)
}

func (a *API) servePreview(w http.ResponseWriter, r *http.Request, at board.Point, zoom, heightMax int) error {
	return a.pictures.Serve(w, r, slowcache.Key{What: r.URL.Path}, "image/png", func(context.Context) (slowcache.Response, error) {
		png, err := a.drawPreview(at, zoom, heightMax)
		return slowcache.Response{Body: png}, err
	})
}

// drawPreview draws the tiles around one, in a picture at most heightMax pixels high. Near an edge it shifts the area onto what the board shows.
// On a small board, it raises the zoom until the picture has the minimum size.
func (a *API) drawPreview(at board.Point, zoom, heightMax int) ([]byte, error) {
	settings := a.deps.Settings().Settings
	shown := settings.Shown()
	zoom = max(zoom, (previewWidthMin+shown.Width-1)/shown.Width, (previewHeightMin+shown.Height-1)/shown.Height)
	area := board.Rect{Width: min(previewWidth/zoom, shown.Width), Height: min(heightMax/zoom, shown.Height)}
	area.X = min(max(at.X-area.Width/2, shown.X), shown.X+shown.Width-area.Width)
	area.Y = min(max(at.Y-area.Height/2, shown.Y), shown.Y+shown.Height-area.Height)

	size := board.Rect{Width: area.Width * zoom, Height: area.Height * zoom}
	pixels := make([]board.Colour, 0, size.Width*size.Height)
	chunks := map[board.ChunkID]*board.Tiles{}
	for y := range area.Height {
		for x := range area.Width {
			tile := board.Point{X: area.X + x, Y: area.Y + y}
			tiles := chunks[tile.Chunk()]
			if tiles == nil {
				_, width, packed, ok := a.deps.Board.ChunkImage(tile.Chunk())
				if !ok {
					return nil, slowcache.ErrNotLoaded
				}
				tiles = new(board.Tiles)
				if err := tiles.SetImage(packed, width); err != nil {
					return nil, fmt.Errorf("draw a preview: %w", err)
				}
				chunks[tile.Chunk()] = tiles
			}
			for range zoom {
				pixels = append(pixels, tiles[tile.Tile()])
			}
		}
		for range zoom - 1 {
			pixels = append(pixels, pixels[len(pixels)-size.Width:]...)
		}
	}
	return picture.PNG(size, pixels, settings.Palette)
}

// TitleOf returns the event's title, or the program's name.
func TitleOf(settings *board.Settings) string { return cmp.Or(settings.Title, "placed") }
