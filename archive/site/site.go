// Package site keeps the records of finished events, and makes their web pages. A page is a folder of static files with the event's
// picture, film and totals. Begin with Library.
//
// The files are derived from the journals. So every node can build them, and backups do not need to include them.
package site

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"hash/maphash"
	"html/template"
	"image/png"
	"io"
	"time"

	"github.com/placed-board/placed/archive"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/store"
)

var (
	//go:embed page/index.html
	indexText string
	//go:embed page/style.css
	style []byte
	//go:embed page/page.js
	script []byte

	index = template.Must(template.New("").Parse(indexText))
)

// Small boards are enlarged until their longer side is close to this many pixels.
const (
	picturePixels = 2000
	filmPixels    = 1000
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

// Date returns a time as the page shows it without its script.
func (totals) Date(ms int64) string { return time.UnixMilli(ms).UTC().Format("2006-01-02 15:04 UTC") }

// write writes an event's page as a ZIP file. settings are those of pageSettings.
func write(ctx context.Context, w io.Writer, st history.Reader, past *history.Past, event record, settings *board.Settings) error {
	sums, picture, err := replay(ctx, st, event, settings)
	if err != nil {
		return err
	}
	logo, err := store.ReadBlob(ctx, st, settings.LogoID)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return err
	}
	logo, hasLogo := bytes.CutPrefix(logo, board.AttachmentLogo.Header())
	side := max(event.Width, event.Height)
	hasFilm := sums.LastMs > 0

	folder := zip.NewWriter(w)
	add := func(name string, write func(io.Writer) error) error {
		file, err := folder.CreateHeader(&zip.FileHeader{Name: name, Modified: time.UnixMilli(event.EndMs)}) // pictures are compressed already
		if err == nil {
			err = write(file)
		}
		return err
	}
	addBytes := func(name string, content []byte) error {
		return add(name, func(w io.Writer) error {
			_, err := w.Write(content)
			return err
		})
	}
	err = errors.Join(
		add("index.html", func(w io.Writer) error {
			return index.Execute(w, map[string]any{"Totals": sums, "HasFilm": hasFilm, "HasLogo": hasLogo})
		}),
		addBytes("style.css", style),
		addBytes("page.js", script),
		add("totals.json", func(w io.Writer) error { return json.NewEncoder(w).Encode(sums) }),
		add("board.png", func(w io.Writer) error {
			return png.Encode(w, archive.Enlarge(archive.Image(picture, settings.Palette), picturePixels/side))
		}),
	)
	if err == nil && hasLogo {
		err = addBytes("logo.png", logo)
	}
	if err == nil && hasFilm {
		err = add("film.gif", func(w io.Writer) error {
			endMs := event.EndMs - 1 // a stamp or a clear may follow the last placement
			film, err := archive.ShortFilm(ctx, past, picture.Rect, sums.FirstMs, endMs, max(filmPixels/side, 1))
			if err != nil {
				return err
			}
			return film.WriteGIF(w, film.PastDots(ctx, past), settings.Palette, archive.ShortFilmDelay)
		})
	}
	if err = errors.Join(err, folder.Close()); err != nil {
		return fmt.Errorf("write the files: %w", err)
	}
	return nil
}

// replay returns an event's totals and its last picture.
func replay(ctx context.Context, st history.Reader, event record, settings *board.Settings) (totals, *history.Picture, error) {
	sums := totals{Title: settings.Title, Width: event.Width, Height: event.Height}
	picture := history.NewPicture(settings.Shown())
	painters, seed := map[uint64]struct{}{}, maphash.MakeSeed() // hashes take a fifth of the memory of IDs
	for p, err := range history.PublicPlacements(ctx, st, history.Span{Rect: picture.Rect, ToMs: event.EndMs}) {
		if err != nil {
			return sums, nil, err
		}
		picture.Set(p.Point(), p.Colour)
		if p.AtMs <= event.StartMs || !history.InUserHistory(&p) {
			continue
		}
		sums.FirstMs, sums.LastMs = cmp.Or(sums.FirstMs, p.AtMs), max(sums.LastMs, p.AtMs)
		if history.ByPlayer(&p) {
			sums.Placements++
			painters[maphash.String(seed, string(p.User))] = struct{}{}
		}
	}
	sums.Painters = len(painters)
	return sums, picture, nil
}
