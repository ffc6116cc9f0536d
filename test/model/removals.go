package model

import (
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// This file has bans and removals.

func (g *game) banOrUnban() {
	p := g.painter()
	if p == nil {
		return
	}
	b := ban{at: g.now, player: p, lifts: g.banned(p)}
	g.tell("%s %s", map[bool]string{true: "unban", false: "ban"}[b.lifts], p.name)
	send(g, true, func() (board.UserID, error) {
		if b.lifts {
			return g.admin.Unban(g.ctx, board.UserID(p.name), "")
		}
		return g.admin.Ban(g.ctx, board.UserID(p.name), board.BannedForever, "")
	})
	g.bans = append(g.bans, b)
	if !b.lifts {
		g.protect()
	}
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
		g.bans = append(g.bans, ban{at: g.now, player: r.player, removal: r})
	}
	g.tell("remove %s from action %d on (ban: %t)", r.player.name, g.number(r.since), bans)
	decide := func() { g.removals = append(g.removals, r) }
	g.previewRemoval(decide, func() (board.RemovalPlan, error) { return g.admin.PlanRemoval(g.ctx, request) })
	answer, _ := send(g, true, func() (board.Removal, error) { return g.admin.Remove(g.ctx, request) })
	r.id = answer.ID
	g.protect()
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
