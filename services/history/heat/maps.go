// Package heat counts where players have painted in a period, for heat maps.
// It keeps the counts of recent requests, so that the next request reads only the placements that differ.
//
// A heat map divides an area into pixels, each a square of tiles. A window holds the counts of one such map.
// It slides forward in time: placements enter at its end, and leave at its start.
// Times are Unix milliseconds. Begin with Maps.Heat.
package heat

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
)

const (
	// windowsMax is how many windows are kept. Each takes 4 bytes a pixel. The least recently used one is evicted.
	windowsMax = 3
	// gapMaxMs is the longest gap over which a window slides. After a longer one, a new window costs less.
	gapMaxMs = 5 * 60_000
)

// VersionFinder returns a version of a block's journal up to which all placements are earlier than a time.
// It may always return 0. The higher the version, the less a new window has to read.
type VersionFinder func(ctx context.Context, block board.BlockID, atMs int64) (uint64, error)

// Maps counts placements for heat maps. Set its exported fields. It is then safe for concurrent use.
type Maps struct {
	Store         history.Reader
	Rules         *history.RuleCache
	VersionBefore VersionFinder

	mu      sync.Mutex // guards windows
	windows []*window  // the most recently used one last
}

// Heat counts the players' public placements from fromMs up to, but not including, toMs.
// It divides a valid rectangle into square pixels, whose side is shrink tiles long.
// A placement that reached its journal after a newer one counts at the time of that one.
//
// Cost: if an earlier call had the same pixels and a recent period of the same length, Heat reads only the difference.
// After a job, it also recounts the blocks in which that job may hide a counted placement, or bring one back.
func (m *Maps) Heat(ctx context.Context, fromMs, toMs int64, area board.Rect, shrink int) (*board.Heat, error) {
	span := history.Span{FromMs: fromMs, ToMs: toMs, Rect: area}
	m.mu.Lock()
	defer m.mu.Unlock()
	rule, err := m.Rules.Current(ctx)
	if err != nil {
		return nil, err
	}
	w := m.takeWindow(span, shrink, rule)
	err = w.update(ctx, span, rule)
	m.keep(w) // also after an error: the next call then continues with the blocks that lag behind
	if err != nil {
		return nil, fmt.Errorf("history: heat: %w", err)
	}
	return &board.Heat{Width: w.width, Height: len(w.counts) / w.width, Counts: slices.Clone(w.counts)}, nil
}

// takeWindow removes and returns a window that can slide to the span. If there is none, it returns a new one.
func (m *Maps) takeWindow(span history.Span, shrink int, rule *history.Rule) *window {
	ofEarlierEvent := func(w *window) bool { return !rule.SameEvent(w.rule) }
	m.windows = slices.DeleteFunc(m.windows, ofEarlierEvent)
	for i, w := range m.windows {
		if w.shrink == shrink && w.canSlideTo(span) {
			m.windows = slices.Delete(m.windows, i, i+1)
			return w
		}
	}
	width := (span.Rect.Width + shrink - 1) / shrink
	height := (span.Rect.Height + shrink - 1) / shrink
	return &window{
		store:         m.Store,
		versionBefore: m.VersionBefore,
		span:          span,
		earliestMs:    span.FromMs,
		rule:          rule,
		shrink:        shrink,
		width:         width,
		counts:        make([]uint32, width*height),
		blocks:        map[board.BlockID]*countedRange{},
	}
}

// keep adds a window as the most recently used one.
func (m *Maps) keep(w *window) {
	m.windows = append(m.windows, w)
	if len(m.windows) > windowsMax {
		m.windows = slices.Delete(m.windows, 0, 1)
	}
}
