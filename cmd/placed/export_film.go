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
	servedFilmHold   = 30 // frames for which the finished picture stays before the film repeats
	// servedFilmPixelsMax bounds the memory of all frames, at one byte per pixel. A larger board gets fewer frames.
	servedFilmPixelsMax = 100_000_000
)

// film writes a time-lapse of the span as a GIF, without the placements that were rolled back.
// Its last frame includes the last placement.
func (e exporter) film(ctx context.Context, w io.Writer, span archive.Span, palette []board.PaletteEntry, scale int) error {
	frames := min(servedFilmFrames, servedFilmPixelsMax/(span.Rect.Width*span.Rect.Height*scale*scale))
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
	film := archive.Film{Rect: span.Rect, FromMs: lastMs - steps*stepMs, ToMs: lastMs + servedFilmHold*stepMs, StepMs: stepMs, Scale: scale}
	keep, err := e.system.RollbackFilter(ctx, span.Rect)
	if err != nil {
		return err
	}
	dots := func(yield func(archive.Dot, error) bool) {
		for p, err := range archive.Placements(ctx, e.store, archive.Span{Rect: span.Rect, ToMs: lastMs + 1}) {
			if err == nil && !keep(&p) {
				continue
			}
			if !yield(archive.Dot{AtMs: p.AtMs, At: p.Point(), Colour: p.Colour}, err) {
				return
			}
		}
	}
	return film.WriteGIF(w, dots, palette, servedFilmDelay)
}
