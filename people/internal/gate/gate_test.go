package gate

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
)

// Operators who get a warning for each visitor who hangs up stop believing it.
func TestOnlyOverloadCausesTheWarning(t *testing.T) {
	var log strings.Builder
	g := New(slog.New(slog.NewTextHandler(&log, nil)))
	// warns makes a claim wait behind another one until ctx ends, and reports whether the log has a warning.
	warns := func(ctx context.Context) bool {
		err := g.Run(t.Context(), "visitor", func(context.Context) error {
			return g.Run(ctx, "visitor", func(context.Context) error { return nil })
		})
		if !errors.Is(err, board.ErrRegistryBusy) {
			t.Fatalf("got %v, want %v", err, board.ErrRegistryBusy)
		}
		return strings.Contains(log.String(), "faster than the store")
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
