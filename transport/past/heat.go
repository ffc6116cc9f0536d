package past

import (
	"context"
	"fmt"
	"image"
	"image/color"
	"math/bits"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/problem"
)

const (
	heatMinutesMax = 24 * 60
	heatLevels     = 16 // shades of a heat map
)

// GetHeat answers GET /api/v1/heat.png with a heat map of recent placements.
// Busier pixels are brighter, and untouched ones are transparent.
func (a *API) GetHeat(w http.ResponseWriter, r *http.Request) error {
	query, err := params.Query(r, "minutes", "rect", "shrink")
	if err != nil {
		return err
	}
	minutes, ok := 60, true
	if text, given := query["minutes"]; given {
		minutes, ok = params.Int(text)
	}
	if !ok || minutes < 1 || minutes > heatMinutesMax {
		return problem.New(problem.BadRequest, fmt.Sprintf("minutes is a whole number from 1 to %d", heatMinutesMax))
	}
	view, err := picture.ParsePublicView(query["rect"], query["shrink"])
	if err != nil {
		return err
	}
	settings := a.deps.Settings()
	if view, err = view.Within(settings.Bounds()); err != nil {
		return err
	}
	rule, err := a.ruleVersion(r)
	if err != nil {
		return err
	}
	key, toMs := slowcache.Key{At: int64(minutes), View: view, Rule: rule}, time.Now().UnixMilli()
	return a.heat.Serve(w, r, key, "image/png", func(ctx context.Context) (slowcache.Response, error) {
		if err := slowcache.CheckMemory(a.deps.Memory); err != nil {
			return slowcache.Response{}, err
		}
		heat, err := a.deps.Source.Heat(ctx, toMs-int64(minutes)*60_000, toMs, view.Rect, view.Shrink)
		if err != nil {
			return slowcache.Response{}, err
		}
		png, err := drawHeat(heat)
		return slowcache.Response{Body: png, Shrink: view.Shrink}, err
	})
}

// drawHeat draws counts on a log2 scale: transparent, then dark red through yellow to white.
func drawHeat(h *board.Heat) ([]byte, error) {
	palette := color.Palette{color.NRGBA{}}
	for level := 1; level < heatLevels; level++ {
		ramp := func(from int) uint8 { return uint8(max(0, min(255, (level-from)*255/5))) }
		palette = append(palette, color.NRGBA{R: max(ramp(0), 64), G: ramp(4), B: ramp(9), A: 0xff})
	}
	img := image.NewPaletted(image.Rect(0, 0, h.Width, h.Height), palette)
	for i, n := range h.Counts {
		img.Pix[i] = uint8(min(bits.Len32(n), heatLevels-1))
	}
	return picture.Encode(img)
}
