package model

import (
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// This file has the actions that change the settings.

// change changes the settings of the node and of the model, unless the open area would not fit on the board, or has to wait.
func (g *game) change(patch client.SettingsPatch, apply func(*settings)) {
	next := g.current()
	apply(&next)
	fits := next.size.Union(next.area) == next.size
	waits := g.held && next.area != board.Rect{}
	_, done := send(g, fits && !waits, func() (board.SettingsRecord, error) {
		return g.admin.ChangeSettings(g.ctx, must(g.admin.Settings(g.ctx)).Version, patch, "")
	})
	if done {
		g.addSettings(apply)
	}
}

func (g *game) addSettings(apply func(*settings)) {
	next := g.current()
	next.at = g.now
	apply(&next)
	g.settings = append(g.settings, next)
}

func (g *game) resize() {
	size := pick(g, filter(sizes, func(r board.Rect) bool { return r != g.current().size }))
	g.tell("resize to %dx%d", size.Width, size.Height)
	g.change(client.SettingsPatch{Width: &size.Width, Height: &size.Height}, func(s *settings) { s.size = size })
}

func (g *game) setOpenArea() {
	area := pick(g, openAreas)
	g.tell("set the open area %v", area)
	g.change(client.SettingsPatch{OpenArea: &area}, func(s *settings) { s.area = area })
}

func (g *game) setTitle() {
	title := fmt.Sprint("Title ", g.number(g.now))
	g.tell("set the title %q", title)
	g.change(client.SettingsPatch{Title: &title}, func(s *settings) { s.title = title })
}

func (g *game) closeOrOpen() {
	closed := !g.current().closed
	g.tell("%s the board", map[bool]string{true: "close", false: "open"}[closed])
	g.change(client.SettingsPatch{Frozen: &closed}, func(s *settings) { s.closed = closed })
}

// open opens the board if it is closed, as an action of its own.
func (g *game) open() {
	if g.current().closed {
		g.closeOrOpen()
		g.nextMoment()
	}
}
