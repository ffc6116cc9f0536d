package operate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/problem"
)

// Steering changes which node runs which blocks and holds how many sessions.
// The operators' API and the operators' page share it. Its errors are problems.
type Steering struct {
	Info     ClusterInfo
	Settings func() board.SettingsRecord
	Versions moderation.Settings // stores each version of the settings
	// ShedSessions makes a member ask some of its sessions to reconnect. It is optional.
	ShedSessions func(ctx context.Context, address string, count int) error
}

// Resize divides the whole board into equal regions.
func (s *Steering) Resize(ctx context.Context, size int, author staff.Authorship) error {
	current := s.Settings()
	patch := board.SettingsPatch{RegionSize: &size}
	_, err := s.store(ctx, &current, patch.Apply(current.Settings), author)
	return err
}

// Change splits, merges or moves regions, and returns the new settings.
func (s *Steering) Change(
	ctx context.Context, change board.RegionChange, author staff.Authorship,
) (board.SettingsRecord, error) {
	current := s.Settings()
	return s.apply(ctx, &current, []board.RegionChange{change}, author)
}

// Plan returns the plan that would even out the load now.
func (s *Steering) Plan(ctx context.Context) (board.BalancePlan, error) {
	plan, err := s.Info.PlanBalance(ctx, s.Info.Cluster(ctx))
	if err != nil { // the node is too busy to count in time
		return plan, problem.Refusal(board.CodeBusy, 0)
	}
	return plan, nil
}

// Balance carries out a plan that an operator has seen. One version of the settings makes all its changes.
func (s *Steering) Balance(ctx context.Context, plan *board.BalancePlan, author staff.Authorship) error {
	current := s.Settings()
	if current.Version != plan.SettingsVersion {
		return problem.New(problem.Conflict, "the settings have changed since the plan was made: look at the new plan")
	}
	now, err := s.Plan(ctx)
	if err != nil {
		return err
	}
	if _, err := s.apply(ctx, &current, plan.Changes, author); err != nil {
		return err
	}
	var failures []error
	for _, node := range now.Nodes {
		// An old or repeated plan must not move sessions that are even by now.
		i := slices.IndexFunc(plan.Nodes, func(n board.NodeLoad) bool { return n.Address == node.Address })
		if i < 0 || s.ShedSessions == nil {
			continue
		}
		if count := min(node.Surplus(), plan.Nodes[i].Surplus()); count > 0 {
			failures = append(failures, s.ShedSessions(ctx, node.Address, count))
		}
	}
	if err := errors.Join(failures...); err != nil {
		return problem.New(problem.ChangeUnknown, "the regions are as planned, but some sessions may stay: "+err.Error())
	}
	return nil
}

// apply stores the layout that results from some changes.
func (s *Steering) apply(
	ctx context.Context, current *board.SettingsRecord, changes []board.RegionChange, author staff.Authorship,
) (board.SettingsRecord, error) {
	if len(changes) > board.ListedRegionsMax {
		return *current, staff.BadRequestf("a plan has at most %d changes", board.ListedRegionsMax)
	}
	members := s.Info.Cluster(ctx).Members
	next := current.Settings
	for _, change := range changes {
		if err := checkMembers(members, change); err != nil {
			return *current, problem.New(problem.Refused, err.Error())
		}
		var err error
		if next, err = change.Apply(next); err != nil {
			return *current, problem.Faults(err)
		}
	}
	return s.store(ctx, current, next, author)
}

// checkMembers returns why the cluster cannot take a change now, or nil.
func checkMembers(members []board.NodeReport, change board.RegionChange) error {
	var serving []string
	for _, m := range members {
		if m.Version != members[0].Version { // an older node may ignore the layout, and compete for the regions
			return errors.New("the nodes run different releases: finish the upgrade first")
		}
		if m.Serving {
			serving = append(serving, m.Address)
		}
	}
	if change.Action == board.RegionMove && change.Node != "" && !slices.Contains(serving, change.Node) {
		return fmt.Errorf("%.80q is no node that can run regions now. These are: %s", change.Node, strings.Join(serving, ", "))
	}
	return nil
}

// store makes the next version of the settings, unless the layout is the same.
func (s *Steering) store(
	ctx context.Context, current *board.SettingsRecord, next board.Settings, author staff.Authorship,
) (board.SettingsRecord, error) {
	if next.SameLayout(&current.Settings) {
		return *current, nil
	}
	next.Version = current.Version + 1
	if faults := current.ValidateChange(&next); faults != nil {
		return *current, problem.Faults(faults)
	}
	record, err := s.Versions.ChangeSettings(ctx, current.Version, next, author.By, author.Why)
	if errors.Is(err, board.ErrConflict) {
		return record, problem.New(problem.Conflict, "somebody else has just changed the settings: try again")
	}
	return record, err
}
