package transport

import (
	"bytes"
	"context"
	"fmt"
	"image"
	"image/png"
	"net/http"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/placed-board/placed/board"
)

func withHead(cfg *Config) {
	cfg.Web = fstest.MapFS{"index.html": {Data: []byte("<head></head><body>")}}
}

func wantPreview(t *testing.T, h *harness, link, picture string) {
	t.Helper()
	res := h.do("GET", link, "")
	if want := `<meta property="og:image" content="` + picture + `">`; !strings.Contains(string(res.body), want) {
		t.Errorf("%s: status %d, no %s in\n%s", link, res.StatusCode, want, res.body)
	}
}

func TestLinksPreviewTheirSpot(t *testing.T) {
	h := start(t, withHead)
	for query, picture := range map[string]string{
		"":                    "overview.png",
		"?at=12,34":           "previews/12/34/24",
		"?a=b&at=12%2C34,7.6": "previews/12/34/8",
		"?at=12,34,2":         "previews/12/34/4",
		"?at=012,34,999":      "previews/12/34/64",
		"?at=12,34,0.6":       "overview.png",
		"?at=99999,1":         "overview.png",
		"?at=1,2%22%3E":       "overview.png",
	} {
		wantPreview(t, h, "/"+query, h.url+"/api/v1/"+picture)
	}
}

func TestPreviewsUseThePublicAddress(t *testing.T) {
	h := start(t, func(cfg *Config) { withHead(cfg); cfg.PublicURL = "https://board.example/b/" })
	wantPreview(t, h, "/?at=1,2", "https://board.example/b/api/v1/previews/1/2/24")

	h = start(t, func(cfg *Config) { withHead(cfg); cfg.BasePath = "/b" })
	wantPreview(t, h, "/b/?at=1,2", h.url+"/b/api/v1/previews/1/2/24")
}

// Some sites lead readers to og:url instead of the link, so it must keep the spot.
func TestPreviewsNameTheirLink(t *testing.T) {
	h := start(t, withHead)
	for query, want := range map[string]string{"": "/", "?a=b&at=12%2C34,0.6": "/?at=12,34,0.6", "?at=1,2%22%3E": "/"} {
		if body := h.do("GET", "/"+query, "").body; !bytes.Contains(body, []byte(`<meta property="og:url" content="`+h.url+want+`">`)) {
			t.Errorf("%q: no og:url %s in\n%s", query, want, body)
		}
	}
}

// A group's link shows its name and its template, but only while visitors may see them.
func TestLinksPreviewTheirGroup(t *testing.T) {
	t.Parallel()
	h := startReal(t, withHead, nil)
	g, path := h.foundWithDot(h.veteran("Ann"), "Fox Den")
	link, image := "/?group="+string(g.ID), path+"/previews/"+g.Templates[0].Picture
	wantShown := func(when string, status int) {
		t.Helper()
		h.settings()
		body := string(h.do("GET", link, "").body)
		for _, part := range []string{`content="Fox Den on placed"`, image} {
			if strings.Contains(body, part) != (status == 200) {
				t.Errorf("%s: wrong about %s in\n%s", when, part, body)
			}
		}
		wantStatus(t, when, h.do("GET", image, ""), status)
	}
	wantShown("at first", 200)
	if body := string(h.do("GET", link+"&at=1,2", "").body); !strings.Contains(body, `/?at=1,2&amp;group=`+string(g.ID)+`">`) {
		t.Errorf("og:url drops a part of the link in\n%s", body)
	}
	h.patchSettings(`"groups_off":true`)
	wantShown("with groups off", 403)
	h.patchSettings(`"groups_off":false,"private":true`)
	wantShown("on a private board", 401)
	h.patchSettings(`"private":false`)
	wantShown("public again", 200)
	wantStatus(t, "a removal", h.admin("DELETE", "/admin/v1/groups/"+string(g.ID), ""), 204)
	wantShown("after a removal", 404)
}

