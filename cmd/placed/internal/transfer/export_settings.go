package transfer

import (
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/archive"
	"github.com/placed-board/placed/services/history"
)

// settingsFor returns the settings whose area and colours an export has. records holds all versions, and at least one.
//
// An export that ends at toMs has the settings of that time. Without an end, a picture shows the board as it is now.
// A film then shows the event, so it ignores what a host has set for the next one since the closing.
func settingsFor(records []board.SettingsRecord, format archive.Format, toMs int64) board.Settings {
	if toMs != 0 {
		return history.SettingsAt(records, toMs-1)
	}
	newest := records[len(records)-1].Settings
	if isHistory(format) || format == archive.FormatPNG || !newest.StaysClosed() {
		return newest
	}
	for _, version := range slices.Backward(records) {
		if !version.Frozen && version.State == board.StateLoaded {
			return withLooksOf(newest, &version.Settings)
		}
	}
	return newest // the board has never been open
}

// withLooksOf returns settings with the area and the colours of an earlier version. It keeps the colours that were
// added since, because a stamp may have used them.
func withLooksOf(s board.Settings, earlier *board.Settings) board.Settings {
	s.Width, s.Height = max(s.Width, earlier.Width), max(s.Height, earlier.Height)
	s.OpenArea = earlier.Shown()
	s.Palette = slices.Clone(s.Palette)
	copy(s.Palette, earlier.Palette)
	return s
}
