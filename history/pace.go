package history

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history/internal/journal"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// samplesPerFrame is how many commits Sampler.Pace reads at most for each frame of a film. More would make the film's speed more even.
const samplesPerFrame = 16

// Pace has the times of an even sample of placements, in Unix milliseconds and ascending.
// A film that follows it shows about as many placements in each frame, and skips the times when nobody painted.
type Pace []int64

// Frames returns the times of count frames, at least two. The first is fromMs and the last is toMs, which must enclose the pace.
// An empty pace spaces them by the clock.
func (p Pace) Frames(fromMs, toMs int64, count int) []int64 {
	times, steps := []int64{fromMs}, count-1
	for i := 1; i < steps; i++ {
		if len(p) == 0 {
			times = append(times, fromMs+(toMs-fromMs)*int64(i)/int64(steps))
		} else {
			times = append(times, p[i*len(p)/steps])
		}
	}
	return append(times, toMs)
}

// thinned returns every nth time, so that no more than limit remain. n is a power of two, so new placements rarely change earlier times.
func (p Pace) thinned(limit int) (kept Pace) {
	n := strideFor(len(p), limit)
	for i := n - 1; i < len(p); i += n {
		kept = append(kept, p[i])
	}
	return kept
}

// strideFor returns the smallest power of two n for which every nth of count things makes no more than limit.
func strideFor(count, limit int) int {
	n := 1
	for count/n > limit {
		n *= 2
	}
	return n
}

// Sampler finds the pace of a board.
type Sampler struct {
	Store   Reader
	Rules   *RuleCache
	Readers int // reads at once
}

// FilmTimes returns up to limit times that divide a period of the whole board into parts with about as many placements.
// They stay the same while people paint, until the placements have doubled. So caches can keep the boards of these times.
func (m Sampler) FilmTimes(ctx context.Context, fromMs, toMs int64, limit int) ([]int64, error) {
	pace, err := m.Pace(ctx, Span{FromMs: fromMs, ToMs: toMs + 1, Rect: everywhere}, limit)
	return pace.thinned(limit), err
}

// Pace samples the players' public placements for a film with this many frames. The span needs an end and a valid rectangle.
// Stamps and rollbacks do not count.
//
// Cost: a few reads for each block, and up to samplesPerFrame for each frame, however long the history is.
func (m Sampler) Pace(ctx context.Context, s Span, frames int) (Pace, error) {
	rule, err := m.Rules.Current(ctx)
	if err != nil {
		return nil, err
	}
	commits, err := m.sampleCommits(ctx, s, frames*samplesPerFrame)
	if err != nil {
		return nil, fmt.Errorf("history: pace: %w", err)
	}
	var pace Pace
	var mu sync.Mutex // guards pace
	err = worker.InParallel(m.Readers, len(commits), func(i int) error {
		commit, err := journal.ReadCommit(ctx, m.Store, commits[i])
		mu.Lock()
		defer mu.Unlock()
		for _, placement := range commit.Placements {
			if s.Contains(&placement) && ByPlayer(&placement) && rule.Public(&placement) {
				pace = append(pace, placement.AtMs)
			}
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("history: pace: %w", err)
	}
	slices.Sort(pace)
	return pace, nil
}

// sampleCommits returns every nth commit of a span, so that about limit remain at most.
func (m Sampler) sampleCommits(ctx context.Context, s Span, limit int) (sample []board.CommitRef, _ error) {
	blocks, err := BlocksOf(ctx, m.Store, s.Rect)
	if err != nil {
		return nil, err
	}
	firsts, ends := make([]uint64, len(blocks)), make([]uint64, len(blocks))
	err = worker.InParallel(m.Readers, len(blocks), func(i int) (err error) {
		firsts[i], ends[i], err = commitsOf(ctx, m.Store, blocks[i], s)
		return err
	})
	if err != nil {
		return nil, err
	}
	total := 0
	for i := range blocks {
		total += int(ends[i] - firsts[i])
	}
	n := uint64(strideFor(total, limit))
	for i, b := range blocks {
		// Each block begins at another offset. Otherwise the sample would have the first commit of every block.
		offset := uint64(b) * 0x9e3779b97f4a7c15 >> 32 % n
		for version := firsts[i] + offset; version < ends[i]; version += n {
			sample = append(sample, board.CommitRef{Block: b, Version: version})
		}
	}
	return sample, nil
}

// commitsOf returns roughly which commits of a block belong to a span's time: from first up to, but not including, end.
// It searches only if the journal reaches beyond the span.
func commitsOf(ctx context.Context, st Reader, b board.BlockID, s Span) (first, end uint64, _ error) {
	head, err := st.Head(ctx, store.Block(b))
	if err != nil || head.Version == 0 {
		return 0, 0, err
	}
	if first, err = journal.SearchTime(ctx, st, b, 1, 2, s.FromMs); err == nil && first > 1 {
		first, err = journal.SearchTime(ctx, st, b, first, head.Version+1, s.FromMs)
	}
	if err != nil {
		return 0, 0, err
	}
	if end, err = journal.SearchTime(ctx, st, b, head.Version, head.Version+1, s.ToMs); err == nil && end == head.Version {
		end, err = journal.SearchTime(ctx, st, b, first, end, s.ToMs)
	}
	return first, max(first, end), err
}
