package feature

import (
	"fmt"

	"github.com/placed-board/placed/board"
)

// ErrHeld means that a feature waits for the operator. It wraps ErrWaiting.
var ErrHeld = fmt.Errorf("%w until the operator finishes the upgrade", ErrWaiting)

// Hold is the operator's decision that an earlier release must still be able to open the board.
// It ends when the board's level rises above that release's. The zero value holds nothing.
type Hold struct {
	For Release `json:"for"`
}

// Active reports whether the hold makes any feature wait on a board of that level.
func (h Hold) Active(boardLevel int) bool {
	return h.For.Number != "" && boardLevel <= h.For.Level && h.For.Level < Level()
}

// Check returns an error that wraps ErrHeld if the hold makes a feature wait. The error says what to do.
func (h Hold) Check(f Feature, boardLevel int) error {
	if !h.Active(boardLevel) || f.Level <= h.For.Level || f.storesNothingNew {
		return nil
	}
	return fmt.Errorf("%w: %s %w. %s", board.ErrRefused, f.Name, ErrHeld, h.reason())
}

func (h Hold) reason() string {
	return fmt.Sprintf("The board is held so that %s can still open it. To end that, run placed ctl upgrade finish", h.For.Number)
}

// Waiting returns the names of all features that the hold makes wait on a board of that level, and the reason.
func (h Hold) Waiting(boardLevel int) (names []string, reason string) {
	for _, f := range all {
		if h.Check(f, boardLevel) != nil {
			names, reason = append(names, f.Name), h.reason()
		}
	}
	return names, reason
}
