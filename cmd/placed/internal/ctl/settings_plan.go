package ctl

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

type settingsPlan struct {
	List   planList   `cmd:"" help:"Show what is planned."`
	Add    planAdd    `cmd:"" help:"Plan a change."`
	Remove planRemove `cmd:"" help:"Take changes off the plan."`
}

type planList struct{}

// Run shows the plan.
func (planList) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	var settings board.Settings
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) ([]board.PlannedChange, error) {
		r, err := a.Settings(ctx)
		settings = r.Settings
		return append([]board.PlannedChange{}, r.Plan...), err
	}, func(w *tabwriter.Writer, plan []board.PlannedChange) { printPlan(w, settings, plan) })
}

func printPlan(w *tabwriter.Writer, settings board.Settings, plan []board.PlannedChange) {
	fmt.Fprintln(w, "ID\tAT\tCHANGES\tPLANNED\tBY\tWHY")
	for i := range plan {
		c := &plan[i]
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\n", c.ID, terminal.FormatTime(c.AtMs), patchText(settings, &c.Patch), terminal.FormatTime(c.MadeMs), c.By, c.Why)
		settings = c.Patch.Apply(settings)
	}
}

// patchText lists the settings that a patch sets, even those that already have that value. For lists, it shows only the changes.
func patchText(settings board.Settings, p *board.SettingsPatch) string {
	settings.Plan = nil // otherwise settingsChanges would describe the plan, and call patchText again
	next := p.Apply(settings)
	// Fake a previous version that differs in each patched field, so that settingsChanges lists them all.
	old := next
	old.Palette, old.Protected = settings.Palette, settings.Protected
	for text, patched := range map[*string]*string{
		&old.Title: p.Title, &old.RulesID: p.RulesID, &old.LinksID: p.LinksID, &old.LogoID: p.LogoID,
		&old.BlockedWordsID: p.BlockedWordsID,
	} {
		if patched != nil {
			*text += "?"
		}
	}
	if p.PinnedGroup != nil {
		old.PinnedGroup += "?"
	}
	if p.Width != nil || p.Height != nil {
		old.Width = 0
	}
	if p.OpenArea != nil {
		old.OpenArea.X = -1
	}
	if p.CooldownMs != nil {
		old.CooldownMs = -1
	}
	if p.RegionSize != nil {
		old.RegionSize, old.Regions = 0, nil
	}
	if p.Frozen != nil {
		old.Frozen = !next.Frozen
	}
	if p.Paused != nil {
		old.Paused = !next.Paused
	}
	if p.Announcement != nil || p.AnnouncementUntilMs != nil {
		old.AnnouncementUntilMs = -1
	}
	var other board.SettingsPatch
	for _, f := range board.SettingFields {
		if f.Kind != board.SettingSpecial && f.IsPatched(p) {
			f.Patch(&other, f.Value(&next)^1)
		}
	}
	old = other.Apply(old)
	return cmp.Or(strings.Join(settingsChanges(&old, &next), "; "), "nothing")
}

// planTexts describes each planned change, relative to the ones before it.
func planTexts(settings board.Settings) []string {
	var out []string
	for i := range settings.Plan {
		c := &settings.Plan[i]
		out = append(out, fmt.Sprintf("%s at %s: %s", c.ID, terminal.FormatTime(c.AtMs), patchText(settings, &c.Patch)))
		settings = c.Patch.Apply(settings)
	}
	return out
}

type planAdd struct {
	At parse.When `required:"" env:"-" placeholder:"TIME" help:"When: 22:00, '2026-12-24 20:00' or 2h. --announcement-until then counts from there."`
	patchFlags
	Why string `env:"-" help:"Note for the plan and the settings history."`
	Yes bool   `env:"-" help:"Do not ask before the board shrinks to less than half, or tiles change colour."`
}

// Run plans a change.
func (c *planAdd) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	atMs := c.At.AfterMs(time.Now())
	patch, err := c.patch(time.UnixMilli(atMs))
	if err != nil {
		return terminal.UsageError(err)
	}
	if err := c.attach(ctx, root, &patch); err != nil {
		return err
	}
	if patch.Empty() {
		return terminal.UsageError(errNothingToChange)
	}
	if !c.Yes {
		if err := confirmShrink(ctx, root, s, &patch, atMs); err != nil {
			return err
		}
		if err := confirmRepaint(ctx, root, s, patch.Palette, true); err != nil {
			return err
		}
	}
	return changePlan(ctx, root, s, client.SettingsChange{PlanAdd: []client.PlannedChange{{AtMs: atMs, Patch: patch}}, Why: c.Why})
}

type planRemove struct {
	ID  []string `arg:"" help:"IDs of the changes, as shown by plan list."`
	Why string   `env:"-" help:"Note for the settings history."`
}

// Run takes changes off the plan.
func (c *planRemove) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return changePlan(ctx, root, s, client.SettingsChange{PlanRemove: c.ID, Why: c.Why})
}

// changePlan makes a change and shows the plan.
func changePlan(ctx context.Context, root *Command, s *terminal.Streams, change client.SettingsChange) error {
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.SettingsRecord, error) {
		return changeSettings(ctx, a, change, nil)
	}, func(w *tabwriter.Writer, r board.SettingsRecord) { printPlan(w, r.Settings, r.Plan) })
}
