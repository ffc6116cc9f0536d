package archive

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"image"
	"image/color"
	"image/gif"
	"io"
	"iter"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/replay"
)

// FilmPixelsMax limits the pixels of all frames of a GIF, and so the size of its file.
const FilmPixelsMax = 256 << 20

// FramesMax limits the frames of a film.
const FramesMax = 100_000

// ErrFilmLarge means that a GIF would exceed FilmPixelsMax.
var ErrFilmLarge = errors.New("too large for a gif: use fewer frames, a smaller scale or a rectangle, or make an mp4")

// Dot is a placement reduced to what a time-lapse needs.
type Dot struct {
	AtMs   int64
	At     board.Point
	Colour board.Colour
}

// Dots yields a Dot for each placement that an export selects, in the order of history.Placements.
// It ignores the start of the span, because a picture needs the earlier placements too.
func Dots(ctx context.Context, j history.Reader, c ExportConfig) iter.Seq2[Dot, error] {
	c.Span.FromMs = 0
	return func(yield func(Dot, error) bool) {
		for p, err := range c.placements(ctx, j) {
			if !yield(Dot{p.AtMs, p.Point(), p.Colour}, err) {
				return
			}
		}
	}
}

// Film describes a time-lapse.
type Film struct {
	Rect    board.Rect
	TimesMs []int64 // of each frame, in order. A time that repeats stays on screen for longer
	Scale   int     // for a GIF: the side of a tile in pixels; 0 means 1
	Shrink  int     // the side of a pixel in tiles; 0 means 1. A pixel shows its first tile
}

// TimesEvery returns the times of a film that follows the clock: fromMs, then one every stepMs until one has reached toMs.
func TimesEvery(fromMs, toMs, stepMs int64) ([]int64, error) {
	frames := (toMs-fromMs+stepMs-1)/stepMs + 1
	if frames > FramesMax {
		return nil, fmt.Errorf("%d frames are more than %d", frames, FramesMax)
	}
	times := make([]int64, frames)
	for i := range times {
		times[i] = fromMs + int64(i)*stepMs
	}
	return times, nil
}

// PaceOf samples the dots from fromMs on, for a film with this many frames. Dots of the same time count once, so a stamp takes few frames.
func PaceOf(dots iter.Seq2[Dot, error], fromMs int64, frames int) (history.Pace, error) {
	var pace history.Pace
	stride, count, lastMs := 1, 0, int64(0)
	for d, err := range dots {
		if err != nil {
			return nil, err
		}
		if d.AtMs < fromMs || d.AtMs <= lastMs {
			continue
		}
		if lastMs = d.AtMs; count%stride == 0 {
			pace = append(pace, d.AtMs)
		}
		count++
		if len(pace) == 8*frames { // keep every second time, and from now on take half as many
			for i := range len(pace) / 2 {
				pace[i] = pace[2*i]
			}
			pace, stride = pace[:len(pace)/2], 2*stride
		}
	}
	return pace, nil
}

// Bounds of a film that a serving node makes. placed export makes longer ones in a process of its own.
const (
	// ShortFilmDelay is how long a frame shows, in hundredths of a second.
	ShortFilmDelay  = 10
	shortFilmFrames = 100
	shortFilmHold   = 30 // frames for which the finished picture stays before the film repeats
	// shortFilmPixelsMax bounds the pixels of all frames. A larger board gets fewer frames.
	shortFilmPixelsMax = 100_000_000
	// shortFilmFramesMin is the fewest frames at full size. A board that would get fewer is scaled down until all frames fit.
	shortFilmFramesMin = 10
)

// ShortFilm plans a film of about ten seconds, from the board at firstMs to the board at lastMs. Each frame adds about as many placements.
// A scale above 1 must leave room for two frames.
func ShortFilm(ctx context.Context, boards *replay.Past, r board.Rect, firstMs, lastMs int64, scale int) (Film, error) {
	tiles := r.Width * r.Height
	frames, shrink := min(shortFilmFrames, shortFilmPixelsMax/(tiles*scale*scale)), 1
	if frames < shortFilmFramesMin && scale == 1 {
		frames, shrink = shortFilmFrames, int(math.Ceil(math.Sqrt(float64(tiles)/(shortFilmPixelsMax/shortFilmFrames))))
	}
	pace, err := boards.Pace(ctx, history.Span{FromMs: firstMs, ToMs: lastMs + 1, Rect: r}, frames)
	times := append(pace.Frames(firstMs, lastMs, frames), slices.Repeat([]int64{lastMs}, shortFilmHold)...)
	return Film{Rect: r, TimesMs: times, Scale: scale, Shrink: shrink}, err
}

