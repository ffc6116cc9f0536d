//go:build integration

package browser

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// The imported history of the board in the screenshots.
const (
	painters    = 60
	historySpan = time.Hour // the time that the history spans
	sunsetPath  = "../../cmd/placed/internal/demo/pictures/sunset.png"
)

// TestScreenshots writes the screenshots of the documentation to the directory PLACED_SCREENSHOTS (`make screenshots`).
// The board shows the picture in sunsetPath.
func TestScreenshots(t *testing.T) {
	t.Parallel()
	folder := os.Getenv("PLACED_SCREENSHOTS")
	if folder == "" {
		folder = t.ArtifactDir()
	}
	folder, err := filepath.Abs(folder)
	if err != nil {
		t.Fatal(err)
	}
	size, history := pictureHistory(t)
	s := newServer(t, 5*time.Minute)
	s.importHistory(t, history, fmt.Sprint("--width=", size.X), fmt.Sprint("--height=", size.Y), "--cooldown=5m")
	s.mustStart(t)
	runScript(t, s, "screenshots.mjs", folder)
	for _, name := range []string{"board.png", "phone.png", "desk.png"} {
		if info, err := os.Stat(filepath.Join(folder, name)); err != nil || info.Size() == 0 {
			t.Errorf("no screenshot: %v", err)
		}
	}
}

// pictureHistory returns the size of the sunset, and a CSV history that paints each of its tiles once.
func pictureHistory(t *testing.T) (size image.Point, csv []byte) {
	t.Helper()
	decoded := readPNG(t, sunsetPath)
	picture, ok := decoded.(*image.Paletted) // its palette is that of the board
	if !ok {
		t.Fatalf("the picture is a %T", decoded)
	}
	size = picture.Rect.Size()
	history := bytes.NewBufferString("ts,user,x_coordinate,y_coordinate,color\n")
	now := time.Now()
	for i := range size.X * size.Y {
		x, y := i%size.X, i/size.X
		at := now.Add(-historySpan * time.Duration(i) / time.Duration(size.X*size.Y))
		fmt.Fprintf(history, "%d,painter %d,%d,%d,%d\n", at.UnixMilli(), (x/7+y/5*11)%painters, x, y, picture.ColorIndexAt(x, y))
	}
	return size, history.Bytes()
}

func readPNG(t *testing.T, name string) image.Image {
	t.Helper()
	content, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	picture, err := png.Decode(bytes.NewReader(content))
	if err != nil {
		t.Fatal(err)
	}
	return picture
}
