package model

import (
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// This file has the actions in which players join, paint, are renamed and are erased.

// somebody returns a player who can still sign in.
func (g *game) somebody() *player {
	return pick(g, filter(g.players, func(p *player) bool { return p.existsAt(forever) }))
}

// painter returns a player who has placed on this board, or nil.
func (g *game) painter() *player {
	return pick(g, filter(g.players, func(p *player) bool { return len(byPlayer(g.writes, p)) > 0 }))
}

func (g *game) join() {
	g.admitNewcomers()
	p := &player{joined: g.now, erased: forever, name: fmt.Sprintf("%s%d", []string{"Ann", "Bob", "Cy"}[len(g.players)%3], g.number(g.now))}
	g.tell("%s joins", p.name)
	p.token = g.signUpAs(p.name)
	g.players = append(g.players, p)
}

// signUpAs signs in as the page does: as a guest, who then chooses a name. It returns the token.
func (g *game) signUpAs(name string) string {
	guest := g.signUp("")
	login := func() ([]byte, error) { return g.call(guest.Token, "POST", g.url+"/api/login/"+name, nil) }
	named, _ := send(g, true, login)
	return decode[client.SignedIn](named).Token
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
	allowed := slices.Contains(g.openTiles(), tile) && !g.current().closed && !g.banned(p)
	post := func() (client.PostOutcome, error) { return g.post(w) }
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

// post sends a player's placement. Its time is the idempotency key, so sending it again is a retry.
func (g *game) post(w write) (client.PostOutcome, error) {
	request := client.PostRequest{X: w.tile.X, Y: w.tile.Y, Colour: int(w.colour)}
	return g.api(w.player).PostPlacement(g.ctx, fmt.Sprint(w.at), request)
}

func (g *game) rename() {
	p, name := g.somebody(), fmt.Sprint("Dee", g.number(g.now))
	g.tell("rename %s to %s", p.name, name)
	send(g, true, func() (client.PersonChanged, error) { return g.admin.Rename(g.ctx, p.name, name, "") })
	p.name = name
}

// erase erases a player. Another one joins first, so that somebody can always play.
func (g *game) erase() {
	p := g.somebody()
	g.join()
	g.nextMoment()
	g.tell("erase %s", p.name)
	answer, _ := send(g, true, func() (client.PersonChanged, error) { return g.admin.Erase(g.ctx, p.name, "") })
	p.name, p.erased = string(answer.User), g.now
	g.protect()
}
