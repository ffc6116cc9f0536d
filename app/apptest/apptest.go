// Package apptest starts the actors and all services of a single node on a store in memory, for tests.
package apptest

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/testkit/testwait"
	"github.com/placed-board/placed/store/mem"
)

// Node is a node without an HTTP server. It runs until the test ends.
type Node struct {
	*app.Services
	Config  app.Config
	Actors  *actors.System
	Metrics *prometheus.Registry
}

// Start returns a node that is ready. Its board has the default settings, but no cooldown.
// settings and config may change the board and the services' configuration. Both may be nil.
func Start(t testing.TB, settings func(*board.Settings), config func(*app.Config)) *Node {
	t.Helper()
	n := &Node{Metrics: prometheus.NewRegistry()}
	a := actors.DefaultConfig()
	a.Node = actors.Node{ID: 1, Address: "alone", Incarnation: 1}
	a.Store, a.Logger, a.Metrics, a.Board.CooldownMs = mem.New(), slog.New(slog.DiscardHandler), n.Metrics, 0
	if settings != nil {
		settings(&a.Board)
	}
	var err error
	if n.Actors, err = actors.Start(t.Context(), a); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.Actors.Stop(context.Background()) })
	testwait.Within(time.Minute)(t, "the actors to be ready", func() bool { return n.Actors.Reader.Readiness().Ready })

	n.Config = app.Config{
		Store: a.Store, Reader: n.Actors.Reader, Operator: n.Actors.Operator, SignIn: "open",
		SessionKey: []byte("a-session-key-for-tests-of-32-by"), ArchiveDir: t.TempDir(), Log: a.Logger, Metrics: n.Metrics,
	}
	if config != nil {
		config(&n.Config)
	}
	if n.Services, err = app.Open(t.Context(), n.Config); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Close)
	return n
}
