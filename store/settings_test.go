package store

import (
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
)

// A host who has used every colour and every protected area can still name the event.
func TestFullSettingsFitTheirRow(t *testing.T) {
	s, id := board.DefaultSettings(), BlobID(nil)
	s.Palette = slices.Repeat([]board.PaletteEntry{{Name: strings.Repeat("n", board.PaletteNameBytesMax), RGB: 0xffffff, Closed: true}}, board.PaletteMax)
	s.Protected = slices.Repeat([]board.Rect{{X: 5000, Y: 5000, Width: 5000, Height: 5000}}, board.ProtectedMax)
	s.Announcement, s.Title = strings.Repeat("a", board.AnnouncementBytesMax), strings.Repeat("<", board.TitleCharsMax) // JSON needs six bytes for "<"
	s.RulesID, s.LinksID, s.LogoID, s.BlockedWordsID = id, id, id, id
	if _, err := EncodeSettings(board.SettingsRecord{Settings: s, By: "anon-0123456789abcdef", Why: strings.Repeat("w", board.WhyBytesMax), AtMs: 1 << 41}); err != nil {
		t.Error(err)
	}
}
