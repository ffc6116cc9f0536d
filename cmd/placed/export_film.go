package main

import (
	"context"
	"fmt"
	"io"

	"github.com/placed-board/placed/archive"
	"github.com/placed-board/placed/board"
)

// Bounds of a film that a serving node makes. placed export makes longer ones in a process of its own.
const (
	servedFilmFrames = 100
	servedFilmDelay  = 10 // hundredths of a second per frame
	// servedFilmPixelsMax bounds the memory of all frames, at one byte per pixel. A larger board gets fewer frames.
	servedFilmPixelsMax = 100_000_000
)

// film writes a time-lapse of the span as a GIF. Its last frame includes the last placement.
func (e exporter) film(ctx context.Context, w io.Writer, span archive.Span, palette []board.PaletteEntry) error {
	frames := min(servedFilmFrames, servedFilmPixelsMax/(span.Rect.Width*span.Rect.Height))
	if frames < 2 {
		return fmt.Errorf("%w: the board is too large for a film. Download the picture, or film a part with placed export --rect", board.ErrRefused)
	}
	firstMs, lastMs, ok, err := archive.Times(ctx, e.store)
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
	steps := int64(frames - 1)
	stepMs := (lastMs-firstMs)/steps + 1
	film := archive.Film{Rect: span.Rect, FromMs: lastMs - steps*stepMs, ToMs: lastMs, StepMs: stepMs}
	return film.WriteGIF(w, archive.Dots(ctx, e.store, span.Rect, lastMs+1), palette, servedFilmDelay)
}
