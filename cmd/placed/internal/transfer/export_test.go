package transfer

import (
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/archive"
	"github.com/placed-board/placed/services/history"
)

// When this fails, a host publishes a removed drawing or a surprise, or a history loses rows.
func TestWhichExportsAreFilteredByDefault(t *testing.T) {
	settings := board.DefaultSettings()
	settings.OpenArea = board.Rect{Width: 10, Height: 10}
	open, wider := history.Span{Rect: settings.OpenArea}, history.Span{Rect: board.Rect{Width: 11, Height: 10}}
	past := history.Span{Rect: settings.OpenArea, ToMs: 5}
	for _, c := range []struct {
		format archive.Format
		span   history.Span
		want   bool
	}{
		{archive.FormatCSV, wider, false},
		{archive.FormatNDJSON, past, false},
		{archive.FormatPNG, open, false},
		{archive.FormatPNG, wider, true},
		{archive.FormatPNG, past, true},
		{formatGIF, open, true},
		{formatMP4, open, true},
		{formatWebM, open, true},
		{formatFrames, open, true},
	} {
		if got := onlyPublic(nil, &archive.ExportConfig{Format: c.format, Span: c.span}, &settings); got != c.want {
			t.Errorf("%s of %+v: got %v, want %v", c.format, c.span, got, c.want)
		}
	}
}

// When this fails, a video has blurred tiles, or is too large for a phone.
func TestVideoSize(t *testing.T) {
	for _, c := range []struct{ width, height, scale, shrink int }{
		{1, 1, 2048, 1},
		{300, 400, 4, 1},
		{1024, 1000, 2, 1},
		{1025, 1000, 1, 1},
		{4096, 2304, 1, 1},
		{4097, 10, 1, 2},
		{4000, 4000, 1, 2},
		{10_000, 10_000, 1, 4},
	} {
		scale, shrink := videoSize(board.Rect{Width: c.width, Height: c.height})
		if scale != c.scale || shrink != c.shrink {
			t.Errorf("%+v: got the scale %d and the shrink %d", c, scale, shrink)
		}
	}
}
