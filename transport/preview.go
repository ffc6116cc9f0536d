package transport

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"html"
	"math"
	"net/http"
	"regexp"
	"strconv"

	lru "github.com/hashicorp/golang-lru"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/picture"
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

// taggedIndexesMax is how many links' indexes a node keeps, at about 15 KB each. The least recently used is evicted.
const taggedIndexesMax = 128

// previews caches what messengers fetch to show a link.
type previews struct {
	pictures slowCache  // draws one at a time, and keeps each for a few seconds
	indexes  *lru.Cache // a *file for each indexKey
}

// indexKey identifies the index with the Open Graph tags of one link, under one version of the settings.
type indexKey struct {
	tags    string
	version uint64
}

// indexFor returns the index with Open Graph tags for the link that r follows, and with pollTag if pages poll.
func (s *Server) indexFor(r *http.Request, poll bool) *file {
	head, rest, ok := bytes.Cut(s.page.index.body, []byte("</head>"))
	if !ok {
		return s.page.index
	}
	settings := s.deps.Board.Settings().Settings
	tags := s.previewTags(r, &settings)
	if poll {
		tags += pollTag
	}
	key := indexKey{tags, settings.Version}
	if index, ok := s.previews.indexes.Get(key); ok {
		return index.(*file)
	}
	head = withEvent(head, settings.Title, settings.LogoID)
	index := newFile(indexName, fmt.Appendf(nil, "%s%s</head>%s", head, tags, rest))
	s.previews.indexes.Add(key, index)
	return index
}

// previewTags describes the group or the spot in r's query, or else the whole board.
func (s *Server) previewTags(r *http.Request, settings *board.Settings) string {
	title, link, image := titleOf(settings), "/", "/api/v1/overview.png"
	scale := wholeBoard(settings, overviewPixelsMax).Shrink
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
	if name, template := s.groupPreview(group, settings); name != "" {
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
`, html.EscapeString(title), html.EscapeString(s.pageURL(r)+link), html.EscapeString(s.pageURL(r)+image))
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

// getPreview answers GET /api/v1/previews/{x}/{y}/{zoom}: a PNG of the board around a tile.
func (s *Server) getPreview(w http.ResponseWriter, r *http.Request) error {
	at, err := s.pathTile(r)
	if err != nil {
		return err
	}
	zoom, ok := pathNumber(r, "zoom")
	if !ok || zoom < previewZoomMin || zoom > previewZoomMax {
		return problem.New(problem.BadRequest, fmt.Sprintf("zoom is a whole number from %d to %d", previewZoomMin, previewZoomMax))
	}
	return s.servePreview(w, r, at, zoom, previewHeight)
}

// getBoardPreview answers GET /api/v1/preview.png: a small board or an open area, enlarged. The picture may be square, so that a square board fits.
func (s *Server) getBoardPreview(w http.ResponseWriter, r *http.Request) error {
	settings := s.deps.Board.Settings().Settings
	shown := settings.Shown()
	return s.servePreview(w, r, board.Point{X: shown.X + shown.Width/2, Y: shown.Y + shown.Height/2}, 1, previewWidth)
}

func (s *Server) servePreview(w http.ResponseWriter, r *http.Request, at board.Point, zoom, heightMax int) error {
	return s.serveSlow(w, r, &s.previews.pictures, slowKey{what: r.URL.Path}, "image/png", func(context.Context) (slowResponse, error) {
		png, err := s.drawPreview(at, zoom, heightMax)
		return slowResponse{body: png}, err
	})
}

// drawPreview draws the tiles around one, in a picture at most heightMax pixels high. Near an edge it shifts the area onto what the board shows.
// On a small board, it raises the zoom until the picture has the minimum size.
func (s *Server) drawPreview(at board.Point, zoom, heightMax int) ([]byte, error) {
	settings := s.deps.Board.Settings().Settings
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
				_, width, packed, ok := s.deps.Board.ChunkImage(tile.Chunk())
				if !ok {
					return nil, errNotLoaded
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
