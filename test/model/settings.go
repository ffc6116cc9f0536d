package model

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// This file has the model of the settings, their actions and their reader.

// settings is one version of the settings. The lists in it never change.
type settings struct {
	defences

	at     int64
	size   board.Rect
	area   board.Rect // the open area, or zero
	title  string
	closed bool // also during a pause
	plans  []plan

	decided    ranks
	regionSize int // zero for the default
	layout     layout
}

// patch changes one setting. A request or a plan has a list of them.
type patch = client.SettingsPatch

func (s settings) shown() board.Rect { return cmp.Or(s.area, s.size) }

func (s settings) isValid() bool { return s.size.Union(s.area) == s.size }

// with returns the settings after some patches.
func (s settings) with(patches ...patch) settings {
	for _, p := range patches {
		switch {
		case p.Width != nil:
			s.size = board.Rect{Width: *p.Width, Height: *p.Height}
		case p.OpenArea != nil:
			s.area = *p.OpenArea
		case p.Title != nil:
			s.title = *p.Title
		case p.Frozen != nil:
			s.closed, s.paused = *p.Frozen, p.Paused != nil
		case p.Curtain != nil:
			s.curtain = *p.Curtain
		case p.ProjectorNamesOff != nil:
			s.namesOff = *p.ProjectorNamesOff
		case p.Protected != nil:
			s.protected = tilesIn(*p.Protected...)
		case p.Private != nil:
			s.private, s.privateByHost = *p.Private, false
		case p.Captcha != nil:
			s.captcha = *p.Captcha
		case p.InvitesOnly != nil:
			s.invitesOnly = *p.InvitesOnly
		case p.BlockedWordsID != nil:
			s.wordsID = *p.BlockedWordsID
		case p.NewcomerWaitMs != nil:
			s.waitMs = *p.NewcomerWaitMs
		case p.SignInsPerHour != nil:
			s.signIns = *p.SignInsPerHour
		case p.PlayersPerAddress != nil:
			s.players = *p.PlayersPerAddress
		}
	}
	return s
}

// merged returns one patch that does all that some patches do.
func merged(patches []patch) (all patch) {
	for _, p := range patches {
		check(json.Unmarshal(must(json.Marshal(p)), &all))
	}
	return all
}

func describe(patches ...patch) string { return string(must(json.Marshal(merged(patches)))) }

// addSettings adds a version that a person has made.
func (g *game) addSettings(next settings) {
	next.decided = g.current().ranksAfter(next, g.now)
	g.addUndecided(next)
}

// addUndecided adds a version that a plan or a restore has made. The caller has set its ranks.
func (g *game) addUndecided(next settings) {
	next.at = g.now
	g.settings = append(g.settings, next)
}

// change changes the settings of the node and of the model, unless that must be refused.
func (g *game) change(p patch) {
	g.tell("set %s", describe(p))
	next := g.current().with(p)
	allowed := g.current().mayBecome(next)
	_, done := send(g, allowed, func() (board.SettingsRecord, error) {
		return g.admin.ChangeSettings(g.ctx, must(g.admin.Settings(g.ctx)).Version, p, "")
	})
	if done {
		g.addSettings(next)
		g.protect()
	}
}

// chooser chooses a patch that would change the current settings.
type chooser func(*game) patch

// changing returns the action that changes a setting at once.
func changing(choose chooser) func(*game) { return func(g *game) { g.change(choose(g)) } }

func otherSize(g *game) patch {
	size := pick(g, filter(sizes, func(r board.Rect) bool { return r != g.current().size }))
	return patch{Width: &size.Width, Height: &size.Height}
}

func someOpenArea(g *game) patch { return patch{OpenArea: new(pick(g, openAreas))} }

func noOpenArea(*game) patch { return patch{OpenArea: &board.Rect{}} }

func newTitle(g *game) patch { return patch{Title: new(fmt.Sprint("Title ", g.number(g.now)))} }

func closedOrOpen(g *game) patch { return patch{Frozen: new(!g.current().closed)} }

// open opens the board if it is closed, as an action of its own.
func (g *game) open() {
	if g.current().closed {
		g.change(closedOrOpen(g))
		g.nextMoment()
	}
}

// readSettings compares what operators see of the settings.
func (g *game) readSettings(got, want *lines) {
	const format = "size %v, open area %v, title %q, closed %t, %+v"
	node, s := must(g.admin.Settings(g.ctx)), g.current()
	got.add(format, node.Bounds(), node.OpenArea, node.Title, node.Frozen, defencesOf(&node.Settings))
	want.add(format, s.size, s.area, s.title, s.closed, s.defences)
	for _, p := range node.Plan {
		got.add("the plan %v", planOf(p))
	}
	for _, p := range s.plans {
		want.add("the plan %v", p)
	}
}

// staysClosed reports whether the board is closed, without a pause or a planned opening.
func (s settings) staysClosed() bool {
	opens := func(future settings) bool { return !future.closed }
	return s.closed && !s.paused && !slices.ContainsFunc(s.future(), opens)
}
