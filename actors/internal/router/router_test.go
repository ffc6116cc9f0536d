package router

import (
	"fmt"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/envelope"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
)

const alice = board.UserID("alice")

// recordingEnv records the messages sent to mailboxes.
type recordingEnv struct {
	node.Environment
	to    []string // the receiver of each message
	types []string // the type of each message
}

func (b *recordingEnv) Send(to *actor.PID, message any) {
	b.to = append(b.to, to.Id)
	b.types = append(b.types, fmt.Sprintf("%T", message))
}

func (*recordingEnv) After(time.Duration, func()) {}

func (*recordingEnv) Random() uint64 { return 1 }

// recordingNetwork is a network on which b:1 owns everything. It records the messages sent.
type recordingNetwork struct {
	sent        []any
	incarnation uint64 // of b:1
}

func (n *recordingNetwork) Owner(string) string { return "b:1" }

func (n *recordingNetwork) Members() []node.MemberInfo {
	return []node.MemberInfo{{Address: "a:1"}, {Address: "b:1", Serving: true, Incarnation: n.incarnation}}
}

func (n *recordingNetwork) Serve(bool) {}

func (n *recordingNetwork) Refused() []node.RefusedNode { return nil }

func (n *recordingNetwork) LockedOut() bool { return false }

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
		n := &node.State{Env: env, Self: coretest.NodeA, Network: network, Metrics: node.NewMetrics(prometheus.NewRegistry())}
		n.SetRules(coretest.Rules(nil, nil))
		r := New(n)
		r.Local.SpawnRegion = func(board.Region) *actor.PID { return actor.NewPID("a:1", "region") }
		for range board.Shards {
			r.Local.Shards = append(r.Local.Shards, actor.NewPID("a:1", "shard"))
		}
		place := user.PlaceTile{Request: board.PlaceRequest{User: alice, Nonce: 1}, ReplyTo: user.SessionRef{Node: "a:1", Session: 1}, NoForward: forwarded}
		r.receiveForUser(user.Addressed{User: alice, Message: place})
		r.ForwardIfNotOwner(alice.Shard(), user.Addressed{User: alice, Message: place})
		r.applyOrForward(region.ApplyPlacements{NoForward: forwarded})
		r.Requeue(0, region.ApplyPlacements{NoForward: forwarded}) // left by a region that retires
		r.Requeue(0, region.GetImages{From: "c:1"})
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
			case region.GetImages:
				if m.From != "c:1" {
					t.Errorf("GetImages.From = %s, want c:1", m.From)
				}
			}
		}
	}
}

// TestResendAfterAQuickRestart: a player does not wait for the client's retry, even if no view has missed the owner.
func TestResendAfterAQuickRestart(t *testing.T) {
	network := &recordingNetwork{}
	r := New(&node.State{Env: &recordingEnv{}, Self: coretest.NodeA, Network: network})
	for range board.Shards {
		r.Local.Shards = append(r.Local.Shards, actor.NewPID("a:1", "shard"))
	}
	request := board.PlaceRequest{User: alice, Nonce: 1}
	r.remote.add(user.PlaceTile{Request: request, ReplyTo: user.SessionRef{Node: "a:1", Session: 1}}, "b:1")
	for restarts := range 2 {
		network.incarnation = uint64(restarts)
		r.ApplyView()
		if len(network.sent) != restarts {
			t.Errorf("after %d restarts, the node has resent %v", restarts, network.sent)
		}
	}
}
