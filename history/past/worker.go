package past

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/placed-board/placed/internal/worker"
)

const (
	// checkpointInterval is how often the worker reads new commits.
	checkpointInterval = time.Minute
	// readAheadInterval is how often the worker reads new commits on a node that does not run the jobs.
	readAheadInterval = 10 * time.Minute
	// prepareTimeMax is how long each round may spend on missing clips, as after an upgrade or a restore.
	prepareTimeMax = 5 * time.Second
)

// Worker returns the work of keeping checkpoints, clips and patches current, so that no request has to read a long journal.
// On a board that is sent whole, it does the same for the last hour's heat map. A larger board has no view that everybody asks for.
//
// In a cluster, the node that runs the jobs writes the checkpoints in time. The others read ahead only now and then, so that more
// nodes cost the store few more requests.
func (p *Past) Worker(runsJobs func() bool) worker.Worker {
	var caughtUpAt time.Time
	round := func(ctx context.Context) error {
		if !runsJobs() && p.now().Sub(caughtUpAt) < readAheadInterval {
			return nil
		}
		err := p.catchUp(ctx)
		if err == nil {
			caughtUpAt = p.now()
		}
		return err
	}
	return worker.Worker{
		Name: "checkpoints", Outage: "past boards and the heat map are not prepared, so they load slowly",
		Delay: checkpointInterval, Every: checkpointInterval, Round: round,
	}
}

func (p *Past) catchUp(ctx context.Context) error {
	now := p.now()
	settings, err := p.SettingsAt(ctx, now.UnixMilli())
	if err != nil {
		return err
	}
	if _, _, err := p.Fingerprints(ctx, now.UnixMilli(), settings.Bounds()); err != nil { // it reads the commits, and updates the patches
		return err
	}
	p.affected.forget()
	if settings.Whole() {
		if _, err := p.Heat(ctx, now.Add(-time.Hour).UnixMilli(), now.UnixMilli(), settings.Bounds(), 1); err != nil {
			return err
		}
	}
	return p.prepareClips(ctx)
}

// prepareClips writes missing clips for up to prepareTimeMax. It holds a block's lock for only one clip at a time.
func (p *Past) prepareClips(ctx context.Context) error {
	p.mu.Lock()
	blocks := slices.Collect(maps.Values(p.blocks))
	p.mu.Unlock()
	for began := time.Now(); len(blocks) > 0 && time.Since(began) < prepareTimeMax; {
		found, err := blocks[0].prepare(ctx)
		if err != nil {
			return fmt.Errorf("history: prepare past boards: %w", err)
		}
		if !found {
			blocks = blocks[1:]
		}
	}
	return nil
}
