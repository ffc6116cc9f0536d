package model

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// This file has the settings that protect people, and what strangers may do under them.

// defences are the settings whose newest decision a restore keeps.
type defences struct {
	private, privateByHost, captcha, paused, invitesOnly bool

	waitMs    int64 // of newcomers
	signIns   int   // the limit per hour, or 0 for the node's flag
	players   int   // per address, or 0 for the default
	protected tileSet
	wordsID   string // of the blocked words

	curtain, namesOff bool // of the projector
}

func defencesOf(s *board.Settings) defences {
	return defences{
		s.Private, s.PrivateByHost, s.Captcha, s.Paused, s.InvitesOnly,
		s.NewcomerWaitMs, s.SignInsPerHour, s.PlayersPerAddress, tilesIn(s.Protected...), s.BlockedWordsID,
		s.Curtain, s.ProjectorNamesOff,
	}
}

// tileSet says for each item of tiles whether it is in the set.
type tileSet [6]bool

func tilesIn(areas ...board.Rect) (set tileSet) {
	for i, tile := range tiles {
		set[i] = slices.ContainsFunc(areas, func(r board.Rect) bool { return r.Contains(tile) })
	}
	return set
}

func (set tileSet) has(tile board.Point) bool { return set[slices.Index(tiles, tile)] }

// protectedAreas leave a tile of each open area free.
var protectedAreas = []board.Rect{
	{Y: 1, Width: 1, Height: 1}, {X: 100, Width: 2, Height: 1}, {X: 50, Width: 1, Height: 1},
}

func privateOrPublic(g *game) patch { return patch{Private: new(!g.current().private)} }

// switchAsHost lets a new host publish the board, or else make it private: by the switch, or by a guest list.
func (g *game) switchAsHost() {
	current := g.current()
	p := privateOrPublic(g)
	if !current.private && !current.invitesOnly && g.roll(2) == 0 {
		p = invitesOnlyOrNot(g)
	}
	next := current.with(p)
	next.private = !current.private
	next.privateByHost = next.private
	token := g.newHost()
	g.tell("a host sets %s", describe(p))
	put := func() ([]byte, error) {
		change := map[string]any{"base": must(g.admin.Settings(g.ctx)).Version, "patch": p}
		return g.call(token, http.MethodPut, g.url+"/api/v1/desk/settings", change)
	}
	if _, done := send(g, !current.private || current.privateByHost, put); done {
		g.addSettings(next)
		g.protect()
	}
}

// newHost makes a new player a host, and returns their token.
func (g *game) newHost() string {
	request := board.RoleRequest{Name: board.UserID(fmt.Sprint("Hal", g.number(g.now))), Role: board.RoleHost}
	made, _ := send(g, true, func() (client.Invitation, error) { return g.admin.SetRole(g.ctx, request) })
	in, _ := send(g, true, func() (client.SignedIn, error) { return g.api(nil).UseInvite(g.ctx, made.Link, "") })
	return in.Token
}

func captchaOnOrOff(g *game) patch { return patch{Captcha: new(!g.current().captcha)} }

func invitesOnlyOrNot(g *game) patch { return patch{InvitesOnly: new(!g.current().invitesOnly)} }

func pausedOrOpen(g *game) patch {
	if g.current().paused {
		return patch{Frozen: new(false)}
	}
	return patch{Frozen: new(true), Paused: new(true)}
}

func otherProtectedArea(g *game) patch {
	differs := func(r board.Rect) bool { return tilesIn(r) != g.current().protected }
	return patch{Protected: &[]board.Rect{pick(g, filter(protectedAreas, differs))}}
}

// otherWait chooses a wait that is over before the next action.
func otherWait(g *game) patch { return patch{NewcomerWaitMs: new((g.current().waitMs + 1) % 3)} }

// otherLimit chooses a limit that is below the default of the node's flag.
func otherLimit(g *game) patch { return patch{SignInsPerHour: new((g.current().signIns + 50) % 150)} }

// otherPlayers chooses how many players an address counts as. The game's own address is unlimited.
func otherPlayers(g *game) patch { return patch{PlayersPerAddress: new((g.current().players + 1) % 3)} }

// admitNewcomers ends the need for an invite, as an action of its own.
func (g *game) admitNewcomers() {
	if g.current().invitesOnly {
		g.change(invitesOnlyOrNot(g))
		g.nextMoment()
	}
}

// signUp gets a new identity. It solves the captcha only while that is on.
// With the token of a guest whom a private board has shut out, it gets that guest's identity back.
func (g *game) signUp(token string) client.SignedIn {
	answer, _ := send(g, true, func() ([]byte, error) {
		request := g.newRequest(token, http.MethodPost, g.url+"/api/v1/anonymous", nil)
		request.Header.Set("Placed-Room", must(g.admin.Room(g.ctx)).Code)
		if g.current().captcha {
			request.Header.Set("Placed-Captcha", g.node.SolveCaptcha())
		}
		return g.do(request)
	})
	return decode[client.SignedIn](answer)
}

// readAsStranger compares what is refused to somebody who has no identity, and solves no captcha.
func (g *game) readAsStranger(got, want *lines) {
	for _, path := range []string{"/api/v1/config", "/api/v1/rankings", "/archive/"} {
		_, err := g.call("", http.MethodGet, g.url+path, nil)
		got.add("%s needs a sign-in: %t", path, statusOf(err) == http.StatusUnauthorized)
		want.add("%s needs a sign-in: %t", path, g.current().private)
	}
	_, err := g.call("", http.MethodPost, g.url+"/api/v1/anonymous", nil)
	if statusOf(err) != http.StatusForbidden {
		check(err)
	}
	s := g.current()
	got.add("a newcomer needs a captcha, an invite or the room code: %t", err != nil)
	want.add("a newcomer needs a captcha, an invite or the room code: %t", s.captcha || s.invitesOnly || s.private)
}

// readAccess compares what the status says about who can see the board.
func (g *game) readAccess(got, want *lines) {
	got.add("%v", must(g.admin.Status(g.ctx)).Access)
	switch s := g.current(); {
	case s.private && s.invitesOnly:
		want.add("Only invited guests and earlier players with a name can see the board and paint.")
	case s.private:
		want.add("Only invited guests, earlier players with a name and people with the room code can see the board and paint.")
	case s.invitesOnly:
		want.add("Everybody can see the board, but only invited guests and earlier visitors can paint.")
	default:
		want.add("Everybody can see the board and paint.")
	}
}
