package transport

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"maps"
	"strconv"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/transport/admin/moderate"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/pastboard"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

// pixels maps each pixel of a picture that is not blank to its index in the palette.
type pixels map[image.Point]uint8

// wantPicture checks a PNG's size and all its pixels.
func wantPicture(t *testing.T, what string, file []byte, width, height int, want pixels) {
	t.Helper()
	decoded, err := png.Decode(bytes.NewReader(file))
	if err != nil {
		t.Fatalf("%s: %v: %.200s", what, err, file)
	}
	img, got := decoded.(*image.Paletted), pixels{}
	for i, index := range img.Pix {
		if index != 0 {
			got[image.Pt(i%img.Stride, i/img.Stride)] = index
		}
	}
	if img.Rect != image.Rect(0, 0, width, height) || !maps.Equal(got, want) {
		t.Errorf("%s: %v with %v, want %dx%d with %v", what, img.Rect, got, width, height, want)
	}
}

// square returns a square of pixels.
func square(x, y, side int, index uint8) pixels {
	p := pixels{}
	for i := range side * side {
		p[image.Pt(x+i%side, y+i/side)] = index
	}
	return p
}

// paintSquare places a square of tiles within one chunk, and waits until the board shows it.
func (h *harness) paintSquare(user board.UserID, x, y, side int, colour board.Colour) {
	h.t.Helper()
	for p := range square(x, y, side, 0) {
		request := board.PlaceRequest{User: user, Nonce: uint64(p.X<<16 + p.Y), At: board.Point(p), Colour: colour}
		if outcome := h.system.Sessions.Place(h.t.Context(), request, player.Sender{}); outcome.Verdict != board.VerdictAccepted && outcome.Verdict != board.VerdictCharged {
			h.t.Fatalf("%s cannot place: %+v", user, outcome)
		}
	}
	eventually(h.t, "the square to show", func() bool {
		chunk, _ := h.system.Reader.Chunk(h.t.Context(), board.Point{X: x, Y: y}.Chunk())
		return chunk.Sequence == uint64(side*side)
	})
}

// TestLargeBoardsHavePictures paints 5x5 tiles in the last corner of a board with 32 colours, and lets a troll paint near the first one.
// Then it reads every kind of picture, before and after the troll's rollback.
func TestLargeBoardsHavePictures(t *testing.T) {
	for _, c := range []struct {
		width, height, shrink int
		whole, heat           pixels // of the whole board
	}{
		{3000, 2000, 2, square(1498, 998, 2, 31), pixels{ // the square covers half or a quarter of the other pixels, and colour 0 wins a tie
			{1497, 997}: 1, {1498, 997}: 2, {1499, 997}: 2, {1497, 998}: 2, {1497, 999}: 2, {1498, 998}: 3, {1499, 998}: 3, {1498, 999}: 3, {1499, 999}: 3,
		}},
		{10_000, 10_000, 5, pixels{{1999, 1999}: 31}, pixels{{1999, 1999}: 5}},
	} {
		t.Run(fmt.Sprintf("%dx%d", c.width, c.height), func(t *testing.T) {
			t.Parallel()
			h := startReal(t, nil, nil)
			settings := h.settings().Settings
			settings.Width, settings.Height = c.width, c.height
			for i := len(settings.Palette); i < 32; i++ {
				settings.Palette = append(settings.Palette, board.PaletteEntry{Name: "blue " + strconv.Itoa(i), RGB: uint32(i)})
			}
			if _, err := h.system.Operator.ChangeSettings(t.Context(), settings.Version, settings, "test", ""); err != nil {
				t.Fatal(err)
			}
			h.settings()
			h.paintSquare("ada", c.width-5, c.height-5, 5, 31)
			h.paintSquare("troll", 10, 10, 5, 20)
			atMs := (time.Now().UnixMilli()/pastboard.StepMs + 1) * pastboard.StepMs
			pastBoard := fmt.Sprintf("/api/v1/past/%016x/board%%s?at_ms=%d", h.deps.Board.Epoch(), atMs)
			corner := fmt.Sprintf("rect=%d,%d,500,500", c.width-500, c.height-500)

			wantPreviews(t, h, c.width, c.height, c.shrink, c.whole)
			eventually(t, "the next second", func() bool { return time.Now().UnixMilli() > atMs })
			wantStatus(t, "the rollback", h.admin("POST", "/admin/v1/rollback", `{"user":"troll","since_ms":1,"dry_run":false}`), 202)
			eventually(t, "the rollback", func() bool {
				chunk, _ := h.system.Reader.Chunk(t.Context(), 0)
				version, _ := h.deps.Past.RuleVersion(t.Context())
				return chunk.Tiles.Max() == 0 && version > 0
			})

			for path, want := range map[string]pixels{"/api/v1/board.png?bust=1": c.whole, fmt.Sprintf(pastBoard, ".png"): c.whole, "/api/v1/heat.png?minutes=1": c.heat} {
				res := h.do("GET", path, "")
				wantPicture(t, path, res.body, c.width/c.shrink, c.height/c.shrink, want)
				if got := res.Header.Get(respond.HeaderShrink); got != strconv.Itoa(c.shrink) {
					t.Errorf("%s: shrink %q", path, got)
				}
			}
			for path, index := range map[string]uint8{"/api/v1/board.png?": 31, fmt.Sprintf(pastBoard, ".png") + "&": 31, "/api/v1/heat.png?": 1} {
				wantPicture(t, path+corner, h.do("GET", path+corner, "").body, 500, 500, square(495, 495, 5, index))
			}
			wantPicture(t, "an area, scaled down", h.do("GET", "/api/v1/board.png?shrink=5&"+corner, "").body, 100, 100, pixels{{99, 99}: 31})
			staff := h.admin("GET", fmt.Sprintf("/admin/v1/past/board.png?at_ms=%d&shrink=5", atMs), "")
			wantPicture(t, "the staff's past", staff.body, c.width/5, c.height/5, pixels{{2, 2}: 20, {c.width/5 - 1, c.height/5 - 1}: 31})

			for query, shrink := range map[string]int{corner: 1, corner + "&shrink=5": 5} {
				body, err := wire.DecodeBoard(h.do("GET", fmt.Sprintf(pastBoard, "")+"&"+query, "").body)
				last := board.Point{X: c.width/shrink - 1, Y: c.height/shrink - 1}
				if err != nil || body.Width != last.X+1 || body.Height != last.Y+1 || len(body.Chunks) != 1 ||
					body.Chunks[0].Chunk != last.Chunk() || body.Chunks[0].Sequence != 25 || body.Chunks[0].Image[last.Tile()] != 31 {
					t.Errorf("the past body with %s is wrong (%v)", query, err)
				}
			}
		})
	}
}

