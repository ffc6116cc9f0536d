package router

import (
	"slices"
	"testing"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
)

func doubleRegionSize(s *board.Settings) { s.RegionSize *= 2 }

// TestPlacementsCarryTheSendersSettings: the router replaces an outdated settings version with its node's, on each route.
func TestPlacementsCarryTheSendersSettings(t *testing.T) {
	network := &recordingNetwork{}
	n := &node.State{Env: &recordingEnv{}, Self: coretest.NodeA, Network: network}
	n.SetRules(coretest.Rules(coretest.Rules(nil, nil), doubleRegionSize))
	r := New(n)
	outdated := region.ApplyPlacements{SettingsVersion: 1}

	r.ToBlock(0, outdated)
	r.Receive(outdated)
	r.Requeue(0, outdated)

	var versions []uint64
	for _, m := range network.sent {
		versions = append(versions, m.(region.ApplyPlacements).SettingsVersion)
	}
	if want := []uint64{2, 2, 2}; !slices.Equal(versions, want) {
		t.Errorf("the placements have the versions %v, want %v", versions, want)
	}
}

// TestSettingsChangeWhileARegionIsSpawned: the region gets its message, and retires only if the new layout lacks it.
func TestSettingsChangeWhileARegionIsSpawned(t *testing.T) {
	for name, c := range map[string]struct {
		change      func(*board.Settings)
		wantTypes   []string
		wantRegions int
	}{
		"same layout": {nil, []string{"region.ApplyPlacements"}, 1},
		"new layout":  {doubleRegionSize, []string{"region.ApplyPlacements", "router.RetireRegion"}, 0},
	} {
		for route, deliver := range map[string]func(*Router){
			"own shard":  func(r *Router) { r.ToBlock(0, region.ApplyPlacements{}) },
			"other node": func(r *Router) { r.Receive(region.ApplyPlacements{}) },
		} {
			t.Run(name+"/"+route, func(t *testing.T) {
				env := &recordingEnv{}
				n := &node.State{Env: env, Self: coretest.NodeA}
				n.SetRules(coretest.Rules(nil, nil))
				r := New(n)
				r.Local.SpawnRegion = func(board.Region) *actor.PID {
					n.SetRules(coretest.Rules(n.Rules(), c.change))
					return actor.NewPID("a:1", "region")
				}

				deliver(r)

				if !slices.Equal(env.types, c.wantTypes) {
					t.Errorf("the region got %v, want %v", env.types, c.wantTypes)
				}
				if got := len(r.AllRegions()); got != c.wantRegions {
					t.Errorf("the node runs %d regions, want %d", got, c.wantRegions)
				}
			})
		}
	}
}
