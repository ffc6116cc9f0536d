package history

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// samplesPerFrame is how many commits Sampler.Pace reads at most for each frame of a film.
// More would make the film's speed more even.
const samplesPerFrame = 16

// Pace has the times of an even sample of placements, ascending.
// A film that follows it shows about as many placements in each frame, and skips the times when nobody painted.
type Pace []int64

// Frames returns the times of count frames, at least two. The first is fromMs and the last is toMs.
// All times of the pace must lie between them. If the pace is empty, the frames are evenly spaced in time.
func (p Pace) Frames(fromMs, toMs int64, count int) []int64 {
	times := []int64{fromMs}
	steps := count - 1
	for i := 1; i < steps; i++ {
		if len(p) == 0 {
			times = append(times, fromMs+(toMs-fromMs)*int64(i)/int64(steps))
		} else {
			times = append(times, p[i*len(p)/steps])
		}
	}
	return append(times, toMs)
}

// thinned returns every nth time, so that no more than limit remain.
// n is a power of two, so new placements rarely change the earlier times.
func (p Pace) thinned(limit int) Pace {
	var kept Pace
	stride := strideFor(len(p), limit)
	for i := stride - 1; i < len(p); i += stride {
		kept = append(kept, p[i])
	}
	return kept
}

// strideFor returns the smallest power of two for which count/stride is at most limit.
func strideFor(count, limit int) int {
	stride := 1
	for count/stride > limit {
		stride *= 2
	}
	return stride
}

// Sampler finds the pace of a board.
type Sampler struct {
	Store   Reader
	Rules   *RuleCache
	Readers int // how many reads it makes at once
}

// FilmTimes returns up to limit times that divide a period into parts with about as many placements on the whole board.
// They stay the same while people paint, until the placements have doubled. So caches can keep those past boards.
func (s Sampler) FilmTimes(ctx context.Context, fromMs, toMs int64, limit int) ([]int64, error) {
	span := Span{FromMs: fromMs, ToMs: toMs + 1, Rect: board.Everywhere()}
	pace, err := s.Pace(ctx, span, limit)
	return pace.thinned(limit), err
}

// Pace samples the players' public placements for a film with this many frames. Stamps and rollbacks do not count.
// The span needs an end and a valid rectangle.
//
// Cost: a few reads for each block, and up to samplesPerFrame for each frame, however long the history is.
func (s Sampler) Pace(ctx context.Context, span Span, frames int) (Pace, error) {
	rule, err := s.Rules.Current(ctx)
	if err != nil {
		return nil, err
	}
	commits, err := s.sampleCommits(ctx, span, frames*samplesPerFrame)
	if err != nil {
		return nil, fmt.Errorf("history: pace: %w", err)
	}
	var pace Pace
	var mu sync.Mutex // guards pace
	err = worker.InParallel(s.Readers, len(commits), func(i int) error {
		commit, err := journal.ReadCommit(ctx, s.Store, commits[i])
		if err != nil {
			return err
		}
		mu.Lock()
		defer mu.Unlock()
		for _, p := range commit.Placements {
			if span.Contains(&p) && ByPlayer(&p) && rule.Public(&p) {
				pace = append(pace, p.AtMs)
			}
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("history: pace: %w", err)
	}
	slices.Sort(pace)
	return pace, nil
}

// versionRange is the commits from first up to, but not including, end.
type versionRange struct{ first, end uint64 }

// sampleCommits returns every nth commit of a span, so that not many more than limit remain.
func (s Sampler) sampleCommits(ctx context.Context, span Span, limit int) ([]board.CommitRef, error) {
	blocks, err := BlocksOf(ctx, s.Store, span.Rect)
	if err != nil {
		return nil, err
	}
	ranges := make([]versionRange, len(blocks))
	err = worker.InParallel(s.Readers, len(blocks), func(i int) (err error) {
		ranges[i], err = s.versionsOf(ctx, blocks[i], span)
		return err
	})
	if err != nil {
		return nil, err
	}
	total := 0
	for _, versions := range ranges {
		total += int(versions.end - versions.first)
	}
	stride := uint64(strideFor(total, limit))
	var sample []board.CommitRef
	for i, block := range blocks {
		// Each block begins at another offset. Otherwise the sample would have the first commit of every block.
		offset := hashBlock(block) % stride
		for version := ranges[i].first + offset; version < ranges[i].end; version += stride {
			sample = append(sample, board.CommitRef{Block: block, Version: version})
		}
	}
	return sample, nil
}

// hashBlock spreads the IDs of blocks evenly over 32 bits (Fibonacci hashing).
func hashBlock(block board.BlockID) uint64 { return (uint64(block) * 0x9e3779b97f4a7c15) >> 32 }

// versionsOf returns roughly which commits of a block belong to a span's period.
// A span often covers the whole journal. So it looks at the first and the last commit before it searches.
func (s Sampler) versionsOf(ctx context.Context, block board.BlockID, span Span) (versionRange, error) {
	head, err := s.Store.Head(ctx, store.Block(block))
	if err != nil || head.Version == 0 {
		return versionRange{}, err
	}
	newest := head.Version

	search := func(among versionRange, atMs int64) (uint64, error) {
		return journal.SearchTime(ctx, s.Store, block, among.first, among.end, atMs)
	}
	onlyOldest := versionRange{first: 1, end: 2}
	onlyNewest := versionRange{first: newest, end: newest + 1}

	first, err := search(onlyOldest, span.FromMs)
	if err == nil && first > 1 { // the journal begins before the span
		first, err = search(versionRange{first: first, end: newest + 1}, span.FromMs)
	}
	if err != nil {
		return versionRange{}, err
	}

	end, err := search(onlyNewest, span.ToMs)
	if err == nil && end == newest { // the journal continues after the span
		end, err = search(versionRange{first: first, end: newest}, span.ToMs)
	}
	return versionRange{first: first, end: max(first, end)}, err
}
