package past

import (
	"context"
	"sync"
	"time"

	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/store"
)

// affectedCache finds what each job affects, once for all blocks. It is safe for concurrent use.
type affectedCache struct {
	store history.Reader
	rules *history.RuleCache
	now   func() time.Time

	mu    sync.Mutex                  // guards the fields below, and is held during a search
	byJob map[uint64]history.Affected // by the job's number
	since time.Time                   // when the first of them was found
}

// of returns what one of a rule's jobs affects. It is empty for an undo of an unknown job.
func (c *affectedCache) of(ctx context.Context, rule *history.Rule, job *store.Job) (s history.Affected, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s, ok := c.byJob[job.Number]; ok {
		return s, nil
	}
	if len(c.byJob) == 0 {
		c.byJob, c.since = map[uint64]history.Affected{}, c.now()
	}
	if j := history.OriginalJob(rule.Jobs(), job.Number); j != nil {
		if s, err = history.AffectedBy(ctx, c.store, j); err != nil {
			return s, err
		}
	}
	c.byJob[job.Number] = s
	return s, nil
}

// completeBefore returns a time in Unix milliseconds. The results may lack later placements, which were still on their way.
func (c *affectedCache) completeBefore() int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.byJob) == 0 {
		return c.now().UnixMilli() - history.ClockMarginMs
	}
	return c.since.UnixMilli() - history.ClockMarginMs
}

// forget frees the results. Call it when all blocks have used them.
func (c *affectedCache) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.byJob = nil
}
