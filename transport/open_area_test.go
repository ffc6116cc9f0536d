package transport

import (
	"bytes"
	"image"
	"image/png"
	"testing"

	"github.com/placed-board/placed/board"
)

// A link must not give away what the host has prepared outside the open area.
func TestPreviewsStayInTheOpenArea(t *testing.T) {
	h := startWith(t, withHead, func(deps *Deps) { deps.Board = oneTile{deps.Board, board.Point{X: 40, Y: 30}} })
	h.patchSettings(`"open_area":{"x":40,"y":30,"width":20,"height":20}`)
	wantPreview(t, h, "/", h.url+"/api/v1/preview.png")
	wantPreview(t, h, "/?at=39,30", h.url+"/api/v1/preview.png")
	for _, path := range []string{"/api/v1/preview.png", "/api/v1/previews/0/0/4"} {
		picture, err := png.Decode(bytes.NewReader(h.do("GET", path, "").body))
		if err != nil {
			t.Fatal(path, err)
		}
		if corner := picture.(*image.Paletted).Pix[0]; picture.Bounds().Size() != image.Pt(600, 600) || corner != 5 {
			t.Errorf("%s is %v with colour %d in its corner, want 600x600 and 5", path, picture.Bounds(), corner)
		}
	}
}