// areaOfColour5 returns the rectangle around the pixels of a PNG that have that colour.
func areaOfColour5(t *testing.T, body []byte) (area image.Rectangle) {
	t.Helper()
	img, err := png.Decode(bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for i, colour := range img.(*image.Paletted).Pix {
		if x, y := i%img.Bounds().Dx(), i/img.Bounds().Dx(); colour == 5 {
			area = area.Union(image.Rect(x, y, x+1, y+1))
		}
	}
	return area
}

// Sites show a picture below 600x315 pixels as a thumbnail, or not at all.
func TestPreviewsOfSmallBoardsAreEnlarged(t *testing.T) {
	for _, c := range []struct{ board, whole, spot image.Point }{
		{image.Pt(200, 200), image.Pt(600, 600), image.Pt(800, 628)},
		{image.Pt(20, 20), image.Pt(600, 600), image.Pt(600, 600)},
		{image.Pt(1, 1), image.Pt(600, 600), image.Pt(600, 600)},
		{image.Pt(500, 500), image.Pt(1000, 1000), image.Pt(1200, 628)},
		{image.Pt(1000, 10), image.Pt(1184, 320), image.Pt(1184, 320)},
	} {
		h := startWith(t, withHead, func(deps *Deps) { deps.Board = oneTile{BoardReader: deps.Board} })
		h.patchSettings(fmt.Sprintf(`"width":%d,"height":%d`, c.board.X, c.board.Y))
		wantPreview(t, h, "/", h.url+"/api/v1/preview.png")
		for path, want := range map[string]image.Point{"/api/v1/preview.png": c.whole, "/api/v1/previews/0/0/4": c.spot} {
			if got, err := png.DecodeConfig(bytes.NewReader(h.do("GET", path, "").body)); err != nil || image.Pt(got.Width, got.Height) != want {
				t.Errorf("%s of a board of %v: %dx%d, %v; want %v", path, c.board, got.Width, got.Height, err, want)
			}
		}
	}
}

// oneTile is a board with a single tile of colour 5.
type oneTile struct {
	BoardReader
	at board.Point
}

func (b oneTile) ChunkImage(c board.ChunkID) (uint64, board.Width, []byte, bool) {
	var tiles board.Tiles
	if c == b.at.Chunk() {
		tiles[b.at.Tile()] = 5
	}
	return 1, board.Width4, tiles.AppendImage(nil, board.Width4), true
}

func TestPreviewShowsTheTiles(t *testing.T) {
	h := startWith(t, nil, func(deps *Deps) { deps.Board = oneTile{deps.Board, board.Point{X: 51, Y: 20}} })
	for spot, want := range map[string]image.Rectangle{
		"51/20/30": image.Rect(600, 300, 630, 330), // centred
		"0/0/10":   image.Rect(510, 200, 520, 210), // shifted onto the board
	} {
		if got := areaOfColour5(t, h.do("GET", "/api/v1/previews/"+spot, "").body); got != want {
			t.Errorf("%s: the tile is at %v, want %v", spot, got, want)
		}
	}
	for _, spot := range []string{"1/1/3", "1/1/65", "1/1/x", "-1/1/8", "99999/1/8"} {
		if res := h.do("GET", "/api/v1/previews/"+spot, ""); res.StatusCode/100 != 4 {
			t.Errorf("%s: status %d, want a refusal", spot, res.StatusCode)
		}
	}
}

// busyNode has not loaded its board, and its feed does not answer.
type busyNode struct{ *fakeSystem }

func (busyNode) ChunkImage(board.ChunkID) (uint64, board.Width, []byte, bool) {
	return 0, 0, nil, false
}

func (busyNode) Regions(context.Context) []board.RegionReport { return nil }

// Operators look at the store if an error names it, so a node that is only busy must not.
func TestBusyNodeDoesNotBlameTheStore(t *testing.T) {
	h := startWith(t, nil, func(deps *Deps) {
		node := busyNode{deps.Board.(*fakeSystem)}
		deps.Board, deps.ClusterInfo = node, node
	})
	wantProblem(t, "preview", h.do("GET", "/api/v1/previews/1/1/8", ""), 503, "loading")
	wantProblem(t, "regions", h.admin("GET", "/admin/v1/regions", ""), 503, "busy")
}

// stalledBoard returns no chunk until resume is closed.
type stalledBoard struct {
	BoardReader
	resume chan struct{}
}

func (b stalledBoard) ChunkImage(c board.ChunkID) (uint64, board.Width, []byte, bool) {
	<-b.resume
	return b.BoardReader.ChunkImage(c)
}

// Messengers do not retry, so a link whose preview is refused stays without a picture.
func TestPreviewsWaitInABoundedQueue(t *testing.T) {
	resume := make(chan struct{})
	h := startWith(t, func(cfg *Config) { cfg.QueryTimeout = testClient.Timeout }, func(deps *Deps) {
		deps.Board = stalledBoard{oneTile{BoardReader: deps.Board}, resume}
	})
	const admitted = 1 + previewQueueMax
	statuses := make(chan int, admitted+1)
	for x := range admitted + 1 {
		go func() {
			res, err := testClient.Get(fmt.Sprintf("%s/api/v1/previews/%d/0/4", h.url, x))
			if err != nil {
				t.Error(err)
				statuses <- 0
				return
			}
			res.Body.Close()
			statuses <- res.StatusCode
		}()
	}
	if status := <-statuses; status != http.StatusServiceUnavailable {
		t.Errorf("with a full queue: status %d, want 503", status)
	}
	close(resume)
	for range admitted {
		if status := <-statuses; status != http.StatusOK {
			t.Errorf("after waiting: status %d, want 200", status)
		}
	}
}
