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

// action is something that a player, the staff or fate does. Its function makes random choices, tells the story,
// sends the request, and adds to the model. It does nothing if it has nothing to choose from.
type action struct {
	name   string
	weight int // how often it happens, compared with the others
	run    func(*game)
}

var actions = []action{
	{"look", 8, (*game).look},
	{"join", 1, (*game).join},
	{"place", 30, (*game).place},
	{"repeat a colour", 2, (*game).repeatColour},
	{"report", 6, (*game).reportTile},

	{"resize", 4, (*game).resize},
	{"set the open area", 3, (*game).setOpenArea},
	{"set the title", 2, (*game).setTitle},
	{"close or open", 2, (*game).closeOrOpen},
	{"next event", 3, (*game).nextEvent},
	{"correct an event", 2, (*game).correctEvent},
	{"stamp", 2, (*game).stamp},
	{"clear", 1, (*game).clear},

	{"roll back", 3, (*game).rollBackPlayer},
	{"roll back an area", 2, (*game).rollBackArea},
	{"roll back one placement", 1, (*game).rollBackPlacement},
	{"undo", 4, (*game).undo},
	{"ban or unban", 3, (*game).banOrUnban},
	{"remove", 4, (*game).remove},
	{"remove the founder", 1, (*game).removeFounder},
	{"undo a removal", 3, (*game).undoRemoval},
	{"dismiss a report", 1, (*game).dismissReport},
	{"rename", 2, (*game).rename},
	{"erase", 1, (*game).erase},
	{"ban or unban a guest", 1, (*game).banOrUnbanGuest},
	{"name a guest", 1, (*game).nameGuest},
	{"sign a guest out", 1, (*game).signOutGuest},

	{"found a group", 4, (*game).foundGroup},
	{"follow a group", 4, (*game).followGroup},
	{"rename a group", 2, byEditor(renames)},
	{"list a group", 4, byEditor(lists)},
	{"paint for a group", 3, (*game).paintForGroup},
	{"add an editor", 3, byEditor(appoints)},
	{"resign", 2, byEditor(resigns)},
	{"take over", 2, byEditor(takesOver)},
	{"put a template", 2, byEditor(draws)},
	{"delete a template", 1, byEditor(deletes)},
	{"dissolve a group", 1, byEditor(dissolves)},
	{"report a group", 3, (*game).reportGroup},
	{"moderate a group", 3, (*game).moderateGroup},
	{"hand a group over", 2, (*game).handOverGroup},

	{"back up", 3, (*game).backUp},
	{"restore", 3, (*game).restore},
	{"move", 1, (*game).move},
	{"reset", 1, (*game).reset},
	{"crash", 3, (*game).crash},
	{"hold the level", 1, (*game).holdLevel},
	{"finish the upgrade", 2, (*game).finishUpgrade},
}

// colours is how many colours of the palette are used. Few, so that they repeat.
const colours = 4

// colour returns a random colour. In a scene, it is never blank, and differs from the previous action's.
func (g *game) colour() board.Colour {
	return board.Colour((1 + g.number(g.now)%(colours-1) + g.roll(colours)) % colours)
}

// somebody returns a player who can still sign in.
func (g *game) somebody() *player {
	return pick(g, filter(g.players, func(p *player) bool { return p.existsAt(forever) }))
}

// painter returns a player who has placed on this board, or nil.
func (g *game) painter() *player {
	return pick(g, filter(g.players, func(p *player) bool { return len(byPlayer(g.writes, p)) > 0 }))
}

// join signs in as the page does: as a guest, who then chooses a name.
func (g *game) join() {
	p := &player{joined: g.now, erased: forever, name: fmt.Sprintf("%s%d", []string{"Ann", "Bob", "Cy"}[len(g.players)%3], g.number(g.now))}
	g.tell("%s joins", p.name)
	guest, _ := send(g, true, func() (client.SignedIn, error) { return g.api(nil).Anonymous(g.ctx) })
	named, _ := send(g, true, func() ([]byte, error) { return g.call(guest.Token, "POST", g.url+"/api/login/"+p.name, nil) })
	p.token = decode[client.SignedIn](named).Token
	g.players = append(g.players, p)
}

func (g *game) place() {
	p := pick(g, filter(g.players, func(p *player) bool { return p.existsAt(forever) && !g.banned(p) }))
	if p == nil || g.roll(6) == 5 { // this one may be refused
		g.placeAs(g.somebody(), pick(g, tiles), g.colour())
		return
	}
	g.open()
	g.placeAs(p, pick(g, g.openTiles()), g.colour())
}

