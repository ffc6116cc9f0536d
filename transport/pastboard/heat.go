package pastboard

import (
	"context"
	"image"
	"image/color"
	"math/bits"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/internal/slowcache"
)

const (
	heatMinutesDefault = 60
	heatMinutesMax     = 24 * 60
	heatLevels         = 16 // the shades of a heat map
)

// heatKey identifies a heat map.
type heatKey struct {
	minutes int
	view    picture.View
	rule    int // the version of the rule
}

// GetHeat answers GET /api/v1/heat.png?minutes=&rect=&shrink= with a heat map of recent placements.
// Busier pixels are brighter, and untouched ones are transparent.
func (a *API) GetHeat(w http.ResponseWriter, r *http.Request) error {
	query, err := params.Query(r, "minutes", "rect", "shrink")
	if err != nil {
		return err
	}
	minutes, err := query.Count("minutes", heatMinutesDefault, heatMinutesMax)
	if err != nil {
		return err
	}
	asked, err := picture.ParsePublicView(query["rect"], query["shrink"])
	if err != nil {
		return err
	}
	settings := a.deps.Settings()
	view, err := asked.Within(settings.Bounds())
	if err != nil {
		return err
	}
	rule, err := a.ruleVersion(r)
	if err != nil {
		return err
	}
	key := heatKey{minutes: minutes, view: view, rule: rule}
	toMs := time.Now().UnixMilli()
	fromMs := toMs - int64(minutes)*time.Minute.Milliseconds()
	return a.heatMaps.Serve(w, r, key, respond.PNG, func(ctx context.Context) (slowcache.Response, error) {
		if err := slowcache.CheckMemory(a.deps.Memory); err != nil {
			return slowcache.Response{}, err
		}
		heat, err := a.deps.Source.Heat(ctx, fromMs, toMs, view.Rect, view.Shrink)
		if err != nil {
			return slowcache.Response{}, err
		}
		png, err := drawHeat(heat)
		return slowcache.Response{Body: png, Shrink: view.Shrink}, err
	})
}

// drawHeat returns the counts as a PNG. Each level stands for twice as many placements as the one before.
func drawHeat(heat *board.Heat) ([]byte, error) {
	img := image.NewPaletted(image.Rect(0, 0, heat.Width, heat.Height), heatPalette())
	for i, count := range heat.Counts {
		level := min(bits.Len32(count), heatLevels-1)
		img.Pix[i] = uint8(level)
	}
	return picture.Encode(img)
}

// heatPalette returns the colour of each level: transparent, then from dark red through yellow to white.
func heatPalette() color.Palette {
	// Each channel rises from nothing to full in five levels, after the level that is named here.
	const redStart, greenStart, blueStart = 0, 4, 9
	const levelsToFull = 5
	const darkestRed = 64
	channel := func(level, start int) uint8 {
		risen := min(max(level-start, 0), levelsToFull)
		return uint8(risen * 0xff / levelsToFull)
	}
	transparent := color.NRGBA{}
	palette := color.Palette{transparent}
	for level := 1; level < heatLevels; level++ {
		palette = append(palette, color.NRGBA{
			R: max(channel(level, redStart), darkestRed),
			G: channel(level, greenStart),
			B: channel(level, blueStart),
			A: 0xff,
		})
	}
	return palette
}
