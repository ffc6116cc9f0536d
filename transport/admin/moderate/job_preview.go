package moderate

import (
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/problem"
)

// drawPlan draws the live board with a plan's changes. The request may choose the view: the parameter rect is the area,
// and shrink is the side of a pixel in tiles.
// In a picture that is scaled down, a changed tile colours its whole pixel, so that it does not vanish.
func drawPlan(r *http.Request, live Board, plan *board.RollbackPlan) (board.Preview, error) {
	preview := board.Preview{Tiles: plan.Tiles, Events: plan.Events}
	query := r.URL.Query()
	view, err := picture.ParseView(query.Get("rect"), query.Get("shrink"))
	if err != nil {
		return preview, err
	}
	settings := live.Settings().Settings
	area := settings.Bounds()
	if view.Rect == (board.Rect{}) { // the request has no rect
		area = previewArea(plan, settings.Bounds())
		if !area.Valid() {
			return preview, nil // there is nothing to draw
		}
	}
	view, err = view.Within(area)
	if err != nil {
		return preview, err
	}

	canvas := picture.NewCanvas(view)
	if err := live.EachChunk(r.Context(), view.Rect, canvas.Add); err != nil {
		return preview, moderation.SearchError(r.Context(), err)
	}
	for at, colour := range plan.Changes {
		canvas.Set(at, colour)
	}
	preview.PNG, err = canvas.PNG(settings.Palette)
	if err != nil {
		return preview, problem.Bug(err)
	}
	preview.Picture = view.Rect
	if view.Shrink > 1 {
		preview.Shrink = view.Shrink
	}
	return preview, nil
}

// previewArea returns the part of the plan's rectangle that lies on the board. If that would have to be scaled down,
// it returns only the blocks around the changes, which may be none.
func previewArea(plan *board.RollbackPlan, bounds board.Rect) board.Rect {
	onBoard := plan.Picture.Intersect(bounds)
	fitsUnscaled := picture.ShrinkFor(onBoard, picture.PixelsMax) == 1
	if fitsUnscaled {
		return onBoard
	}
	var changed board.Rect
	for at := range plan.Changes {
		changed = changed.Union(at.Block().Rect())
	}
	return changed.Intersect(onBoard)
}
