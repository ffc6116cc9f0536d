package site

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/maphash"
	"image"
	"image/png"
	"io"
	"slices"
	"time"

	"github.com/placed-board/placed/archive"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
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

// totals is the file totals.json. Rolled-back placements, imported pictures and imported areas do not count.
// Times are Unix milliseconds, and 0 if nobody has painted.
type totals struct {
	Title      string `json:"title"`
	Width      int    `json:"width"`
	Height     int    `json:"height"`
	Placements int    `json:"placements"`
	Painters   int    `json:"painters"`
	FirstMs    int64  `json:"first_ms"`
	LastMs     int64  `json:"last_ms"`
}

// manifest describes an event's pictures. It has user IDs and unlisted groups, so visitors must not get it.
type manifest struct {
	Totals           totals
	HasLogo, HasFilm bool
	FramesMs         []int64 // the times of frame-0.png, frame-1.png and so on, and then of board.png
	Works            []work
}

const manifestName = "manifest.json"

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

// writePictures replays an event, and writes its pictures and its manifest.
func (l *Library) writePictures(ctx context.Context, out *folder, event record) error {
	settings, closedMs, err := pageSettings(ctx, l.store, event)
	if err != nil {
		return err
	}
	picture := history.NewPicture(settings.Shown())
	finder, err := newWorkFinder(ctx, l.groups, closedMs, picture, settings.Palette)
	if err != nil {
		return err
	}
	m, err := l.writeFrames(ctx, out, event, finder)
	if err != nil {
		return err
	}
	side, last := max(event.Width, event.Height), archive.Image(picture, settings.Palette)
	out.addPNG("board.png", archive.Enlarge(last, picturePixels/side))
	out.addPNG("preview.png", archive.Enlarge(shrink(last, (side+previewPixels-1)/previewPixels), previewPixels/side))

	logo, err := store.ReadBlob(ctx, l.store, settings.LogoID)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	if logo, m.HasLogo = bytes.CutPrefix(logo, board.AttachmentLogo.Header()); m.HasLogo {
		out.addBytes("logo.png", logo)
	}
	if m.HasFilm = m.Totals.LastMs > 0; m.HasFilm {
		out.add("film.gif", func(w io.Writer) error {
			endMs := event.EndMs - 1 // a stamp or a clear may follow the last placement
			film, err := archive.ShortFilm(ctx, l.past, picture.Rect, m.Totals.FirstMs, endMs, max(filmPixels/side, 1))
			if err != nil {
				return err
			}
			return film.WriteGIF(w, film.PastDots(ctx, l.past), settings.Palette, archive.ShortFilmDelay)
		})
	}
	out.addJSON(manifestName, m)
	return nil
}

// writeFrames replays an event into the finder's picture, and writes all frames but the last.
// The frames are evenly spaced by the number of placements, not by time.
func (l *Library) writeFrames(ctx context.Context, out *folder, event record, finder *workFinder) (m manifest, _ error) {
	picture := finder.picture
	count := min(max(framePixelsMax/len(picture.Colours), framesMin), framesMax)
	pace, err := l.past.Pace(ctx, history.Span{FromMs: event.StartMs + 1, ToMs: event.EndMs, Rect: picture.Rect}, count)
	if err != nil {
		return m, err
	}
	var dueMs []int64
	if len(pace) > 0 {
		dueMs = slices.Compact(pace.Frames(pace[0]-1, event.EndMs, count))
	}
	m.Totals, err = replay(ctx, l.store, event, picture, func(p *board.Placement, player board.UserID) error {
		for ; len(dueMs) > 0 && p.AtMs > dueMs[0]; dueMs = dueMs[1:] {
			frame := len(m.FramesMs)
			m.FramesMs = append(m.FramesMs, dueMs[0])
			out.addPNG(fmt.Sprintf("frame-%d.png", frame), archive.Image(picture, finder.palette))
			if err := finder.inspect(ctx, frame); err != nil {
				return err
			}
		}
		finder.place(p, player)
		return out.err
	})
	if err == nil {
		err = finder.inspect(ctx, len(m.FramesMs))
	}
	m.FramesMs, m.Works = append(m.FramesMs, m.Totals.LastMs), finder.works()
	return m, err
}

// replay paints an event's public placements into a picture, and returns its totals. It calls visit before it paints each.
// player is "" unless a player has made the placement during this event.
func replay(
	ctx context.Context, st history.Reader, event record, picture *history.Picture,
	visit func(p *board.Placement, player board.UserID) error,
) (totals, error) {
	sums := totals{Width: event.Width, Height: event.Height}
	painters, seed := map[uint64]struct{}{}, maphash.MakeSeed() // hashes take a fifth of the memory of IDs
	var p board.Placement                                       // declared once, because it escapes
	var err error
	// The staff gets the page of a hidden event too. OpenEvent keeps it from the public.
	for p, err = range history.PublicPlacements(ctx, st, history.Span{Rect: picture.Rect, ToMs: event.EndMs}, nil) {
		if err != nil {
			return sums, err
		}
		var player board.UserID
		if p.AtMs > event.StartMs && history.InUserHistory(&p) {
			sums.FirstMs, sums.LastMs = cmp.Or(sums.FirstMs, p.AtMs), max(sums.LastMs, p.AtMs)
			if history.ByPlayer(&p) {
				player = p.User
				sums.Placements++
				painters[maphash.String(seed, string(player))] = struct{}{}
			}
		}
		if err := visit(&p, player); err != nil {
			return sums, err
		}
		picture.Set(p.Point(), p.Colour)
	}
	sums.Painters = len(painters)
	return sums, nil
}

// shrink keeps every nth pixel of every nth row.
func shrink(img *image.Paletted, n int) *image.Paletted {
	small := image.NewPaletted(image.Rect(0, 0, (img.Rect.Dx()+n-1)/n, (img.Rect.Dy()+n-1)/n), img.Palette)
	for i := range small.Pix {
		small.Pix[i] = img.ColorIndexAt(i%small.Stride*n, i/small.Stride*n)
	}
	return small
}
