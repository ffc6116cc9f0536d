package ctl

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

type settingsCommand struct {
	Get     settingsGet     `cmd:"" help:"Show the current settings."`
	Set     settingsSet     `cmd:"" help:"Change the given settings and keep the others."`
	Plan    settingsPlan    `cmd:"" help:"Schedule changes for later."`
	History settingsHistory `cmd:"" help:"Show every version: who, when and why."`
}

type settingsGet struct{}

// Run shows the newest settings.
func (settingsGet) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	var attached string
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.SettingsRecord, error) {
		r, err := a.Settings(ctx)
		if err != nil || root.Output == "json" {
			return r, err
		}
		if attached, err = rulesAndLinks(ctx, a, &r.Settings); err != nil { // the settings still show while the store is down
			attached = fmt.Sprintf("rules and links\tcannot be read: %v\n", err)
		}
		return r, nil
	}, func(w *tabwriter.Writer, r board.SettingsRecord) {
		printSettings(w, r)
		fmt.Fprint(w, attached)
	})
}

func getSettings(ctx context.Context, a *client.Admin) (board.SettingsRecord, error) {
	return a.Settings(ctx)
}

func printSettings(w *tabwriter.Writer, r board.SettingsRecord) {
	printRecord(w, &r)
	printPalette(w, r.Palette)
}

// printRecord prints the settings. For the palette, it prints only the number of colours.
func printRecord(w *tabwriter.Writer, r *board.SettingsRecord) {
	fmt.Fprintf(w, "version\t%d\nsize\t%dx%d\ncooldown\t%v\nregion size\t%d\nfrozen\t%v\n", r.Version, r.Width, r.Height,
		milliseconds(r.CooldownMs), r.RegionSize, r.Frozen)
	for _, region := range r.Regions {
		fmt.Fprintf(w, "region\t%s\n", formatRegion(region))
	}
	if r.Paused {
		fmt.Fprint(w, "paused\ttrue\n")
	}
	if r.OpenArea.Valid() {
		fmt.Fprintf(w, "open area\t%s\n", formatOpenArea(r.OpenArea))
	}
	if r.Title != "" {
		fmt.Fprintf(w, "title\t%s\n", r.Title)
	}
	if r.PinnedGroup != "" {
		fmt.Fprintf(w, "pinned group\t%s\n", r.PinnedGroup)
	}
	for _, kind := range board.Attachments {
		if id := r.AttachmentID(kind); id != "" {
			fmt.Fprintf(w, "%s ID\t%s\n", kind, id)
		}
	}
	until := ""
	if r.AnnouncementUntilMs != 0 {
		until = " (until " + terminal.FormatTime(r.AnnouncementUntilMs) + ")"
	}
	fmt.Fprintf(w, "announcement\t%s%s\nprotected\t%s\n", r.Announcement, until, formatRects(r.Protected))
	if r.SignIn != "" {
		fmt.Fprintf(w, "sign-in\t%s (--auth)\n", r.SignIn)
	}
	for _, f := range board.SettingFields {
		if f.Kind != board.SettingSpecial {
			fmt.Fprintf(w, "%s\t%s\n", f.Label, plainSettingText(f, &r.Settings))
		}
	}
	for _, text := range planTexts(r.Settings) {
		fmt.Fprintf(w, "planned\t%s\n", text)
	}
	fmt.Fprintf(w, "changed\t%s by %s%s\ncolours\t%d\n", terminal.FormatTime(r.AtMs), r.By, either(r.Why == "", "", ": "+r.Why), len(r.Palette))
}

func printPalette(w *tabwriter.Writer, palette []board.PaletteEntry) {
	for i, e := range palette {
		closed := ""
		if e.Closed {
			closed = " (closed)"
		}
		fmt.Fprintf(w, "colour %d\t#%06x %s%s\n", i, e.RGB, e.Name, closed)
	}
}

func formatRects(list []board.Rect) string {
	var out []string
	for _, r := range list {
		out = append(out, board.FormatRect(r))
	}
	return strings.Join(out, " ")
}

func formatOpenArea(r board.Rect) string {
	return either(r == board.Rect{}, "all", board.FormatRect(r))
}

type settingsHistory struct{}

// Run shows every version.
func (settingsHistory) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) ([]board.SettingsRecord, error) {
		return a.SettingsHistory(ctx)
	}, printHistory)
}

