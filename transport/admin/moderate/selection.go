package moderate

import (
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/internal/staff"
)

// selection is the part of a request's body that has the area and the period of a rollback or a removal.
type selection struct {
	Rect    *board.Rect `json:"rect"`     // none: the whole board, with the tiles that were hidden when it shrank
	SinceMs int64       `json:"since_ms"` // Unix milliseconds
	UntilMs int64       `json:"until_ms"` // none: now
}

func (s *selection) validate() error {
	switch {
	case s.SinceMs <= 0:
		return staff.BadRequestf("since_ms is needed: Unix milliseconds in the past")
	case s.UntilMs != 0 && s.UntilMs < s.SinceMs:
		return staff.BadRequestf("until_ms must not be before since_ms")
	case s.Rect != nil && !s.Rect.Valid():
		return invalidRect()
	}
	return nil
}

func invalidRect() error {
	return staff.BadRequestf("rect must have a width and height of at least 1 and lie within 0..%d", board.SideMax-1)
}
