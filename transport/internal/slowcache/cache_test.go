package slowcache

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/transport/limit"
)

func TestSlowCacheKeepsWithinItsBytes(t *testing.T) {
	cache := New[int](Config{BytesMax: 25})
	for at, c := range []struct{ bytes, wantEntries int }{{10, 1}, {10, 2}, {10, 2}, {30, 1}} {
		_, err := cache.Get(t.Context(), at, func(context.Context) (Response, error) {
			return Response{Body: make([]byte, c.bytes)}, nil
		})
		cache.mu.Lock()
		if n := len(cache.entries); err != nil || n != c.wantEntries || cache.entries[n-1].key != at {
			t.Errorf("response %d: %d are cached, want %d with the newest (%v)", at, n, c.wantEntries, err)
		}
		cache.mu.Unlock()
	}
}

// Without these bounds, visitors could fill the node's memory with requests for different responses.
func TestQueueAndEntriesAreBounded(t *testing.T) {
	const queueMax = 3
	cache := New[int](Config{QueueMax: queueMax})
	release := make(chan struct{})
	var computed atomic.Int32
	compute := func(context.Context) (Response, error) {
		<-release
		computed.Add(1)
		return Response{Settled: true}, nil
	}
	left, leave := context.WithCancel(t.Context())
	leave() // these requests start a computation or join one, and do not wait for it
	for at := range 1 + queueMax {
		for range 2 {
			if _, err := cache.Get(left, at, compute); !errors.Is(err, context.Canceled) {
				t.Fatalf("response %d: got %v, want it to be queued", at, err)
			}
		}
	}
	if _, err := cache.Get(left, -1, compute); !errors.Is(err, ErrBusy) {
		t.Errorf("with a full queue: got %v, want ErrBusy", err)
	}
	close(release)
	for at := range 2 * EntriesMax {
		if _, err := cache.Get(t.Context(), at, compute); err != nil {
			t.Fatal(err)
		}
	}
	cache.mu.Lock()
	defer cache.mu.Unlock()
	if len(cache.entries) != EntriesMax || computed.Load() != 2*EntriesMax {
		t.Errorf("%d responses are kept, %d were computed", len(cache.entries), computed.Load())
	}
}

// One address that fills its part of the queue must not make the cache busy for everybody else.
func TestOneAddressCannotFillTheQueue(t *testing.T) {
	settings := func() board.SettingsRecord { return board.SettingsRecord{} }
	set := &counters.Set{Registry: prometheus.NewRegistry()}
	clients := limit.NewClients(limit.Config{}, settings, nil, slog.New(slog.DiscardHandler), set)
	meter := limit.NewMeter(clients, func() time.Duration { return 0 }, func(*http.Request) bool { return false })
	cache := New[int](Config{QueueMax: 1})
	compute := func(context.Context) (Response, error) {
		<-t.Context().Done()
		return Response{}, nil
	}
	for key, c := range []struct {
		address string
		want    error
	}{
		{"192.0.2.1", nil},
		{"192.0.2.1", nil},
		{"192.0.2.1", ErrBusy},
		{"192.0.2.2", nil},
		{"192.0.2.3", nil},
		{"192.0.2.4", ErrBusy},
	} {
		payer := meter.PayerOf(&http.Request{RemoteAddr: c.address + ":1"})
		if _, err := cache.findOrStart(key, payer, compute); !errors.Is(err, c.want) {
			t.Errorf("request %d, from %s: got %v, want %v", key, c.address, err, c.want)
		}
	}
}
