package query

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testmetric"
)

// failingStore fails every read of a row.
type failingStore struct {
	store.Store
	cause error
}

func (s failingStore) Row(context.Context, store.Partition, string) ([]byte, error) {
	return nil, fmt.Errorf("read a row: %w", s.cause)
}

// Visitors who close their pages must not alert the operators about a healthy store.
func TestACancelledReadIsNoFailureOfTheStore(t *testing.T) {
	failures := map[error]float64{context.Canceled: 0, context.DeadlineExceeded: 1, store.ErrCorrupt: 1}
	for cause, want := range failures {
		var log strings.Builder
		registry := prometheus.NewRegistry()
		r := Reader{node: &node.State{
			Ctx:     t.Context(),
			Store:   failingStore{cause: cause},
			Metrics: node.NewMetrics(registry),
			Log:     slog.New(slog.NewTextHandler(&log, nil)),
		}}
		_, _, err := r.UserHistory(t.Context(), "ann", board.HistoryQuery{Limit: 1})
		if !errors.Is(err, cause) {
			t.Errorf("%v: the caller got the error %v", cause, err)
		}
		if got := testmetric.Value(t, registry, "placed_store_errors_total", "user_history"); got != want {
			t.Errorf("%v: counted %v failures, want %v", cause, got, want)
		}
		if logged := log.Len() > 0; logged != (want > 0) {
			t.Errorf("%v: the log has %q, want %v lines", cause, log.String(), want)
		}
	}
}
