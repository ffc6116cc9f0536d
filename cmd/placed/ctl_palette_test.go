package main

import (
	"testing"

	"github.com/placed-board/placed/client"
)

// A palette file must not repaint people's drawings by surprise. Other palettes need no confirmation.
func TestPaletteFileAsksBeforeItRepaints(t *testing.T) {
	palette := func(colours string) string { return "--palette-file=" + tempFile(t, "palette.txt", colours) }
	s := startServe(t, "--width=20", "--height=20", palette("#FFFFFF\n#000000\n"))
	red, blue := palette("#FFFFFF\n#FF0000\n"), palette("#FFFFFF\n#0000FF\n#00FF00\n")
	wantExit(t, s.ctl("settings", "plan", "add", "--at=2h", red), 2, "repaints", "--yes")
	s.mustCtl("settings", "set", red) // the board is empty
	place(t, s.login("Ann"), client.PostRequest{X: 1, Y: 1, Colour: 1})
	eventually(t, "the tile", func() bool {
		var regions []struct{ Placements int }
		s.ctlJSON(&regions, "region", "list")
		return len(regions) > 0 && regions[0].Placements > 0
	})

	wantExit(t, s.ctl("settings", "set", blue), 2, "replaces 1 colour,", "--yes")
	if got := s.settings("set", palette("#FFFFFF\n#FF0000\n#00FF00\n")).Palette; len(got) != 3 {
		t.Errorf("the palette has not grown: %v", got)
	}
	if got := s.settings("set", blue, "--yes").Palette[1].RGB; got != 0x0000FF {
		t.Errorf("the confirmed palette has the colour %06X", got)
	}
}
