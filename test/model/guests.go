package model

import (
	"fmt"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// This file has the guests: visitors who begin without a name and never paint. A restore and a reset keep all of this.

type guest struct {
	name, token              string
	named, banned, signedOut bool
	gaveRoomCode             bool
}

// someGuest returns a guest who is signed in. If there is none, one arrives.
func (g *game) someGuest() *guest {
	found := pick(g, filter(g.guests, func(v *guest) bool { return !v.signedOut }))
	if found == nil {
		g.admitNewcomers()
		g.tell("a guest arrives")
		in := g.signUp("")
		found = &guest{name: string(in.User), token: in.Token, gaveRoomCode: g.current().private}
		g.guests = append(g.guests, found)
	}
	return found
}

// isShutOut reports whether the guest counts as a stranger at the moment.
func (g *game) isShutOut(v *guest) bool {
	return !v.named && g.current().private && (g.current().invitesOnly || !v.gaveRoomCode)
}

// enterRoomCode lets a guest back into a private board, under the same identity.
func (g *game) enterRoomCode() {
	v := g.someGuest()
	if !g.isShutOut(v) || g.current().invitesOnly {
		return
	}
	g.tell("the guest %s enters the room code", v.name)
	v.token, v.gaveRoomCode = g.signUp(v.token).Token, true
}

func (g *game) banOrUnbanGuest() {
	v := g.someGuest()
	g.banGuest(v, !v.banned)
}

func (g *game) banGuest(v *guest, banned bool) {
	g.tell("%s the guest %s", map[bool]string{true: "ban", false: "unban"}[banned], v.name)
	send(g, true, func() (board.UserID, error) {
		if banned {
			return g.admin.BanUnseen(g.ctx, board.UserID(v.name), board.BannedForever, "")
		}
		return g.admin.Unban(g.ctx, board.UserID(v.name), "")
	})
	v.banned = banned
}

func (g *game) nameGuest() {
	v, name := g.someGuest(), fmt.Sprint("Gus", g.number(g.now))
	if v.named && !v.banned { // they would become another player
		return
	}
	g.tell("the guest %s chooses the name %s", v.name, name)
	login := func() ([]byte, error) { return g.call(v.token, "POST", g.url+"/api/login/"+name, nil) }
	if answer, done := send(g, !v.banned && !g.isShutOut(v), login); done {
		v.name, v.token, v.named = name, decode[client.SignedIn](answer).Token, true
	}
}

// signOutGuest bans the guest first, so that the board has seen them.
func (g *game) signOutGuest() {
	v := g.someGuest()
	g.banGuest(v, true)
	g.tell("sign the guest %s out", v.name)
	send(g, true, func() ([]client.Invitation, error) { return g.admin.RevokeInvites(g.ctx, []string{v.name}, "") })
	v.signedOut = true
	g.protect()
}

func (g *game) readGuests(got, want *lines) {
	for _, v := range g.guests {
		answer, err := g.call(v.token, "GET", g.url+"/api/v1/me", nil)
		if statusOf(err) != http.StatusUnauthorized {
			got.add("%q is signed in", decode[client.SignedIn](must(answer, err)).User)
		}
		switch {
		case v.signedOut:
		case g.isShutOut(v): // the token stays valid, but stands for nobody
			want.add("%q is signed in", "")
		default:
			want.add("%q is signed in", v.name)
		}
	}
}
