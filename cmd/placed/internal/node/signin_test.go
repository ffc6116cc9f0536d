package node

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/join"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testwait"
	"github.com/placed-board/placed/transport"
	"github.com/placed-board/placed/transport/auth"
)

// startMember starts the actors of a cluster node on a shared store, and nothing else.
// A new board gets no sign-in mode, like a board that is older than this setting.
func startMember(t *testing.T, st store.Store, mode string, others ...*Node) *Node {
	t.Helper()
	config := Config{
		DataDir: t.TempDir(), Store: storeCassandra, NewBoard: board.DefaultSettings(), Server: transport.DefaultConfig(),
		Cluster: join.Config{Role: actors.RolePeer, GossipListen: "127.0.0.1:0", RemoteListen: "127.0.0.1:0"},
		Auth:    mode,
	}
	config.NewBoard.SignIn = ""
	config.Server.AdminListen, config.Server.SessionKey = "", make([]byte, transport.SessionKeyBytes)
	config.Server.Auth = cmp.Or(auth.Mode(mode), auth.Open)
	config.ConfigureAuth = func(server *transport.Config, mode string) error {
		server.Auth = auth.Mode(mode)
		return nil
	}
	config.Cassandra.Open = func(context.Context, *slog.Logger, prometheus.Registerer) (store.Store, error) {
		return st, nil
	}
	for _, other := range others {
		config.Cluster.Join = append(config.Cluster.Join, other.member.GossipAddress())
	}
	n := newNode(t.Context(), config, Deps{Log: slog.New(slog.DiscardHandler)}, &State{})
	t.Cleanup(func() { n.Close() })
	mustRun(t, n.openStore)
	mustRun(t, n.startActors)
	return n
}

// mustRun runs a step of Start. Any goroutine may call it.
func mustRun(t *testing.T, step func(context.Context) error) {
	t.Helper()
	if err := step(t.Context()); err != nil {
		t.Error(err)
	}
}

var eventually = testwait.Within(3 * time.Minute)

// TestNodesAgreeOnSignInMode: nodes start together and only one has --auth=invite; the others restart to follow it.
// An old board with invites counts as invite-only.
func TestNodesAgreeOnSignInMode(t *testing.T) {
	t.Parallel()
	core := mem.NewData()
	members := []*Node{startMember(t, mem.NewShared(core), "")}
	members = append(members, startMember(t, mem.NewShared(core), "invite", members...))
	members = append(members, startMember(t, mem.NewShared(core), "", members...))
	var wg sync.WaitGroup
	for _, m := range members {
		wg.Go(func() { mustRun(t, m.resolveAuth) })
	}
	wg.Wait()
	for i, m := range members {
		if m.Auth() == auth.Invite {
			continue
		}
		stop := worker.NewGroup(m.log, nil).Start(m.restartOnAuthChange())
		eventually(t, "the node to request a restart", m.restarts)
		stop()
		mustRun(t, m.resolveAuth)
		if m.Auth() != auth.Invite {
			t.Errorf("node %d: got mode %s, want invite", i, m.Auth())
		}
	}
	history, err := members[0].system.Operator.SettingsHistory(t.Context())
	if err != nil || len(history) > 3 || history[len(history)-1].SignIn != "invite" {
		t.Errorf("got history %+v, %v; want at most 3 versions, ending in invite", history, err)
	}

	old := mem.NewData()
	old.Commit(&store.Commit{Partition: store.People(), Head: store.Head{Version: 1, Attempt: 1}, Rows: []store.Row{{Value: []byte(`{"kind":"made","ids":["a"]}`)}}})
	m := startMember(t, mem.NewShared(old), "")
	mustRun(t, m.resolveAuth)
	if m.Auth() != auth.Invite || m.system.Reader.Settings().Version != 1 {
		t.Errorf("old board with invites: got mode %s at version %d, want invite at version 1", m.Auth(), m.system.Reader.Settings().Version)
	}
}
