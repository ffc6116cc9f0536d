package ranking

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/services/history/ranking/score"
	"github.com/placed-board/placed/store"
)

// errNewJob means that a journal has the writes of a job that the tally's rule lacks.
// The tally needs the newest rule to continue.
var errNewJob = errors.New("history: a new job has begun")

// tally counts the placements of one event. It reads each block's journal from where it stopped, so it misses nothing.
// When a new job changes what is public, the tally marks blocks as stale (stale.go), and recounts them (recount.go).
type tally struct {
	store history.Reader
	rules *history.RuleCache
	pause func(context.Context) error // called between commits. An error stops the work, which can continue later

	rule     *history.Rule
	counts   *score.Counts
	blocks   map[board.BlockID]*blockProgress
	follows  followProgress
	stale    []board.BlockID // the blocks that need a recount, in the order in which they became stale
	lostJobs map[uint64]bool // the jobs that have written tiles, but have no readable row
	unsaved  int             // how many placements and follows were read since the tally was last saved
}

// followProgress says how far the journal of groups is counted.
type followProgress struct {
	Version  uint64
	LatestMs int64 // of the records up to Version
}

// startEmpty sets the tally to the start of a rule's current event.
func (t *tally) startEmpty(ctx context.Context, rule *history.Rule) error {
	t.rule = rule
	t.counts = score.New()
	t.blocks = map[board.BlockID]*blockProgress{}
	return t.addStoredBlocks(ctx)
}

// addStoredBlocks adds all blocks of the store. The feed does not know those outside a board that has shrunk.
func (t *tally) addStoredBlocks(ctx context.Context) error {
	ids, err := history.BlocksOf(ctx, t.store, board.Everywhere())
	if err != nil {
		return err
	}
	for _, id := range ids {
		t.addBlock(id)
	}
	return nil
}

func (t *tally) addBlock(id board.BlockID) {
	if t.blocks[id] == nil {
		t.blocks[id] = &blockProgress{}
	}
}

// catchUp counts the new placements of the blocks that are not stale. feedCounts is the result of Feed.BlockCounts.
func (t *tally) catchUp(ctx context.Context, feedCounts map[board.BlockID]uint64) error {
	for id := range feedCounts {
		t.addBlock(id)
	}
	for _, id := range slices.Sorted(maps.Keys(t.blocks)) {
		block := t.blocks[id]
		if block.isStale() {
			continue
		}
		var err error
		switch feedCount := feedCounts[id]; {
		case feedCount > block.Placements:
			err = t.readBlock(ctx, id, feedCount-block.Placements)
		case feedCount == 0 && !block.caughtUp: // the feed does not know a block outside the board
			err = t.readBlock(ctx, id, wholeJournal)
		}
		if err != nil {
			return fmt.Errorf("%v: %w", store.Block(id), err)
		}
		block.caughtUp = true
		block.Placements = max(block.Placements, feedCounts[id]) // the feed also counts those of earlier events
	}
	return nil
}

// wholeJournal is more placements than any journal has.
const wholeJournal = math.MaxInt64

// readBlock counts a block's new commits, until it has the wanted number of placements or the journal ends.
// It looks no further, because on Cassandra finding the end of a journal takes a slow (serial) read.
func (t *tally) readBlock(ctx context.Context, id board.BlockID, wanted uint64) error {
	block := t.blocks[id]
	if block.First == 0 {
		first, err := journal.SeekTime(ctx, t.store, id, t.rule.EventStartMs())
		if err != nil {
			return err
		}
		block.First = first
		block.Next = first
	}
	rule := t.rule.Within(id.Rect())
	enough := block.Placements + wanted
	lastNeeded := block.Next + wanted - 1 // each commit has at least one placement
	for commit, err := range store.ScanCommits(ctx, store.UpTo(t.store, lastNeeded), id, block.Next) {
		if err != nil {
			return err
		}
		if err := t.pause(ctx); err != nil {
			return err
		}
		if err := t.checkForNewJobs(ctx, commit.Placements); err != nil {
			return err
		}
		latestMs := int64(math.MinInt64)
		for i := range commit.Placements {
			p := &commit.Placements[i]
			if rule.InEvent(p) {
				t.counts.Add(forScore(p, rule))
				latestMs = max(latestMs, p.AtMs)
			}
		}
		block.advance(latestMs)
		t.unsaved += len(commit.Placements)
		block.Placements += uint64(len(commit.Placements))
		if block.Placements >= enough {
			break
		}
	}
	return nil
}

// checkForNewJobs returns errNewJob if a job that is newer than the tally's rule has written one of the placements.
// That rule would treat them as public.
func (t *tally) checkForNewJobs(ctx context.Context, placements []board.Placement) error {
	for i := range placements {
		p := &placements[i]
		if history.InUserHistory(p) {
			continue
		}
		job := p.JobNumber()
		if t.rule.Knows(job) || t.lostJobs[job] {
			continue
		}
		latest, err := t.rules.Latest(ctx)
		if err != nil {
			return err
		}
		if latest.Knows(job) {
			return errNewJob
		}
		t.lostJobs[job] = true
	}
	return nil
}

// readFollows counts the new follows. It stops at closedMs, unless that is 0.
func (t *tally) readFollows(ctx context.Context, groups Groups, closedMs int64) error {
	count := func(version uint64, atMs int64, follows map[board.UserID]board.GroupID) error {
		for user, group := range follows {
			t.counts.Follow(user, group)
		}
		t.follows.Version = version
		t.follows.LatestMs = max(t.follows.LatestMs, atMs)
		t.unsaved += len(follows)
		return t.pause(ctx)
	}
	return groups.EachFollow(ctx, t.follows.Version+1, closedMs, count)
}

// forgetFollows makes the next readFollows begin at the start of the journal of groups.
func (t *tally) forgetFollows() {
	t.counts.ForgetFollows()
	t.follows = followProgress{}
}

// forScore returns a placement as package score needs it, with what a rule says about it.
func forScore(p *board.Placement, rule *history.Rule) score.Placement {
	scored := score.Placement{
		At:      p.Point(),
		AtMs:    p.AtMs,
		Colour:  p.Colour,
		Hidden:  !rule.Public(p),
		Cleared: rule.Cleared(p.Point(), p.AtMs),
	}
	if history.ByPlayer(p) {
		scored.User = p.User
	}
	return scored
}
