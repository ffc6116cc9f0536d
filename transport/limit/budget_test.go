package limit

import (
	"log/slog"
	"net/netip"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"pgregory.net/rapid"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
)

func clientsOf(cfg Config) *Clients {
	settings := func() board.SettingsRecord { return board.SettingsRecord{Settings: board.DefaultSettings()} }
	metrics := &counters.Set{Registry: prometheus.NewRegistry()}
	return NewClients(cfg, settings, nil, slog.New(slog.DiscardHandler), metrics)
}

func budgetsOf(cfg Config) *Budgets {
	return NewBudgets(clientsOf(cfg), func() board.Access { return board.Access{Players: board.AudienceAnybody} })
}

// tilesOf returns how many of 100 tiles a client may place.
func tilesOf(budgets *Budgets, client *Conn) (tiles int) {
	budget := budgets.Of(client)
	if budget == nil {
		return 100
	}
	for range 100 {
		waitMs, settle := budget.Reserve()
		settle(waitMs == 0, board.CodeOK)
		if waitMs == 0 {
			tiles++
		}
	}
	return tiles
}

func TestBudgetsOfDirectClients(t *testing.T) {
	server, party := budgetsOf(Config{}), budgetsOf(Config{Party: true})
	for _, c := range []struct {
		addr          string
		server, party int
	}{
		{"203.0.113.7", 10, 4},
		{"64:ff9b::203.0.113.7", 0, 0},
		{"64:ff9b::203.0.113.8", 10, 4},
		{"2001:db8::1", 10, 4},
		{"2001:db8::2", 0, 4},
		{"2001:db8:0:ff::1", 0, 4},
		{"2001:db8:0:100::1", 10, 4},
		{"172.17.0.1", 100, 4},
		{"100.64.0.1", 100, 4},
		{"fd00::1", 100, 4},
	} {
		client := &Conn{Addr: netip.MustParseAddr(c.addr)}
		onServer, atParty := tilesOf(server, client), tilesOf(party, client)
		if onServer != c.server || atParty != c.party {
			t.Errorf("%s places %d tiles, and %d at a party; want %d and %d",
				c.addr, onServer, atParty, c.server, c.party)
		}
	}
}

// A guest on the internet has a whole network of IPv6 addresses.
func TestPartysTunnelCountsANetworkOnce(t *testing.T) {
	party := budgetsOf(Config{Party: true})
	tiles := 0
	for _, addr := range []string{"2001:db8::1", "2001:db8::2", "2001:db8:0:ff::1"} {
		tiles += tilesOf(party, &Conn{Addr: netip.MustParseAddr(addr), proxy: &Conn{}, forwarded: forwardedUsed})
	}
	if tiles != 4 {
		t.Errorf("%d tiles, want 4", tiles)
	}
}

func TestBudgetsAreBounded(t *testing.T) {
	budgets := budgetsOf(Config{})
	addr := netip.MustParseAddr("198.18.0.0")
	for range addressesMin + 10 {
		addr = addr.Next()
		budgets.Of(&Conn{Addr: addr}).Reserve()
	}
	if count := budgets.accounts.Len(); count != addressesMin {
		t.Errorf("%d accounts, want %d", count, addressesMin)
	}
}

func drawRate(t *rapid.T) tileRate {
	return tileRate{rapid.IntRange(1, 5).Draw(t, "players"), rapid.IntRange(1, 3).Draw(t, "saved"), 10 * time.Second}
}

// A script gets exactly the tiles of its players, and each wait that it is told ends with a tile.
func TestScriptGetsThePlayersTiles(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rate, now := drawRate(t), time.Unix(1, 0)
		var tiles account
		for cooldown := range 5 {
			want := rate.players
			if cooldown == 0 {
				want *= rate.savedTurns
			}
			for range want {
				held, wait := tiles.reserve(now, rate)
				if wait != 0 {
					t.Fatalf("cooldown %d: waits %v", cooldown, wait)
				}
				tiles.settle(held, true)
			}
			if _, wait := tiles.reserve(now.Add(rate.cooldown-time.Second), rate); wait != time.Second {
				t.Fatalf("cooldown %d: one more tile waits %v, want 1s", cooldown, wait)
			}
			now = now.Add(rate.cooldown)
		}
	})
}

func TestPlayersWithinTheNumberNeverWait(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rate, now := drawRate(t), time.Unix(1, 0)
		var tiles account
		turns := make([]Bucket, rate.players)
		for range 200 {
			now = now.Add(time.Duration(rapid.IntRange(0, 4).Draw(t, "seconds")) * time.Second)
			own := &turns[rapid.IntRange(0, rate.players-1).Draw(t, "player")]
			_, hasTurn := own.Take(now, 1, rate.cooldown, rate.savedTurns)
			held, wait := tiles.reserve(now, rate)
			if hasTurn && wait != 0 {
				t.Fatalf("a player with a turn waits %v", wait)
			}
			tiles.settle(held, hasTurn)
		}
	})
}

func TestUndecidedTilesCauseOnlyAShortWait(t *testing.T) {
	rate, now := tileRate{players: 1, savedTurns: 1, cooldown: time.Hour}, time.Unix(1, 0)
	var tiles account
	tiles.reserve(now, rate)
	if _, wait := tiles.reserve(now, rate); wait != undecidedWait {
		t.Errorf("waits %v, want %v", wait, undecidedWait)
	}
}

func TestAddressLeavesSignInsForItsNeighbours(t *testing.T) {
	clients, now := clientsOf(Config{SignInsPerHour: 5}), time.Now()
	for _, c := range []struct {
		addr string
		want int
	}{
		{"203.0.113.7", 5},
		{"203.0.113.8", 5},
		{"203.0.113.9", 0},
		{"2001:db8::1", 5},
		{"2001:db8:0:ff::1", 0},
		{"2001:db8:0:100::1", 5},
		{"64:ff9b::198.18.1.7", 5},
		{"64:ff9b::198.18.2.7", 5},
		{"64:ff9b::198.18.3.7", 5},
	} {
		admitted := 0
		for range 20 {
			if _, ok := clients.takeSignIn(&Conn{Addr: netip.MustParseAddr(c.addr)}, now); ok {
				admitted++
			}
		}
		if admitted != c.want {
			t.Errorf("%s: %d sign-ins, want %d", c.addr, admitted, c.want)
		}
	}
}
