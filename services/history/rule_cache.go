package history

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// RuleMaxAge is how long a node uses a Rule before it checks for new jobs.
// So a rollback can take that long to hide anything.
const RuleMaxAge = 250 * time.Millisecond

// RuleCache keeps the Rule of a running board current. It reads the store only when somebody asks.
// It is safe for concurrent use. All its errors wrap board.ErrRollbacksUnknown.
type RuleCache struct {
	store Reader

	// lock has the capacity 1, and guards the fields below. Unlike a mutex, it lets a cancelled request stop waiting.
	lock      chan struct{}
	rule      *Rule
	version   uint64    // of the ops shard, at the last check for new jobs
	checkedAt time.Time // when the last successful check began

	visibility      *Visibility
	visibilityStale bool // checkForJobs has run since visibility was last updated
}

// NewRuleCache returns the RuleCache of the board in a store.
func NewRuleCache(st Reader) *RuleCache {
	return &RuleCache{store: st, lock: make(chan struct{}, 1)}
}

// Current returns a rule that includes every job that is older than RuleMaxAge. WithLatestJobs asks for more.
func (c *RuleCache) Current(ctx context.Context) (*Rule, error) {
	return c.ruleCheckedAfter(ctx, oldestCheckAllowed(ctx))
}

// Latest returns a rule that includes every job.
func (c *RuleCache) Latest(ctx context.Context) (*Rule, error) {
	return c.ruleCheckedAfter(ctx, time.Now())
}

// Including is like Current. If a job has written the placement, the rule also includes that job.
func (c *RuleCache) Including(ctx context.Context, p *board.Placement) (*Rule, error) {
	rule, err := c.Current(ctx)
	if err != nil {
		return nil, err
	}
	if InUserHistory(p) || rule.Knows(p.JobNumber()) {
		return rule, nil
	}
	return c.Latest(ctx)
}

// ruleCheckedAfter returns the rule. It first checks for new jobs, unless the last check began after earliest.
func (c *RuleCache) ruleCheckedAfter(ctx context.Context, earliest time.Time) (*Rule, error) {
	if err := c.acquire(ctx); err != nil {
		return nil, err
	}
	defer c.release()
	if c.checkedAt.After(earliest) {
		return c.rule, nil
	}
	if err := c.checkForJobs(ctx); err != nil {
		return nil, rollbacksUnknown(err)
	}
	return c.rule, nil
}

// checkForJobs reads the jobs again if the ops shard has changed.
func (c *RuleCache) checkForJobs(ctx context.Context) error {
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
		// Most commits of the shard add no job. They only record the progress of one.
		if c.rule == nil || len(jobs) != len(c.rule.jobs) {
			c.rule = NewRule(jobs)
		}
	}
	c.version = head.Version
	c.checkedAt = began
	c.visibilityStale = true
	return nil
}

// Visibility returns a Visibility with the rule of Current, and with settings that are at least as new.
// No event is hidden in it; Visibility.Hiding adds that.
func (c *RuleCache) Visibility(ctx context.Context) (*Visibility, error) {
	if _, err := c.Current(ctx); err != nil {
		return nil, err
	}
	if err := c.acquire(ctx); err != nil {
		return nil, err
	}
	defer c.release()
	if c.visibilityStale {
		if err := c.updateVisibility(ctx); err != nil {
			return nil, rollbacksUnknown(err)
		}
	}
	return c.visibility, nil
}

// updateVisibility replaces the visibility if the rule has changed, or the settings have new versions.
func (c *RuleCache) updateVisibility(ctx context.Context) error {
	var known, added []board.SettingsRecord
	if c.visibility != nil {
		known = c.visibility.settings
	}
	if slices.ContainsFunc(c.rule.jobs, needsSettings) {
		var err error
		added, err = store.ReadSettings(ctx, c.store, uint64(len(known)+1))
		if err != nil {
			return err
		}
	}
	if c.visibility == nil || c.visibility.rule != c.rule || len(added) > 0 {
		c.visibility = newVisibility(c.rule, slices.Concat(known, added))
	}
	c.visibilityStale = false
	return nil
}

// needsSettings reports whether a job makes the Visibility depend on the settings.
func needsSettings(job store.Job) bool { return job.Stamp != "" || job.EndsEvent != 0 }

func (c *RuleCache) acquire(ctx context.Context) error {
	select {
	case c.lock <- struct{}{}:
		return nil
	case <-ctx.Done():
		return rollbacksUnknown(ctx.Err())
	}
}

func (c *RuleCache) release() { <-c.lock }

func rollbacksUnknown(cause error) error {
	return fmt.Errorf("history: %w: %w", board.ErrRollbacksUnknown, cause)
}
