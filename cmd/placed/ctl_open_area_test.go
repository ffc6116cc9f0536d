package main

import (
	"image/png"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// An operator opens a part of the board, plans the rest, and is told about each mistake.
func TestOpenAreaFromTheCommandLine(t *testing.T) {
	s := startServe(t, "--store", "mem", "--width", "200", "--height", "200")
	picture := filepath.Join(t.TempDir(), "board.png")
	for _, c := range []struct {
		command string
		fails   bool
		want    string
	}{
		{"settings set --open-area 50,60,100,40", false, "50,60,100,40"},
		{"settings set --open-area 150,0,51,10", true, "does not fit on a board of 200x200 tiles"},
		{"settings set --open-area 1,2,3", true, "X,Y,WIDTH,HEIGHT"},
		{"settings set --width 149", true, "the open area 50,60,100,40"},
		{"settings plan add --at +1h --open-area 0,0,300,200", true, "would be impossible by then"},
		{"settings plan add --at +1h --open-area 0,0,300,200 --width 300", false, "size 300x200; open area 0,0,300,200"},
		{"settings plan add --at +2h --open-area all", false, "open area all"},
		{"settings history", false, "open area 50,60,100,40"},
	} {
		r := s.ctl(strings.Fields(c.command)...)
		if (r.code != 0) != c.fails || !strings.Contains(r.stdout+r.stderr, c.want) {
			t.Errorf("%s: got %+v, want %q", c.command, r, c.want)
		}
	}
	if r := runPlaced(t.Context(), "export", "--admin", s.admin, "--data-dir", s.dir, "-o", picture); r.code != 0 {
		t.Fatalf("export: %+v", r)
	}
	file, err := os.Open(picture)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if size, err := png.DecodeConfig(file); err != nil || size.Width != 100 || size.Height != 40 {
		t.Errorf("the exported picture is %dx%d, want the open area of 100x40: %v", size.Width, size.Height, err)
	}
}
