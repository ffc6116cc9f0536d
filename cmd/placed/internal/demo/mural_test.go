package demo

import (
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store/mem"
)

var wholeMural = board.Rect{Width: MuralSize, Height: MuralSize}

// TestSprites: every sprite is a rectangle of known colours.
func TestSprites(t *testing.T) {
	for art := range strings.SplitSeq(strings.ReplaceAll(spritesArt, "\r", ""), "\n\n") {
		rows := strings.Fields(art)
		for _, row := range rows {
			if len(row) != len(rows[0]) || strings.Trim(row, colourLetters+".*") != "" {
				t.Errorf("the row %s does not fit into\n%s", row, art)
			}
		}
	}
}

// TestMural: the demo starts on a board that is painted all over. In an hour, the crowd places only tiles that change
// the board, and it leaves no remains of the artworks that it replaces.
func TestMural(t *testing.T) {
	m, st := NewMural(), mem.New()
	if err := m.Import(t.Context(), st, t.TempDir()); err != nil {
		t.Fatal(err)
	}
	picture, err := history.BoardNow(t.Context(), st, wholeMural)
	if err != nil {
		t.Fatal(err)
	}
	wantPainted(t, picture, m)

	const perMinute = 333 * 60
	early := map[board.BlockID]bool{}
	for i := range 60 * perMinute {
		next := m.next()
		isValid := wholeMural.Contains(next.at) && int(next.colour) < len(colourLetters)
		if !isValid || picture.At(next.at) == next.colour {
			t.Fatalf("tile %d is %+v", i, next)
		}
		picture.Set(next.at, next.colour)
		if i < 3*perMinute {
			early[next.at.Block()] = true
		}
	}
	if len(early) < 40 {
		t.Errorf("in three minutes, the crowd paints in only %d of 100 regions", len(early))
	}
	for _, work := range slices.Concat(m.hot, m.quiet) {
		for _, lacking := range work.lacking {
			picture.Set(lacking.at, lacking.colour)
		}
	}
	wantPainted(t, picture, m)
}

// TestHotSpot: from the first minute on, each block of the hot spot is busy, so a split can spread its load.
func TestHotSpot(t *testing.T) {
	const perMinute = 333 * 60
	m := NewMural()
	for minute := range 10 {
		tiles := map[board.BlockID]int{}
		for range perMinute {
			tiles[m.next().at.Block()]++
		}
		percentInAll := 0
		for block := range HotSpot.Blocks() {
			percent := 100 * tiles[block] / perMinute
			if percent < 10 {
				t.Errorf("in minute %d, the block at %v gets %d %% of the tiles", minute, block.Origin(), percent)
			}
			percentInAll += percent
		}
		if percentInAll < 45 || percentInAll > 55 {
			t.Errorf("in minute %d, the hot spot gets %d %% of the tiles, want about half", minute, percentInAll)
		}
	}
}

// wantPainted fails unless a board shows the artworks of all plots, and at least half of each block has a colour.
func wantPainted(t *testing.T, picture *history.Picture, m *Mural) {
	t.Helper()
	coloured := map[board.BlockID]int{}
	for _, p := range m.plots {
		if wrong := m.strokes(p, picture.At); len(wrong) > 0 {
			t.Fatalf("the plot %v lacks %d tiles", p.Rect, len(wrong))
		}
	}
	for i := range MuralSize * MuralSize {
		at := board.Point{X: i % MuralSize, Y: i / MuralSize}
		coloured[at.Block()] += min(1, int(picture.At(at)))
	}
	for block, tiles := range coloured {
		if tiles < board.BlockSize*board.BlockSize/2 {
			t.Errorf("the block %v has only %d coloured tiles", block, tiles)
		}
	}
}
