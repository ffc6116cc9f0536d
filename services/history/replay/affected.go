package replay

import (
	"context"
	"sync"
	"time"

	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// affectedCache finds what each job affects, once for all blocks. It is safe for concurrent use.
type affectedCache struct {
	store history.Reader
	rules *history.RuleCache
	now   func() time.Time

	mu            sync.Mutex                  // guards the fields below, and is held during a search
	byJob         map[uint64]history.Affected // by the job's number
	firstSearchAt time.Time                   // when the search for the oldest result in byJob began
}

// affectedBy returns what one of a rule's jobs affects. The result is empty for an undo of an unknown job.
func (c *affectedCache) affectedBy(ctx context.Context, rule *history.Rule, job *store.Job) (history.Affected, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	affected, cached := c.byJob[job.Number]
	if cached {
		return affected, nil
	}
	if len(c.byJob) == 0 {
		c.byJob = map[uint64]history.Affected{}
		c.firstSearchAt = c.now()
	}
	if original := history.OriginalJob(rule.Jobs(), job.Number); original != nil {
		var err error
		affected, err = history.AffectedBy(ctx, c.store, original)
		if err != nil {
			return history.Affected{}, err
		}
	}
	c.byJob[job.Number] = affected
	return affected, nil
}

// completeBeforeMs returns a time before which the results of affectedBy lack no placement.
// Later placements may still have been on their way to the journals during the search.
func (c *affectedCache) completeBeforeMs() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	searchedAt := c.firstSearchAt
	if len(c.byJob) == 0 {
		searchedAt = c.now()
	}
	return searchedAt.UnixMilli() - history.ClockMarginMs
}

// forget frees the results. Call it when all blocks have used them.
func (c *affectedCache) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.byJob = nil
}
