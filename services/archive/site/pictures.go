package site

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/archive"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// Small boards are enlarged until their longer side is close to this many pixels. The preview is never larger.
const (
	picturePixels = 2000
	filmPixels    = 1000
	previewPixels = 480
)

// Bounds of the frames, which are the times that visitors can choose. Each is a picture with one pixel per tile.
const (
	framesMax      = 60
	framePixelsMax = 100_000_000 // of all frames. A larger board gets fewer, but at least framesMin
	framesMin      = 8
)

// manifest describes an event's pictures. It has user IDs and unlisted groups, so visitors must not get it.
type manifest struct {
	Totals           totals // with banned players, and with the title at the closing
	Corner           board.Point
	ClosedMs         int64 // when the result became final
	HasLogo, HasFilm bool
	FramesMs         []int64 // the times of frame-0.png, frame-1.png and so on, and then of board.png
	Works            []work
	Basis            *basis // nil if it is not known, so the pictures cannot be used again
}

const manifestName = "manifest.json"

// painted reports whether a player or an import has painted during the event.
func (m *manifest) painted() bool { return m.Totals.LastMs > 0 }

// folder writes a ZIP file without compression, so that the server can send each file as it is. It keeps the first error.
type folder struct {
	*zip.Writer
	modified time.Time
	err      error
}

func (f *folder) add(name string, write func(io.Writer) error) {
	if f.err != nil {
		return
	}
	var file io.Writer
	if file, f.err = f.CreateHeader(&zip.FileHeader{Name: name, Modified: f.modified}); f.err == nil {
		f.err = write(file)
	}
}