// wantPreviews checks the dry runs of rollbacks on the whole board. whole is the picture without the troll.
func wantPreviews(t *testing.T, h *harness, width, height, shrink int, whole pixels) {
	t.Helper()
	dryRun := func(query, selection string) (plan moderate.RollbackPreview) {
		decodeOK(t, h.admin("POST", "/admin/v1/rollback"+query, `{`+selection+`,"since_ms":1,"dry_run":true}`), &plan)
		return plan
	}
	if plan := dryRun("", `"user":"troll"`); plan.Picture != (board.Rect{Width: 100, Height: 100}) || plan.Shrink != 0 {
		t.Errorf("changes in one block are shown as %v, shrink %d", plan.Picture, plan.Shrink)
	}
	plan := dryRun("", `"users":["troll","ada"]`)
	if plan.Picture != (board.Rect{Width: width, Height: height}) || plan.Shrink != shrink {
		t.Errorf("changes in two corners are shown as %v, shrink %d", plan.Picture, plan.Shrink)
	}
	wantPicture(t, "a rollback of both", plan.PNG, width/shrink, height/shrink, pixels{})
	wantPicture(t, "the whole board after a rollback", dryRun("?rect=0,0,10000,10000", `"user":"troll"`).PNG, width/shrink, height/shrink, whole)
	wantPicture(t, "a spot that a rollback spares", dryRun("?rect=7,8,20,10", `"user":"ada"`).PNG, 20, 10, square(3, 2, 5, 20))
	wantPicture(t, "one changed tile of 25", dryRun("?rect=0,0,50,50&shrink=5", `"rect":{"x":10,"y":10,"width":1,"height":1}`).PNG, 10, 10, pixels{})
}

func TestInvalidViews(t *testing.T) {
	h := start(t, nil)
	h.fake.changeSettings(func(s *board.Settings) { s.Width, s.Height = 3000, 2000 })
	for _, path := range []string{"/api/v1/board.png?", pastPath + "?at_ms=5000&", pastPath + ".png?at_ms=5000&", "/api/v1/heat.png?"} {
		for _, query := range []string{
			"rect=0,0,500", "rect=0,0,0,500", "rect=-500,0,500,500", "rect=100,0,500,500", "rect=0,0,500,499", "rect=0,0,0500,500", "rect=-0,0,500,500",
			"rect=0,0,10500,500", "rect=500,0,9223372036854775500,500", "rect=0,0,500,500&rect=0,0,500,500",
			"shrink=0", "shrink=3", "shrink=02", "shrink=-1", "shrink=25", "shrink=2&shrink=2",
		} {
			wantProblem(t, path+query, h.do("GET", path+query, ""), 400, problem.BadRequest)
		}
		wantProblem(t, path+" off the board", h.do("GET", path+"rect=3000,0,500,500", ""), 422, "bounds")
		wantProblem(t, path+" with too many pixels", h.do("GET", path+"rect=0,0,2500,2000&shrink=1", ""), 422, problem.BoardLarge)
	}
	if h.fake.pastReads != 0 {
		t.Errorf("%d boards were made", h.fake.pastReads)
	}
}
