package ranking

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history/ranking/score"
	"github.com/placed-board/placed/store"
)

// Bounds of a Ranker. When it reaches one, rankings lag. Placements never wait for it.
const (
	// rankEvery is the age of a result from which a request starts a new round.
	rankEvery = 2 * time.Second
	// rankWait is how long a request waits for that round. It then gets the previous result, or "loading".
	rankWait = time.Second
	// rankExpiry is the age of a result from which it is no longer served during a round.
	rankExpiry = 15 * time.Second
	// keepUpEvery is how often a Ranker that has counts does a round without a request.
	keepUpEvery = time.Minute
	// recountSlice is how long one round recounts, rounded up to whole blocks. The next round continues.
	recountSlice = 2 * time.Second
	// feedTimeout is how long a round waits for the feed. It then fails, and is tried again.
	feedTimeout = time.Minute
)

// errNotCounting means that this node should not count.
var errNotCounting = errors.New("history: rankings are off, or another node counts them")

// Feed is what a Ranker needs to know from its node.
type Feed interface {
	// RunsJobs reports whether this node runs the jobs. Only one node of a cluster should.
	RunsJobs() bool
	// FrameNumber grows when the board changes.
	FrameNumber() uint64
	// BlockCounts returns how many placements the node has seen in each block.
	BlockCounts(ctx context.Context) (map[board.BlockID]uint64, error)
	// Loaded reports whether BlockCounts covers the whole board.
	Loaded() bool
	// Settings returns the newest settings.
	Settings() board.SettingsRecord
}

// Groups is what a Ranker needs to know of groups. closedMs is the time of the event's closing, or 0 before it.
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
	// Peers get copies of the saved counts. It is nil if no other node can run the jobs.
	Peers Peers
	Epoch uint64
	// CreatedMs is when the board was created. A restore keeps that time.
	CreatedMs int64
	// CacheDir is where the counts are saved. Without it, each start counts the whole event.
	CacheDir string
	Log      *slog.Logger
}

// Ranker answers requests for rankings from memory. It is safe for concurrent use.
// Its worker begins to count at the first request. So it costs nothing on a board where nobody looks at the rankings.
type Ranker struct {
	feed    Feed
	results *results
	counter *counter // only the worker uses it, apart from its file, copies and warnings

	// searching has the capacity 1. It lets one request at a time search for a player's tiles, so they use one core.
	searching chan struct{}
}

// NewRanker returns the Ranker of the board in a store. Start its Worker next.
func NewRanker(cfg Config) *Ranker {
	results := newResults()
	return &Ranker{
		feed:      cfg.Feed,
		results:   results,
		counter:   newCounter(cfg, results),
		searching: make(chan struct{}, 1),
	}
}

// Worker returns the work of counting.
func (r *Ranker) Worker() worker.Worker {
	return worker.Worker{
		Name:   "rankings",
		Outage: "the rankings are not updated",
		Every:  rankEvery,
		Wake:   r.results.wake,
		Round:  r.counter.update,
		Reset:  r.counter.discard,

		YieldsTo: r.feed.FrameNumber,
	}
}

// Warnings returns what is wrong with the file in which this node saves the counts.
func (r *Ranker) Warnings() []string { return r.counter.warnings.Current() }

// Offer describes this node's saved counts, for another node that may want to copy them.
func (r *Ranker) Offer() Offer {
	copies := r.counter.copies
	offer := *copies.offer.Load()
	offer.InUse = copies.inUse.Load()
	return offer
}

// Part returns a part of the file that Offer has described.
func (r *Ranker) Part(query PartQuery) ([]byte, error) { return r.counter.file.readPart(query) }

// Top returns the top lists, with the IDs of users.
func (r *Ranker) Top(ctx context.Context) (board.Rankings, error) {
	counts, ok, err := r.recentCounts(ctx)
	if !ok {
		return board.Rankings{Loading: true}, err
	}
	return counts.Top(), nil
}

// Own returns the scores of one user.
func (r *Ranker) Own(ctx context.Context, query board.OwnRanksQuery) (board.OwnRanks, error) {
	counts, ok, err := r.recentCounts(ctx)
	if !ok {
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

// recentCounts returns the counts for a request. ok is false after an error, and while they are loading.
func (r *Ranker) recentCounts(ctx context.Context) (counts *score.Counts, ok bool, err error) {
	if !shouldCount(r.feed) {
		return nil, false, errNotCounting
	}
	result, err := r.results.await(ctx)
	if err != nil {
		return nil, false, err
	}
	if result.loading() {
		return nil, false, result.err
	}
	return result.counts, true, nil
}

// shouldCount reports whether rankings are on, and this node is the one that counts them.
func shouldCount(feed Feed) bool { return feed.RunsJobs() && !feed.Settings().RankingsOff }
