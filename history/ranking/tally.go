package ranking

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/history/internal/journal"
	"github.com/placed-board/placed/history/ranking/score"
	"github.com/placed-board/placed/store"
)

// commitsPerMark is how many commits of a block share an entry of tallied.LatestMs.
const commitsPerMark = 256

// errNewJob means that a journal has the writes of a job that the tally's rule lacks. The tally needs the newest rule to continue.
var errNewJob = errors.New("history: a new job has begun")

// tally counts the placements of one event for rankings. It reads each block's journal from where it stopped, so it misses nothing.
// When a new job changes what is public, the tally corrects the affected placements and tiles; see tally_recount.go.
type tally struct {
	store history.Reader
	rules *history.RuleCache
	pause func(context.Context) error // called between commits; an error stops the work, which can be continued later

	rule     *history.Rule
	counts   *score.Counts
	blocks   map[board.BlockID]*tallied
	follows  followed
	stale    []board.BlockID // the blocks that need a recount, in the order in which they became stale
	lostJobs map[uint64]bool // jobs that have written tiles, but have no readable row
	unsaved  int             // how many placements and follows were read since the counts were last saved
}

// tallied says how far a block is counted. The exported fields are saved.
type tallied struct {
	First, Next uint64  // the event's first commit, and the one to read next; 0 before the first read
	LatestMs    []int64 // for each commitsPerMark commits from First on: the latest time in them or before them

	seen    uint64   // the feed's count of the block's placements when the journal was last read to its end
	read    bool     // until it is set, the journal must be read, whatever the feed says
	recount *recount // nil unless the block is stale. Its new commits wait meanwhile
}

// followed says how far the journal of groups is counted.
type followed struct {
	Version  uint64
	LatestMs int64 // of the records up to Version
}

// begin makes an empty tally that of the event that is current by a rule.
func (t *tally) begin(ctx context.Context, rule *history.Rule) error {
	t.rule, t.counts, t.blocks = rule, score.New(), map[board.BlockID]*tallied{}
	return t.listBlocks(ctx)
}

// listBlocks adds the blocks of the store. The feed does not know those outside a board that has shrunk.
func (t *tally) listBlocks(ctx context.Context) error {
	ids, err := history.BlocksOf(ctx, t.store, board.Everywhere())
	for _, id := range ids {
		if t.blocks[id] == nil {
			t.blocks[id] = &tallied{}
		}
	}
	return err
}

// sameEvent reports whether a rule has the tally's event as its current one.
func (t *tally) sameEvent(rule *history.Rule) bool {
	return rule.SameEvent(t.rule)
}

// catchUp counts the new placements of the blocks that are not stale. seen is the result of Feed.BlockCounts.
func (t *tally) catchUp(ctx context.Context, seen map[board.BlockID]uint64) error {
	for id := range seen {
		if t.blocks[id] == nil {
			t.blocks[id] = &tallied{}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(t.blocks)) {
		if b := t.blocks[id]; b.recount == nil && (!b.read || b.seen != seen[id]) {
			if err := t.read(ctx, id); err != nil {
				return fmt.Errorf("%v: %w", store.Block(id), err)
			}
			b.seen, b.read = seen[id], true
		}
	}
	return nil
}

// read counts a block's commits from Next to the end of its journal.
func (t *tally) read(ctx context.Context, id board.BlockID) (err error) {
	b := t.blocks[id]
	if b.First == 0 {
		if b.First, err = journal.SeekTime(ctx, t.store, id, store.EventStartMs(t.rule.Jobs(), math.MaxInt64)); err != nil {
			return err
		}
		b.Next = b.First
	}
	rule := t.rule.Within(id.Rect())
	for commit, err := range store.ScanCommits(ctx, t.store, id, b.Next) {
		if err == nil {
			err = t.pause(ctx)
		}
		if err == nil {
			err = t.checkJobs(ctx, commit.Placements)
		}
		if err != nil {
			return err
		}
		latestMs := int64(math.MinInt64)
		for i := range commit.Placements {
			if p := &commit.Placements[i]; rule.InEvent(p) {
				t.counts.Add(judge(rule, p))
				latestMs = max(latestMs, p.AtMs)
			}
		}
		b.advance(latestMs)
		t.unsaved += len(commit.Placements)
	}
	return nil
}

// checkJobs returns errNewJob if a job that is newer than the rule has written one of the placements.
// The rule would take those for public.
func (t *tally) checkJobs(ctx context.Context, placements []board.Placement) error {
	for i := range placements {
		p := &placements[i]
		if history.InUserHistory(p) || t.rule.Knows(p.JobNumber()) || t.lostJobs[p.JobNumber()] {
			continue
		}
		latest, err := t.rules.Latest(ctx)
		if err != nil {
			return err
		}
		if latest.Knows(p.JobNumber()) {
			return errNewJob
		}
		t.lostJobs[p.JobNumber()] = true
	}
	return nil
}

// advance notes that the commit Next is counted. latestMs is the latest time in it.
func (b *tallied) advance(latestMs int64) {
	marks := len(b.LatestMs)
	if marks > 0 {
		latestMs = max(latestMs, b.LatestMs[marks-1])
	}
	if (b.Next-b.First)%commitsPerMark == 0 {
		b.LatestMs = append(b.LatestMs, latestMs)
	} else {
		b.LatestMs[marks-1] = latestMs
	}
	b.Next++
}

// versionAt returns a version before which all counted placements are older than a time.
func (b *tallied) versionAt(atMs int64) uint64 {
	mark, _ := slices.BinarySearch(b.LatestMs, atMs)
	return min(b.First+uint64(mark)*commitsPerMark, b.Next)
}

// follow counts the new changes of who follows which group. It stops at closedMs, unless that is 0.
func (t *tally) follow(ctx context.Context, groups Groups, closedMs int64) error {
	count := func(version uint64, atMs int64, follows map[board.UserID]board.GroupID) error {
		for user, id := range follows {
			t.counts.Follow(user, id)
		}
		t.follows = followed{version, max(t.follows.LatestMs, atMs)}
		t.unsaved += len(follows)
		return t.pause(ctx)
	}
	return groups.EachFollow(ctx, t.follows.Version+1, closedMs, count)
}

// judge says how a placement counts in rankings.
func judge(r *history.Rule, p *board.Placement) score.Placement {
	judged := score.Placement{At: p.Point(), AtMs: p.AtMs, Colour: p.Colour, Hidden: !r.Public(p)}
	judged.Cleared = r.Cleared(judged.At, p.AtMs)
	if history.ByPlayer(p) {
		judged.User = p.User
	}
	return judged
}
