package model

import (
	"cmp"
	"net/http"

	"github.com/placed-board/placed/board"
)

// This file has the region size, as the operators' page changes and shows it.

const mapPath = "/admin/v1/regions/map"

func (s settings) regionSide() int { return cmp.Or(s.regionSize, board.BlockSize) }

// resizeRegions switches between regions of one block and of four.
func (g *game) resizeRegions() {
	next := g.current()
	next.regionSize = board.BlockSize
	if g.current().regionSide() == board.BlockSize {
		next.regionSize = 2 * board.BlockSize
	}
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

func (g *game) readRegions(got, want *lines) {
	type state struct {
		Regions struct{ Width, Height, Size int }
	}
	const format = "%dx%d tiles in regions of %d"
	node := decode[state](must(g.call(g.admin.Token, http.MethodGet, g.admin.URL+mapPath+"/state", nil))).Regions
	s := g.current()
	got.add(format, node.Width, node.Height, node.Size)
	want.add(format, s.size.Width, s.size.Height, s.regionSide())
}
