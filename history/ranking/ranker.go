package ranking

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/history/ranking/score"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// Bounds of a Ranker. When it reaches one, rankings lag. Placements never wait for it.
const (
	rankEvery    = 2 * time.Second      // a request starts a round if the last one ended longer ago
	rankWait     = time.Second          // how long a request waits for that round; it then gets the previous result, or "loading"
	rankExpiry   = 15 * time.Second     // a result that is older when a round begins is no longer served
	feedTimeout  = time.Minute          // how long a round waits for the feed
	keepUpEvery  = time.Minute          // once it has counts, the Ranker does a round this often without a request
	recountSlice = 2 * time.Second      // how long one round recounts, rounded up to whole blocks; the next round continues
	workSlice    = 5 * time.Millisecond // how long the Ranker works between two pauses
	busyFor      = time.Second          // for this long after a change of the board, each pause is as long as the work before it
)

// errNotCounting means that this node should not count.
var errNotCounting = errors.New("history: rankings are off, or another node counts them")

// Feed is what a Ranker needs to know from its node.
type Feed interface {
	// RunsJobs reports whether this node owns the operators' shard.
	RunsJobs() bool
	// FrameNumber grows when the board changes.
	FrameNumber() uint64
	// BlockCounts returns how many placements the node has seen in each block.
	BlockCounts(ctx context.Context) (map[board.BlockID]uint64, error)
	// Settings returns the newest settings.
	Settings() board.SettingsRecord
	// Loaded reports whether BlockCounts covers the whole board.
	Loaded() bool
}

// Groups is what a Ranker needs to know of groups. closedMs is the time of the event's closing, or 0.
type Groups interface {
	// Groups returns the groups that have a rank.
	Groups(ctx context.Context, closedMs int64) ([]score.Group, error)
	// EachFollow visits the records of the journal of groups, from a version up to the closing.
	// follows has the new group of each user, or "" for none.
	EachFollow(
		ctx context.Context, from uint64, closedMs int64,
		visit func(version uint64, atMs int64, follows map[board.UserID]board.GroupID) error,
	) error
}

// Config is what a Ranker needs.
type Config struct {
	Store  store.Store
	Feed   Feed
	Groups Groups
	Epoch  uint64
	// CacheDir is where the counts are saved. Without it, each start counts the whole event.
	CacheDir string
	Log      *slog.Logger
}

// Ranker keeps the rankings in the memory of the node that runs the jobs (ADR 0033). It is safe for concurrent use.
// It works in rounds, and the first request starts them. So it costs nothing on a board where nobody has looked at the rankings.
type Ranker struct {
	store  store.Store
	feed   Feed
	groups Groups
	file   tallyFile // its path is "" if nothing is saved
	log    *slog.Logger

	saving    atomic.Bool   // no round can start now, so requests do not wait for one
	asked     atomic.Bool   // a request wants a newer result
	askedAtMs atomic.Int64  // the time of the last request
	wake      chan struct{} // capacity 1; tells the worker to look at asked now
	searching chan struct{} // capacity 1; lets one request at a time search for a player's tiles, so that they use one core at most
	result    atomic.Pointer[rankResult]

	// Only the worker uses these.
	event               *history.CurrentEvent
	tally               *tally // nil until the first round
	bans                store.BanFollower
	unfinished          bool   // the last round has failed or panicked, so the next one needs no request
	saveFailed          bool   // the log has said so
	frame               uint64 // the feed's frame number, which was new at changedAt
	changedAt, restedAt time.Time
	rebuilding          bool // the tally began empty, and has no result yet
}

// rankResult is the outcome of the rounds so far.
type rankResult struct {
	counts    *score.Counts // nil while loading. Later rounds change them
	countedAt time.Time     // when a round last brought them up to date
	err       error         // of the last round
	endedAt   time.Time     // when the last round ended
	replaced  chan struct{} // closed when there is a newer result
}

// NewRanker returns the Ranker of the board in a store. Start its Worker next.
func NewRanker(cfg Config) *Ranker {
	r := &Ranker{
		store: cfg.Store, feed: cfg.Feed, groups: cfg.Groups, log: cfg.Log, event: history.NewCurrentEvent(cfg.Store, cfg.Feed.Settings),
		wake: make(chan struct{}, 1), searching: make(chan struct{}, 1),
	}
	if cfg.CacheDir != "" {
		r.file = tallyFile{path: filepath.Join(cfg.CacheDir, "rankings"), epoch: cfg.Epoch}
	}
	r.result.Store(&rankResult{replaced: make(chan struct{})})
	return r
}