func (f *folder) addBytes(name string, content []byte) {
	f.add(name, func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
}

func (f *folder) addPNG(name string, img image.Image) {
	f.add(name, func(w io.Writer) error { return png.Encode(w, img) })
}

func (f *folder) addJSON(name string, value any) {
	f.add(name, func(w io.Writer) error { return json.NewEncoder(w).Encode(value) })
}

// writePictures writes the pictures and the manifest of an edition.
// If nobody has painted in the current event, it writes only an empty manifest.
func (l *Library) writePictures(ctx context.Context, out *folder, e edition) error {
	if err := l.cfg.Memory.Await(ctx); err != nil {
		return err
	}
	if !e.isCurrent() {
		event, err := l.record(ctx, e.Event)
		if err != nil {
			return err
		}
		return l.writeEvent(ctx, out, event)
	}
	painted, err := hasPlacements(ctx, l.cfg.Store, e.Event)
	if err != nil || !painted {
		out.addJSON(manifestName, manifest{})
		return err
	}
	event, err := computeRecord(ctx, l.cfg.Store, e.Event)
	if err != nil {
		return err
	}
	return l.writeEvent(ctx, out, event)
}

// hasPlacements reports whether a player or an import has painted since an event began.
func hasPlacements(ctx context.Context, st history.Reader, e history.Event) (bool, error) {
	for p, err := range history.Placements(ctx, st, history.Span{FromMs: e.StartMs + 1}) {
		if err != nil || history.InUserHistory(&p) {
			return err == nil, err
		}
	}
	return false, nil
}

// writeEvent writes the pictures and the manifest of the event that a record describes.
func (l *Library) writeEvent(ctx context.Context, out *folder, event record) error {
	closing, err := readClosing(ctx, l.cfg.Store, event)
	if err != nil {
		return err
	}
	logo, err := store.ReadBlob(ctx, l.cfg.Store, closing.settings.LogoID)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	basis, err := readBasis(ctx, l.cfg.Store, event, closing, logo)
	if err != nil {
		return err
	}
	m, err := l.copyPictures(ctx, out, event, basis)
	if err == nil && m == nil {
		m, err = l.drawPictures(ctx, out, event, closing, logo)
	}
	if err != nil {
		return err
	}
	confirmed, err := basis.Bookmark.SameRules(ctx, l.cfg.Store, event.EndMs)
	m.Basis = nil
	if confirmed {
		m.Basis = basis
	}
	out.addJSON(manifestName, m)
	return err
}

// drawPictures replays an event and writes its pictures. It returns their manifest without writing it.
func (l *Library) drawPictures(
	ctx context.Context, out *folder, event record, closing closing, logo []byte,
) (*manifest, error) {
	palette := closing.settings.Palette
	picture := history.NewPicture(closing.settings.Shown())
	finder, err := newWorkFinder(ctx, l.cfg.Groups, closing.stoppedMs, picture, palette)
	if err != nil {
		return nil, err
	}
	framesMs, counts, err := l.writeFrames(ctx, out, event, finder)
	if err != nil {
		return nil, err
	}
	m := &manifest{
		Totals: counts.totals(event), Corner: board.Point{X: event.X, Y: event.Y}, ClosedMs: closing.closedMs,
		FramesMs: framesMs, Works: finder.works(),
	}
	out.add(playersName, counts.writePlayers)

	side, last := max(event.Width, event.Height), archive.Image(picture, palette)
	small := shrink(last, (side+previewPixels-1)/previewPixels)
	out.addPNG("board.png", archive.Enlarge(last, picturePixels/side))
	out.addPNG("preview.png", archive.Enlarge(small, previewPixels/side))

	logo, m.HasLogo = bytes.CutPrefix(logo, board.AttachmentLogo.Header())
	if m.HasLogo {
		out.addBytes("logo.png", logo)
	}
	m.HasFilm = m.painted()
	if m.HasFilm {
		out.add("film.gif", func(w io.Writer) error {
			scale := max(filmPixels/side, 1)
			film, err := archive.ShortFilm(ctx, l.cfg.Past, picture.Rect, counts.firstMs, counts.changedMs, scale)
			if err != nil {
				return err
			}
			return film.WriteGIF(w, film.PastDots(ctx, l.cfg.Past), palette, archive.ShortFilmDelay)
		})
	}
	return m, nil
}

// writeFrames replays an event into the finder's picture, and writes all frames but the last.
// It returns the times of all frames. They are evenly spaced by the number of placements.
func (l *Library) writeFrames(
	ctx context.Context, out *folder, event record, finder *workFinder,
) (framesMs []int64, _ *counts, _ error) {
	picture := finder.picture
	count := min(max(framePixelsMax/len(picture.Colours), framesMin), framesMax)
	span := history.Span{FromMs: event.StartMs + 1, ToMs: event.EndMs, Rect: picture.Rect}
	pace, err := l.cfg.Past.Pace(ctx, span, count)
	if err != nil {
		return nil, nil, err
	}
	var dueMs []int64
	if len(pace) > 0 {
		dueMs = slices.Compact(pace.Frames(pace[0]-1, event.EndMs, count))
	}
	counts, err := replayEvent(ctx, l.cfg.Store, event, picture, func(p *board.Placement, player board.UserID) error {
		for ; len(dueMs) > 0 && p.AtMs > dueMs[0]; dueMs = dueMs[1:] {
			frame := len(framesMs)
			framesMs = append(framesMs, dueMs[0])
			out.addPNG(fmt.Sprintf("frame-%d.png", frame), archive.Image(picture, finder.palette))
			if err := finder.inspect(ctx, frame); err != nil {
				return err
			}
		}
		finder.place(p, player)
		return out.err
	})
	if err != nil {
		return nil, nil, err
	}
	err = finder.inspect(ctx, len(framesMs))
	return append(framesMs, counts.lastMs), counts, err
}

// replayEvent paints an event's public placements into a picture, and counts them. It calls visit before it paints
// each.
// player is "" unless a player has made the placement during this event.
func replayEvent(
	ctx context.Context, st history.Reader, event record, picture *history.Picture,
	visit func(p *board.Placement, player board.UserID) error,
) (*counts, error) {
	c := &counts{byPlayer: map[playerHash]uint32{}}
	var p board.Placement // declared once, because it escapes
	var err error
	// The staff gets the page of a hidden event too. OpenEvent keeps it from the public.
	for p, err = range history.PublicPlacements(ctx, st, history.Span{Rect: picture.Rect, ToMs: event.EndMs}, nil) {
		if err != nil {
			return nil, err
		}
		var player board.UserID
		if p.AtMs > event.StartMs {
			player = c.add(&p)
		}
		if err := visit(&p, player); err != nil {
			return nil, err
		}
		picture.Set(p.Point(), p.Colour)
	}
	return c, nil
}

// shrink keeps every nth pixel of every nth row.
func shrink(img *image.Paletted, n int) *image.Paletted {
	small := image.NewPaletted(image.Rect(0, 0, (img.Rect.Dx()+n-1)/n, (img.Rect.Dy()+n-1)/n), img.Palette)
	for i := range small.Pix {
		small.Pix[i] = img.ColorIndexAt(i%small.Stride*n, i/small.Stride*n)
	}
	return small
}
