package ctl

import (
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
)

// New times replace only the entries of their own freeze. If they removed the opening of a later cycle, the board would never reopen.
func TestReplacedPlanEntries(t *testing.T) {
	now := time.Now()
	when := func(text string) (w parse.When) {
		if text != "" {
			if err := w.UnmarshalText([]byte(text)); err != nil {
				t.Fatal(err)
			}
		}
		return w
	}
	patches := map[string]board.SettingsPatch{
		"open": {Frozen: new(false)}, "close": {Frozen: new(true)}, "close-and-announce": {Frozen: new(true), Announcement: new("Good night")},
	}
	for _, c := range []struct{ plan, from, until, want string }{ // the entries of a plan fall due after 10, 20, 30 ... hours
		{"open close open", "", "+1h", "0"},
		{"close open", "", "+1h", ""},
		{"close-and-announce open", "", "+1h", ""},
		{"close open", "", "+25h", "1"},
		{"close open close open", "+1h", "+2h", "0 1"},
		{"close-and-announce open close open", "+1h", "+2h", ""},
		{"open close open", "+15h", "+16h", "1 2"},
		{"close open close open", "+1h", "", "0"},
	} {
		var plan []board.PlannedChange
		for i, name := range strings.Fields(c.plan) {
			plan = append(plan, board.PlannedChange{ID: string(rune('0' + i)), AtMs: now.Add(time.Duration(i+1) * 10 * time.Hour).UnixMilli(), Patch: patches[name]})
		}
		flags := settingsSet{FrozenFrom: when(c.from), FrozenUntil: when(c.until)}
		if got := strings.Join(flags.replacedPlanIDs(plan, now), " "); got != c.want {
			t.Errorf("%+v: the flags replace the entries %q", c, got)
		}
	}
}
