package rehearsal

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/bench/internal/fill"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

const (
	removeEvery = time.Minute
	// awaitTimeout ends the wait for rankings or a past board. The wait then counts with this length.
	awaitTimeout   = 15 * time.Minute
	awaitPollEvery = 250 * time.Millisecond
)

// What the readers have to recover from. The first start has no limit, because it finds no derived data.
const (
	afterFirstStart = "the first start"
	afterRemoval    = "a removal"
	afterKill       = "kill -9"
)

// trolls returns how many players the moderator removes. They are the first ones, who have the longest histories.
func (r *run) trolls() int { return int(r.Duration / r.removalsApart()) }

func (r *run) removalsApart() time.Duration { return min(removeEvery, r.Duration) }

// moderate removes one player a minute. A slow recovery of the rankings or the past does not delay the next removal.
func (r *run) moderate(ctx context.Context) error {
	var removals errgroup.Group
	for troll := range r.trolls() {
		due := r.start.Add(r.removalsApart()*time.Duration(troll) + r.removalsApart()/2)
		if err := measure.TimerWait(ctx, due); err != nil {
			return errors.Join(err, removals.Wait())
		}
		removals.Go(func() error { return r.removeAndAwait(ctx, troll) })
	}
	return removals.Wait()
}

// removeAndAwait removes a player, and waits until the rankings and the past follow. The report counts a removal that fails.
func (r *run) removeAndAwait(ctx context.Context, troll int) error {
	remove := func() error { return r.remove(ctx, troll) }
	if r.timed("finding, previewing and removing a player", func() error { return r.repeatAfterKill(ctx, remove) }) != nil {
		return nil
	}
	return r.await(ctx, afterRemoval, time.Now(), func(ctx context.Context) bool {
		own, err := r.players.signedIn(troll).OwnRanks(ctx, false)
		return err == nil && !own.Loading && own.Event.Placed.Tiles == 0
	})
}

// remove does what a moderator does on the desk: list the painters of an area, preview the removal of one, and confirm.
func (r *run) remove(ctx context.Context, troll int) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	const areaSide = 20
	at, _ := r.history.Paint(int64(troll))
	area := board.Rect{X: at.X / areaSide * areaSide, Y: at.Y / areaSide * areaSide, Width: areaSide, Height: areaSide}
	if _, err := r.admin.Painters(ctx, area, time.Now().Add(-time.Hour).UnixMilli()); err != nil {
		return err
	}
	removal := client.RemovalRequest{Users: []board.UserID{fill.User(troll)}, SinceMs: 1, BanUntilMs: board.BannedForever, Why: "rehearsal"}
	if _, err := r.admin.PlanRemoval(ctx, removal); err != nil {
		return err
	}
	_, err := r.admin.Remove(ctx, removal)
	return err
}

// awaitReaders waits until the nodes serve rankings and a past board.
func (r *run) awaitReaders(ctx context.Context, after string, since time.Time) error {
	return r.await(ctx, after, since, r.hasRankings)
}

// hasRankings reports whether the nodes serve rankings. The top lists alone may come from a node's cache.
func (r *run) hasRankings(ctx context.Context) bool {
	api := r.players.signedIn(rand.N(r.Players))
	top, err := api.Rankings(ctx)
	if err != nil || top.Loading || top.Event.Players == 0 {
		return false
	}
	own, err := api.OwnRanks(ctx, false)
	return err == nil && !own.Loading
}

// await records how long rankings and a past board take to come back, as far as the rehearsal uses them.
func (r *run) await(ctx context.Context, after string, since time.Time, rankingsReady func(context.Context) bool) error {
	lateMs := r.history.EndMs - rand.N(fill.BusiestEvery).Milliseconds() // no cache has this moment
	pastReady := func(ctx context.Context) bool { return r.fetchPast(ctx, r.players.url, 0, lateMs) == nil }
	limited, cancel := context.WithTimeout(ctx, awaitTimeout)
	defer cancel()
	var both errgroup.Group
	poll := func(part Part, name string, ready func(context.Context) bool) {
		both.Go(func() error {
			if !r.has(part) {
				return nil
			}
			for !ready(limited) && limited.Err() == nil {
				_ = load.Sleep(limited, awaitPollEvery)
			}
			r.mu.Lock()
			defer r.mu.Unlock()
			r.recovered[name] = max(r.recovered[name], time.Since(since))
			return ctx.Err()
		})
	}
	poll(Rankings, "rankings after "+after, rankingsReady)
	poll(Slider, "a past board after "+after, pastReady)
	return both.Wait()
}
