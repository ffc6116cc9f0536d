package replica

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"
)

// The rule for old copies: all copies of the last day stay. Before that, one a day stays until a week after it was replaced.
// The newest copy always stays.
//
// So an erased name is gone after ten days, if the node runs. A base without it is sent within a day. The last base of
// that day replaces the earlier ones. These expire a week later, and the clean-up runs at least daily.
const (
	day      = 24 * time.Hour
	keepDays = 7
	// readerGrace is how long any base stays after it was replaced, because a restore may be reading it.
	readerGrace = time.Hour
	// cleanRetry is the wait after a clean-up has met an unreadable base.
	cleanRetry = time.Hour
)

// errBaseLost makes the next round send a new base.
var errBaseLost = errors.New("the newest copy is damaged, so the node sends another")

// cleanUp deletes the board's objects that the rule does not keep. It deletes logs, then bases, then their files.
// So wherever it is interrupted, the remaining copies are whole.
func (s *Sender) cleanUp(ctx context.Context) (err error) {
	defer func() {
		if err != nil && !errors.Is(err, errBaseLost) {
			err = fmt.Errorf("delete old copies: %w", err)
		}
	}()
	c, err := readCatalog(ctx, s.config.Bucket)
	if err != nil {
		return err
	}
	now, own := s.config.Now(), c.run(s.stream.run)
	runs := append(c.ancestors(s.lineage), own)
	if err := s.checkNewestBase(ctx, c, own); ctx.Err() != nil {
		return ctx.Err()
	} else if err != nil {
		return fmt.Errorf("%s: %w: %w", c.bucket, errBaseLost, err)
	}
	for _, o := range expired(runs, now) {
		if err := c.delete(ctx, o); err != nil {
			return err
		}
	}
	used, err := c.usedFiles(ctx, runs)
	if err != nil { // not an error of the round: the damage may last until that base expires
		s.config.Log.Warn("the backup keeps its old files, because a base that may need them is unreadable", "error", err)
		s.cleanDue = now.Add(cleanRetry)
		return nil
	}
	for _, r := range runs {
		for _, o := range r.files {
			// A young file may belong to a base that is still to come.
			abandoned := now.Sub(o.at) > day || !o.at.After(r.last) && (r != own || !o.at.After(s.stream.baseAt))
			if !used[o.name] && abandoned {
				if err := c.delete(ctx, o); err != nil {
					return err
				}
			}
		}
	}
	// An idle board needs no more requests once only its newest base is left.
	s.cleanDue = time.Time{}
	for _, o := range c.objects {
		newest := o.run == own.id && o.kind == kindBase && o.at.Equal(s.stream.baseAt)
		if !newest && !used[o.name] && slices.Contains(runs, c.runs[o.run]) {
			s.cleanDue = now.Add(day)
		}
	}
	return nil
}

// checkNewestBase fails if the bucket has lost or damaged a part of the run's newest base.
// A table may serve bases for months. So after each start, and then once a day, it reads back those of earlier bases.
func (s *Sender) checkNewestBase(ctx context.Context, c *catalog, own *run) error {
	if s.stream.baseAt.IsZero() {
		return nil
	}
	if len(own.bases) == 0 {
		return errors.New("its files have disappeared")
	}
	base := own.bases[len(own.bases)-1]
	p, err := c.plan(ctx, base)
	if err != nil || s.config.Now().Sub(s.readAt) < day {
		return err
	}
	s.readAt = s.config.Now()
	for _, f := range p.Files {
		if o := c.objects[f.Object]; f.Size > 0 && o.at.Before(base.at) {
			if failure := get(ctx, c.bucket, o, io.Discard); failure != nil && ctx.Err() == nil {
				s.damaged[o.name], err = true, failure
			}
		}
	}
	return err
}

func (c *catalog) delete(ctx context.Context, o object) error {
	delete(c.objects, o.name)
	return c.bucket.Delete(ctx, o.name)
}

// usedFiles returns the files that any base in the runs' epochs needs, also one of another server.
func (c *catalog) usedFiles(ctx context.Context, runs []*run) (map[string]bool, error) {
	used := map[string]bool{}
	for _, o := range c.objects {
		if o.kind != kindBase || !slices.ContainsFunc(runs, func(r *run) bool { return epochOf(r.id) == epochOf(o.run) }) {
			continue
		}
		m, err := c.manifest(ctx, o)
		if err != nil {
			return nil, err
		}
		for _, f := range m.Files {
			used[f.Object] = true
		}
	}
	return used, nil
}

// expired returns the logs and then the bases that the rule does not keep. runs are in the order of the lineage.
func expired(runs []*run, now time.Time) []object {
	var logs, bases []object
	var next *object // the base that has replaced the one at hand
	for _, r := range slices.Backward(runs) {
		// The anchor is the base on which the run's copies of the last day build. The last run with a base always has one.
		anchor := -1
		for i, base := range r.bases {
			if (next == nil || now.Sub(r.last) <= day) && (i == 0 || now.Sub(base.at) > day) {
				anchor = i
			}
		}
		for _, log := range slices.Backward(r.logs) { // newest first, which leaves no gap
			if anchor >= 0 && log.to <= r.bases[anchor].from || anchor < 0 && now.Sub(log.at) > day {
				logs = append(logs, log)
			}
		}
		for i, base := range slices.Backward(r.bases) {
			if next != nil && i != anchor {
				age := now.Sub(next.at)
				lastOfDay := !base.at.Truncate(day).Equal(next.at.Truncate(day)) || epochOf(base.run) != epochOf(next.run)
				if age > keepDays*day || age > readerGrace && !lastOfDay {
					bases = append(bases, base)
				}
			}
			next = &base
		}
	}
	return append(logs, bases...)
}
