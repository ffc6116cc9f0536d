package actors

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/envelope"
	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
)

const alice = board.UserID("alice")

// recordingEnv records the messages sent to mailboxes.
type recordingEnv struct {
	environment
	to []string
}

func (b *recordingEnv) Send(to *actor.PID, _ any) { b.to = append(b.to, to.Id) }

// recordingNetwork is a network on which b:1 owns everything. It records the messages sent.
type recordingNetwork struct {
	sent []any
}

func (n *recordingNetwork) Owner(string) string { return "b:1" }
func (n *recordingNetwork) Peers() []Peer {
	return []Peer{{Address: "a:1"}, {Address: "b:1", Serving: true}}
}
func (n *recordingNetwork) Serve(bool) {}
func (n *recordingNetwork) Send(_ string, data []byte) bool {
	message, err := envelope.Decode(data)
	if err != nil {
		panic(err)
	}
	n.sent = append(n.sent, message)
	return true
}

// TestForwardedOnce: a node that owns nothing forwards a message once. If it was forwarded before, the node serves it, or drops it if it comes
// from a retired region.
func TestForwardedOnce(t *testing.T) {
	for _, forwarded := range []bool{false, true} {
		env, network := &recordingEnv{}, &recordingNetwork{}
		r := &router{
			env: env, node: coretest.NodeA, network: network, ownership: newClusterOwnership(network), metrics: simMetrics,
			regions:     map[board.RegionID]*actor.PID{},
			spawnRegion: func(id board.RegionID) *actor.PID { return actor.NewPID("a:1", "region") },
		}
		r.rules.Store(coretest.Rules(nil, nil))
		for i := range board.Shards {
			r.shards = append(r.shards, actor.NewPID("a:1", shardName(i)))
		}
		place := user.PlaceTile{Request: board.PlaceRequest{User: alice, Nonce: 1}, ReplyTo: user.SessionRef{Node: "a:1", Session: 1}, NoForward: forwarded}
		r.receiveForUser(user.Addressed{User: alice, Message: place})
		r.forwardIfNotOwner(alice.Shard(), user.Addressed{User: alice, Message: place})
		r.applyOrForward(region.ApplyPlacements{NoForward: forwarded})
		r.requeue(0, region.ApplyPlacements{NoForward: forwarded}) // left by a region that retires
		r.requeue(0, region.PullBlock{From: "c:1"})
		wantLocal, wantSent := 0, 5
		if forwarded {
			wantLocal, wantSent = 2, 1
		}
		if len(env.to) != wantLocal || len(network.sent) != wantSent {
			t.Errorf("delivered %v and forwarded %v, want %d and %d messages", env.to, network.sent, wantLocal, wantSent)
		}
		for _, m := range network.sent {
			switch m := m.(type) {
			case region.ApplyPlacements:
				if !m.NoForward {
					t.Error("forwarded placements are not marked as forwarded")
				}
			case region.PullBlock:
				if m.From != "c:1" {
					t.Errorf("PullBlock.From = %s, want c:1", m.From)
				}
			}
		}
	}
}

// TestRespawnedRegion spawns a region again while its predecessor still runs. The new actor needs its own name. It must also stay in the
// directory when the predecessor stops, or it would get no more ticks and never write a snapshot.
func TestRespawnedRegion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := newTestNet()
		a := net.start(t, "a:1", nil).node
		id := board.BlockID(0).Region(100)
		first := a.router.region(id)
		a.router.forgetRegion(id, first)
		second := a.router.region(id)
		if second.Id == first.Id {
			t.Errorf("both regions have the name %s", first.Id)
		}
		a.router.forgetRegion(id, first)
		if got := a.router.region(id); got.Id != second.Id {
			t.Errorf("the directory has %s, want %s", got.Id, second.Id)
		}
		a.Stop(context.Background())
		<-time.After(10 * time.Second)
	})
}
