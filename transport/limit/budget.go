package limit

import (
	"net/netip"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
)

// How many players one address counts as, unless the setting PlayersPerAddress says otherwise.
const (
	playersIfOpen     = 10 // anybody may join: a household or an office
	playersIfAdmitted = 50 // newcomers need a room code or an invite: a class
	playersAtParty    = 4  // an address is one device, which a few guests may pass around
)

// undecidedWait is the longest wait of a placement that lacks a tile only because others have reserved theirs.
// Those placements may still be refused, and their tiles then come back.
const undecidedWait = time.Second

// Budgets limits the tiles of each address, so that nobody avoids the cooldown under new names.
// An address may place as much as a number of players: in each cooldown it gets one tile for each of them,
// and it can save as many tiles as they can. Each node counts for itself. Budgets is safe for concurrent use.
type Budgets struct {
	clients *Clients
	access  func() board.Access

	mu sync.Mutex // guards the fields below, and each account
	// accounts has room for as many addresses as the tables of Clients.
	// One more evicts the address that has been idle the longest, which so gets a full budget again.
	accounts       *simplelru.LRU[netip.Prefix, *account]
	refusedAt      time.Time // when a player last had to wait
	refusedPlayers int       // the result of Players at that time
}

// NewBudgets returns a full budget for every address. access says who may join the board at the moment.
func NewBudgets(clients *Clients, access func() board.Access) *Budgets {
	accounts, _ := simplelru.NewLRU[netip.Prefix, *account](clients.addresses.clientsMax, nil) // the size is valid
	return &Budgets{clients: clients, access: access, accounts: accounts}
}

// Players returns how many players one address counts as.
func (b *Budgets) Players() int {
	chosen := b.clients.settings().PlayersPerAddress
	switch {
	case chosen > 0:
		return chosen
	case b.clients.cfg.Party:
		return playersAtParty
	case b.access().Players == board.AudienceAnybody:
		return playersIfOpen
	}
	return playersIfAdmitted
}

// Of returns the budget of a client's address, or nil if the address has none.
//
// Outside a party, a private address that no proxy has reported has none. It may be Docker's port forwarding or a
// cluster's ingress, and so stand for all players.
func (b *Budgets) Of(client *Conn) player.Budget {
	isReported := client.forwarded == forwardedUsed || client.forwarded == forwardedClaimed
	mayBeEverybody := !b.clients.cfg.Party && !isReported && isPrivate(client.Addr)
	if client.Unlimited || mayBeEverybody {
		return nil
	}
	return &addressBudget{budgets: b, key: b.clients.siteOf(client)}
}

// Warning returns PlayersAdvice if players have recently had to wait, and nobody has raised their number since.
// Otherwise it returns "".
func (b *Budgets) Warning() string {
	players := b.Players()
	b.mu.Lock()
	defer b.mu.Unlock()
	if time.Since(b.refusedAt) >= warningTTL || players > b.refusedPlayers {
		return ""
	}
	return PlayersAdvice
}

// addressBudget is the player.Budget of one address.
type addressBudget struct {
	budgets *Budgets
	key     netip.Prefix
}

// Reserve implements player.Budget.
func (a *addressBudget) Reserve() (waitMs int64, settle player.Settle) {
	b := a.budgets
	settings := b.clients.settings()
	if settings.CooldownMs == 0 { // even one player may place without end
		return 0, func(bool, board.Code) {}
	}
	rate := tileRate{
		players:    b.Players(),
		savedTurns: max(settings.SavedTurns, 1),
		cooldown:   time.Duration(settings.CooldownMs) * time.Millisecond,
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	tiles, found := b.accounts.Get(a.key)
	if !found {
		tiles = &account{}
		b.accounts.Add(a.key, tiles)
	}
	held, wait := tiles.reserve(time.Now(), rate)
	settle = func(placed bool, refusal board.Code) {
		if refusal == board.CodeAddress {
			b.recordRefusal(a.key, rate.players)
		}
		b.mu.Lock()
		defer b.mu.Unlock()
		tiles.settle(held, placed)
	}
	return (wait + time.Millisecond - 1).Milliseconds(), settle
}

// recordRefusal tells the log, the metrics and the status that a player has to wait.
func (b *Budgets) recordRefusal(key netip.Prefix, players int) {
	b.clients.refusalLog.record(Players, players, key)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.refusedAt, b.refusedPlayers = time.Now(), players
}
