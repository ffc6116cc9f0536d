package actors

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/actors/internal/envelope"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store/mem"
)

// TestRemotePlacementsFollowTheirShard sends placements to shards and regions of a node that has just died. Each must be accepted soon after the
// other nodes notice, without a retry by the client.
func TestRemotePlacementsFollowTheirShard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := newTestNet()
		var members []*member
		for _, address := range []string{"a:1", "b:1", "c:1"} {
			members = append(members, net.start(t, address, nil))
		}
		<-time.After(2 * time.Second) // every shard has committed under the settings
		var group sync.WaitGroup
		group.Go(members[2].kill)
		synctest.Wait()
		for i := range 120 {
			group.Go(func() {
				via, began := members[i%2].node, time.Now()
				ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
				defer cancel()
				r := board.PlaceRequest{User: board.UserID(fmt.Sprintf("user-%d", i)), Nonce: 1, At: board.Point{X: 11 * i % 300, Y: 7 * i % 300}, Colour: 5}
				o := via.Place(ctx, r, player.Sender{})
				if o.Verdict == board.VerdictCharged { // its region ran on the dead node
					o = via.Place(ctx, r, player.Sender{})
				}
				if took := time.Since(began); o.Verdict != board.VerdictAccepted || took > 1500*time.Millisecond {
					t.Errorf("%s: got %+v after %v, want accepted within 1.5 s", r.User, o, took)
				}
			})
		}
		group.Wait()
		wantSameBoard(t, members[:2]...)
	})
}

// The network of a player is recorded on the strength of these numbers. Zeros make the node look for itself.
func TestCallerLearnsTheTurnOrZeros(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		net := newTestNet()
		other, owner := net.start(t, "a:1", noCooldown), net.start(t, "b:1", noCooldown)
		<-time.After(2 * time.Second)
		if other.node.router.OwnsShard(board.UserID("ann").Shard()) {
			other, owner = owner, other
		}
		// A report and its answer must not overtake each other, so commits take longer than the network.
		owner.node.scriptStore(func(mem.Call) mem.Outcome { return mem.Normal().After(10 * time.Millisecond) })
		var previousMs int64
		for i, c := range []struct {
			via  *member
			lost any
		}{
			{owner, nil}, {other, nil}, {owner, nil}, {other, envelope.TurnBegun{}}, {other, nil},
		} {
			net.locked(func() { net.losesAll = c.lost })
			var want [2]int64
			if c.lost == nil {
				want = [2]int64{int64(i + 1), previousMs}
			}
			previousMs = time.Now().UnixMilli()
			told := make(chan [2]int64, 2)
			onTurn := func(turn uint64, previousMs int64) { told <- [2]int64{int64(turn), previousMs} }
			request := board.PlaceRequest{User: "ann", Nonce: uint64(i + 1)}
			o := c.via.node.Place(t.Context(), request, player.Sender{OnTurn: onTurn})

			if o.Verdict != board.VerdictAccepted || len(told) != 1 {
				t.Fatalf("placement %d: got %+v, and %d calls", i+1, o, len(told))
			}
			if got := <-told; got[0] != want[0] || got[1] < want[1] || got[1] >= want[1]+1000 {
				t.Errorf("placement %d: got turn and time %v, want %v", i+1, got, want)
			}
			<-time.After(time.Second)
		}
	})
}

// Newcomers must wait, and then be able to place, whichever node owns their shard.
func TestNewcomersWaitThroughAnotherNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const waitMs = 10_000
		withWait := func(c *Config) { c.Board.CooldownMs, c.Board.NewcomerWaitMs = 0, waitMs }
		net := newTestNet()
		via, owner := net.start(t, "a:1", withWait), net.start(t, "b:1", withWait)
		<-time.After(2 * time.Second)
		if via.node.Sessions.router.OwnsShard(board.UserID("ann").Shard()) {
			via = owner
		}
		place := func(facts player.Facts) board.PlaceOutcome {
			ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
			defer cancel()
			return via.node.Place(ctx, board.PlaceRequest{User: "ann", Nonce: 1}, player.Sender{Facts: facts})
		}

		facts := player.Facts{ArrivedMs: time.Now().UnixMilli(), WaitMs: waitMs}
		refusal := via.node.want(place(facts), board.VerdictRefused, board.CodeCooldown)
		if refusal.NextTurn == 0 || refusal.WaitMs < waitMs/2 {
			t.Errorf("the refusal %+v lacks the next turn or the wait", refusal)
		}
		skipping := board.PlaceRequest{User: "ann", Turn: 2, Nonce: 2}
		outcome := via.node.Place(t.Context(), skipping, player.Sender{Facts: facts})
		via.node.want(outcome, board.VerdictRefused, board.CodeTurn)

		<-time.After(waitMs * time.Millisecond)
		via.node.wantAccepted(place(facts))
	})
}
