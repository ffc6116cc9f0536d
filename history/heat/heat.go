package heat

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/history/internal/journal"
)

// heatWindowsMax is how many windows of different lengths or views are kept, with 4 bytes a pixel each. The least recently used one is evicted.
const heatWindowsMax = 3

// heatGapMaxMs is the longest gap over which a window slides. After a longer one, a new window costs less.
const heatGapMaxMs = 5 * 60_000

// Maps counts placements for heat maps. Set its exported fields. It is then safe for concurrent use.
type Maps struct {
	Store history.Reader
	Rules *history.RuleCache
	// VersionBefore returns a commit of a block that has only placements before a time, as all earlier commits do. Without one, it returns 0.
	VersionBefore func(ctx context.Context, b board.BlockID, atMs int64) (uint64, error)

	mu      sync.Mutex    // guards windows
	windows []*heatWindow // the most recently used one last
}

// heatWindow counts the placements of a sliding window of time. To move, it reads only the commits that enter or leave.
type heatWindow struct {
	span   history.Span
	fromMs int64 // no block's range begins earlier. It lags behind the span after an error
	rule   *history.Rule
	shrink int      // the side of a pixel in tiles
	width  int      // in pixels
	counts []uint32 // by pixel, row by row
	blocks map[board.BlockID]*countedRange
}

// countedRange is the part of a block's journal that a window counts: from start up to, but not including, end.
type countedRange struct {
	start, end journal.Position
	rule       *history.Rule // by which it was counted. It is older than the window's if the range needs a recount
}

// Heat counts people's public placements from fromMs up to, but not including, toMs. It divides a valid rectangle into pixels of shrink by
// shrink tiles. A placement that reached its journal after a newer one counts at the time of that one.
// If an earlier call had the same pixels and a recent span of the same length, Heat reads only the difference.
// After a job, it also recounts the blocks in which that may hide a counted placement, or bring one back.
func (h *Maps) Heat(ctx context.Context, fromMs, toMs int64, area board.Rect, shrink int) (*board.Heat, error) {
	span := history.Span{FromMs: fromMs, ToMs: toMs, Rect: area}
	h.mu.Lock()
	defer h.mu.Unlock()
	rule, err := h.Rules.Current(ctx)
	if err != nil {
		return nil, err
	}
	w := h.takeWindow(span, shrink, rule)
	if err = w.setRule(ctx, h.Store, rule); err == nil {
		err = w.moveTo(ctx, h, span) // after an error, the next call continues with the blocks that lag behind
	}
	h.windows = append(h.windows, w)
	if len(h.windows) > heatWindowsMax {
		h.windows = slices.Delete(h.windows, 0, 1)
	}
	if err != nil {
		return nil, fmt.Errorf("history: heat: %w", err)
	}
	return &board.Heat{Width: w.width, Height: len(w.counts) / w.width, Counts: slices.Clone(w.counts)}, nil
}

// takeWindow removes and returns a window of the current event that can slide forward to the span, or returns a new one.
func (h *Maps) takeWindow(s history.Span, shrink int, rule *history.Rule) *heatWindow {
	ofEarlierEvent := func(w *heatWindow) bool { return !rule.SameEvent(w.rule) }
	h.windows = slices.DeleteFunc(h.windows, ofEarlierEvent)
	for i, w := range h.windows {
		shiftMs := s.FromMs - w.span.FromMs
		if w.span.Rect == s.Rect && w.shrink == shrink && shiftMs >= 0 && shiftMs == s.ToMs-w.span.ToMs && s.FromMs < w.span.ToMs+heatGapMaxMs {
			h.windows = slices.Delete(h.windows, i, i+1)
			return w
		}
	}
	width, height := (s.Rect.Width+shrink-1)/shrink, (s.Rect.Height+shrink-1)/shrink
	return &heatWindow{
		span: s, fromMs: s.FromMs, rule: rule, shrink: shrink, width: width,
		counts: make([]uint32, width*height), blocks: map[board.BlockID]*countedRange{},
	}
}

