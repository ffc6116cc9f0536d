package moderation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
)

const (
	networkClosedFor     = 24 * time.Hour  // how long a removal closes a network to newcomers
	networkLookupsAtOnce = 32              // users whose networks checkNetwork reads in one call
	proxyLookupTimeout   = 3 * time.Second // after it, a preview judges by the networks that it has read so far
)

// ErrNoRemoval means that no removal has an ID.
var ErrNoRemoval = errors.New("there is no removal")

// RemovalRequest asks to ban many users, and to roll back their placements. Moderators and hosts among them are left out.
type RemovalRequest struct {
	Users   []board.UserID
	Scope   board.RemovalScope // the Service sets ClosedUntilMs
	By, Why string
}

// RemovalPlan is the result of a dry run of a removal, or of its undo.
type RemovalPlan struct {
	Removal board.Removal
	LeftOut []board.UserID     // moderators and hosts
	Jobs    board.RollbackPlan // what all its jobs would do together
	Groups  board.GroupChanges
	Proxy   string // as in board.RemovalPlan
}

// PlanRemoval returns what Remove would do now.
func (s *Service) PlanRemoval(ctx context.Context, r RemovalRequest) (RemovalPlan, error) {
	action, staff, err := s.removalOf(ctx, r)
	if err != nil {
		return RemovalPlan{}, err
	}
	var jobs []board.Job
	if len(action.Users) > 0 {
		jobs = append(jobs, rollbackOf(action.Users, &action.Scope))
	}
	plan, err := s.planJobs(ctx, jobs)
	if err != nil {
		return RemovalPlan{}, err
	}
	if len(jobs) > 0 {
		plan.Size, err = s.sizeOf(ctx, jobs[0], plan.Tiles)
	}
	if err != nil {
		return RemovalPlan{}, err
	}
	groups, err := s.planGroups(ctx, &action)
	return RemovalPlan{
		Removal: describeParts([]board.BulkAction{action}), LeftOut: staff, Jobs: plan, Groups: groups,
		Proxy: s.proxyAmong(ctx, &action),
	}, err
}

// proxyAmong returns the proxy whose network a removal would close, or from which several of its users have joined.
// It returns "" if there is none.
func (s *Service) proxyAmong(ctx context.Context, removal *board.BulkAction) string {
	painters := paintersOf(removal.Users)
	ctx, cancel := context.WithTimeout(ctx, proxyLookupTimeout)
	defer cancel()
	_ = s.cfg.Networks.AddNetworks(ctx, painters)           // the preview is useful without all of them
	users, proxies := map[string]int{}, map[string]string{} // by network
	for _, p := range painters {
		users[p.Network]++
		proxy := cmp.Or(proxies[p.Network], p.Proxy)
		if proxy != "" && (users[p.Network] >= networkPaintersMin || p.Network == removal.Scope.Network) {
			return proxy
		}
		proxies[p.Network] = proxy
	}
	return ""
}

// paintersOf returns painters that have only an ID.
func paintersOf(users []board.UserID) (painters []*board.Painter) {
	for _, user := range users {
		painters = append(painters, &board.Painter{ID: user})
	}
	return painters
}

// Remove stores a removal, which the worker then carries out. After an error, repeating the request completes it.
func (s *Service) Remove(ctx context.Context, r RemovalRequest) (board.Removal, error) {
	action, _, err := s.removalOf(ctx, r)
	if err != nil {
		return board.Removal{}, err
	}
	if len(action.Users) == 0 {
		return board.Removal{}, refusef("these users are all moderators or hosts. A host has to remove their roles first")
	}
	if err := s.storeBulk(ctx, func(ctx context.Context) error {
		rows, err := s.cfg.Operator.BansOf(ctx, action.Users) // the history may lack some, such as those of old boards
		if err == nil {
			err = s.cfg.People.Bans.RecordFound(ctx, rows)
		}
		if err == nil {
			action.ID, err = s.cfg.People.Bulk.BeginRemoval(ctx, action)
		}
		return err
	}); err != nil {
		return board.Removal{}, err
	}
	s.cfg.Log.Info("removing", "removal", action.ID, "users", len(action.Users), "rect", r.Scope.Rect, "since_ms", r.Scope.SinceMs,
		"ban_until_ms", r.Scope.BanUntilMs, "network", r.Scope.Network, "by", r.By, "why", r.Why)
	return s.Removal(ctx, action.ID)
}

// removalOf returns the action for a request, and the moderators and hosts whom it leaves out.
func (s *Service) removalOf(ctx context.Context, r RemovalRequest) (action board.BulkAction, staff []board.UserID, _ error) {
	action = board.BulkAction{Kind: board.BulkRemoval, By: r.By, Why: r.Why, AtMs: time.Now().UnixMilli(), Scope: r.Scope}
	if r.Scope.Network != "" {
		action.Scope.ClosedUntilMs = action.AtMs + networkClosedFor.Milliseconds()
	}
	// A removal must fail rather than ban somebody who has just got a role on another node.
	if err := s.cfg.People.Refresh(ctx); err != nil {
		return action, nil, err
	}
	for _, user := range Distinct(r.Users) {
		if s.cfg.People.Roles.Of(user) == board.RoleNone {
			action.Users = append(action.Users, user)
		} else {
			staff = append(staff, user)
		}
	}
	return action, staff, s.checkNetwork(ctx, r.Scope.Network, action.Users)
}

// checkNetwork refuses to close a network from which none of the users has joined, or one too many. It accepts "", which closes no network.
func (s *Service) checkNetwork(ctx context.Context, network string, users []board.UserID) error {
	if network == "" {
		return nil
	}
	if err := s.cfg.Networks.CheckClose(ctx, network); err != nil {
		return err
	}
	for batch := range slices.Chunk(users, networkLookupsAtOnce) {
		painters := paintersOf(batch)
		err := s.cfg.Networks.AddNetworks(ctx, painters)
		if err != nil || slices.ContainsFunc(painters, func(p *board.Painter) bool { return p.Network == network }) {
			return err
		}
	}
	return refusef("none of these users has joined from the network %.40q. Take its ID from the list of painters", network)
}

// Removal returns a removal and its progress. For an unknown ID, the error wraps ErrNoRemoval.
func (s *Service) Removal(ctx context.Context, id string) (board.Removal, error) {
	removal, _, err := s.findRemoval(ctx, id)
	return removal, err
}

// findRemoval returns a removal, and all jobs of the board.
func (s *Service) findRemoval(ctx context.Context, id string) (board.Removal, []board.Job, error) {
	bulk, err := s.readBulk(ctx)
	if err != nil {
		return board.Removal{}, nil, err
	}
	if bulk.parts[id] == nil {
		return board.Removal{}, nil, fmt.Errorf("%w %.40q. Take its ID from the log or the list of jobs", ErrNoRemoval, id)
	}
	return bulk.removal(id), bulk.jobs.all, nil
}
