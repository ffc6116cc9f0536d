package ranking

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/placed-board/placed/internal/filewarn"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/ranking/score"
	"github.com/placed-board/placed/store"
)

// workSlice is how long the counter works between two pauses.
const workSlice = 5 * time.Millisecond

// counter keeps the tally up to date in rounds, and publishes the rankings after each round.
// Only the Ranker's worker uses it.
type counter struct {
	store    store.Store
	feed     Feed
	groups   Groups
	event    *history.CurrentEvent
	file     tallyFile
	copies   *copies
	warnings *filewarn.Warnings
	results  *results

	tally      *tally // nil until the first round
	bans       store.BanFollower
	rebuilding bool // the tally began empty, and has no result yet
	unfinished bool // the last round has failed or panicked, so the next one needs no request
	panicked   bool // the next tally must begin empty

	workingSince time.Time // when the work since the last pause began
}

func newCounter(cfg Config, results *results) *counter {
	file := newTallyFile(cfg)
	warnings := filewarn.New(cfg.Log, "cannot save the rankings, so a restart or a failover will delay them")
	return &counter{
		store:    cfg.Store,
		feed:     cfg.Feed,
		groups:   cfg.Groups,
		event:    history.NewCurrentEvent(cfg.Store, cfg.Feed.Settings),
		file:     file,
		copies:   newCopies(cfg, file, warnings),
		warnings: warnings,
		results:  results,
	}
}

// update counts if that is due. It frees the counts when rankings are turned off, or another node takes over the jobs.
// A node that does not count keeps a copy of the jobs node's file.
func (c *counter) update(ctx context.Context) error {
	c.copies.inspect()
	asked := c.results.asked.Swap(false)
	var err error
	if shouldCount(c.feed) && c.feed.Loaded() && c.roundDue(ctx, asked) {
		err = c.countAndSave(ctx)
	}
	if !shouldCount(c.feed) { // this may have changed during the round
		c.forget()
		c.copies.follow(ctx)
		return nil
	}
	return err
}

// roundDue reports whether a request needs a round, or existing counts would otherwise fall behind.
func (c *counter) roundDue(ctx context.Context, asked bool) bool {
	sinceLastRound := time.Since(c.results.latest.Load().endedAt)
	switch {
	case c.unfinished:
		return true
	case asked && sinceLastRound > rankEvery:
		return true
	}
	return sinceLastRound > keepUpEvery && c.countsExist(ctx)
}

// countsExist reports whether there are counts in this node's memory, in its file, or on another node.
func (c *counter) countsExist(ctx context.Context) bool {
	return c.tally != nil || c.file.exists() || c.copies.existElsewhere(ctx)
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

// save writes the tally to its file if that is due. A failure only makes the next start or failover slower.
func (c *counter) save(ctx context.Context) {
	possible := c.file.enabled() && !c.tally.hasStaleBlocks() && !c.warnings.WriteFailedWithin(writeRetryAfter)
	due := c.tally.worthSaving() || !c.file.exists()
	if !possible || !due || c.store.Health(ctx).LowSpace {
		return
	}
	c.results.saving.Store(true)
	defer c.results.saving.Store(false)
	header, err := c.file.header(ctx, c.tally)
	if err != nil { // the next round tries again, and reports a store that keeps failing
		return
	}
	err = c.file.save(ctx, header, c.tally.counts)
	if ctx.Err() != nil {
		return
	}
	c.warnings.NoteWrite(err)
	if err == nil {
		c.tally.unsaved = 0
		c.copies.inspect()
	}
}

// forget frees all counts. The next round starts from the newest file.
func (c *counter) forget() {
	c.tally = nil
	c.copies.inUse.Store(false)
	c.bans = store.BanFollower{}
	c.results.withdraw()
}

// discard is like forget, but the next round starts from the journals.
// The worker calls it after a panic, which the saved counts and their copies may have caused.
func (c *counter) discard() {
	c.forget()
	c.file.remove()
	c.panicked = true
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
		c.panicked = false
		c.copies.inUse.Store(true)
		c.workingSince = time.Now() // loading has hardly used the store, so it needs no pause
	}
	return c.tally.setRule(ctx, rule)
}

// openTally returns the newest tally of the current event that any node has saved, or else an empty one.
func (c *counter) openTally(ctx context.Context, rule *history.Rule) (*tally, error) {
	t := &tally{store: c.store, rules: c.event.Rules(), pause: c.pause, lostJobs: map[uint64]bool{}}
	loaded, err := c.loadNewest(ctx, t, rule)
	if err == nil && !loaded {
		err = t.startEmpty(ctx, rule)
	}
	if err != nil {
		return nil, err
	}
	c.rebuilding = !loaded
	return t, nil
}

// loadNewest fills an empty tally from the newest usable file, if there is one. An error is a failure of the store.
func (c *counter) loadNewest(ctx context.Context, t *tally, rule *history.Rule) (loaded bool, err error) {
	if c.panicked {
		return false, nil
	}
	for _, source := range c.copies.sources(ctx, rule) {
		isOnOtherNode := source.address != ""
		if isOnOtherNode && !c.copies.fetch(ctx, source) {
			continue
		}
		if !c.file.exists() {
			continue
		}
		err := c.file.load(ctx, t, rule)
		unusable, isUnusable := errors.AsType[unusableFileError](err)
		if !isUnusable {
			return err == nil, err
		}
		c.copies.reject(unusable.reason)
	}
	return false, nil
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
