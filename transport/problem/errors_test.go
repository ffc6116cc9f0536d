package problem

import (
	"fmt"
	"testing"

	"github.com/placed-board/placed/board"
)

// The page gives other refusals a reason of its own, such as too many groups.
func TestOnlyAWaitForTheFormatIsBlamedOnTheUpgrade(t *testing.T) {
	waits := From(fmt.Errorf("%w: this %w", board.ErrRefused, board.ErrUpgrading))
	if !Is(waits, Refused) || !waits.Upgrading || waits.Detail != "this waits until all nodes are upgraded" {
		t.Errorf("got %+v", waits)
	}
	if mistake := From(fmt.Errorf("%w: no such user", board.ErrRefused)); mistake.Upgrading {
		t.Errorf("got %+v", mistake)
	}
}
