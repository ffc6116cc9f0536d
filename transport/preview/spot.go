package preview

import (
	"context"
	"fmt"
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

// The zooms of a spot's preview.
const (
	zoomMin     = 4 // a preview then reads at most 35 chunks
	zoomMax     = 64
	zoomDefault = 24 // of a link without a zoom, as on the page
	// A link with a lower zoom than this looks at the board from far away, so it previews the whole board.
	linkZoomMin = 2
)

// spotPattern matches "x,y" and "x,y,zoom". The zoom may have a fraction.
var spotPattern = regexp.MustCompile(`^(\d{1,5}),(\d{1,5})(?:,(\d{1,3}(?:\.\d{1,4})?))?$`)

// parseSpot returns the tile of a spot, and the zoom of its preview.
// ok is false for other text, and for a view from far away.
func parseSpot(text string) (at board.Point, zoom int, ok bool) {
	match := spotPattern.FindStringSubmatch(text)
	if match == nil {
		return board.Point{}, 0, false
	}
	at.X, _ = strconv.Atoi(match[1]) // the pattern allows only digits
	at.Y, _ = strconv.Atoi(match[2])
	linkZoom, err := strconv.ParseFloat(match[3], 64)
	if err != nil { // the link has none
		linkZoom = zoomDefault
	}
	zoom = clamp(int(math.Round(linkZoom)), zoomMin, zoomMax)
	return at, zoom, linkZoom >= linkZoomMin
}

func clamp(n, lowest, highest int) int { return min(max(n, lowest), highest) }

// GetSpot answers GET /api/v1/previews/{x}/{y}/{zoom} with a PNG of the board around a tile.
func (a *API) GetSpot(w http.ResponseWriter, r *http.Request) error {
	at, err := params.PathTile(r, a.deps.Settings())
	if err != nil {
		return err
	}
	zoom, ok := params.PathInt(r, "zoom")
	if !ok || zoom < zoomMin || zoom > zoomMax {
		return problem.New(problem.BadRequest, fmt.Sprintf("zoom is a whole number from %d to %d", zoomMin, zoomMax))
	}
	return a.serve(w, r, func(context.Context) ([]byte, error) { return a.drawAround(at, zoom, fullHeight) })
}

// GetWholeBoard answers GET /api/v1/preview.png with an enlarged picture of what players see.
// Links use it if the overview does not fit: see wholeBoardImagePath.
func (a *API) GetWholeBoard(w http.ResponseWriter, r *http.Request) error {
	settings := a.deps.Settings().Settings
	shown := settings.Shown()
	centre := board.Point{X: shown.X + shown.Width/2, Y: shown.Y + shown.Height/2}
	const zoom = 1              // drawAround raises it as needed
	const heightMax = fullWidth // so that a square board fits
	return a.serve(w, r, func(context.Context) ([]byte, error) { return a.drawAround(centre, zoom, heightMax) })
}

// drawAround draws the tiles around centre, in a picture that is at most heightMax pixels high.
// Near an edge, it shifts the area so that it stays on the board.
// On a small board, it raises the zoom until the picture has the minimum size.
func (a *API) drawAround(centre board.Point, zoom, heightMax int) ([]byte, error) {
	settings := a.deps.Settings().Settings
	shown := settings.Shown()
	zoom = max(zoom, divideRoundingUp(widthMin, shown.Width), divideRoundingUp(heightMin, shown.Height))

	var area board.Rect
	area.Width = min(fullWidth/zoom, shown.Width)
	area.Height = min(heightMax/zoom, shown.Height)
	area.X = clamp(centre.X-area.Width/2, shown.X, shown.X+shown.Width-area.Width)
	area.Y = clamp(centre.Y-area.Height/2, shown.Y, shown.Y+shown.Height-area.Height)

	size := board.Rect{Width: area.Width * zoom, Height: area.Height * zoom}
	pixels := make([]board.Colour, 0, size.Width*size.Height)
	tiles := tileReader{board: a.deps.Board, chunks: map[board.ChunkID]*board.Tiles{}}
	for y := range area.Height {
		for x := range area.Width {
			colour, err := tiles.colourAt(board.Point{X: area.X + x, Y: area.Y + y})
			if err != nil {
				return nil, err
			}
			for range zoom {
				pixels = append(pixels, colour)
			}
		}
		row := pixels[len(pixels)-size.Width:]
		for range zoom - 1 {
			pixels = append(pixels, row...)
		}
	}
	return picture.PNG(size, pixels, settings.Palette)
}

// tileReader reads single tiles of the board. It unpacks each chunk only once.
type tileReader struct {
	board  Board
	chunks map[board.ChunkID]*board.Tiles
}

func (t *tileReader) colourAt(at board.Point) (board.Colour, error) {
	tiles, known := t.chunks[at.Chunk()]
	if !known {
		_, width, packed, ok := t.board.ChunkImage(at.Chunk())
		if !ok {
			return 0, slowcache.ErrNotLoaded
		}
		tiles = new(board.Tiles)
		if err := tiles.SetImage(packed, width); err != nil {
			return 0, fmt.Errorf("draw a preview: %w", err)
		}
		t.chunks[at.Chunk()] = tiles
	}
	return tiles[at.Tile()], nil
}
