package history

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// RuleMaxAge is how long a node uses a Rule before it checks for new jobs. So a rollback can take that long to hide anything.
const RuleMaxAge = 250 * time.Millisecond

// RuleCache keeps the Rule of a running board current. It reads the store only when somebody asks. It is safe for concurrent use.
type RuleCache struct {
	store Reader

	lock      chan struct{} // capacity 1; guards the fields below. Unlike a mutex, it lets a cancelled request stop waiting
	rule      *Rule
	version   uint64    // of the operators' shard, when rule was read
	checkedAt time.Time // when the last successful check began

	visibility *Visibility
	stale      bool // a check has been made since visibility was last brought up to date
}

// NewRuleCache returns the RuleCache of the board in a store.
func NewRuleCache(st Reader) *RuleCache { return &RuleCache{store: st, lock: make(chan struct{}, 1)} }

// Current returns a rule that includes every job that is older than RuleMaxAge. An error wraps board.ErrRollbacksUnknown.
func (c *RuleCache) Current(ctx context.Context) (*Rule, error) {
	return c.checkedAfter(ctx, time.Now().Add(-RuleMaxAge))
}

// Including is like Current. If a job has written the placement, the rule also includes that job.
func (c *RuleCache) Including(ctx context.Context, p *board.Placement) (*Rule, error) {
	rule, err := c.Current(ctx)
	if err != nil || InUserHistory(p) || rule.known[p.JobNumber()] {
		return rule, err
	}
	return c.Latest(ctx)
}

// Latest is like Current, but the rule includes every job.
func (c *RuleCache) Latest(ctx context.Context) (*Rule, error) {
	return c.checkedAfter(ctx, time.Now())
}

func (c *RuleCache) checkedAfter(ctx context.Context, earliest time.Time) (*Rule, error) {
	if err := c.acquire(ctx); err != nil {
		return nil, err
	}
	defer c.release()
	if !c.checkedAt.After(earliest) {
		if err := c.check(ctx); err != nil {
			return nil, fmt.Errorf("history: %w: %w", board.ErrRollbacksUnknown, err)
		}
	}
	return c.rule, nil
}

// Visibility returns a Visibility with the rule of Current, and with settings that are at least as new.
// No event is hidden in it; see Visibility.Hiding. An error wraps board.ErrRollbacksUnknown.
func (c *RuleCache) Visibility(ctx context.Context) (*Visibility, error) {
	if _, err := c.Current(ctx); err != nil {
		return nil, err
	}
	if err := c.acquire(ctx); err != nil {
		return nil, err
	}
	defer c.release()
	if c.stale {
		if err := c.updateVisibility(ctx); err != nil {
			return nil, fmt.Errorf("history: %w: %w", board.ErrRollbacksUnknown, err)
		}
	}
	return c.visibility, nil
}

// updateVisibility reads the new versions of the settings. They matter only after a stamp or the end of an event.
func (c *RuleCache) updateVisibility(ctx context.Context) (err error) {
	var known, added []board.SettingsRecord
	if c.visibility != nil {
		known = c.visibility.settings
	}
	if slices.ContainsFunc(c.rule.jobs, func(j store.Job) bool { return j.Stamp != "" || j.EndsEvent != 0 }) {
		added, err = store.ReadSettings(ctx, c.store, uint64(len(known)+1))
	}
	if err != nil {
		return err
	}
	if c.visibility == nil || c.visibility.rule != c.rule || len(added) > 0 {
		c.visibility = newVisibility(c.rule, slices.Concat(known, added))
	}
	c.stale = false
	return nil
}

func (c *RuleCache) acquire(ctx context.Context) error {
	select {
	case c.lock <- struct{}{}:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("history: %w: %w", board.ErrRollbacksUnknown, ctx.Err())
	}
}

func (c *RuleCache) release() { <-c.lock }

// check reads the jobs again if the operators' shard has changed.
func (c *RuleCache) check(ctx context.Context) error {
	began := time.Now()
	head, err := c.store.Head(ctx, store.Shard(board.OpsShard))
	if err != nil {
		return err
	}
	if c.rule == nil || head.Version != c.version {
		jobs, err := store.ReadJobs(ctx, c.store)
		if err != nil {
			return err
		}
		if c.rule == nil || len(jobs) != c.rule.Version() { // most commits only record the progress of a job
			c.rule = NewRule(jobs)
		}
	}
	c.version, c.checkedAt, c.stale = head.Version, began, true
	return nil
}
