package main

import (
	"context"
	"errors"
	"flag"
	"io"
	"log/slog"
	"net"
	"net/http"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/node"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/model"
)

var (
	modelSeeds = flag.Int("seeds", model.SeedsForAllScenes(), "how many seeds TestModel plays")
	firstSeed  = flag.Int("first-seed", 1, "the seed with which TestModel begins")
)

// TestModel plays random actions against a whole node and a naive model (package model), in virtual time.
// A failure lists the fewest actions that cause it. With -short, it saves that search and lists all.
func TestModel(t *testing.T) {
	captcha := startModelCaptcha(t)
	for seed := *firstSeed; seed < *firstSeed+*modelSeeds; seed++ {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			play := func(steps []model.Step) (err error) {
				inVirtualTime(t, func(t *testing.T) {
					node := newModelNode(t, captcha)
					node.prepareFor(seed, steps)
					err = model.Play(t.Context(), node, steps, 2*time.Millisecond)
				})
				return err
			}
			steps := model.Steps(seed)
			if err := play(steps); err != nil {
				if !testing.Short() {
					err = model.Shorten(steps, err, play)
				}
				t.Fatalf("\n%v\nTo play it again: go test ./cmd/placed -run 'TestModel$' -seeds 1 -first-seed %d", err, seed)
			}
		})
	}
}

// inVirtualTime runs a test of a modelNode in a bubble of package synctest.
func inVirtualTime(t *testing.T, test func(*testing.T)) {
	// Two collections empty all sync.Pools. A channel in one of them would panic outside the bubble that made it.
	defer runtime.GC()
	defer runtime.GC()
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))) // virtual time begins in 2000
		// The actor library's log has a timer that outlives a node by a second, and the bubble must outlive that.
		t.Cleanup(func() { time.Sleep(time.Minute) })
		test(t)
	})
}

// modelNode implements model.Node. It runs a whole node, on listeners in memory.
type modelNode struct {
	t          *testing.T
	dir        string
	edgeDir    string          // keeps the edge's derived files, whatever happens to the node
	withEdge   bool            // players use an edge of the node
	emptyStore func() []string // returns the flags of a new store; nil for the embedded one
	storeFlags []string
	backupTo   string // the folder of the continuous backup; empty for none
	captcha    modelCaptcha

	node      *node.Node   // nil while it is stopped
	drain     func() error // stops the node as a signal does, and waits until it no longer serves
	edge      *testNode
	fuse      *fusedStore
	transport *http.Transport
}

func newModelNode(t *testing.T, captcha modelCaptcha) *modelNode {
	dir := t.TempDir()
	m := &modelNode{t: t, captcha: captcha, dir: filepath.Join(dir, "data"), edgeDir: filepath.Join(dir, "edge")}
	t.Cleanup(func() { m.stop() })
	return m
}

func (m *modelNode) Start() (string, *client.Admin, error) {
	if err := m.stop(); err != nil {
		return "", nil, err
	}
	parser, release := borrowParser(m.t.Context(), terminal.NewStreams(io.Discard, io.Discard))
	defer release()
	args := slices.Concat(m.storeFlags, []string{"--data-dir", m.dir, "--cooldown", "0s", "--backup-to=" + m.backupTo})
	args = append(args, "--listen", modelListen, "--admin-listen", modelAdminListen)
	args = append(args, "--width", strconv.Itoa(model.FirstSize.Width), "--height", strconv.Itoa(model.FirstSize.Height))
	args = slices.Concat(args, m.captcha.flags, []string{"--backup-to-every", "1h"})
	if m.withEdge {
		args = append(args, "--gossip-listen", "127.0.0.1:0", "--remote-listen", "127.0.0.1:0")
	}
	parsed, err := parser.Parse(args)
	if err != nil {
		return "", nil, err
	}
	flags := parsed.Selected().Target.Interface().(serve.Command)
	if err := m.serve(&flags); err != nil {
		return "", nil, err
	}
	n := m.node
	admin := &client.Admin{URL: "http://admin", Token: n.Config().Server.AdminToken, By: "operator"}
	admin.HTTPClient = &http.Client{Transport: m.transport}
	if !m.withEdge {
		return "http://public", admin, nil
	}
	edgeFlags := []string{"--edge-of", n.Member().Cluster.Address(), "--data-dir", m.edgeDir}
	m.edge = startServe(m.t, append(edgeFlags, m.captcha.flags...)...)
	return m.edge.board, admin, nil
}