// settingsSet changes settings now. --frozen-from and --frozen-until also plan a change for later.
type settingsSet struct {
	patchFlags
	FrozenUntil parse.When `env:"-" xor:"until,opening" placeholder:"TIME" help:"Freeze the board until this time (22:00, '2026-12-24 20:00' or 2h). The freeze starts now, or at --frozen-from if that comes before this time. Replaces the planned opening."`
	FrozenFrom  parse.When `env:"-" placeholder:"TIME" help:"Freeze the board at this time. Replaces the planned closing."`

	CancelOpening bool     `env:"-" xor:"opening" help:"Take the next opening off the plan: a frozen board stays frozen until you open it (--no-frozen)."`
	ProtectAdd    []string `env:"-" sep:"none" placeholder:"X,Y,W,H" help:"Protect one more area. May be repeated."`
	ProtectRemove []string `env:"-" sep:"none" placeholder:"X,Y,W,H" help:"Stop protecting this area. May be repeated."`

	Base uint64 `env:"-" help:"Fail unless the settings are still at this version (default: change the newest)."`
	Why  string `env:"-" help:"Note for the settings history."`
	Yes  bool   `env:"-" help:"Do not ask before the board shrinks to less than half, or tiles change colour."`
}

// Run changes the settings.
func (c *settingsSet) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	now := time.Now()
	c.FrozenFrom, c.FrozenUntil = parse.ResolvePair(c.FrozenFrom, c.FrozenUntil)
	patch, err := c.patch(now)
	if err != nil {
		return terminal.UsageError(err)
	}
	change := client.SettingsChange{Base: c.Base, Why: c.Why}
	if c.FrozenUntil.IsSet() {
		if !c.freezesLater(now) {
			patch.Frozen = new(true)
		}
		change.PlanAdd = append(change.PlanAdd, client.PlannedChange{AtMs: c.FrozenUntil.AfterMs(now), Patch: board.SettingsPatch{Frozen: new(false)}})
	}
	if c.FrozenFrom.IsSet() {
		change.PlanAdd = append(change.PlanAdd, client.PlannedChange{AtMs: c.FrozenFrom.AfterMs(now), Patch: board.SettingsPatch{Frozen: new(true)}})
	}
	added, err := parse.Rects(c.ProtectAdd)
	if err != nil {
		return terminal.UsageError(err)
	}
	removed, err := parse.Rects(c.ProtectRemove)
	if err != nil {
		return terminal.UsageError(err)
	}
	if err := c.attach(ctx, root, &patch); err != nil {
		return err
	}
	if patch.Empty() && len(change.PlanAdd)+len(added)+len(removed) == 0 && !c.CancelOpening {
		return terminal.UsageError(errNothingToChange)
	}
	if !c.Yes {
		if err := confirmShrink(ctx, root, s, &patch, now.UnixMilli()); err != nil {
			return err
		}
		if err := confirmRepaint(ctx, root, s, patch.Palette, false); err != nil {
			return err
		}
	}
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.SettingsRecord, error) {
		return changeSettings(ctx, a, change, func(newest *board.Settings, change *client.SettingsChange) error {
			change.PlanRemove = c.replacedPlanIDs(newest.Plan, now)
			if c.CancelOpening {
				cancelOpening(newest, change)
			}
			next := patch
			if len(added)+len(removed) > 0 {
				areas, err := changeAreas(patch.Apply(*newest).Protected, added, removed)
				if err != nil {
					return err
				}
				next.Protected = &areas
			}
			if !next.Empty() {
				change.Patch = &next
			}
			return nil
		})
	}, func(w *tabwriter.Writer, r board.SettingsRecord) {
		printRecord(w, &r)
		if patch.Palette != nil {
			printPalette(w, r.Palette)
		}
		c.printOpening(w, root, &r, now)
	})
}

// changeAreas adds and removes protected areas. Removing an area that is not in the list is an error.
func changeAreas(areas, added, removed []board.Rect) ([]board.Rect, error) {
	next := append([]board.Rect{}, areas...)
	for _, r := range removed {
		if !slices.Contains(next, r) {
			if len(areas) == 0 {
				return nil, fmt.Errorf("the area %s is not protected: the board has no protected areas",
					board.FormatRect(r))
			}
			return nil, fmt.Errorf("the area %s is not protected. The protected areas are: %s",
				board.FormatRect(r), formatRects(areas))
		}
		next = slices.DeleteFunc(next, func(other board.Rect) bool { return other == r })
	}
	for _, r := range added {
		if !slices.Contains(next, r) {
			next = append(next, r)
		}
	}
	return next, nil
}
