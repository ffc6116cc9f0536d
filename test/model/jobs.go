package model

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// This file has stamps, clears, rollbacks and undos.

// startJob is send for a job, and returns its ID. A crash can come between storing a job and answering, so it looks at the list first.
func (g *game) startJob(start func(why string) (board.Job, error)) string {
	why := fmt.Sprint(g.now)
	job, _ := send(g, true, func() (board.Job, error) {
		jobs, err := g.admin.Jobs(g.ctx)
		if started := filter(jobs, func(j board.Job) bool { return j.Why == why }); err != nil || started != nil {
			return last(started), err
		}
		return start(why)
	})
	return job.ID
}

// area returns a rectangle on the board: from one of its tiles to the right edge, or only that tile.
func (g *game) area() board.Rect {
	corner, size := pick(g, g.visibleTiles()), g.current().size
	if g.roll(2) == 0 {
		return board.Rect{X: corner.X, Y: corner.Y, Width: size.Width - corner.X, Height: size.Height - corner.Y}
	}
	return board.Rect{X: corner.X, Y: corner.Y, Width: 1, Height: 1}
}

// paint starts a job that gives a rectangle one colour.
func (g *game) paint(rect board.Rect, w write, start func(why string) (board.Job, error)) {
	id := g.startJob(start)
	g.decisions = append(g.decisions, decision{at: g.now, id: id})
	for _, tile := range filter(tiles, rect.Contains) {
		w.at, w.tile, w.job = g.now, tile, id
		if w.clears || g.current().shown().Contains(tile) {
			g.writes = append(g.writes, w)
		} else {
			g.waiting = append(g.waiting, w)
		}
	}
}

// revealSurprises paints the waiting tiles that have opened, and waits until the node has done the same.
// A tile that was cleared or rolled back meanwhile is dropped. The tiles of an undone stamp go on waiting.
func (g *game) revealSurprises() {
	isDue := func(w write) bool { return g.current().shown().Contains(w.tile) && !g.undone(w.job) }
	g.waiting = filter(g.waiting, func(w write) bool { return w.at > g.eventStart(forever) })
	due := filter(g.waiting, isDue)
	g.waiting = slices.DeleteFunc(g.waiting, isDue)
	for _, w := range due {
		clearsIt := func(c write) bool { return c.clears && c.tile == w.tile && c.at > w.at && g.public(c) }
		if g.public(w) && !slices.ContainsFunc(g.writes, clearsIt) {
			w.stampedAt, w.at = w.at, g.now
			g.writes = append(g.writes, w)
		}
	}
	for _, w := range due {
		g.awaitStamp(w.job)
	}
}

// awaitStamp waits until a stamp has placed as many tiles as in the model.
func (g *game) awaitStamp(id string) {
	want := len(filter(g.writes, func(w write) bool { return w.job == id }))
	g.eventually(func() {
		job := last(filter(must(g.admin.Jobs(g.ctx)), func(j board.Job) bool { return j.ID == id }))
		if job.Placed < want {
			check(fmt.Errorf("this stamp has not placed its %d tiles: %+v", want, job))
		}
	})
}

func (g *game) stamp() { g.stampOn(g.area()) }

func (g *game) stampAllOver() { g.stampOn(g.current().size) }

func (g *game) stampOn(rect board.Rect) {
	colour := g.colour()
	g.tell("stamp colour %d on %v", colour, rect)
	rgb := board.DefaultSettings().Palette[colour].RGB
	picture := image.NewNRGBA(image.Rect(0, 0, rect.Width, rect.Height))
	for _, tile := range tiles { // the others stay transparent
		picture.Set(tile.X-rect.X, tile.Y-rect.Y, color.NRGBA{R: uint8(rgb >> 16), G: uint8(rgb >> 8), B: uint8(rgb), A: 0xff})
	}
	var file bytes.Buffer
	check(png.Encode(&file, picture))
	g.paint(rect, write{colour: colour}, func(why string) (board.Job, error) {
		return g.admin.Stamp(g.ctx, client.StampRequest{Picture: file.Bytes(), X: rect.X, Y: rect.Y, Why: why})
	})
}

func (g *game) clear() {
	rect := g.area()
	g.tell("clear %v", rect)
	g.paint(rect, write{clears: true}, func(why string) (board.Job, error) { return g.admin.Clear(g.ctx, rect, why) })
}

// since returns the start of a period: the beginning of time, or an earlier action.
func (g *game) since() int64 {
	if g.roll(2) == 0 {
		return 1
	}
	return pick(g, g.times)
}

// until returns the end of a period: now, or the moment before an earlier action.
func (g *game) until(since int64) int64 {
	if end := pick(g, g.times) - 1; end >= since && g.roll(2) == 1 {
		return end
	}
	return g.now
}

func (g *game) rollBackPlayer() {
	if p, since := g.painter(), g.since(); p != nil {
		g.rollBack(selection{p, pick(g, []board.Rect{g.area(), everywhere}), since, g.until(since)})
	}
}

func (g *game) rollBackArea() {
	since := g.since()
	g.rollBack(selection{nil, g.area(), since, g.until(since)})
}

// rollBackPlacement selects the shortest period that has a placement.
func (g *game) rollBackPlacement() {
	if w := pick(g, filter(byPlayers(g.writes), g.public)); w.player != nil {
		g.rollBack(selection{w.player, everywhere, w.at, g.times[g.number(w.at)] - 1})
	}
}

func (g *game) rollBack(asked selection) {
	request, hides := client.RollbackRequest{SinceMs: asked.since}, asked
	if asked.player != nil {
		request.User = board.UserID(asked.player.name)
	} else { // it stays within the event in which its period ends
		hides.since = max(asked.since, g.eventStart(asked.until))
	}
	if asked.rect != everywhere {
		request.Rect = &asked.rect
	}
	if asked.until != g.now {
		request.UntilMs = asked.until
	}
	g.tell("roll back %q in %v, from action %d to %d", request.User, asked.rect, g.number(asked.since), g.number(asked.until))
	g.revert(request, asked, decision{hides: &hides})
	g.protect()
}

// revert previews and starts a rollback or an undo.
func (g *game) revert(request client.RollbackRequest, asked selection, d decision) {
	d.at, d.id = g.now, "not started"
	decide := func() { g.decisions = append(g.decisions, d) }
	g.preview(asked, decide, func() board.RollbackPlan { return must(g.admin.PlanRollback(g.ctx, request)).RollbackPlan })
	g.decisions[len(g.decisions)-1].id = g.startJob(func(why string) (board.Job, error) {
		request.Why = why
		return g.admin.Rollback(g.ctx, request)
	})
}

func (g *game) undo() {
	d := pick(g, filter(g.decisions, func(d decision) bool { return !g.undone(d.id) }))
	if d.id == "" {
		return
	}
	g.tell("undo action %d", g.number(d.at))
	g.revert(client.RollbackRequest{Undo: d.id}, selection{}, decision{undoes: d.id})
}