// logger shows the node's warnings with -v.
func (m *modelNode) logger() *slog.Logger {
	if !testing.Verbose() {
		return slog.New(slog.DiscardHandler)
	}
	return slog.New(slog.NewTextHandler(m.t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
}

// The addresses in the node's flags. They only tell its two listeners in memory apart.
const (
	modelListen      = "127.0.0.1:1"
	modelAdminListen = "127.0.0.1:2"
)

// startServe starts the node and lets it serve. Its connections come from a loopback address, which has no rate limits.
func (m *modelNode) serve(flags *serve.Command) error {
	config, err := flags.NodeConfig(m.logger())
	if err != nil {
		return err
	}
	public, admin := testport.NewPipeListener(), testport.NewPipeListener()
	listeners := map[string]net.Listener{modelListen: public, modelAdminListen: admin}
	m.fuse, m.transport = &fusedStore{}, &http.Transport{}
	deps := node.Deps{
		Log:    m.logger(),
		Listen: func(address string) (net.Listener, error) { return listeners[address], nil },
		WrapStore: func(st store.Store) store.Store {
			m.fuse.Store = st
			return m.fuse
		},
	}
	ctx, cancel := context.WithCancel(m.t.Context())
	n, err := node.Start(ctx, config, deps, &node.State{})
	if err != nil {
		cancel()
		return err
	}
	served := make(chan error, 1)
	go func() { served <- n.Serve() }()
	m.node = n
	m.drain = func() error {
		cancel()
		return <-served
	}
	m.transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		switch address {
		case "public:80":
			return public.Dial("127.0.0.1"), nil
		case "admin:80":
			return admin.Dial("127.0.0.1"), nil
		}
		return new(net.Dialer).DialContext(ctx, network, address) // an edge
	}
	return nil
}

func (m *modelNode) stop() error {
	n := m.node
	if n == nil {
		return nil
	}
	if m.edge != nil {
		m.edge.stop()
	}
	m.node, m.edge = nil, nil
	m.transport.CloseIdleConnections()
	if m.Crashed() {
		n.Server().Close() // a crashed node does not drain
	}
	err := m.drain()
	return errors.Join(err, n.Close())
}

// lastAnswers is how long a crashed node can still answer the requests whose writes were stored. Then it drops its connections.
const lastAnswers = 2 * time.Second

func (m *modelNode) CrashAfter(writes int) {
	server := m.node.Server()
	m.fuse.mu.Lock()
	defer m.fuse.mu.Unlock()
	if m.fuse.onCrash == nil {
		m.fuse.left, m.fuse.onCrash = writes, func() { time.AfterFunc(lastAnswers, func() { server.Close() }) }
	}
}

func (m *modelNode) Crashed() bool {
	m.fuse.mu.Lock()
	defer m.fuse.mu.Unlock()
	return m.fuse.left < 0
}

// fusedStore loses all writes after some number. That leaves the same data as killing the process at that moment.
type fusedStore struct {
	store.Store

	mu      sync.Mutex
	onCrash func() // nil until a crash is planned
	left    int    // the writes until then
}

var errCrashed = errors.New("the node has crashed")

// blown counts a write, and reports whether it is lost.
func (s *fusedStore) blown() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.onCrash != nil {
		if s.left--; s.left == -1 {
			s.onCrash()
		}
	}
	return s.left < 0
}

func (s *fusedStore) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	if s.blown() {
		return store.Result{}, errCrashed
	}
	return s.Store.Commit(ctx, c)
}

func (s *fusedStore) PutSnapshot(ctx context.Context, b board.BlockID, snapshot store.Snapshot) error {
	if s.blown() {
		return errCrashed
	}
	return s.Store.PutSnapshot(ctx, b, snapshot)
}