// Validate reports the first invalid field.
func (f *Film) Validate() error {
	switch {
	case !f.Rect.Valid():
		return errors.New("the rectangle has no tiles")
	case len(f.TimesMs) == 0 || !slices.IsSorted(f.TimesMs):
		return errors.New("there are no frames, or their times are out of order")
	}
	return nil
}

// pixels returns the rectangle of the film's pictures. It begins at the film's first tile.
func (f *Film) pixels() board.Rect {
	n := max(f.Shrink, 1)
	return board.Rect{X: f.Rect.X, Y: f.Rect.Y, Width: (f.Rect.Width + n - 1) / n, Height: (f.Rect.Height + n - 1) / n}
}

// PastDots yields the public changes from each of the film's frames to the next.
// It draws one past board for each frame, so unlike Dots it does not read the whole history.
func (f *Film) PastDots(ctx context.Context, boards *replay.Past) iter.Seq2[Dot, error] {
	return func(yield func(Dot, error) bool) {
		times := slices.Compact(slices.Clone(f.TimesMs))
		shown, frame := history.NewPicture(f.Rect), 0
		for picture, err := range boards.Pictures(ctx, f.Rect, times) {
			if err != nil {
				yield(Dot{}, err)
				return
			}
			for i, colour := range picture.Colours {
				if colour == shown.Colours[i] {
					continue
				}
				shown.Colours[i] = colour
				at := board.Point{X: f.Rect.X + i%f.Rect.Width, Y: f.Rect.Y + i/f.Rect.Width}
				if !yield(Dot{times[frame], at, colour}, nil) {
					return
				}
			}
			frame++
		}
	}
}

// Changed is the part of a picture that differs from the one before, in the picture's own coordinates.
type Changed = image.Rectangle

// Frames calls show for each frame, with the rectangle that changed since the previous one (everything, for the first).
// All calls get the same Picture, updated in place. The dots must be roughly in time order.
func (f *Film) Frames(dots iter.Seq2[Dot, error], show func(atMs int64, p *history.Picture, changed Changed) error) error {
	if err := f.Validate(); err != nil {
		return fmt.Errorf("archive: film: %w", err)
	}
	p, n := history.NewPicture(f.pixels()), max(f.Shrink, 1)
	due, changed := f.TimesMs, image.Rect(0, 0, p.Rect.Width, p.Rect.Height)
	for d, err := range dots {
		if err != nil {
			return err
		}
		for ; len(due) > 0 && d.AtMs > due[0]; due = due[1:] {
			if err := show(due[0], p, changed); err != nil {
				return err
			}
			changed = image.Rectangle{}
		}
		if len(due) == 0 {
			return nil
		}
		x, y := (d.At.X-f.Rect.X)/n, (d.At.Y-f.Rect.Y)/n
		shown := f.Rect.Contains(d.At) && d.At == board.Point{X: f.Rect.X + x*n, Y: f.Rect.Y + y*n}
		if at := (board.Point{X: f.Rect.X + x, Y: f.Rect.Y + y}); shown && p.At(at) != d.Colour {
			p.Set(at, d.Colour)
			changed = changed.Union(image.Rect(x, y, x+1, y+1))
		}
	}
	for _, atMs := range due {
		if err := show(atMs, p, changed); err != nil {
			return err
		}
		changed = image.Rectangle{}
	}
	return nil
}

// WriteGIF writes the film as a looping animation that shows each frame for delay hundredths of a second. A frame holds
// only what has changed. The error wraps ErrFilmLarge if the frames exceed FilmPixelsMax.
func (f *Film) WriteGIF(w io.Writer, dots iter.Seq2[Dot, error], palette []board.PaletteEntry, delay int) error {
	scale := max(f.Scale, 1)
	colours := Palette(palette)
	if len(colours) < gifColoursMax {
		colours = append(colours, color.Black) // no tile has this index, so overlay can make it transparent
	}
	width, height := f.pixels().Width*scale, f.pixels().Height*scale
	g := gifWriter{w: w, config: image.Config{Width: width, Height: height, ColorModel: colours}}
	var screen *image.Paletted // what the frames so far show, before they are enlarged
	pixels := 0
	err := f.Frames(dots, func(_ int64, p *history.Picture, changed Changed) error {
		if changed.Empty() {
			if g.delay <= gifDelayMax-delay {
				g.delay += delay // nothing changed: show the previous frame longer
				return nil
			}
			changed = image.Rect(0, 0, 1, 1)
		}
		if pixels += changed.Dx() * changed.Dy() * scale * scale; pixels > FilmPixelsMax {
			return fmt.Errorf("archive: film: %w", ErrFilmLarge)
		}
		if err := g.flush(""); err != nil { // first, because overlay changes the screen, which is also the first frame
			return err
		}
		frame := imageOfPart(p, changed, palette)
		frame.Palette = colours
		if screen == nil {
			screen = frame
		} else {
			overlay(screen, frame)
		}
		g.frame, g.delay = Enlarge(frame, scale), delay
		return nil
	})
	if err != nil {
		return err
	}
	return g.flush(gifTrailer)
}

