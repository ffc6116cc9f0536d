package transport

import (
	"bytes"
	"image"
	"image/color"
	"image/png"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/wire"
)

func TestOverview(t *testing.T) {
	h := start(t, nil)
	res := h.do("GET", "/api/v1/overview.png", "")
	if res.StatusCode != 200 || res.Header.Get("Content-Type") != "image/png" || res.Header.Get("Cache-Control") != cacheBoard {
		t.Fatalf("status %d, %v", res.StatusCode, res.Header)
	}
	img, err := png.Decode(bytes.NewReader(res.body))
	if err != nil || img.Bounds() != image.Rect(0, 0, 1000, 1000) {
		t.Fatalf("%v, %v: a board of a million tiles is not reduced", img.Bounds(), err)
	}
	wantStatus(t, "revalidation", h.do("GET", "/api/v1/overview.png", "", "If-None-Match: "+res.Header.Get("ETag")), 304)
}

// TestOverviewShowsMostCommonColour reduces the largest board, of which few chunks are painted.
func TestOverviewShowsMostCommonColour(t *testing.T) {
	var tiles board.Tiles
	for y := range 10 {
		for x := range 10 {
			tiles[(y+40)*board.ChunkSize+x+10] = 5 // the cell (1, 4) of its chunk
		}
	}
	tiles[0], tiles[1] = 3, 3 // two tiles of a hundred do not show
	body := wire.BoardBody{
		Width: 10_000, Height: 9_999, ColourWidth: board.Width4,
		Chunks: []wire.BodyChunk{{Chunk: board.NewChunkID(199, 199), Sequence: 1, Image: tiles.AppendImage(nil, board.Width4)}},
	}
	h := start(t, nil)
	h.fake.body = wire.AppendBoard(nil, &body)
	h.fake.changeSettings(func(s *board.Settings) { s.Width, s.Height = body.Width, body.Height })
	img, err := png.Decode(bytes.NewReader(h.do("GET", "/api/v1/overview.png", "").body))
	if err != nil || img.Bounds() != image.Rect(0, 0, 1000, 1000) {
		t.Fatalf("%v, %v", img.Bounds(), err)
	}
	at := func(x, y int) uint32 {
		c := color.RGBAModel.Convert(img.At(x, y)).(color.RGBA)
		return uint32(c.R)<<16 | uint32(c.G)<<8 | uint32(c.B)
	}
	palette := board.DefaultPalette()
	for _, c := range []struct{ x, y, colour int }{{996, 999, 5}, {995, 999, 0}, {995, 995, 0}, {0, 0, 0}} {
		if got, want := at(c.x, c.y), uint32(palette[c.colour].RGB); got != want {
			t.Errorf("(%d,%d) is %06x, want %06x", c.x, c.y, got, want)
		}
	}
	for _, c := range []struct{ width, height, scale int }{{1000, 1000, 1}, {2000, 2000, 2}, {2600, 2600, 5}, {10_000, 10_000, 10}, {1, 10_000, 1}} {
		if got := picture.WholeBoard(&board.Settings{Width: c.width, Height: c.height}, picture.OverviewPixelsMax).Shrink; got != c.scale {
			t.Errorf("%dx%d is reduced by %d, want %d", c.width, c.height, got, c.scale)
		}
	}
}
