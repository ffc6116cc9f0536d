package ctl

import (
	"context"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// confirmRepaint asks for confirmation if a palette would change how painted tiles look.
// A tile stores its colour's position in the palette, so a palette that only adds, renames or closes colours is safe.
// A planned palette counts even on an empty board, because people may paint until then.
func confirmRepaint(
	ctx context.Context, root *Command, s *terminal.Streams, palette []board.PaletteEntry, isPlanned bool,
) error {
	if palette == nil {
		return nil
	}
	current, err := send(ctx, root, getSettings)
	if err != nil {
		return err
	}
	if len(palette) < len(current.Palette) {
		return nil // the node refuses this palette, and says why
	}
	changed := 0
	for i, old := range current.Palette {
		if palette[i].RGB != old.RGB {
			changed++
		}
	}
	if changed == 0 {
		return nil
	}
	if !isPlanned {
		isPainted, err := send(ctx, root, hasPlacements)
		if err != nil || !isPainted {
			return err
		}
	}
	return terminal.Confirm(ctx, s, fmt.Sprintf("The palette replaces %s, and so repaints the tiles that have them. "+
		"To keep the tiles as they are, list the new colours after the current ones, or load the file on the desk.",
		terminal.FormatCount(changed, "colour")))
}

// hasPlacements reports whether anybody has painted on the board.
func hasPlacements(ctx context.Context, a *client.Admin) (bool, error) {
	regions, err := a.Regions(ctx)
	return slices.ContainsFunc(regions, func(r board.RegionReport) bool { return r.Placements > 0 }), err
}
