package actors

import (
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store/mem"
)

// observer counts what a node reports to WatchPlacements.
type observer struct {
	on                            *member
	withUser, withoutUser, losses atomic.Uint64
}

func observe(m *member) *observer {
	o := &observer{on: m}
	m.node.WatchPlacements(func(placed []board.PlacedTile, lost bool) {
		for _, p := range placed {
			if p.User == "" {
				o.withoutUser.Add(1)
			} else {
				o.withUser.Add(1)
			}
		}
		if lost {
			o.losses.Add(1)
		}
	})
	return o
}

// wantAll checks that the observer got that many placements, each with its user, and nothing else.
func (o *observer) wantAll(t *testing.T, placements int) {
	t.Helper()
	withUser, withoutUser, losses := o.withUser.Load(), o.withoutUser.Load(), o.losses.Load()
	if withUser != uint64(placements) || withoutUser > 0 || losses > 0 {
		t.Errorf("%s reported %d of %d placements, %d tiles without a user, and %d losses",
			o.on.address, withUser, placements, withoutUser, losses)
	}
}

// Listeners of the API of 2017 would otherwise miss placements, or their authors, whenever a block moves.
func TestHandoversKeepEveryPlacementsUser(t *testing.T) {
	for name, handOver := range map[string]func(*testing.T, *testNet, *member){
		"resizes": func(_ *testing.T, _ *testNet, m *member) {
			for i := range 10 {
				m.node.change(func(s *board.Settings) { s.RegionSize = []int{200, 300, 100}[i%3] })
				<-time.After(330 * time.Millisecond)
			}
		},
		"nodes that join and drain": func(t *testing.T, network *testNet, _ *member) {
			for _, address := range []string{"d:1", "e:1", "f:1"} {
				joined := network.start(t, address, nil)
				<-time.After(1030 * time.Millisecond)
				joined.leave()
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				network := newTestNet()
				var members []*member
				var observers []*observer
				for _, address := range []string{"a:1", "b:1", "c:1"} {
					m := network.start(t, address, func(c *Config) { c.Board.CooldownMs = 100 })
					m.node.node.Store.(*mem.Store).SetScript(func(mem.Call) mem.Outcome {
						return mem.Normal().After(time.Duration(1+rand.IntN(10)) * time.Millisecond)
					})
					members, observers = append(members, m), append(observers, observe(m))
				}
				stopLoad := startLoad(t, func() []*member { return members }, 30, 300)
				<-time.After(time.Second)
				handOver(t, network, members[0])
				placed, _ := stopLoad()
				<-time.After(3 * time.Second)
				for _, o := range observers {
					o.wantAll(t, placed)
				}
			})
		})
	}
}

// The owner collects placements for its next message to the edges. A restart must not cost the last of them.
func TestStoppingOwnerPublishesItsLastPlacements(t *testing.T) {
	withEdge(t, func(t *testing.T, owner, edge *member) {
		o := observe(edge)
		owner.node.wantAccepted(owner.node.place("ann", 1, 1, 3, 4))
		owner.node.Stop(t.Context())
		<-time.After(time.Second)
		o.wantAll(t, 1)
	})
}
