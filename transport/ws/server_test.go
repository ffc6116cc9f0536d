package ws

import (
	"log/slog"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/transport/limit"
)

func TestSessionsMaxIsExact(t *testing.T) {
	set := &counters.Set{Registry: prometheus.NewRegistry()}
	clients := limit.NewClients(limit.Config{}, nil, nil, slog.New(slog.DiscardHandler), set)
	s := New(Config{SessionsMax: 1}, Deps{Clients: clients, Metrics: set})
	if !s.addSession(&session{}) || s.addSession(&session{}) {
		t.Errorf("%d sessions, want 1", s.Count())
	}
}