// gifColoursMax is the size of a GIF's largest palette. A transparent colour counts too.
const gifColoursMax = 256

// overlay draws a frame on the screen. In the frame, it makes the pixels transparent that the screen already had.
// Long runs of those compress to almost nothing. The frame stays opaque if its changes need the whole palette.
func overlay(screen, frame *image.Paletted) {
	r := frame.Rect
	row := func(img *image.Paletted, y int) []uint8 { return img.Pix[img.PixOffset(r.Min.X, y):][:r.Dx()] }
	var needed [gifColoursMax]bool
	for y := r.Min.Y; y < r.Max.Y; y++ {
		shown := row(screen, y)
		for x, colour := range row(frame, y) {
			if colour != shown[x] {
				needed[colour] = true
			}
		}
	}
	spare := len(frame.Palette) - 1
	for spare >= 0 && needed[spare] {
		spare--
	}
	if spare >= 0 {
		frame.Palette = slices.Clone(frame.Palette)
		frame.Palette[spare] = color.Transparent
	}
	for y := r.Min.Y; y < r.Max.Y; y++ {
		shown, next := row(screen, y), row(frame, y)
		for x, colour := range next {
			if colour == shown[x] && spare >= 0 {
				next[x] = uint8(spare)
			}
			shown[x] = colour
		}
	}
}

// Parts of a GIF file.
const (
	gifLoopForEver = "\x21\xff\x0bNETSCAPE2.0\x03\x01\x00\x00\x00"
	gifTrailer     = "\x3b"
)

// gifWriter writes an animation frame by frame. gif.EncodeAll alone would need all frames in memory.
type gifWriter struct {
	w       io.Writer
	config  image.Config
	started bool            // the file's header is written
	frame   *image.Paletted // waits until its delay is known; nil before the first
	delay   int
}

// flush writes the waiting frame and then suffix. It encodes a file with only that frame, and cuts the frame out of it.
func (g *gifWriter) flush(suffix string) error {
	if g.frame == nil {
		return nil
	}
	var file bytes.Buffer
	single := gif.GIF{Config: g.config, Image: []*image.Paletted{g.frame}, Delay: []int{g.delay}, Disposal: []byte{gif.DisposalNone}}
	if err := gif.EncodeAll(&file, &single); err != nil {
		return fmt.Errorf("archive: film: %w", err)
	}
	const fixedBytes, paletteSizeAt = 13, 10 // the header has a fixed part, and three bytes for each colour
	header := file.Next(fixedBytes + 3*(2<<(file.Bytes()[paletteSizeAt]&7)))
	var prefix string
	if !g.started {
		g.started, prefix = true, string(header)+gifLoopForEver
	}
	if _, err := fmt.Fprintf(g.w, "%s%s%s", prefix, bytes.TrimSuffix(file.Bytes(), []byte(gifTrailer)), suffix); err != nil {
		return fmt.Errorf("archive: film: %w", err)
	}
	return nil
}

// gifDelayMax is the longest delay of a GIF frame, in hundredths of a second.
const gifDelayMax = 1<<16 - 1

// RowDots yields the tiles of a reader's rows. It stops at the first error, including a bad row.
func RowDots(r *Reader) iter.Seq2[Dot, error] {
	return func(yield func(Dot, error) bool) {
		for {
			var row Row
			err := r.Next(&row)
			if errors.Is(err, io.EOF) {
				return
			}
			if err != nil {
				yield(Dot{}, err)
				return
			}
			for at := range row.Area.Tiles() {
				if !yield(Dot{row.AtMs, at, row.Colour}, nil) {
					return
				}
			}
		}
	}
}
