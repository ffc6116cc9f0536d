package operate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/problem"
)

// steered is a cluster of the nodes a and b, and of c, which is faulty.
type steered struct {
	ClusterInfo
	moderation.Settings
	record  board.SettingsRecord
	members []board.NodeReport
	load    []board.NodeLoad
	shed    []string
	shedErr error
}

func newSteered() (*steered, *Steering) {
	c := &steered{
		record:  board.SettingsRecord{Settings: board.DefaultSettings()},
		members: []board.NodeReport{{Address: "a", Serving: true}, {Address: "b", Serving: true}, {Address: "c"}},
	}
	return c, &Steering{
		Info: c, Versions: c, Settings: func() board.SettingsRecord { return c.record },
		ShedSessions: func(_ context.Context, address string, count int) error {
			c.shed = append(c.shed, fmt.Sprint(address, count))
			return c.shedErr
		},
	}
}

func (c *steered) Cluster(context.Context) board.ClusterReport {
	return board.ClusterReport{Members: c.members}
}

func (c *steered) PlanBalance(context.Context, board.ClusterReport) (board.BalancePlan, error) {
	return board.BalancePlan{Nodes: c.load}, nil
}

func (c *steered) ChangeSettings(
	_ context.Context, _ uint64, next board.Settings, _, _ string,
) (board.SettingsRecord, error) {
	c.record.Settings = next
	return c.record, nil
}

func moveBlock(col int, node string) board.RegionChange {
	return board.RegionChange{Action: board.RegionMove, Area: board.NewBlockID(col, 0).Rect(), Node: node}
}

func TestWhichMovesAreRefused(t *testing.T) {
	for _, tc := range []struct {
		name, node, release, code string
		version                   uint64
	}{
		{name: "to a node that serves", node: "b", version: 2},
		{name: "to the hash, where it is", version: 1},
		{name: "to a faulty node", node: "c", code: problem.Refused, version: 1},
		{name: "to a stranger", node: "d", code: problem.Refused, version: 1},
		{name: "during an upgrade", node: "b", release: "0.7.0", code: problem.Refused, version: 1},
	} {
		c, steering := newSteered()
		c.members[2].Version = tc.release
		_, err := steering.Change(t.Context(), moveBlock(0, tc.node), staff.Authorship{})
		if (err != nil) != (tc.code != "") || err != nil && !problem.Is(err, tc.code) || c.record.Version != tc.version {
			t.Errorf("%s: got %v, and version %d", tc.name, err, c.record.Version)
		}
		if err := steering.Resize(t.Context(), 200, staff.Authorship{}); err != nil || c.record.Regions != nil {
			t.Errorf("%s: a resize leaves %v: %v", tc.name, c.record.Regions, err)
		}
	}
}

// A plan is carried out whole or not at all, and never twice.
func TestBalanceCarriesOutWhatWasShown(t *testing.T) {
	c, steering := newSteered()
	balance := func(plan board.BalancePlan) error { return steering.Balance(t.Context(), &plan, staff.Authorship{}) }
	shown := []board.NodeLoad{{Address: "a", Sessions: 100, SessionsAfter: 50}, {Address: "b", SessionsAfter: 50}}
	c.load = []board.NodeLoad{{Address: "a", Sessions: 300, SessionsAfter: 150}, {Address: "b", SessionsAfter: 150}}

	plan := board.BalancePlan{SettingsVersion: 1, Nodes: shown, Changes: []board.RegionChange{moveBlock(0, "b"), moveBlock(1, "c")}}
	if err := balance(plan); !problem.Is(err, problem.Refused) || c.record.Version != 1 || c.shed != nil {
		t.Fatalf("with a faulty node: got %v, version %d, %v", err, c.record.Version, c.shed)
	}
	plan.Changes[1].Node = "b"
	if err := balance(plan); err != nil || c.record.Version != 2 || len(c.record.Regions) != 2 {
		t.Fatalf("got %v, version %d, %v", err, c.record.Version, c.record.Regions)
	}
	if err := balance(plan); !problem.Is(err, problem.Conflict) {
		t.Errorf("the same plan again: got %v", err)
	}

	onlySessions := board.BalancePlan{SettingsVersion: 2, Nodes: shown}
	c.load = []board.NodeLoad{{Address: "a", Sessions: 50, SessionsAfter: 50}}
	if err := balance(onlySessions); err != nil || !slices.Equal(c.shed, []string{"a50"}) {
		t.Errorf("got %v, and the requests %v; want only the first, for 50 sessions", err, c.shed)
	}
	c.load, c.shedErr = shown, errors.New("a does not answer")
	if err := balance(onlySessions); !problem.Is(err, problem.ChangeUnknown) {
		t.Errorf("with a silent node: got %v", err)
	}
}
