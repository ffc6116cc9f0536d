package actors

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/actors/internal/envelope"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store"
)

// edgeNetwork is the Network of a node that never serves.
type edgeNetwork struct{ Network }

func (e edgeNetwork) Serve(bool) { e.Network.Serve(false) }

// withEdge runs a test on an owner and an edge, in virtual time. The owner has a failingStore.
func withEdge(t *testing.T, test func(t *testing.T, owner, edge *member)) {
	synctest.Test(t, func(t *testing.T) {
		net := newTestNet()
		owner := net.start(t, "owner", func(c *Config) {
			c.Role, c.Node.Shared, c.Store = RoleOwnerWithEdges, false, &failingStore{Store: c.Store}
		})
		edge := net.start(t, "edge", func(c *Config) {
			c.Role, c.Store, c.Network = RoleEdge, owner.node.StoreForEdges(), edgeNetwork{c.Network}
		})
		test(t, owner, edge)
	})
}

// TestEdgeNeverBecomesAnOwner: an edge drops the forwarded messages that a peer would serve, and the owner would refuse its writes anyway.
func TestEdgeNeverBecomesAnOwner(t *testing.T) {
	withEdge(t, func(t *testing.T, owner, edge *member) {
		place := user.PlaceTile{Request: board.PlaceRequest{User: "ada", Nonce: 1}, ReplyTo: user.SessionRef{Node: "owner", Session: 1}, NoForward: true}
		edge.node.Deliver("owner", envelope.Encode(user.Addressed{User: "ada", Message: place}))
		<-time.After(time.Second)
		if users := edge.node.node.Users.Load(); users != 0 {
			t.Errorf("the edge runs %d user actors, want 0", users)
		}
		st, ctx, head := owner.node.StoreForEdges(), t.Context(), store.Head{Version: 1, Attempt: 1}
		_, shardErr := st.Commit(ctx, &store.Commit{Partition: store.Shard(0), Head: head})
		_, blockErr := st.Commit(ctx, &store.Commit{Partition: store.Block(0), Head: head, Rows: []store.Row{{Value: []byte{1}}}})
		for i, err := range []error{shardErr, blockErr, st.Create(ctx, store.Meta{}), st.PutSnapshot(ctx, 0, store.Snapshot{Version: 1})} {
			if !errors.Is(err, store.ErrInvalid) || !strings.Contains(err.Error(), "an edge may not write") {
				t.Errorf("write %d of an edge: got %v, want a refusal", i, err)
			}
		}
	})
}

// TestOwnerKeepsServing: a peer whose store fails yields to a node that is ready. An owner must not, or nobody would own the board.
func TestOwnerKeepsServing(t *testing.T) {
	withEdge(t, func(t *testing.T, owner, edge *member) {
		owner.node.node.Store.(*failingStore).failing.Store(true)
		<-time.After(time.Minute)
		if !edge.node.OthersServe() || !edge.node.Readiness().Ready {
			t.Errorf("peers = %+v, readiness = %+v; want a serving owner and a ready edge", edge.Members(), edge.node.Readiness())
		}
	})
}

// TestOwnerAppliesUnannouncedSettings: a freeze counts even if the edge that committed it can no longer announce it.
func TestOwnerAppliesUnannouncedSettings(t *testing.T) {
	withEdge(t, func(t *testing.T, owner, edge *member) {
		edge.net.locked(func() { edge.net.unreachable = true })
		next := edge.node.Settings().Settings
		next.Frozen = true
		if _, err := edge.node.ChangeSettings(t.Context(), next.Version, next, "op", "test"); err != nil {
			t.Fatal(err)
		}
		eventually(t, "the board to be frozen", func() bool { return owner.node.Settings().Frozen })
	})
}

// TestEdgeReportsItsOwner: operators and players learn that the owner fails or is gone. Load balancers do not.
func TestEdgeReportsItsOwner(t *testing.T) {
	withEdge(t, func(t *testing.T, owner, edge *member) {
		want := func(reason string) {
			t.Helper()
			<-time.After(5 * time.Second)
			got := edge.node.Status(t.Context()).Readiness
			if got.Ready != (reason == "") || !strings.Contains(strings.Join(got.Reasons, ""), reason) || !edge.node.Readiness().Ready {
				t.Errorf("status = %+v, readiness = %+v; want the reason %q in the status only", got, edge.node.Readiness(), reason)
			}
		}
		want("")
		owner.node.node.Store.(*failingStore).failing.Store(true)
		want("owner is not ready")
		edge.net.remove(owner)
		want("cannot reach its owner")
		if o := edge.node.Place(t.Context(), board.PlaceRequest{User: "ada", Nonce: 1}, player.Sender{}); o.Code != board.CodeStore || o.WaitMs == 0 {
			t.Errorf("got %+v, want the refusal store with a retry hint", o)
		}
	})
}
