package gate

import (
	"context"
	"errors"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testlog"
)

// Operators who get a warning for each visitor who hangs up stop believing it.
func TestOnlyOverloadCausesTheWarning(t *testing.T) {
	var log testlog.Buffer
	g := New(log.Logger())
	// warns makes a claim wait behind another one until ctx ends, and reports whether the log has a warning.
	warns := func(ctx context.Context) bool {
		err := g.Run(t.Context(), "visitor", func(context.Context) error {
			return g.Run(ctx, "visitor", func(context.Context) error { return nil })
		})
		if !errors.Is(err, board.ErrRegistryBusy) {
			t.Fatalf("got %v, want %v", err, board.ErrRegistryBusy)
		}
		return log.Count("faster than the store") > 0
	}

	hungUp, hangUp := context.WithCancel(t.Context())
	hangUp()
	if warns(hungUp) {
		t.Error("a cancelled request caused the warning")
	}
	timedOut, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	if !warns(timedOut) {
		t.Error("a request that timed out caused no warning")
	}
}
