package model

import (
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
)

// This file has the actions that end and correct events.

// event is a finished event. Two histories can end an event with the same start at different times.
type event struct {
	start int64 // the end of the event before it, or else the creation of the board
	end   int64
}

// correction is a host's newest word on the title of a finished event, and on whether it is hidden.
type correction struct {
	event
	title  string
	hidden bool

	onlyRenames bool // a restore has kept the title, so hidden is no new decision
}

// corrected returns the newest correction of an event, or the zero value.
func (m *model) corrected(e event) correction {
	return last(filter(m.corrections, func(c correction) bool { return c.event == e }))
}

// currentStart returns the start of the current event.
func (h *history) currentStart() int64 { return max(h.created, h.eventStart(forever)) }

func (g *game) nextEvent() {
	g.tell("start the next event")
	start := func(why string) (board.Job, error) { return g.admin.NextEvent(g.ctx, len(g.finished)+1, why) }
	if g.awaitsOpening() {
		send(g, false, func() (board.Job, error) { return start("") })
		return
	}
	g.startJob(start)
	g.endEvent()
}

// awaitsOpening reports whether an event has finished, and the board has not opened since.
func (m *model) awaitsOpening() bool { return len(m.finished) > 0 && !m.hasOpened() }

// endEvent ends the current event of the model.
func (g *game) endEvent() {
	next := g.current()
	next.closed, next.paused = true, false
	next.area, next.protected = board.Rect{}, tileSet{}
	next.plans = next.plansForNextEvent()
	g.addSettings(next)
	g.finished = append(g.finished, event{start: g.currentStart(), end: g.now})
}

func (g *game) correctEvent() { g.correct(pick(g, g.finished), g.roll(2) == 1) }

func (g *game) hideEvent() { g.correct(pick(g, g.finished), true) }

func (g *game) correct(e event, hidden bool) {
	number := slices.Index(g.finished, e) + 1
	if number == 0 {
		return
	}
	c := correction{event: e, title: fmt.Sprint("Title ", g.number(g.now)), hidden: hidden}
	g.tell("call event %d %q (hidden: %t)", number, c.title, hidden)
	_, done := send(g, true, func() (board.FinishedEvent, error) {
		return g.admin.CorrectEvent(g.ctx, number, board.EventCorrection{Title: &c.title, Hidden: &hidden}, "")
	})
	if done {
		g.corrections = append(g.corrections, c)
	}
	if done && hidden {
		g.protect()
	}
}
