package ctl

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/regionadvice"
)

type regionCommand struct {
	List regionList `cmd:"" help:"Show every region with its owner and rate, and a map of both."`
	Top  regionTop  `cmd:"" help:"Show the busiest regions with their waiting times and refusals, and whether another size would help."`
	Size regionSize `cmd:"" help:"Change the region size while the board runs."`
}

type regionList struct{}

// Run shows the regions.
func (regionList) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) ([]board.RegionReport, error) { return a.Regions(ctx) },
		func(w *tabwriter.Writer, regions []board.RegionReport) {
			printRegions(w, regions)
			fmt.Fprint(w, regionMap(regions))
		})
}

func printRegions(w *tabwriter.Writer, regions []board.RegionReport) {
	fmt.Fprintf(w, "region\ttiles\towner\tplacements\tper second\twait\trefused per second\n")
	for _, r := range regions {
		fmt.Fprintf(w, "%d,%d\t%s\t%s\t%d\t%.1f\t%.1f ms\t%.1f\n", r.Col, r.Row, formatRect(r.Rect), cmp.Or(r.Owner, "nobody"),
			r.Placements, r.PerSecond, r.WaitMs, r.RefusedPerSecond)
	}
}

// shades show placement rates, from zero to the highest.
const shades = " .:-=+*#%@"

func ownerLetter(i int) byte { return 'a' + byte(i%26) }

// regionMap draws the board: a letter for the owner of each region, and beside it how busy it is.
func regionMap(regions []board.RegionReport) string {
	var owners []string
	maxRate := 0.0
	for _, r := range regions {
		if !slices.Contains(owners, r.Owner) {
			owners = append(owners, r.Owner)
		}
		maxRate = max(maxRate, r.PerSecond)
	}
	slices.Sort(owners)
	var b strings.Builder
	for i, r := range regions {
		if r.Col == 0 && i > 0 {
			b.WriteByte('\n')
		}
		owner := slices.Index(owners, r.Owner)
		b.WriteByte(ownerLetter(owner))
		shade := 0
		if r.PerSecond > 0 {
			shade = 1 + int(r.PerSecond/maxRate*float64(len(shades)-2))
		}
		b.WriteByte(shades[shade])
	}
	b.WriteByte('\n')
	for i, owner := range owners {
		fmt.Fprintf(&b, "%c = %s\n", ownerLetter(i), cmp.Or(owner, "nobody"))
	}
	fmt.Fprintf(&b, "%q: from 0 to %.1f placements a second\n", shades, maxRate)
	return b.String()
}

type regionTop struct {
	Count int `short:"n" default:"10" help:"Number of regions to show."`
}

// Run shows the busiest regions.
func (c regionTop) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	if c.Count < 1 {
		return terminal.Usagef("--count %d must be at least 1", c.Count)
	}
	var advice string
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) ([]board.RegionReport, error) {
		regions, err := a.Regions(ctx)
		advice = regionadvice.For(regions)
		slices.SortStableFunc(regions, func(a, b board.RegionReport) int {
			return cmp.Or(cmp.Compare(b.PerSecond+b.RefusedPerSecond, a.PerSecond+a.RefusedPerSecond), cmp.Compare(b.Placements, a.Placements))
		})
		return regions[:min(len(regions), c.Count)], err
	}, func(w *tabwriter.Writer, top []board.RegionReport) {
		printRegions(w, top)
		fmt.Fprintf(w, "\n%s\n", advice)
	})
}

type regionSize struct {
	Size int    `arg:"" help:"Side length of a region in tiles, a multiple of 100 up to 10000."`
	Why  string `help:"Note for the settings history."`
}

// Run changes the region size.
func (c regionSize) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	change := client.SettingsChange{Patch: &board.SettingsPatch{RegionSize: &c.Size}, Why: c.Why}
	var oldSize int
	noteSize := func(current *board.Settings, _ *client.SettingsChange) error {
		oldSize = current.RegionSize
		return nil
	}
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.SettingsRecord, error) {
		return changeSettings(ctx, a, change, noteSize)
	}, func(w *tabwriter.Writer, r board.SettingsRecord) { printResize(w, oldSize, &r.Settings) })
}

// printResize says what a change of the region size moves.
func printResize(w *tabwriter.Writer, oldSize int, s *board.Settings) {
	if oldSize == s.RegionSize {
		fmt.Fprintf(w, "The region size is already %d, so nothing moves.\n", oldSize)
		return
	}
	regions := func(size int) int { return ((s.Width + size - 1) / size) * ((s.Height + size - 1) / size) }
	fmt.Fprintf(w, "region size\t%d (was %d)\n", s.RegionSize, oldSize)
	fmt.Fprintf(w, "regions\t%d (was %d)\n", regions(s.RegionSize), regions(oldSize))
	fmt.Fprintln(w, "The blocks move to the owners of the new regions while people play. No stored data is copied.")
	fmt.Fprintln(w, "To see the owners, run: placed ctl region list")
}
