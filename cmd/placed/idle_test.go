package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"log/slog"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/node"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testport"
)

// The kinds of requests. Cassandra writes to its disk for each commit and each serial read, but not for a plain read.
const (
	writingRequest = "writing"
	plainRequest   = "plain"
)

// requestCounter is a shared store that counts the requests which Cassandra would get.
type requestCounter struct {
	store.Store

	mu     sync.Mutex
	kinds  map[string]int
	causes map[string]int // for the message of a failure
}

func (s *requestCounter) count(ctx context.Context, kind string, p store.Partition) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.kinds[kind]++
	s.causes[fmt.Sprintf("%s, class %d, worker %q", kind, p.Class, worker.Name(ctx))]++
}

// take returns the counts, and starts new ones.
func (s *requestCounter) take() (kinds, causes map[string]int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	kinds, causes = s.kinds, s.causes
	s.kinds, s.causes = map[string]int{}, map[string]int{}
	return kinds, causes
}

func (s *requestCounter) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	s.count(ctx, writingRequest, c.Partition)
	return s.Store.Commit(ctx, c)
}

func (s *requestCounter) Head(ctx context.Context, p store.Partition) (store.Head, error) {
	s.count(ctx, writingRequest, p)
	return s.Store.Head(ctx, p)
}

func (s *requestCounter) Row(ctx context.Context, p store.Partition, key string) ([]byte, error) {
	s.count(ctx, writingRequest, p)
	return s.Store.Row(ctx, p, key)
}

func (s *requestCounter) Rows(ctx context.Context, p store.Partition, after string) iter.Seq2[store.Row, error] {
	s.count(ctx, writingRequest, p)
	return s.Store.Rows(ctx, p, after)
}

func (s *requestCounter) Journal(
	ctx context.Context, p store.Partition, from uint64,
) iter.Seq2[store.JournalEntry, error] {
	s.count(ctx, writingRequest, p)
	return s.Store.Journal(ctx, p, from)
}

func (s *requestCounter) ConfirmedRow(ctx context.Context, p store.Partition, key string) ([]byte, error) {
	s.count(ctx, plainRequest, p)
	return s.Store.Row(ctx, p, key)
}

func (s *requestCounter) ConfirmedJournal(
	ctx context.Context, p store.Partition, from uint64,
) iter.Seq2[store.JournalEntry, error] {
	s.count(ctx, plainRequest, p)
	return s.Store.Journal(ctx, p, from)
}

// A cluster is idle for most of its life. Each new poll costs its host requests, and perhaps disk writes, for ever.
// This node has no roster and no probes, which only Cassandra's store has.
func TestIdleNodeMakesFewRequests(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		st := &requestCounter{Store: mem.NewShared(mem.NewData())}
		st.take()
		startIdleNode(t, st)
		time.Sleep(90 * time.Second) // past the start, and between two rounds of the workers that run each minute
		st.take()
		const minutes = 5
		time.Sleep(minutes * time.Minute)
		kinds, causes := st.take()
		for kind, perMinuteMax := range map[string]int{writingRequest: 80, plainRequest: 520} {
			if got := kinds[kind] / minutes; got > perMinuteMax {
				t.Errorf("%d %s requests a minute, want at most %d. In all: %v", got, kind, perMinuteMax, causes)
			}
		}
	})
}

// startIdleNode runs a node on a store until the test ends. Nobody can connect to it.
func startIdleNode(t *testing.T, st store.Store) {
	parser, release := borrowParser(t.Context(), terminal.NewStreams(io.Discard, io.Discard))
	defer release()
	parsed, err := parser.Parse([]string{"--store", "mem", "--data-dir", t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	flags := parsed.Selected().Target.Interface().(serve.Command)
	deps := node.Deps{
		Log:       slog.New(slog.DiscardHandler),
		Listen:    func(string) (net.Listener, error) { return testport.NewPipeListener(), nil },
		WrapStore: func(store.Store) store.Store { return st },
	}
	config, err := flags.NodeConfig(deps.Log)
	if err != nil {
		t.Fatal(err)
	}
	n, err := node.Start(t.Context(), config, deps, &node.State{})
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error, 1)
	go func() { served <- n.Serve() }()
	t.Cleanup(func() {
		if err := errors.Join(<-served, n.Close()); err != nil {
			t.Error(err)
		}
	})
}
