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
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testwait"
)

var discard = slog.New(slog.DiscardHandler)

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
	st, metrics := mem.New(), prometheus.NewRegistry()
	n := &Node{Actors: StartActors(t, st, metrics, settings), Metrics: metrics}
	n.Config = app.Config{
		Store: st, Reader: n.Actors.Reader, Operator: n.Actors.Operator, SignIn: "open",
		SessionKey: []byte("a-session-key-for-tests-of-32-by"), ArchiveDir: t.TempDir(), CacheDir: t.TempDir(),
		Log: discard, Metrics: n.Metrics,
	}
	if config != nil {
		config(&n.Config)
	}
	var err error
	if n.Services, err = app.Open(t.Context(), n.Config); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Close)
	return n
}

// StartActors is like Start, but starts only the actors, on any store.
func StartActors(t testing.TB, st store.Store, metrics *prometheus.Registry, settings func(*board.Settings)) *actors.System {
	t.Helper()
	config := actors.DefaultConfig()
	config.Node = actors.Node{ID: 1, Address: "alone", Incarnation: 1}
	config.Store, config.Logger, config.Metrics, config.Board.CooldownMs = st, discard, metrics, 0
	if settings != nil {
		settings(&config.Board)
	}
	system, err := actors.Start(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { system.Stop(context.Background()) })
	testwait.Within(time.Minute)(t, "the actors to be ready", func() bool { return system.Reader.Readiness().Ready })
	return system
}
