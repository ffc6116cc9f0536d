package model

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/placed-board/placed/client"
)

// This file has the cards: invites whose owners sign in by typing a code. A restore and a reset keep all of this.

type card struct {
	name, code string
	ended      bool
}

func (g *game) someCard() *card {
	return pick(g, filter(g.cards, func(c *card) bool { return !c.ended }))
}

func (g *game) makeCard() {
	name := fmt.Sprint("Pia", g.number(g.now))
	g.tell("make a card for %s", name)
	create := func() ([]client.Invitation, error) { return g.admin.CreateInvites(g.ctx, 0, []string{name}, 0, "") }
	made, _ := send(g, true, create)
	g.cards = append(g.cards, &card{name: name, code: made[0].Code})
}

func (g *game) replaceCard() {
	lost := g.someCard()
	if lost == nil {
		return
	}
	g.tell("replace the card of %s", lost.name)
	made, _ := send(g, true, func() (client.Invitation, error) { return g.admin.ReplaceLink(g.ctx, lost.name, "") })
	lost.ended = true
	g.cards = append(g.cards, &card{name: lost.name, code: made.Code})
	g.protect()
}

func (g *game) revokeCard() {
	c := g.someCard()
	if c == nil {
		return
	}
	g.tell("revoke the card of %s", c.name)
	send(g, true, func() ([]client.Invitation, error) { return g.admin.RevokeInvites(g.ctx, []string{c.name}, "") })
	c.ended = true
	g.protect()
}

func (g *game) eraseCardOwner() {
	c := g.someCard()
	if c == nil {
		return
	}
	g.tell("erase the owner of the card of %s", c.name)
	send(g, true, func() (client.PersonChanged, error) { return g.admin.Erase(g.ctx, c.name, "") })
	c.ended = true
	g.protect()
}

// readPastedAgain pastes the names of all cards and one more. Only that one may count as a new guest.
func (g *game) readPastedAgain(got, want *lines) {
	listed := []string{"Newcomer"}
	for _, c := range g.cards {
		if !slices.Contains(listed, c.name) { // a replaced card has the same name
			listed = append(listed, c.name)
		}
	}
	body := map[string]string{"text": strings.Join(listed, "\n")}
	answer := must(g.call(g.admin.Token, "POST", g.admin.URL+"/admin/v1/invites/parse", body))
	type listedGuest struct {
		Name    string
		Invited bool
	}
	for _, guest := range decode[[]listedGuest](answer) {
		if !guest.Invited {
			got.add("%s is new", guest.Name)
		}
	}
	want.add("Newcomer is new")
}

func (g *game) readCards(got, want *lines) {
	for i, c := range g.cards {
		answer, err := g.call("", "POST", g.url+"/api/v1/invite", map[string]string{"invite": c.code})
		if statusOf(err) != http.StatusForbidden {
			got.add("the code of card %d signs in %q", i, decode[client.SignedIn](must(answer, err)).User)
		}
		if !c.ended {
			want.add("the code of card %d signs in %q", i, c.name)
		}
	}
}
