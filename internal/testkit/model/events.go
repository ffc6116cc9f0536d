package model

import (
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
)

// This file has the actions that end and correct events.

func (g *game) nextEvent() {
	g.tell("start the next event")
	g.startJob(func(why string) (board.Job, error) { return g.admin.NextEvent(g.ctx, len(g.finished)+1, why) })
	g.addSettings(func(s *settings) { s.closed, s.area = true, board.Rect{} })
	g.finished = append(g.finished, &event{end: g.now})
}

func (g *game) correctEvent() {
	e := pick(g, g.finished)
	if e == nil {
		return
	}
	number := slices.Index(g.finished, e) + 1
	title, hidden := fmt.Sprint("Title ", g.number(g.now)), g.roll(2) == 1
	g.tell("call event %d %q (hidden: %t)", number, title, hidden)
	address := fmt.Sprint(g.admin.URL, "/admin/v1/finished-events/", number)
	correct := func() ([]byte, error) {
		return g.call(g.admin.Token, "POST", address, map[string]any{"title": title, "hidden": hidden})
	}
	if _, done := send(g, !g.held, correct); done {
		e.title, e.hidden = title, hidden
	}
}
