package ranking

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"time"

	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/history/ranking/score"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// workSlice is how long the counter works between two pauses.
const workSlice = 5 * time.Millisecond

// counter does the rounds. Only the Ranker's worker uses it.
type counter struct {
	store   store.Store
	feed    Feed
	groups  Groups
	event   *history.CurrentEvent
	file    tallyFile
	results *results
	log     *slog.Logger

	tally      *tally // nil until the first round
	bans       store.BanFollower
	rebuilding bool // the tally began empty, and has no result yet
	unfinished bool // the last round has failed or panicked, so the next one needs no request

	saveFailedAt time.Time // zero unless the last save has failed. The log has then said so

	workingSince time.Time // only pause reads it
}

func newCounter(cfg Config, results *results) *counter {
	return &counter{
		store:   cfg.Store,
		feed:    cfg.Feed,
		groups:  cfg.Groups,
		event:   history.NewCurrentEvent(cfg.Store, cfg.Feed.Settings),
		file:    newTallyFile(cfg.CacheDir, cfg.Epoch),
		results: results,
		log:     cfg.Log,
	}
}

// update counts if that is due. It frees the counts when rankings are turned off, or another node takes over the jobs.
func (c *counter) update(ctx context.Context) error {
	sinceLastRound := time.Since(c.results.latest.Load().endedAt)
	asked := c.results.asked.Swap(false)
	requested := asked && sinceLastRound > rankEvery
	mustKeepUp := sinceLastRound > keepUpEvery && (c.tally != nil || c.file.exists())
	due := requested || mustKeepUp || c.unfinished

	var err error
	if due && shouldCount(c.feed) && c.feed.Loaded() {
		err = c.countAndSave(ctx)
	}
	if !shouldCount(c.feed) { // this may have changed during the round
		c.forget()
		return nil
	}
	return err
}

func (c *counter) countAndSave(ctx context.Context) error {
	c.unfinished = true
	if err := c.rounds(ctx); err != nil {
		return err
	}
	c.unfinished = false
	c.save(ctx)
	return nil
}

// save writes the tally to its file if that is due. A failure only makes the next start slower.
func (c *counter) save(ctx context.Context) {
	if !c.file.enabled() || !c.tally.saveDue() || c.store.Health(ctx).LowSpace {
		return
	}
	if time.Since(c.saveFailedAt) < saveRetryAfter {
		return
	}
	c.results.saving.Store(true)
	defer c.results.saving.Store(false)
	err := c.file.save(ctx, c.tally)
	if err == nil {
		c.tally.unsaved = 0
		c.saveFailedAt = time.Time{}
		return
	}
	if ctx.Err() == nil && c.saveFailedAt.IsZero() {
		c.log.Warn("cannot save the rankings, so the next start will take longer to show them", "error", err)
	}
	c.saveFailedAt = time.Now()
}

// forget frees all counts. The next round starts from the file.
func (c *counter) forget() {
	c.tally = nil
	c.bans = store.BanFollower{}
	c.results.withdraw()
}

// discard is like forget, but the next round starts from the journals.
// The worker calls it after a panic, which the saved counts may have caused.
func (c *counter) discard() {
	c.forget()
	c.file.remove()
}

// rounds does one round, and more while blocks wait for a recount. It publishes their results.
func (c *counter) rounds(ctx context.Context) error {
	if time.Since(c.results.latest.Load().countedAt) > rankExpiry {
		c.results.withdraw()
	}
	for {
		err := c.round(ctx)
		if errors.Is(err, errNewJob) {
			continue
		}
		if err != nil {
			c.results.publishError(fmt.Errorf("history: count rankings: %w", err))
			return err
		}
		recounting := c.tally.hasStaleBlocks()
		if recounting && c.results.latest.Load().loading() {
			continue // serving these counts would bring back what moderators have removed
		}
		c.rebuilding = false
		c.results.publishCounts(c.tally.counts)
		if !recounting {
			return nil
		}
	}
}

