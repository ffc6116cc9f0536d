package transfer

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/services/archive"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/replay"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/transport/admin/operate"
)

// exporter implements operate.Exporter on the node's store.
type exporter struct {
	store  store.Store
	past   *replay.Past
	names  *people.Service
	memory memlimit.Limit
}

// NewExporter returns the exporter for the downloads that a running node serves.
func NewExporter(st store.Store, boards *replay.Past, names *people.Service, memory memlimit.Limit) operate.Exporter {
	return exporter{st, boards, names, memory}
}

// enlargedSideMax is the longest side of an enlarged picture or film, in pixels. A scale that exceeds it is refused.
const enlargedSideMax = 4096

// checkScale returns an error if a scale would enlarge a rectangle beyond enlargedSideMax.
func checkScale(r board.Rect, scale int) error {
	if scale > 1 && max(r.Width, r.Height) > enlargedSideMax/scale {
		return fmt.Errorf("an enlarged picture has at most %d pixels a side. Use a smaller scale", enlargedSideMax)
	}
	return nil
}

// memoryWait is how long a film waits while memory is short. Then it is refused.
const memoryWait = 30 * time.Second

// Export implements operate.Exporter.
func (e exporter) Export(ctx context.Context, w io.Writer, query operate.ExportQuery) (int64, error) {
	c := archive.ExportConfig{
		Format: archive.Format(query.Format), Span: history.Span{FromMs: query.FromMs, ToMs: query.ToMs}, Names: query.Names, PseudonymKey: query.Key,
		Scale: max(query.Scale, 1), NameOf: e.names.Directory.NameOf, Corrections: e.names.Corrections,
	}
	records, err := store.ReadSettings(ctx, e.store, 1)
	if err != nil {
		return 0, err
	}
	settings := settingsFor(records, c.Format, query.ToMs) // a served board always has settings
	c.Palette = settings.Palette
	if query.Rect != nil {
		c.Span.Rect = *query.Rect
	} else if c.Format == archive.FormatPNG || c.Format == formatGIF {
		c.Span.Rect = settings.Shown()
	}
	if err := checkScale(c.Span.Rect, c.Scale); err != nil {
		return 0, fmt.Errorf("%w: %w", board.ErrRefused, err)
	}
	if c.Format == formatGIF {
		return 0, e.film(ctx, w, c.Span, c.Palette, c.Scale)
	}
	if err := c.Validate(); err != nil {
		return 0, fmt.Errorf("%w: %w", board.ErrRefused, err)
	}
	c.Public = onlyPublic(query.Public, &c, &settings)
	if c.Public { // the export must fail rather than show an event that a host has just hidden on another node
		if err := e.names.Refresh(ctx); err != nil {
			return 0, err
		}
	}
	report, err := archive.Export(ctx, e.store, w, c)
	return report.Placements, err
}

// film writes a time-lapse of the public past as a GIF. It leaves out earlier events, and so all hidden ones.
func (e exporter) film(ctx context.Context, w io.Writer, span history.Span, palette []board.PaletteEntry, scale int) error {
	waiting, cancel := context.WithTimeout(ctx, memoryWait)
	defer cancel()
	if err := e.memory.Await(waiting); err != nil {
		return fmt.Errorf("%w: there is no room for a film now: %w", board.ErrRefused, err)
	}
	jobs, err := store.ReadJobs(ctx, e.store)
	if err != nil {
		return err
	}
	firstMs, lastMs, ok, err := history.NewRule(jobs).EventTimes(ctx, e.store)
	if err != nil {
		return err
	}
	firstMs = max(firstMs, span.FromMs)
	if span.ToMs != 0 {
		lastMs = min(lastMs, span.ToMs-1)
	}
	if !ok || lastMs < firstMs {
		return fmt.Errorf("%w: there is nothing to film. Try again when somebody has placed a tile", board.ErrRefused)
	}
	film, err := archive.ShortFilm(ctx, e.past, span.Rect, firstMs, lastMs, scale)
	if err != nil {
		return err
	}
	return film.WriteGIF(w, film.PastDots(ctx, e.past), palette, archive.ShortFilmDelay)
}