func (g *game) repeatColour() {
	tile := pick(g, g.visibleTiles())
	g.placeAs(g.somebody(), tile, g.shown(tile, forever).colour)
}

func (g *game) placeAs(p *player, tile board.Point, colour board.Colour) {
	w := write{at: g.now, tile: tile, colour: colour, player: p}
	g.tell("%s places colour %d on %v", p.name, w.colour, tile)
	allowed := g.current().shown().Contains(tile) && !g.current().closed && !g.banned(p)
	request := client.PostRequest{X: tile.X, Y: tile.Y, Colour: int(w.colour)}
	post := func() (client.PostOutcome, error) { return g.api(p).PostPlacement(g.ctx, fmt.Sprint(w.at), request) }
	if outcome, done := send(g, allowed, post); done {
		g.writes = append(g.writes, w)
		g.eventually(func() {
			if outcome.Verdict != "accepted" { // only recorded so far
				outcome = must(post())
				check(equal("the verdict", outcome.Verdict, "accepted"))
			}
		})
	}
}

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

// open opens the board if it is closed, as an action of its own.
func (g *game) open() {
	if g.current().closed {
		g.closeOrOpen()
		g.nextMoment()
	}
}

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
		g.writes = append(g.writes, w)
	}
}

func (g *game) stamp() {
	rect, colour := g.area(), g.colour()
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

func (g *game) banOrUnban() {
	p := g.painter()
	if p == nil {
		return
	}
	b := ban{player: p, lifts: g.banned(p)}
	g.tell("%s %s", map[bool]string{true: "unban", false: "ban"}[b.lifts], p.name)
	send(g, true, func() (board.UserID, error) {
		if b.lifts {
			return g.admin.Unban(g.ctx, board.UserID(p.name), "")
		}
		return g.admin.Ban(g.ctx, board.UserID(p.name), board.BannedForever, "")
	})
	g.bans = append(g.bans, b)
}

func (g *game) remove() { g.removePlayer(g.painter(), g.since()) }

// removeFounder removes a founder from the previous action on, which usually leaves their group.
func (g *game) removeFounder() {
	founder := pick(g, g.groups(isShown)).founder
	if len(byPlayer(g.writes, founder)) > 0 {
		g.removePlayer(founder, g.times[len(g.times)-2])
	}
}

func (g *game) removePlayer(p *player, since int64) {
	r := &removal{selection: selection{player: p, rect: everywhere, since: since, until: g.now}}
	bans := g.roll(2) == 0
	if r.player == nil {
		return
	}
	request := client.RemovalRequest{Users: []board.UserID{board.UserID(r.player.name)}, SinceMs: r.since}
	if bans {
		request.BanUntilMs = board.BannedForever
		g.bans = append(g.bans, ban{player: r.player, removal: r})
	}
	g.tell("remove %s from action %d on (ban: %t)", r.player.name, g.number(r.since), bans)
	decide := func() { g.removals = append(g.removals, r) }
	g.previewRemoval(decide, func() (board.RemovalPlan, error) { return g.admin.PlanRemoval(g.ctx, request) })
	answer, _ := send(g, true, func() (board.Removal, error) { return g.admin.Remove(g.ctx, request) })
	r.id = answer.ID
}

func (g *game) undoRemoval() {
	r := pick(g, filter(g.removals, func(r *removal) bool { return !r.undone }))
	if r == nil {
		return
	}
	g.tell("undo the removal of %s", r.player.name)
	g.previewRemoval(func() {
		for _, part := range g.removals {
			part.undone = part.undone || part.id == r.id
		}
	}, func() (board.RemovalPlan, error) { return g.admin.PlanUndoRemoval(g.ctx, r.id) })
	send(g, true, func() (board.Removal, error) { return g.admin.UndoRemoval(g.ctx, r.id, "") })
}

func (g *game) rename() {
	p, name := g.somebody(), fmt.Sprint("Dee", g.number(g.now))
	g.tell("rename %s to %s", p.name, name)
	send(g, true, func() (client.PersonChanged, error) { return g.admin.Rename(g.ctx, p.name, name, "") })
	p.name = name
}

// erase erases a player. Another one joins, so that somebody can always play.
func (g *game) erase() {
	p := g.somebody()
	g.tell("erase %s", p.name)
	answer, _ := send(g, true, func() (client.PersonChanged, error) { return g.admin.Erase(g.ctx, p.name, "") })
	p.name, p.erased = string(answer.User), g.now
	g.nextMoment()
	g.join()
}
