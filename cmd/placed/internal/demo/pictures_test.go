package demo

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
)

// TestDesignsFit: every version of every picture is a valid template, and lies on the board.
func TestDesignsFit(t *testing.T) {
	bounds := board.Rect{Width: Width, Height: Height}
	for _, d := range append([]design{scribble}, designs...) {
		for version := range len(d.colours) + 1 {
			drawing := d.draw(version)
			edit := board.TemplateEdit{Title: "any", Picture: &drawing.picture}
			if err := edit.Validate(templateID, board.DefaultPalette()); err != nil {
				t.Errorf("%q, version %d: %v", d.title, version, err)
			}
			if slices.ContainsFunc(drawing.tiles, func(t tile) bool { return !bounds.Contains(t.at) }) {
				t.Errorf("%q does not fit on the board", d.title)
			}
		}
	}
}

// TestOnlyTheTrollPaintsTheReportedTile: otherwise the report could name an honest player, or never be sent.
func TestOnlyTheTrollPaintsTheReportedTile(t *testing.T) {
	paints := func(d design) bool {
		return slices.ContainsFunc(d.draw(0).tiles, func(t tile) bool { return t.at == reportedTile })
	}
	if !paints(scribble) || slices.ContainsFunc(designs, paints) {
		t.Errorf("%v must belong to the scribble, and to no design", reportedTile)
	}
}
