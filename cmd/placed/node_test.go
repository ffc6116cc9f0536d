package main

import (
	"bytes"
	"context"
	"net/http"
	"os"
	"path/filepath"
	"runtime/debug"
	"runtime/pprof"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// rankerTrap is a store that panics once, when the ranker reads the bans. It has counted the commits by then.
type rankerTrap struct {
	store.Store
	armed atomic.Bool
}

func (s *rankerTrap) Head(ctx context.Context, p store.Partition) (store.Head, error) {
	if p == store.BanIndex() && calledByRanker() && s.armed.Swap(false) {
		panic("a bug in the ranker")
	}
	return s.Store.Head(ctx, p)
}

func calledByRanker() bool { return bytes.Contains(debug.Stack(), []byte("/history/ranking.")) }

// A bug in a side feature must not end the event.
func TestNodeSurvivesAPanicOfTheRanker(t *testing.T) {
	t.Parallel()
	st := &rankerTrap{Store: mem.NewShared(mem.NewData())}
	n := startDeskNode(t, st)
	n.player("ann").paint(0, 0, 5)
	st.armed.Store(true)
	api := &client.API{URL: n.url}
	eventually(t, "the status to warn", func() bool {
		api.Rankings(t.Context())
		r := runPlaced(t.Context(), "ctl", "--admin", n.operator.url, "--data-dir", n.dir, "status")
		return strings.Contains(r.stdout, `the background worker "rankings" crashed`)
	})
	n.operator.send("GET", "/metrics", "").want(200, `placed_worker_panics_total{worker="rankings"} 1`, `placed_worker_failing{worker="checkpoints"} 0`)

	n.player("bert").paint(1, 0, 5)
	eventually(t, "the rankings to count each tile once", func() bool {
		top, _ := api.Rankings(t.Context())
		return top.Event.Placements == 2 && len(top.Event.Standing.Players) == 2
	})
	eventually(t, "the node to save them", func() bool {
		_, err := os.Stat(filepath.Join(n.dir, "cache", "rankings"))
		return err == nil
	})
}

// A node restarts inside its process, so whatever outlives a run piles up, and uses a closed store.
func TestClosedNodeLeavesNoGoroutine(t *testing.T) {
	var s *testNode
	pprof.Do(t.Context(), pprof.Labels("node", t.Name()), func(context.Context) { // goroutines inherit the label
		s = startServe(t, "--cooldown", "0s", "--backup-every", "1h", "--gossip-listen", "127.0.0.1:0", "--remote-listen", "127.0.0.1:0")
	})
	ann := s.login("ann")
	session := dialSession(t, s.board, client.Options{Token: ann.Token()})
	place(t, ann, client.PostRequest{X: 1, Y: 1, Colour: 3})
	visitor{t: t, url: s.board, token: ann.Token()}.send("POST", "/api/v1/groups", `{"name":"Reds"}`)
	s.mustCtl("event", "next", "--yes")
	for _, path := range []string{"/api/v1/rankings", "/archive/1/", "/api/v1/board.png"} {
		eventually(t, path, func() bool { return getStatus(s.board+path) == http.StatusOK })
	}
	_, _ = session.Place(t.Context(), board.Point{}, 3)
	session.Close()
	if goroutinesOf(t.Name()) == "" {
		t.Fatal("a running node has no goroutines with the label")
	}
	s.stop()
	statusClient.CloseIdleConnections()

	defer func() { t.Log(goroutinesOf(t.Name())) }()
	eventually(t, "all goroutines of the node to end", func() bool { return goroutinesOf(t.Name()) == "" })
}

// goroutinesOf returns the stacks of the goroutines with a label.
// It leaves out the one that package os/signal starts once for the whole process.
func goroutinesOf(label string) (stacks string) {
	var profile strings.Builder
	pprof.Lookup("goroutine").WriteTo(&profile, 1)
	for stack := range strings.SplitSeq(profile.String(), "\n\n") {
		if strings.Contains(stack, label+`"}`) && !strings.Contains(stack, "os/signal.loop") {
			stacks += stack + "\n\n"
		}
	}
	return stacks
}
