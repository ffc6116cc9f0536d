package ctl

import (
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
)

// TestSettingsChanges: the history lists exactly the settings that changed.
func TestSettingsChanges(t *testing.T) {
	for want, change := range map[string]func(*board.Settings){
		"":                func(*board.Settings) {},
		"size 1000x500":   func(s *board.Settings) { s.Height = 500 },
		"cooldown 3s":     func(s *board.Settings) { s.CooldownMs = 3000 },
		"region size 200": func(s *board.Settings) { s.RegionSize = 200 },
		"frozen":          func(s *board.Settings) { s.Frozen = true },
		"colour 3 closed": func(s *board.Settings) { s.Palette[3].Closed = true },
		"colour 16 #102030 night": func(s *board.Settings) {
			s.Palette = append(s.Palette, board.PaletteEntry{Name: "night", RGB: 0x102030})
		},
		"protected 1,2,3,4": func(s *board.Settings) {
			s.Protected = []board.Rect{{X: 9, Y: 9, Width: 9, Height: 9}, {X: 1, Y: 2, Width: 3, Height: 4}}
		},
		"no longer protected 9,9,9,9": func(s *board.Settings) { s.Protected = nil },
		`announcement "hello"`:        func(s *board.Settings) { s.Announcement = "hello" },
		"state loading":               func(s *board.Settings) { s.State = board.StateLoading },
		"connections per address 500": func(s *board.Settings) { s.ConnectionsPerAddress = 500 },
		"requests per second 50":      func(s *board.Settings) { s.RequestsPerSecond = 50 },

		"sign-ins per hour set by each node's flag": func(s *board.Settings) { s.SignInsPerHour = 0 },

		"cooldown 1s; frozen": func(s *board.Settings) { s.CooldownMs, s.Frozen = 1000, true },
	} {
		old := board.DefaultSettings()
		old.Protected, old.SignInsPerHour = []board.Rect{{X: 9, Y: 9, Width: 9, Height: 9}}, 7
		next := old
		next.Palette, next.Protected = slices.Clone(old.Palette), slices.Clone(old.Protected)
		change(&next)
		if got := strings.Join(settingsChanges(&old, &next), "; "); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestThePlanShowsAPause(t *testing.T) {
	if got, want := patchText(board.DefaultSettings(), &board.SettingsPatch{Frozen: new(true), Paused: new(true)}), "frozen; paused"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