// Top returns the top lists, with the IDs of users.
func (r *Ranker) Top(ctx context.Context) (board.Rankings, error) {
	counts, err := r.counts(ctx)
	if counts == nil {
		return board.Rankings{Loading: true}, err
	}
	return counts.Top(), nil
}

// Own returns the scores of one user.
func (r *Ranker) Own(ctx context.Context, query board.OwnRanksQuery) (board.OwnRanks, error) {
	counts, err := r.counts(ctx)
	if counts == nil {
		return board.OwnRanks{Loading: true}, err
	}
	own := counts.Own(query.User)
	if query.WithTiles && own.Event.Standing.Tiles > 0 {
		select {
		case r.searching <- struct{}{}:
			own.Tiles = counts.Tiles(query.User)
			<-r.searching
		case <-ctx.Done():
			return board.OwnRanks{}, ctx.Err()
		}
	}
	return own, nil
}

// counts returns recent counts. It returns nil without an error while there are none yet.
func (r *Ranker) counts(ctx context.Context) (*score.Counts, error) {
	if !r.counting() {
		return nil, errNotCounting
	}
	r.askedAtMs.Store(time.Now().UnixMilli())
	result := r.result.Load()
	timeout := time.NewTimer(rankWait)
	defer timeout.Stop()
	for waiting := true; waiting && time.Since(result.endedAt) > rankEvery; result = r.result.Load() {
		r.asked.Store(true)
		worker.Wake(r.wake)
		if r.saving.Load() && time.Since(result.countedAt) < rankExpiry {
			break
		}
		select {
		case <-result.replaced:
		case <-timeout.C:
			waiting = false
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	if result.counts == nil {
		return nil, result.err
	}
	return result.counts, nil
}

func (r *Ranker) counting() bool { return r.feed.RunsJobs() && !r.feed.Settings().RankingsOff }

// Worker returns the work of counting.
func (r *Ranker) Worker() worker.Worker {
	return worker.Worker{
		Name: "rankings", Outage: "the rankings are not updated", Every: rankEvery, Wake: r.wake, Round: r.update, Reset: r.discard,
	}
}

// update counts if that is due. It frees the counts when rankings are turned off, or another node takes over the jobs.
func (r *Ranker) update(ctx context.Context) error {
	idle := time.Since(r.result.Load().endedAt)
	asked := r.asked.Swap(false) && idle > rankEvery
	behind := idle > keepUpEvery && (r.tally != nil || r.file.exists())
	var err error
	if (asked || behind || r.unfinished) && r.counting() && r.feed.Loaded() {
		r.unfinished = true
		err = r.rounds(ctx)
		if r.unfinished = err != nil; err == nil {
			r.save(ctx)
		}
	}
	if !r.counting() {
		r.forget()
		return nil
	}
	return err
}

// save writes the counts to their file if that is due. A failure only makes the next start slower.
func (r *Ranker) save(ctx context.Context) {
	if r.file.path == "" || !r.tally.saveDue() || r.store.Health(ctx).LowSpace {
		return
	}
	r.saving.Store(true)
	defer r.saving.Store(false)
	r.tally.unsaved = 0
	err := r.file.save(ctx, r.tally)
	if err != nil && ctx.Err() == nil && !r.saveFailed {
		r.log.Warn("cannot save the rankings, so the next start will take longer to show them", "error", err)
	}
	r.saveFailed = err != nil
}

// forget frees all counts. The next round starts from the file.
func (r *Ranker) forget() {
	r.tally, r.bans = nil, store.BanFollower{}
	r.publish(rankResult{})
}

// discard is like forget, but the next round starts from the journals. The saved counts may have caused a panic.
func (r *Ranker) discard() {
	r.forget()
	_ = os.Remove(r.file.path) // there may be none
}

// rounds does one round, and more while blocks wait for a recount.
func (r *Ranker) rounds(ctx context.Context) error {
	if time.Since(r.result.Load().countedAt) > rankExpiry {
		r.publish(rankResult{})
	}
	for {
		err := r.round(ctx)
		if errors.Is(err, errNewJob) {
			continue
		}
		result := *r.result.Load()
		switch {
		case err != nil:
			result.err = fmt.Errorf("history: count rankings: %w", err)
		case result.counts == nil && len(r.tally.stale) > 0:
			continue // old counts must not bring back what was removed
		default:
			result = rankResult{counts: r.tally.counts, countedAt: time.Now()}
			r.rebuilding = false
		}
		result.endedAt = time.Now()
		r.publish(result)
		if err != nil || len(r.tally.stale) == 0 {
			return err
		}
	}
}

func (r *Ranker) publish(result rankResult) {
	result.replaced = make(chan struct{})
	close(r.result.Swap(&result).replaced)
}

// round brings the counts up to date. After an error, the next round continues where this one stopped.
func (r *Ranker) round(ctx context.Context) error {
	began := time.Now()
	r.restedAt = began
	if err := r.followJobs(ctx); err != nil {
		return err
	}
	for start := time.Now(); len(r.tally.stale) > 0 && time.Since(start) < recountSlice; {
		if err := r.tally.recountOne(ctx); err != nil {
			return err
		}
	}
	feedCtx, cancel := context.WithTimeout(ctx, feedTimeout)
	defer cancel()
	seen, err := r.feed.BlockCounts(feedCtx)
	if err == nil {
		err = r.tally.catchUp(ctx, seen)
	}
	if err == nil {
		err = r.bans.Update(ctx, r.store, time.Now())
	}
	if err != nil {
		return err
	}
	return r.rank(ctx, began)
}

// rank applies the size, the groups and the bans. After the closing, it uses the size and the followers of that time, and no ban expires.
// So only moderation changes the result.
func (r *Ranker) rank(ctx context.Context, began time.Time) error {
	closing, err := r.event.Closing(ctx)
	if err != nil {
		return err
	}
	t, settings, closedMs := r.tally, r.feed.Settings(), int64(0)
	if closing != nil && !t.counts.Empty() { // a new board that its host has closed at once has no result yet
		settings, closedMs = *closing, closing.AtMs
	}
	if closedMs != 0 && t.follows.LatestMs > closedMs { // the tally has counted follows that came after the closing
		r.publish(rankResult{})
		t.counts.ForgetFollows()
		t.follows = followed{}
	}
	if err := t.follow(ctx, r.groups, closedMs); err != nil {
		return err
	}
	groups, err := r.groups.Groups(ctx, closedMs)
	if err != nil {
		return err
	}
	t.counts.SetMoment(score.Moment{
		AtMs: began.UnixMilli(), Bounds: settings.Bounds(), Frozen: settings.Frozen,
		Banned: r.bans.BannedAt(cmp.Or(closedMs, time.Now().UnixMilli())), Groups: groups,
	})
	return nil
}

// followJobs gives the tally the newest rule. A new event gets a new tally.
func (r *Ranker) followJobs(ctx context.Context) error {
	rule, err := r.event.Rules().Latest(ctx)
	if err != nil {
		return err
	}
	if r.tally == nil || !r.tally.sameEvent(rule) {
		r.tally = nil
		r.publish(rankResult{})
		if r.tally, err = r.openTally(ctx, rule); err != nil {
			return err
		}
		r.restedAt = time.Now() // loading has hardly used the store
	}
	return r.tally.setRule(ctx, rule)
}

// openTally returns the saved tally of the current event, or else an empty one.
func (r *Ranker) openTally(ctx context.Context, rule *history.Rule) (*tally, error) {
	t := &tally{store: r.store, rules: r.event.Rules(), pause: r.pause, lostJobs: map[uint64]bool{}}
	unusable, err := r.file.load(ctx, t, rule)
	r.rebuilding = unusable != nil
	if r.rebuilding {
		if !errors.Is(unusable, fs.ErrNotExist) {
			r.log.Info("cannot use the saved rankings; counting the event from its start", "reason", unusable)
			_ = os.Remove(r.file.path) // otherwise the next save replaces it
		}
		err = t.begin(ctx, rule)
	}
	if err != nil {
		return nil, err
	}
	return t, nil
}

// hurries reports whether people wait for rankings that are loading, or that still count removed placements.
// A rebuild never hurries, because it can take minutes.
func (r *Ranker) hurries() bool {
	behind := r.result.Load().counts == nil || len(r.tally.stale) > 0
	wanted := time.Since(time.UnixMilli(r.askedAtMs.Load())) < rankExpiry
	return behind && wanted && !r.rebuilding
}

// pause leaves half of the time to placements, unless nobody places or the Ranker hurries.
// Waiting for the store counts as work, so the store gets the same relief.
func (r *Ranker) pause(ctx context.Context) error {
	worked := time.Since(r.restedAt)
	if worked < workSlice {
		return nil
	}
	if !r.counting() {
		return errNotCounting
	}
	if frame := r.feed.FrameNumber(); frame != r.frame {
		r.frame, r.changedAt = frame, time.Now()
	}
	if time.Since(r.changedAt) < busyFor && !r.hurries() {
		time.Sleep(min(worked, busyFor))
	}
	r.restedAt = time.Now()
	return ctx.Err()
}
