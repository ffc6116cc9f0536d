//go:build integration && figures

package browser

import (
	"bytes"
	"cmp"
	"image"
	"image/color"
	"image/gif"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

const (
	frameDelay        = 10 // in hundredths of a second
	clusterFrameDelay = 35
	posterDelay       = 100
	animationBytesMax = 1_000_000

	unchanged = 255 // the transparent colour
)

// TestDemoAnimation records the page of a demo in which the host removes the troll.
// It writes the GIF to TEST_ANIMATION (`make demo-animation`).
func TestDemoAnimation(t *testing.T) {
	folder := t.TempDir()
	runScript(t, startDemo(t, "--troll-after", "14s"), "animation.mjs", folder)
	shots := readFrames(t, folder)
	// Previews show only the first frame, so the film begins with the painted board.
	writeAnimation(t, "demo.gif", slices.Insert(shots, 0, shots[len(shots)-1]), frameDelay)
}

// TestClusterAnimation records the operators' page while a node of the demo dies.
// It writes the GIF to TEST_ANIMATION (`make cluster-animation`).
func TestClusterAnimation(t *testing.T) {
	folder := t.TempDir()
	runOnClusterDemo(t, newServer(t, cooldown), "cluster-animation.mjs", folder)
	writeAnimation(t, "cluster.gif", readFrames(t, folder), clusterFrameDelay)
}

// readFrames returns the screenshots that frames.mjs has taken.
func readFrames(t *testing.T, folder string) (shots []image.Image) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(folder, "frame-*.png"))
	if err != nil || len(names) == 0 {
		t.Fatalf("no frames: %v", err)
	}
	for _, name := range names {
		shots = append(shots, readPNG(t, name))
	}
	return shots
}

// writeAnimation writes a GIF to TEST_ANIMATION, or else under its name to the test's artifacts.
func writeAnimation(t *testing.T, name string, shots []image.Image, delay int) {
	t.Helper()
	film := gif.GIF{Image: framesOf(shots), Delay: slices.Repeat([]int{delay}, len(shots))}
	film.Delay[0] = posterDelay

	var file bytes.Buffer
	if err := gif.EncodeAll(&file, &film); err != nil || file.Len() > animationBytesMax {
		t.Fatalf("got %d bytes, %v, want at most %d", file.Len(), err, animationBytesMax)
	}
	path := cmp.Or(os.Getenv("TEST_ANIMATION"), filepath.Join(t.ArtifactDir(), name))
	if err := os.WriteFile(path, file.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
}

// framesOf turns screenshots into frames that have only the changed pixels. They share one palette.
func framesOf(shots []image.Image) (frames []*image.Paletted) {
	bounds, opaque := shots[0].Bounds(), commonColours(shots, unchanged)
	palette := append(slices.Clone(opaque), color.Transparent)
	nearest := map[color.Color]uint8{}
	shown := bytes.Repeat([]byte{unchanged}, bounds.Dx()*bounds.Dy())
	for _, shot := range shots {
		frame := image.NewPaletted(bounds, palette)
		for i := range frame.Pix {
			pixel := shot.At(i%bounds.Dx(), i/bounds.Dx())
			index, known := nearest[pixel]
			if !known {
				index = uint8(opaque.Index(pixel))
				nearest[pixel] = index
			}
			frame.Pix[i] = index
			if index == shown[i] {
				frame.Pix[i] = unchanged
			}
			shown[i] = index
		}
		frames = append(frames, frame)
	}
	return frames
}

// commonColours returns the most frequent colours of some pictures. The pictures must have at least count.
func commonColours(pictures []image.Image, count int) color.Palette {
	pixels, size := map[color.Color]int{}, pictures[0].Bounds().Size()
	for _, picture := range pictures {
		for i := range size.X * size.Y {
			pixels[picture.At(i%size.X, i/size.X)]++
		}
	}
	colours := slices.SortedFunc(maps.Keys(pixels), func(a, b color.Color) int { return pixels[b] - pixels[a] })
	return colours[:count]
}
