//go:build figures

package main

import (
	"bytes"
	"cmp"
	"image"
	"image/color"
	"image/gif"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/demo"
)

const (
	tilePixels        = 8
	frameDelay        = 10 // in hundredths of a second
	posterDelay       = 100
	animationBytesMax = 1_000_000

	lightGrey = 1  // in the board's palette; the colour of the border
	unchanged = 16 // the transparent colour, which follows the board's palette
)

// TestDemoAnimation records a demo in which the host removes the troll.
// It writes the GIF to TEST_ANIMATION (`make demo-animation`).
func TestDemoAnimation(t *testing.T) {
	d := startDemo(t, "--troll-after", "14s")
	watcher := dialSession(t, d.board, client.Options{Whole: true, Mirror: true})
	if err := watcher.Live(t.Context()); err != nil {
		t.Fatal(err)
	}
	var film gif.GIF
	shown := map[board.Point]board.Colour{}
	record := func(length, frameEvery time.Duration) {
		for range length / frameEvery {
			film.Image, film.Delay = append(film.Image, nextFrame(watcher, shown)), append(film.Delay, frameDelay)
			time.Sleep(frameEvery)
		}
	}
	record(7*time.Second, 200*time.Millisecond) // the opening rush
	for !strings.Contains(d.stdout.String(), "was reported") {
		record(time.Second, 500*time.Millisecond)
	}
	record(22*time.Second, 500*time.Millisecond)
	d.removeTroll()
	record(8*time.Second, 500*time.Millisecond)
	// Previews show only the first frame, so the film begins with the painted board.
	poster := nextFrame(watcher, map[board.Point]board.Colour{})
	film.Image, film.Delay = slices.Insert(film.Image, 0, poster), slices.Insert(film.Delay, 0, posterDelay)

	var file bytes.Buffer
	if err := gif.EncodeAll(&file, &film); err != nil || file.Len() > animationBytesMax {
		t.Fatalf("got %d bytes, %v, want at most %d", file.Len(), err, animationBytesMax)
	}
	path := cmp.Or(os.Getenv("TEST_ANIMATION"), filepath.Join(t.ArtifactDir(), "demo.gif"))
	if err := os.WriteFile(path, file.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
}

// nextFrame draws the tiles that differ from shown, and updates shown.
// The frame has a border of one tile around the board.
func nextFrame(watcher *client.Session, shown map[board.Point]board.Colour) *image.Paletted {
	var palette color.Palette
	for _, entry := range watcher.Settings().Palette {
		rgb := entry.RGB
		palette = append(palette, color.RGBA{R: byte(rgb >> 16), G: byte(rgb >> 8), B: byte(rgb), A: 255})
	}
	bounds := image.Rect(0, 0, (demo.Width+2)*tilePixels, (demo.Height+2)*tilePixels)
	frame := image.NewPaletted(bounds, append(palette, color.Transparent))
	for y := -1; y <= demo.Height; y++ {
		for x := -1; x <= demo.Width; x++ {
			at, colour := board.Point{X: x, Y: y}, board.Colour(lightGrey)
			if demoBoard.Contains(at) {
				colour, _ = watcher.Tile(at)
			}
			index := uint8(colour)
			if before, drawn := shown[at]; drawn && before == colour {
				index = unchanged
			}
			shown[at] = colour
			for i := range tilePixels * tilePixels {
				frame.SetColorIndex((x+1)*tilePixels+i%tilePixels, (y+1)*tilePixels+i/tilePixels, index)
			}
		}
	}
	return frame
}
