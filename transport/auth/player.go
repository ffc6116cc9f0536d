package auth

import (
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/services/people/networks"
)

// Player tells the actors about a person who places tiles. Every API gets these facts here, and decides nothing itself.
// A websocket session keeps its Player for as long as it is open.
type Player struct {
	Identity
	network networks.Origin
	budget  player.Budget // of their address; nil if it has none
	auth    *Authenticator
}

// Player returns the Player of a request whose identity is who.
func (a *Authenticator) Player(r *http.Request, who Identity) *Player {
	budget := a.Budgets.Of(a.Identifier.clients.Of(r))
	return &Player{Identity: who, network: a.Origins.Of(r), budget: budget, auth: a}
}

// SignedOut reports whether the player's sign-in has ended. See Identifier.SignedOut.
func (p *Player) SignedOut(now time.Time) bool { return p.auth.Identifier.SignedOut(p.Identity, now) }

// Facts returns what the sign-in says about the player, with the role that they have now. It does no I/O.
func (p *Player) Facts() player.Facts {
	current, _ := p.auth.Identifier.lookUpInMemory(p.Identity) // a sign-in that has ended has no role
	facts := player.Facts{Role: current.Role}
	if p.waitMs > 0 {
		facts.ArrivedMs = p.sinceMs
		facts.WaitMs = p.waitMs
		facts.IDIsName = !names.IsGenerated(p.User)
	}
	return facts
}

// BeginPlacement records the player's network, and returns what has to accompany their placement to the actors.
// Call it once for each placement. It does not block.
func (p *Player) BeginPlacement() player.Sender {
	onTurn := p.auth.Origins.networks.Record(p.User, p.network, p.sinceMs)
	sender := player.Sender{Facts: p.Facts(), OnTurn: onTurn}
	// Only in mode Open can people make their own identities. Guests with a card and the staff are known to the host.
	isKnown := p.auth.Mode() != Open || p.invited || sender.Facts.Role != board.RoleNone
	if !isKnown {
		sender.Budget = p.budget
	}
	return sender
}
