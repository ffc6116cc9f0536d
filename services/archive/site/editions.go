package site

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"sync"
	"time"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

const (
	// closedEvery is how often a node looks for a closed event whose pictures are missing.
	closedEvery = 2 * time.Second
	// replayDelay is how long the replay of a closed event waits. The last placements, or a job, may still be changing it.
	replayDelay = time.Second
	// watchEvery is how often a replay checks that its edition is still the newest.
	watchEvery = 400 * time.Millisecond
)

// errOutdated means that an edition is no longer the newest, so nobody needs its files.
var errOutdated = errors.New("site: the event has changed")

// edition is one state of an event. A rollback makes a new one, and so does each closing of the current event.
type edition struct {
	history.Event        // the current event has no EndJob, and never ends
	version       string // is part of the names of the files
	modified      time.Time
}

func (e edition) isCurrent() bool { return e.EndJob == "" }

// checkedEdition is the edition of the closed event, as of one time and one version of the settings.
type checkedEdition struct {
	edition
	settingsVersion uint64
	checkedAt       time.Time
}

func versionOf(origin history.Origin) string { return fmt.Sprintf("%d-%016x", pageFormat, origin) }

// edition returns the newest edition of an event. The error wraps os.ErrNotExist unless it has finished or closed.
func (l *Library) edition(ctx context.Context, number int) (edition, error) {
	rule, err := l.rules.Current(ctx)
	if err != nil {
		return edition{}, err
	}
	if number == len(rule.FinishedEvents())+1 {
		closed, err := l.closedEdition(ctx)
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return edition{}, err
		}
		if err == nil && closed.Number == number {
			return closed, nil
		}
		rule, err = l.rules.Latest(ctx) // the event may have just finished
		if err != nil {
			return edition{}, err
		}
	}
	for _, e := range rule.FinishedEvents() {
		if e.Number == number {
			// The job that has ended the event stands for all placements before it.
			return edition{Event: e, version: versionOf(rule.Origin(e.Jobs)), modified: time.UnixMilli(e.EndMs)}, nil
		}
	}
	return edition{}, noPage(number)
}

// closedEdition returns the edition of the current event. It returns os.ErrNotExist unless that has closed.
// Like a rule, the edition may be history.RuleMaxAge old.
func (l *Library) closedEdition(ctx context.Context) (edition, error) {
	began, settingsVersion := time.Now(), l.cfg.Settings().Version
	last := l.lastClosed.Load()
	if last != nil && last.settingsVersion == settingsVersion && began.Sub(last.checkedAt) < history.RuleMaxAge {
		return last.edition, nil
	}
	e, err := l.readClosedEdition(ctx)
	if err == nil {
		l.lastClosed.Store(&checkedEdition{edition: e, settingsVersion: settingsVersion, checkedAt: began})
	}
	return e, err
}

func (l *Library) readClosedEdition(ctx context.Context) (edition, error) {
	closing, err := l.current.Closing(ctx)
	if err != nil {
		return edition{}, err
	}
	if closing == nil {
		return edition{}, os.ErrNotExist
	}
	visibility, err := l.rules.Visibility(ctx)
	if err != nil {
		return edition{}, err
	}
	// The last row of the event journal stands for all placements, also those that arrive after the closing.
	head, err := l.cfg.Store.Head(ctx, store.Events())
	if err != nil {
		return edition{}, err
	}
	placements, err := history.JournalOrigin(ctx, l.cfg.Store, store.Events(), head.Version)
	if err != nil {
		return edition{}, err
	}
	rule := visibility.Rule()
	jobs := rule.Origin(rule.Version())
	settings := history.Origin(closing.AtMs).With(history.Origin(visibility.Version()))

	event := history.Event{Number: 1, EndMs: math.MaxInt64}
	for _, earlier := range rule.FinishedEvents() {
		event.Number, event.StartMs = earlier.Number+1, earlier.EndMs
	}
	version := versionOf(jobs.With(placements).With(settings))
	return edition{Event: event, version: version, modified: time.UnixMilli(closing.AtMs)}, nil
}

// ClosingWorker returns the work of replaying the current event as soon as it closes, before a visitor asks.
// It tries each edition once. After a failure, visitors' requests try again, and report the error.
func (l *Library) ClosingWorker() worker.Worker {
	tried := ""
	round := func(ctx context.Context) error {
		e, err := l.closedEdition(ctx)
		if errors.Is(err, os.ErrNotExist) {
			tried = "" // the edition returns if the host cancels a planned opening
			return nil
		}
		if err != nil {
			return err
		}
		j := l.picturesJob(e)
		if j.path == tried || exists(j.path) || l.cfg.Store.Health(ctx).LowSpace {
			return nil
		}
		tried = l.start(j).path // that is another event's, if its replay is running
		return nil
	}
	return worker.Worker{
		Name: "atlas", Outage: "the atlas of the closed board is not built until a visitor asks for it",
		Round: round, Every: closedEvery,
	}
}

// picturesJob returns the job that replays an edition. It fails with errOutdated as soon as there is a newer one.
func (l *Library) picturesJob(e edition) job {
	write := func(ctx context.Context, out *folder) error {
		ctx, cancel := context.WithCancelCause(ctx)
		var watcher sync.WaitGroup
		defer watcher.Wait()
		defer cancel(nil)
		watcher.Go(func() { cancel(l.awaitOutdated(ctx, e)) })

		if e.isCurrent() {
			worker.Sleep(ctx, replayDelay)
		}
		err := l.writePictures(ctx, out, e)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		return err
	}
	return job{
		step: picturesStep, edition: e, write: write,
		path: l.path(e.Number, "pictures-"+e.version), replaces: l.path(e.Number, "*"),
	}
}

// awaitOutdated returns errOutdated when an edition has been replaced or withdrawn, or nil when ctx ends.
func (l *Library) awaitOutdated(ctx context.Context, e edition) error {
	for worker.Sleep(ctx, watchEvery) {
		newest, err := l.edition(ctx, e.Number)
		if errors.Is(err, os.ErrNotExist) || err == nil && newest.version != e.version {
			return errOutdated
		}
	}
	return nil
}
