package heat

import (
	"context"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/internal/journal"
)

// window counts the placements of an area and a period. To slide, it reads only the commits that enter or leave.
type window struct {
	store         history.Reader
	versionBefore VersionFinder

	span       history.Span
	earliestMs int64 // no counted range begins earlier. It is span.FromMs, unless the last update has failed
	rule       *history.Rule
	shrink     int      // the side of a pixel, in tiles
	width      int      // in pixels
	counts     []uint32 // by pixel, row by row
	blocks     map[board.BlockID]*countedRange
}

// countedRange is the part of a block's journal that a window has counted: from start up to, but not including, end.
type countedRange struct {
	start, end journal.Position
	rule       *history.Rule // by which it was counted. If the window has a newer one, the range needs a recount
}

// canSlideTo reports whether a span has the window's area and length, and is the same or a little later.
func (w *window) canSlideTo(span history.Span) bool {
	sameLength := span.ToMs-span.FromMs == w.span.ToMs-w.span.FromMs
	notEarlier := span.FromMs >= w.span.FromMs
	near := span.FromMs < w.span.ToMs+gapMaxMs
	return span.Rect == w.span.Rect && sameLength && notEarlier && near
}

// update slides the window to a span, and makes its counts agree with a rule.
func (w *window) update(ctx context.Context, span history.Span, rule *history.Rule) error {
	if err := w.setRule(ctx, rule); err != nil {
		return err
	}
	w.span = span
	blocks, err := history.BlocksOf(ctx, w.store, span.Rect)
	if err != nil {
		return err
	}
	for _, block := range blocks {
		counted, err := w.rangeOf(ctx, block)
		if err != nil {
			return err
		}
		if err := w.slide(ctx, block, counted); err != nil {
			return err
		}
	}
	w.earliestMs = span.FromMs
	return nil
}

// setRule adopts a newer rule, for the window and for the blocks whose counts it cannot change.
// The other blocks keep their old rule, which marks them for a recount.
func (w *window) setRule(ctx context.Context, rule *history.Rule) error {
	oldestCountedMs := w.earliestMs - journal.LateMsMax
	var affected []history.Affected
	for _, job := range rule.ChangedSince(w.rule) {
		if job.Paints() || job.EndMs() < oldestCountedMs {
			continue
		}
		recentPart := *job
		recentPart.SinceMs = max(job.SinceMs, oldestCountedMs)
		byJob, err := history.AffectedBy(ctx, w.store, &recentPart)
		if err != nil {
			return err
		}
		affected = append(affected, byJob)
	}
	for block, counted := range w.blocks {
		includesBlock := func(a history.Affected) bool { return a.Includes(block) }
		if counted.rule == w.rule && !slices.ContainsFunc(affected, includesBlock) {
			counted.rule = rule
		}
	}
	w.rule = rule
	return nil
}

// rangeOf returns a block's range, counted by the window's rule. A new range is empty, and lies before the span.
func (w *window) rangeOf(ctx context.Context, block board.BlockID) (*countedRange, error) {
	if counted := w.blocks[block]; counted != nil {
		return counted, w.recount(ctx, block, counted)
	}
	before, err := w.versionBefore(ctx, block, w.span.FromMs)
	if err != nil {
		return nil, err
	}
	start := journal.Position{Version: before + 1}
	counted := &countedRange{start: start, end: start, rule: w.rule}
	w.blocks[block] = counted
	return counted, nil
}

// recount replaces a block's counts by those under the window's rule. After an error, they are as before.
func (w *window) recount(ctx context.Context, block board.BlockID, counted *countedRange) error {
	if counted.rule == w.rule {
		return nil
	}
	changes := map[int]int{} // by pixel
	position := counted.start
	err := position.Advance(ctx, w.store, block, w.span.ToMs, func(p *board.Placement) {
		if !position.Before(counted.end) { // position is that of p, which was not counted yet
			return
		}
		if w.includes(p, counted.rule) {
			changes[w.pixelOf(p)]--
		}
		if w.includes(p, w.rule) {
			changes[w.pixelOf(p)]++
		}
	})
	if err != nil {
		return err
	}
	for pixel, change := range changes {
		w.counts[pixel] += uint32(change) // a negative change wraps around, and so subtracts
	}
	counted.rule = w.rule
	return nil
}

// slide moves a block's range to the window's span.
func (w *window) slide(ctx context.Context, block board.BlockID, counted *countedRange) error {
	leave := func(p *board.Placement) {
		// The start may overtake the end. The placements beyond the end were never counted.
		if counted.start.Before(counted.end) && w.includes(p, w.rule) {
			w.counts[w.pixelOf(p)]--
		}
	}
	if err := counted.start.Advance(ctx, w.store, block, w.span.FromMs, leave); err != nil {
		return err
	}
	if counted.end.Before(counted.start) {
		counted.end = counted.start
	}
	enter := func(p *board.Placement) {
		if w.includes(p, w.rule) {
			w.counts[w.pixelOf(p)]++
		}
	}
	return counted.end.Advance(ctx, w.store, block, w.span.ToMs, enter)
}

// includes reports whether a placement counts under a rule. It does not look at the window's period.
func (w *window) includes(p *board.Placement, rule *history.Rule) bool {
	return p.Kind == board.KindUser && w.span.Rect.Contains(p.Point()) && rule.Public(p) && rule.InEvent(p)
}

// pixelOf returns the index of a placement's pixel in counts.
func (w *window) pixelOf(p *board.Placement) int {
	at := p.Point()
	row := (at.Y - w.span.Rect.Y) / w.shrink
	column := (at.X - w.span.Rect.X) / w.shrink
	return row*w.width + column
}
