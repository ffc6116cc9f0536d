package moderate

import (
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/moderation"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/problem"
)

// drawPlan draws the live board with a plan's changes. The parameters rect and shrink may choose the view.
// In a picture that is scaled down, a changed tile colours its whole pixel, so that it does not vanish.
func drawPlan(r *http.Request, live Board, plan *board.RollbackPlan) (board.Preview, error) {
	out := board.Preview{Tiles: plan.Tiles, Events: plan.Events}
	view, err := picture.ParseView(r.URL.Query().Get("rect"), r.URL.Query().Get("shrink"))
	if err != nil {
		return out, err
	}
	settings := live.Settings().Settings
	bounds := settings.Bounds()
	if view.Rect == (board.Rect{}) {
		if bounds = previewArea(plan, bounds); !bounds.Valid() {
			return out, nil
		}
	}
	if view, err = view.Within(bounds); err != nil {
		return out, err
	}
	canvas := picture.NewCanvas(view)
	if err := live.EachChunk(r.Context(), view.Rect, canvas.Add); err != nil {
		return out, moderation.SearchError(r.Context(), err)
	}
	for at, colour := range plan.Changes {
		canvas.Set(at, colour)
	}
	if out.PNG, err = canvas.PNG(settings.Palette); err != nil {
		return out, problem.Bug(err)
	}
	out.Picture = view.Rect
	if view.Shrink > 1 {
		out.Shrink = view.Shrink
	}
	return out, nil
}

// previewArea returns the part of the jobs' rectangle that the board shows. If that would be scaled down, it returns only the blocks
// around the changes, which may be none.
func previewArea(plan *board.RollbackPlan, bounds board.Rect) (area board.Rect) {
	shown := plan.Picture.Intersect(bounds)
	if picture.ShrinkFor(shown, picture.PixelsMax) == 1 {
		return shown
	}
	for at := range plan.Changes {
		area = area.Union(at.Block().Rect())
	}
	return area.Intersect(shown)
}
