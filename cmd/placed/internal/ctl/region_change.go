package ctl

import (
	"cmp"
	"context"
	"fmt"
	"text/tabwriter"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// regionArea has the arguments that split, merge and move share.
type regionArea struct {
	Area string `arg:"" help:"X,Y,WIDTH,HEIGHT in tiles, or one tile as X,Y. Selects every region that overlaps it."`
	Why  string `env:"-" help:"Note for the settings history."`
}

type regionSplit struct{ regionArea }

// Run splits the regions.
func (c *regionSplit) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return c.change(ctx, root, s, board.RegionChange{Action: board.RegionSplit})
}

type regionMerge struct{ regionArea }

// Run merges the regions.
func (c *regionMerge) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return c.change(ctx, root, s, board.RegionChange{Action: board.RegionMerge})
}

// anyNode stands for the node that the hash chooses.
const anyNode = "any"

type regionMove struct {
	regionArea
	Node string `arg:"" help:"Address of the node, as cluster status shows it. With 'any', placed chooses the node again."`
}

// Run moves the regions.
func (c *regionMove) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	node := either(c.Node == anyNode, "", c.Node)
	return c.change(ctx, root, s, board.RegionChange{Action: board.RegionMove, Node: node})
}

// change applies a change to the area, and shows the regions that result.
func (c *regionArea) change(ctx context.Context, root *Command, s *terminal.Streams, change board.RegionChange) error {
	var err error
	if change.Area, err = parseTileOrRect(c.Area); err != nil {
		return terminal.UsageError(err)
	}
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) ([]board.RegionReport, error) {
		before, err := a.Regions(ctx)
		if err != nil {
			return nil, err
		}
		if _, err := a.ChangeRegions(ctx, change, c.Why); err != nil {
			return nil, err
		}
		var changed board.Rect
		for _, r := range overlapping(before, change.Area) {
			changed = changed.Union(r.Rect)
		}
		after, err := a.Regions(ctx)
		if err != nil {
			return nil, fmt.Errorf("the change is made, but the new regions cannot be listed: %w", err)
		}
		return overlapping(after, changed), nil
	}, func(w *tabwriter.Writer, regions []board.RegionReport) {
		fmt.Fprintln(w, "The regions there are now:")
		printRegions(w, regions)
	})
}

func parseTileOrRect(text string) (board.Rect, error) {
	if tile, err := parse.Point(text); err == nil {
		return board.Rect{X: tile.X, Y: tile.Y, Width: 1, Height: 1}, nil
	}
	return parse.Rect(text)
}

func overlapping(regions []board.RegionReport, area board.Rect) (found []board.RegionReport) {
	for _, r := range regions {
		if r.Rect.Overlaps(area) {
			found = append(found, r)
		}
	}
	return found
}

// formatRegion describes a region that the settings list.
func formatRegion(r board.Region) string {
	return board.FormatRect(r.Rect) + " on " + cmp.Or(r.Node, "any node")
}
