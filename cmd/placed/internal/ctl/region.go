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
)

type regionCommand struct {
	List  regionList  `cmd:"" help:"Show every region with its owner and rate, and a map of both."`
	Top   regionTop   `cmd:"" help:"Show the busiest regions with their waiting times, and whether balancing would help."`
	Split regionSplit `cmd:"" help:"Divide regions into quarters or halves. A block of 100x100 tiles is the smallest region."`
	Merge regionMerge `cmd:"" help:"Join neighbouring regions that form a rectangle."`
	Move  regionMove  `cmd:"" help:"Run regions on a node of your choice. While that node is gone or faulty, others run them."`
	Size  regionSize  `cmd:"" help:"Divide the whole board into equal regions. Undoes all splits, merges and moves."`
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
	fmt.Fprintf(w, "region\ttiles\towner\tplacements\tper second\twait\tturned away per second\n")
	for _, r := range regions {
		fmt.Fprintf(w, "%d,%d\t%s\t%s\t%d\t%.1f\t%.1f ms\t%.1f\n", r.Col, r.Row, board.FormatRect(r.Rect), ownerText(&r),
			r.Placements, r.PerSecond, r.WaitMs, r.RefusedPerSecond)
	}
}

// ownerText names a region's owner, and says whether an operator has chosen it.
func ownerText(r *board.RegionReport) string {
	owner := cmp.Or(r.Owner, "nobody")
	switch r.MovedTo {
	case "":
		return owner
	case r.Owner:
		return owner + " (moved)"
	}
	return owner + " (in place of " + r.MovedTo + ")"
}

// shades show placement rates, from zero to the highest.
const shades = " .:-=+*#%@"

func ownerLetter(i int) byte { return 'a' + byte(i%26) }

// regionMap draws the board: a letter for the owner of each region, and beside it how busy it is.
// A column or row of the map begins wherever a region begins, so a large region may fill several.
func regionMap(regions []board.RegionReport) string {
	var owners []string
	var xs, ys []int
	maxRate := 0.0
	regionOf := map[board.BlockID]*board.RegionReport{}
	for i, r := range regions {
		owners, xs, ys = append(owners, r.Owner), append(xs, r.Rect.X), append(ys, r.Rect.Y)
		maxRate = max(maxRate, r.PerSecond)
		for block := range r.Rect.Blocks() {
			regionOf[block] = &regions[i]
		}
	}
	owners, xs, ys = sortedSet(owners), sortedSet(xs), sortedSet(ys)
	var b strings.Builder
	for _, y := range ys {
		for _, x := range xs {
			r := regionOf[board.Point{X: x, Y: y}.Block()]
			shade := 0
			if r.PerSecond > 0 {
				shade = 1 + int(r.PerSecond/maxRate*float64(len(shades)-2))
			}
			b.WriteByte(ownerLetter(slices.Index(owners, r.Owner)))
			b.WriteByte(shades[shade])
		}
		b.WriteByte('\n')
	}
	for i, owner := range owners {
		fmt.Fprintf(&b, "%c = %s\n", ownerLetter(i), cmp.Or(owner, "nobody"))
	}
	fmt.Fprintf(&b, "%q: from 0 to %.1f placements a second\n", shades, maxRate)
	return b.String()
}

func sortedSet[T cmp.Ordered](list []T) []T {
	return slices.Compact(slices.Sorted(slices.Values(list)))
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
		plan, err := a.PlanBalance(ctx)
		if err != nil {
			return nil, err
		}
		advice = regionAdvice(root, &plan)
		regions, err := a.Regions(ctx)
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
	var old board.Settings
	noteLayout := func(current *board.Settings, _ *client.SettingsChange) error {
		old = *current
		return nil
	}
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.SettingsRecord, error) {
		return changeSettings(ctx, a, change, noteLayout)
	}, func(w *tabwriter.Writer, r board.SettingsRecord) { printResize(w, &old, &r.Settings) })
}

// printResize says what a change of the region size moves.
func printResize(w *tabwriter.Writer, old, next *board.Settings) {
	if old.RegionSize == next.RegionSize && len(old.Regions) == 0 {
		fmt.Fprintf(w, "The region size is already %d, so nothing moves.\n", old.RegionSize)
		return
	}
	fmt.Fprintf(w, "region size\t%d (was %d)\n", next.RegionSize, old.RegionSize)
	fmt.Fprintf(w, "regions\t%d (was %d)\n", len(next.RegionsIn(next.Bounds())), len(old.RegionsIn(old.Bounds())))
	if len(old.Regions) > 0 {
		fmt.Fprintln(w, "All splits, merges and moves are undone.")
	}
	fmt.Fprintln(w, "The blocks move to the owners of the new regions while people play. No stored data is copied.")
	fmt.Fprintln(w, "To see the owners, run: placed ctl region list")
}
