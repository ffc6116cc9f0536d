package model

import (
	"time"

	"github.com/placed-board/placed/client"
)

// This file has the action that tries the newcomers' wait.

// turnWaitOffAndOn lets two players join under a long wait. While the wait is off, one of them places a tile.
// When the wait is on again, it must hold back only the other player.
//
// The other actions expect that nobody waits, so the wait is off at the end, and both players have placed a tile.
func (g *game) turnWaitOffAndOn() {
	g.open()
	g.setWait(time.Hour)
	quick, slow := g.joinAndReturn(), g.joinAndReturn()
	g.placeTooEarly(quick)

	g.setWait(0)
	g.placeOnOpenTile(quick)
	first := g.writes[len(g.writes)-1]

	g.setWait(time.Hour)
	g.retryAccepted(first)
	g.placeTooEarly(slow)
	g.placeOnOpenTile(quick)

	g.setWait(0)
	g.placeOnOpenTile(slow)
}

func (g *game) setWait(wait time.Duration) {
	g.change(patch{NewcomerWaitMs: new(wait.Milliseconds())})
	g.nextMoment()
}

func (g *game) joinAndReturn() *player {
	g.join()
	g.nextMoment()
	return g.players[len(g.players)-1]
}

func (g *game) placeOnOpenTile(p *player) {
	g.placeAs(p, pick(g, g.openTiles()), g.colour())
	g.nextMoment()
}

func (g *game) placeTooEarly(p *player) {
	g.tell("%s places during the wait", p.name)
	w := write{at: g.now, tile: pick(g, g.openTiles()), colour: g.colour(), player: p}
	send(g, false, func() (client.PostOutcome, error) { return g.post(w) })
	g.nextMoment()
}

// retryAccepted sends a player's newest placement again. The answer must be the same (I3).
func (g *game) retryAccepted(w write) {
	g.tell("%s retries the accepted placement", w.player.name)
	g.eventually(func() {
		outcome, _ := send(g, true, func() (client.PostOutcome, error) { return g.post(w) })
		check(equal("the verdict of a retry", outcome.Verdict, "accepted"))
	})
}