// round brings the tally up to date. After an error, the next round continues where this one stopped.
func (c *counter) round(ctx context.Context) error {
	began := time.Now()
	c.workingSince = began
	if err := c.updateRule(ctx); err != nil {
		return err
	}
	recountBegan := time.Now()
	for c.tally.hasStaleBlocks() && time.Since(recountBegan) < recountSlice {
		if err := c.tally.recountOne(ctx); err != nil {
			return err
		}
	}
	feedCtx, cancel := context.WithTimeout(ctx, feedTimeout)
	defer cancel()
	feedCounts, err := c.feed.BlockCounts(feedCtx)
	if err != nil {
		return err
	}
	if err := c.tally.catchUp(ctx, feedCounts); err != nil {
		return err
	}
	if err := c.bans.Update(ctx, c.store, time.Now()); err != nil {
		return err
	}
	return c.rank(ctx, began)
}

// rank applies the board's size, the groups and the bans to the counts.
// After the closing, it uses the size and the follows of that time, and no ban expires.
func (c *counter) rank(ctx context.Context, roundBegan time.Time) error {
	closing, err := c.event.Closing(ctx)
	if err != nil {
		return err
	}
	settings := c.feed.Settings()
	var closedMs int64 // stays 0 unless the event has closed
	// Ignore a closing while nobody has painted: the event has not begun, so its rankings are not final.
	if closing != nil && !c.tally.counts.Empty() {
		settings = *closing
		closedMs = closing.AtMs
	}
	if closedMs != 0 && c.tally.follows.LatestMs > closedMs {
		// The tally has counted follows that came after the closing. Count them again, up to the closing.
		c.results.withdraw()
		c.tally.forgetFollows()
	}
	if err := c.tally.readFollows(ctx, c.groups, closedMs); err != nil {
		return err
	}
	groups, err := c.groups.Groups(ctx, closedMs)
	if err != nil {
		return err
	}
	bansAtMs := cmp.Or(closedMs, time.Now().UnixMilli())
	c.tally.counts.SetMoment(score.Moment{
		AtMs:   roundBegan.UnixMilli(),
		Bounds: settings.Bounds(),
		Frozen: settings.Frozen,
		Banned: c.bans.BannedAt(bansAtMs),
		Groups: groups,
	})
	return nil
}

// updateRule gives the tally the newest rule. A new event gets a new tally.
func (c *counter) updateRule(ctx context.Context) error {
	rule, err := c.event.Rules().Latest(ctx)
	if err != nil {
		return err
	}
	if c.tally == nil || !rule.SameEvent(c.tally.rule) {
		c.tally = nil // frees the old counts before the new ones are loaded
		c.results.withdraw()
		c.tally, err = c.openTally(ctx, rule)
		if err != nil {
			return err
		}
		c.workingSince = time.Now() // loading has hardly used the store, so it needs no pause
	}
	return c.tally.setRule(ctx, rule)
}

// openTally returns the saved tally of the current event, or else an empty one.
func (c *counter) openTally(ctx context.Context, rule *history.Rule) (*tally, error) {
	t := &tally{store: c.store, rules: c.event.Rules(), pause: c.pause, lostJobs: map[uint64]bool{}}
	err := c.file.load(ctx, t, rule)
	var unusable unusableFileError
	c.rebuilding = errors.As(err, &unusable)
	if c.rebuilding {
		if !errors.Is(unusable.reason, fs.ErrNotExist) {
			c.log.Info("cannot use the saved rankings; counting the event from its start", "reason", unusable.reason)
			c.file.remove()
		}
		err = t.startEmpty(ctx, rule)
	}
	if err != nil {
		return nil, err
	}
	return t, nil
}

// pause leaves half of the time to placements, unless nobody places or the counter is in a hurry.
func (c *counter) pause(ctx context.Context) error {
	if time.Since(c.workingSince) < workSlice {
		return nil
	}
	if !shouldCount(c.feed) {
		return errNotCounting
	}
	if !c.inHurry() {
		worker.Pause(ctx, c.workingSince)
	}
	c.workingSince = time.Now()
	return ctx.Err()
}

// inHurry reports whether people wait for rankings that are loading, or that still count removed placements.
// A rebuild is never in a hurry, because it can take minutes.
func (c *counter) inHurry() bool {
	behind := c.results.latest.Load().loading() || c.tally.hasStaleBlocks()
	return behind && c.results.askedRecently() && !c.rebuilding
}