// setRule adopts a newer rule. The blocks in which it may make a difference keep their old one, until they are recounted.
func (w *heatWindow) setRule(ctx context.Context, st history.Reader, rule *history.Rule) error {
	var affected []history.Affected
	for i := range rule.Jobs() {
		if w.rule.Knows(rule.Jobs()[i].Number) {
			continue
		}
		j := history.OriginalJob(rule.Jobs(), rule.Jobs()[i].Number)
		if j == nil || j.Paints() || j.EndMs() < w.fromMs-journal.LateMsMax {
			continue
		}
		recent := *j
		recent.SinceMs = max(j.SinceMs, w.fromMs-journal.LateMsMax)
		a, err := history.AffectedBy(ctx, st, &recent)
		if err != nil {
			return err
		}
		affected = append(affected, a)
	}
	for b, c := range w.blocks {
		if c.rule == w.rule && !slices.ContainsFunc(affected, func(a history.Affected) bool { return a.Includes(b) }) {
			c.rule = rule
		}
	}
	w.rule = rule
	return nil
}

// recount replaces a block's counts by those under the window's rule. After an error, they are as before.
func (w *heatWindow) recount(ctx context.Context, j history.Reader, b board.BlockID, c *countedRange) error {
	if c.rule == w.rule {
		return nil
	}
	changes := map[int]int{} // by pixel
	at := c.start
	err := at.Advance(ctx, j, b, w.span.ToMs, func(p *board.Placement) {
		if pixel, ok := w.pixelOf(p, c.rule); ok && at.Before(c.end) {
			changes[pixel]--
		}
		if pixel, ok := w.pixelOf(p, w.rule); ok && at.Before(c.end) {
			changes[pixel]++
		}
	})
	if err != nil {
		return err
	}
	for pixel, n := range changes {
		w.counts[pixel] += uint32(n)
	}
	c.rule = w.rule
	return nil
}

// rangeOf returns a block's range, counted by the window's rule. A new range is empty, and begins at a checkpoint.
func (w *heatWindow) rangeOf(ctx context.Context, h *Maps, b board.BlockID) (*countedRange, error) {
	if c := w.blocks[b]; c != nil {
		return c, w.recount(ctx, h.Store, b, c)
	}
	before, err := h.VersionBefore(ctx, b, w.span.FromMs)
	if err != nil {
		return nil, err
	}
	start := journal.Position{Version: before + 1}
	w.blocks[b] = &countedRange{start: start, end: start, rule: w.rule}
	return w.blocks[b], nil
}

func (w *heatWindow) moveTo(ctx context.Context, h *Maps, s history.Span) error {
	w.span = s
	j := h.Store
	blocks, err := history.BlocksOf(ctx, j, s.Rect)
	if err != nil {
		return err
	}
	for _, b := range blocks {
		c, err := w.rangeOf(ctx, h, b)
		if err != nil {
			return err
		}
		// The start moves first, and pushes the end along when it reaches it. So only placements that were counted are subtracted.
		err = c.start.Advance(ctx, j, b, s.FromMs, func(p *board.Placement) {
			if c.start.Before(c.end) {
				w.add(p, -1)
			}
		})
		if err != nil {
			return err
		}
		if c.end.Before(c.start) {
			c.end = c.start
		}
		if err := c.end.Advance(ctx, j, b, s.ToMs, func(p *board.Placement) { w.add(p, 1) }); err != nil {
			return err
		}
	}
	w.fromMs = s.FromMs
	return nil
}

func (w *heatWindow) add(p *board.Placement, n int) {
	if pixel, ok := w.pixelOf(p, w.rule); ok {
		w.counts[pixel] += uint32(n)
	}
}

// pixelOf returns the index of a placement's pixel. ok is false if the placement does not count under the rule.
func (w *heatWindow) pixelOf(p *board.Placement, rule *history.Rule) (pixel int, ok bool) {
	at, area := p.Point(), w.span.Rect
	ok = p.Kind == board.KindUser && area.Contains(at) && rule.Public(p) && rule.InEvent(p)
	return (at.Y-area.Y)/w.shrink*w.width + (at.X-area.X)/w.shrink, ok
}
