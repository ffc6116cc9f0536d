package model

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
)

// This file has the regions, as operators change and see them.

const mapPath = "/admin/v1/regions/map"

// layout describes the regions of the two blocks that the model's largest board has.
type layout struct {
	joined bool      // one region runs both blocks
	nodes  [2]string // to which each block was moved
}

func (s settings) hasTwoBlocks() bool { return s.size.Width > board.BlockSize }

func (s settings) regionSide() int { return cmp.Or(s.regionSize, board.BlockSize) }

// resizeRegions switches between regions of one block and of four.
func (g *game) resizeRegions() {
	next := g.current()
	next.regionSize = board.BlockSize
	if g.current().regionSide() == board.BlockSize {
		next.regionSize = 2 * board.BlockSize
	}
	next.layout = layout{joined: next.regionSize > board.BlockSize}
	g.tell("set the region size to %d", next.regionSize)
	_, done := send(g, true, func() ([]byte, error) {
		body := map[string]any{"action": "resize", "size": next.regionSize}
		request := g.newRequest(g.admin.Token, http.MethodPost, g.admin.URL+mapPath+"/actions", body)
		request.Header.Set("Origin", g.admin.URL)
		request.Header.Set("Placed-Page", "1")
		return g.do(request)
	})
	if done {
		g.addSettings(next)
		g.protect()
	}
}

// splitOrMerge does whichever changes the layout. Neither is possible on a board of one block.
func (g *game) splitOrMerge() {
	next := g.current()
	change := board.RegionChange{Action: board.RegionMerge, Area: next.size}
	if next.layout.joined {
		change.Action = board.RegionSplit
	}
	if next.layout.nodes[0] != next.layout.nodes[1] {
		next.layout.nodes = [2]string{}
	}
	next.layout.joined = !next.layout.joined
	g.tell("%s the regions", change.Action)
	_, done := send(g, next.hasTwoBlocks(), func() (board.SettingsRecord, error) {
		isJoined := len(must(g.admin.Regions(g.ctx))) == 1
		if next.hasTwoBlocks() && isJoined == next.layout.joined {
			return board.SettingsRecord{}, nil // the attempt before a crash has done it
		}
		return g.admin.ChangeRegions(g.ctx, change, "")
	})
	if done {
		g.addSettings(next)
		g.protect()
	}
}

// moveRegion moves the first region to a node, or gives it back to the hash.
func (g *game) moveRegion() {
	next := g.current()
	change := board.RegionChange{Action: board.RegionMove, Area: board.Rect{Width: 1, Height: 1}}
	g.tell("move the first region")
	_, done := send(g, true, func() (board.SettingsRecord, error) {
		if next.layout.nodes[0] == "" {
			members := must(g.admin.Cluster(g.ctx)).Members
			change.Node = members[slices.IndexFunc(members, func(m board.NodeReport) bool { return m.Serving })].Address
		}
		return g.admin.ChangeRegions(g.ctx, change, "")
	})
	switch {
	case !next.hasTwoBlocks(): // a change forgets the block outside the board
		next.layout = layout{joined: change.Node == "" && next.regionSide() > board.BlockSize}
	case next.layout.joined:
		next.layout.nodes[1] = change.Node
	}
	next.layout.nodes[0] = change.Node
	if done {
		g.addSettings(next)
		g.protect()
	}
}

// balance must change nothing, because the players are too few to overload a node.
func (g *game) balance() {
	g.tell("balance the cluster")
	send(g, true, func() (struct{}, error) {
		return struct{}{}, g.admin.Balance(g.ctx, must(g.admin.PlanBalance(g.ctx)), "")
	})
}

func (g *game) readRegions(got, want *lines) {
	type state struct {
		Regions struct {
			Width, Height, Size int
			Rect                [][4]int
			Moved               map[int]string
		}
	}
	const format, regionFormat = "%dx%d tiles in regions of %d", "a region begins at %d, and was moved to %q"
	node := decode[state](must(g.call(g.admin.Token, http.MethodGet, g.admin.URL+mapPath+"/state", nil))).Regions
	got.add(format, node.Width, node.Height, node.Size)
	for i, rect := range node.Rect {
		got.add(regionFormat, rect[0], node.Moved[i])
	}
	s := g.current()
	want.add(format, s.size.Width, s.size.Height, s.regionSide())
	want.add(regionFormat, 0, s.layout.nodes[0])
	if s.hasTwoBlocks() && !s.layout.joined {
		want.add(regionFormat, board.BlockSize, s.layout.nodes[1])
	}
}
