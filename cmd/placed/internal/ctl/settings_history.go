package ctl

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// printHistory prints each version and how it differs from the previous one.
func printHistory(w *tabwriter.Writer, records []board.SettingsRecord) {
	fmt.Fprintln(w, "VERSION\tAT\tBY\tCHANGES\tWHY")
	for i := range records {
		r := &records[i]
		changes := fmt.Sprintf("%dx%d, cooldown %v, %d colours", r.Width, r.Height, milliseconds(r.CooldownMs), len(r.Palette))
		if i > 0 {
			changes = strings.Join(settingsChanges(&records[i-1].Settings, &r.Settings), "; ")
		}
		fmt.Fprintf(w, "%d\t%s\t%s\t%s\t%s\n", r.Version, terminal.FormatTime(r.AtMs), r.By, changes, r.Why)
	}
}

func milliseconds(ms int64) time.Duration { return time.Duration(ms) * time.Millisecond }

// settingsChanges describes the differences between two versions, one text per setting.
// For lists, it names the added and removed entries.
func settingsChanges(old, next *board.Settings) []string {
	var out []string
	add := func(format string, a ...any) { out = append(out, fmt.Sprintf(format, a...)) }
	if old.Title != next.Title {
		add("title %q", next.Title)
	}
	if old.PinnedGroup != next.PinnedGroup {
		add("pinned group %q", next.PinnedGroup)
	}
	for _, kind := range board.Attachments {
		if id := next.AttachmentID(kind); id != old.AttachmentID(kind) {
			add("%s %s", either(id == "", "no", "new"), kind)
		}
	}
	if old.Width != next.Width || old.Height != next.Height {
		add("size %dx%d", next.Width, next.Height)
	}
	if old.OpenArea != next.OpenArea {
		add("open area %s", formatOpenArea(next.OpenArea))
	}
	if old.CooldownMs != next.CooldownMs {
		add("cooldown %v", milliseconds(next.CooldownMs))
	}
	if old.RegionSize != next.RegionSize {
		add("region size %d", next.RegionSize)
	}
	out = append(out, listChanges("region", old.Regions, next.Regions, formatRegion)...)
	if old.Frozen != next.Frozen {
		add("%s", either(next.Frozen, "frozen", "no longer frozen"))
	}
	out = append(out, paletteChanges(old.Palette, next.Palette)...)
	out = append(out, listChanges("protected", old.Protected, next.Protected, board.FormatRect)...)
	if old.Announcement != next.Announcement || old.AnnouncementUntilMs != next.AnnouncementUntilMs {
		until := ""
		if next.AnnouncementUntilMs != 0 {
			until = " until " + terminal.FormatTime(next.AnnouncementUntilMs)
		}
		add("announcement %q%s", next.Announcement, until)
	}
	if old.Paused != next.Paused && next.Frozen {
		add("%s", either(next.Paused, "paused", "closed"))
	}
	for _, f := range board.SettingFields {
		if f.Kind != board.SettingSpecial && f.Value(old) != f.Value(next) {
			add("%s %s", f.Label, plainSettingText(f, next))
		}
	}
	out = append(out, planChanges(old, next)...)
	if old.State != next.State {
		add("state %s", next.State)
	}
	if old.SignIn != next.SignIn {
		add("sign-in mode %s", next.SignIn)
	}
	return out
}

// plainSettingText formats the value of a plain setting.
func plainSettingText(f board.SettingField, s *board.Settings) string {
	switch value := f.Value(s); {
	case value == 0 && f.Zero != "":
		return f.Zero
	case f.Kind == board.SettingSwitch:
		return strconv.FormatBool(value != 0)
	case f.Kind == board.SettingMilliseconds:
		return milliseconds(value).String()
	default:
		return strconv.FormatInt(value, 10)
	}
}

// paletteChanges names the entries that differ.
func paletteChanges(old, next []board.PaletteEntry) []string {
	var out []string
	for i, e := range next {
		was := board.PaletteEntry{}
		if i < len(old) {
			was = old[i]
		}
		var what []string
		if e.Name != was.Name || e.RGB != was.RGB {
			what = append(what, fmt.Sprintf("#%06x %s", e.RGB, e.Name))
		}
		if e.Closed != was.Closed {
			what = append(what, either(e.Closed, "closed", "open again"))
		}
		if len(what) > 0 {
			out = append(out, fmt.Sprintf("colour %d %s", i, strings.Join(what, " ")))
		}
	}
	return out
}

// planChanges describes the added and removed entries of the plan.
func planChanges(old, next *board.Settings) []string {
	var ids, nextIDs []string
	text := map[string]string{}
	for i := range old.Plan {
		ids = append(ids, old.Plan[i].ID)
		text[old.Plan[i].ID] = old.Plan[i].ID
	}
	for i, planned := range planTexts(*next) {
		nextIDs = append(nextIDs, next.Plan[i].ID)
		text[next.Plan[i].ID] = planned
	}
	return listChanges("planned", ids, nextIDs, func(id string) string { return text[id] })
}

// listChanges describes the added and removed entries of a list.
func listChanges[T comparable](what string, old, next []T, text func(T) string) []string {
	var out []string
	for _, e := range next {
		if !slices.Contains(old, e) {
			out = append(out, what+" "+text(e))
		}
	}
	for _, e := range old {
		if !slices.Contains(next, e) {
			out = append(out, "no longer "+what+" "+text(e))
		}
	}
	return out
}

func either(condition bool, ifTrue, ifFalse string) string {
	if condition {
		return ifTrue
	}
	return ifFalse
}
