package transfer

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"image/png"
	"io"
	"iter"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/safefile"
	"github.com/placed-board/placed/services/archive"
	"github.com/placed-board/placed/services/history"
)

// film writes a gif, a video, or the pictures of a span as numbered files.
func (c *ExportCommand) film(ctx context.Context, s *terminal.Streams, src exportSource, format archive.Format, config *archive.ExportConfig) error {
	span := config.Span
	if span.FromMs == 0 || span.ToMs == 0 {
		firstMs, lastMs, err := src.times(ctx)
		if err != nil {
			return err
		}
		span.FromMs, span.ToMs = cmp.Or(span.FromMs, firstMs), cmp.Or(span.ToMs, lastMs+1)
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop() // stops reading the remaining placements
	dots := src.dots(ctx, span.Rect, span.ToMs, config.Public)
	times, err := c.frameTimes(span.FromMs, span.ToMs-1, dots)
	if err != nil {
		return err
	}
	film := archive.Film{Rect: span.Rect, TimesMs: times, Scale: c.Scale}
	if isVideo(format) && c.Scale == 0 {
		film.Scale, film.Shrink = videoSize(span.Rect)
	}
	frames := pngFrames{film: film, dots: dots, palette: config.Palette}
	switch format {
	case formatFrames:
		return c.writeFrames(s, &frames)
	case formatGIF:
		err = c.write(s, func(w io.Writer) error { return film.WriteGIF(w, dots, config.Palette, 100/c.Films.Fps) })
	default:
		err = c.write(s, func(w io.Writer) error { return c.writeVideo(ctx, s, w, format, &frames) })
	}
	if err == nil && c.Out != "-" {
		fmt.Fprintf(s.Out, "the film is in %s\n", c.Out)
	}
	return err
}

// frameTimes spaces the frames by the clock for --every. Otherwise it reads the dots, and spaces the frames by them.
func (c *ExportCommand) frameTimes(firstMs, lastMs int64, dots iter.Seq2[archive.Dot, error]) ([]int64, error) {
	if lastMs < firstMs {
		return nil, terminal.Usagef("the end is before the start")
	}
	if stepMs := c.Films.Every.Milliseconds(); stepMs > 0 {
		times, err := archive.TimesEvery(firstMs, lastMs, stepMs)
		if err != nil {
			return nil, terminal.UsageError(err)
		}
		return times, nil
	}
	pace, err := archive.PaceOf(dots, firstMs, c.Films.Frames)
	return pace.Frames(firstMs, lastMs, c.Films.Frames), err
}

// pngFrames is a film as a series of PNG files.
type pngFrames struct {
	film    archive.Film
	dots    iter.Seq2[archive.Dot, error]
	palette []board.PaletteEntry
}

// each calls save with the file of each frame. The bytes are valid only during that call.
func (f *pngFrames) each(save func(file []byte) error) error {
	var file bytes.Buffer
	encoder := png.Encoder{CompressionLevel: png.BestSpeed}
	return f.film.Frames(f.dots, func(_ int64, p *history.Picture, _ archive.Changed) error {
		file.Reset()
		if err := encoder.Encode(&file, archive.Enlarge(archive.Image(p, f.palette), f.film.Scale)); err != nil {
			return fmt.Errorf("export: %w", err)
		}
		return save(file.Bytes())
	})
}

// writeFrames writes the frames into the folder --out.
func (c *ExportCommand) writeFrames(s *terminal.Streams, frames *pngFrames) error {
	if err := safefile.MkdirAll(c.Out, 0o755); err != nil {
		return fmt.Errorf("export: %w", err)
	}
	n := 0
	err := frames.each(func(picture []byte) error {
		n++
		file, err := os.Create(filepath.Join(c.Out, fmt.Sprintf("frame-%06d.png", n)))
		if err != nil {
			return fmt.Errorf("export: %w", err)
		}
		_, err = file.Write(picture)
		return errors.Join(err, safefile.Sync(file), file.Close())
	})
	if err == nil {
		fmt.Fprintf(s.Out, "%d pictures in %s; to make a video: %s\n", n, c.Out, filmCommand(c.Out, n, c.Films.Fps))
	}
	return err
}

// filmCommand returns the ffmpeg command that turns the frames in a folder into a video.
// It limits the frame count, because the folder may hold frames from an earlier export.
func filmCommand(folder string, count, fps int) string {
	pictures := filepath.Join(strings.ReplaceAll(folder, "%", "%%"), "frame-%06d.png")
	if !filepath.IsAbs(pictures) && strings.Contains(pictures, ":") {
		pictures = "./" + pictures // else ffmpeg reads what is before the colon as a protocol
	}
	words := []string{"ffmpeg", "-framerate", strconv.Itoa(fps), "-i", pictures, "-frames:v", strconv.Itoa(count)}
	words = append(words, videoOptions(formatMP4)...)
	for i, word := range words {
		words[i] = terminal.ShellQuote(word)
	}
	return strings.Join(words, " ") + " film.mp4"
}
