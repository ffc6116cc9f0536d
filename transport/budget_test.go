package transport

import (
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

// school is the header with which a local proxy reports the address of the players in these tests.
const school = "X-Forwarded-For: 203.0.113.7"

// startBudgeted starts a board on which no cooldown ends during a test.
func startBudgeted(t *testing.T, change func(*Config)) *harness {
	h := startReal(t, change, nil)
	h.patchSettings(`"keep_names":true,"cooldown_ms":3600000`)
	return h
}

// newcomers returns the Authorization headers of some new anonymous players.
func (h *harness) newcomers(count int) (players []string) {
	for range count {
		players = append(players, h.authHeader(h.anonymous()))
	}
	return players
}

func (h *harness) placeFrom(address, who string, header ...string) response {
	header = append(header, who, address, contentJSON)
	return h.do("POST", "/api/v1/placements", `{"x":1,"y":2,"colour":3}`, header...)
}

// countPlaced lets all players place at once, and returns how many of their tiles count.
func (h *harness) countPlaced(address string, players []string) int {
	var placed atomic.Int64
	var requests sync.WaitGroup
	for _, who := range players {
		requests.Go(func() {
			if h.placeFrom(address, who).StatusCode < 300 {
				placed.Add(1)
			}
		})
	}
	requests.Wait()
	return int(placed.Load())
}

func (h *harness) wantPlaced(what string, want int, address string, players []string) {
	h.t.Helper()
	if placed := h.countPlaced(address, players); placed != want {
		h.t.Errorf("%s: %d of %d players have placed, want %d", what, placed, len(players), want)
	}
}

// Without the budget, a script places a tile under each new name.
func TestAddressBudgetOnEveryRoute(t *testing.T) {
	h := startBudgeted(t, nil)
	h.wantPlaced("one address", 10, school, h.newcomers(40))
	late := h.newcomers(1)[0]

	refusal := wantProblem(t, "HTTP", h.placeFrom(school, late), http.StatusTooManyRequests, "address")
	if refusal.RetryAfterMs < 3_500_000 || refusal.RetryAfterMs > 3_600_000 {
		t.Errorf("told to wait %d ms, want nearly the cooldown", refusal.RetryAfterMs)
	}
	session := h.dial(late, school)
	if answer := placeOn(t, session, 1); answer.Code != board.CodeAddress || answer.NextTurn != 1 {
		t.Errorf("websocket: %+v", answer)
	}
	old := h.do("POST", "/api/place/draw.json", "x=1&y=2&color=3", late, school, contentForm)
	wantStatus(t, "the API of 2017", old, http.StatusTooManyRequests)
	h.wantCount(33, "placed_turned_away_total", limit.Players)
	h.wantPlaced("the next address", 10, "X-Forwarded-For: 203.0.113.8", h.newcomers(10))
	if !slices.Contains(h.Warnings(), limit.PlayersAdvice) {
		t.Errorf("the status says only %q", h.Warnings())
	}

	h.patchSettings(`"players_per_address":11`)
	if answer := placeOn(t, session, 2); answer.Verdict != board.VerdictAccepted || answer.Turn != 1 {
		t.Errorf("after the host has allowed one more: %+v", answer)
	}
	if slices.Contains(h.Warnings(), limit.PlayersAdvice) {
		t.Error("the status still says that tiles wait")
	}
}

func TestOnlyNewTilesSpendTheBudget(t *testing.T) {
	h := startBudgeted(t, nil)
	h.patchSettings(`"players_per_address":2`)
	players := h.newcomers(3)
	session := h.dial(players[0], school)
	retry := func(when string) {
		t.Helper()
		if answer := placeOn(t, session, 7); answer.Verdict != board.VerdictAccepted || answer.Turn != 1 {
			t.Errorf("websocket, %s: %+v", when, answer)
		}
		wantStatus(t, when, h.placeFrom(school, players[0], "Idempotency-Key: 0000000000000007"), http.StatusOK)
	}
	for range 3 {
		retry("with a tile left")
		wantProblem(t, "too early", h.placeFrom(school, players[0]), http.StatusTooManyRequests, "cooldown")
		outside := h.do("POST", "/api/v1/placements", `{"x":9999,"y":2,"colour":3}`, players[1], school, contentJSON)
		wantProblem(t, "outside", outside, http.StatusUnprocessableEntity, "bounds")
	}
	h.wantPlaced("the others", 1, school, players[1:])
	retry("with no tile left")
}

// A refusal must not give back the tile of another request that has the same nonce.
func TestRefusedCopiesSaveNoTiles(t *testing.T) {
	h := startBudgeted(t, nil)
	h.patchSettings(`"players_per_address":3`)
	placed := 0
	for _, who := range h.newcomers(8) {
		session := h.dial(who, school)
		send(t, session, &wire.Place{Turn: 1, Nonce: 5, X: 9999, Colour: 3})
		send(t, session, &wire.Place{Turn: 1, Nonce: 5, X: 1, Colour: 3})
		send(t, session, &wire.Place{Turn: 1, Nonce: 5, X: 1, Colour: board.PaletteMax})
		for answers := 0; answers < 3; {
			switch nextOfType[*wire.Placed](t, session).Verdict {
			case board.VerdictAccepted:
				placed++
				answers++
			case board.VerdictRefused:
				answers++
			}
		}
	}
	if placed += h.countPlaced(school, h.newcomers(5)); placed != 3 {
		t.Errorf("%d tiles, want 3", placed)
	}
}

func TestWhoSharesTheBudget(t *testing.T) {
	h := startBudgeted(t, nil)
	h.patchSettings(`"players_per_address":1`)
	h.wantPlaced("the first", 1, school, h.newcomers(1))

	var pupils []string
	for i := range 35 {
		pupils = append(pupils, bearerHeader(h.useLink(h.invite(fmt.Sprintf(`{"names":["Pupil %d"]}`, 100+i)))))
	}
	h.wantPlaced("cards", 35, school, pupils)

	relinked := h.authHeader(h.do("POST", "/api/v1/link/replace", "", h.join("Ann")))
	byLink := bearerHeader(h.useLink(h.stringField(h.do("POST", "/api/v1/link", "", h.join("Bob")), "link")))
	h.wantPlaced("chosen names", 0, school, []string{h.join("Cy"), relinked, byLink})

	moderator := h.join("Dee")
	wantStatus(t, "role", h.admin("POST", "/admin/v1/moderators", `{"name":"Dee","role":"moderator","existing":true}`), http.StatusOK)
	h.wantPlaced("staff", 1, school, []string{moderator})
	h.wantPlaced("plain loopback", 20, "Accept: */*", h.newcomers(20))
}

func TestRoomCodeAdmitsAClass(t *testing.T) {
	h := startBudgeted(t, nil)
	players := h.newcomers(55)
	wantStatus(t, "room code", h.admin("POST", "/admin/v1/room", `{"on":true}`), http.StatusOK)
	h.wantPlaced("a class", 35, school, players[:35])
	h.wantPlaced("twenty more", 15, school, players[35:])
}

// The header of a local proxy that nobody has vouched for counts for the limits, and for nothing else.
func TestLocalProxyGrantsNothing(t *testing.T) {
	h := startBudgeted(t, func(cfg *Config) { cfg.Unlimited = append(cfg.Unlimited, prefixes("192.0.2.9/32")...) })
	h.patchSettings(`"players_per_address":1`)
	for _, address := range []string{"127.0.0.1", "192.0.2.9", "10.0.0.1", "2001:db8:0:100::1"} {
		h.wantPlaced(address, 1, "X-Forwarded-For: "+address, h.newcomers(3))
	}
	for _, same := range []string{"198.51.100.1, 192.0.2.9", "64:ff9b::192.0.2.9", "2001:db8:0:1ff::2"} {
		h.wantPlaced(same, 0, "X-Forwarded-For: "+same, h.newcomers(1))
	}
	wantStatus(t, "a bot", h.do("POST", "/api/login/bot", "", school), http.StatusOK)
	wantProblem(t, "its address", h.do("POST", "/api/login/bot", "", school), http.StatusConflict, problem.NameTaken)
}

func TestNeighbourCannotEraseABot(t *testing.T) {
	h := startBudgeted(t, func(cfg *Config) { cfg.TrustedProxies = prefixes("127.0.0.1/32") })
	login := func(header ...string) string {
		return h.authHeader(h.do("POST", "/api/login/bot", "", append(header, school)...))
	}
	erase := func(who string) response {
		return h.do("POST", "/api/v1/me/erase", `{"name":"bot"}`, who, contentJSON)
	}
	owner, neighbour := login(), login()
	h.wantPlaced("the neighbour", 1, school, []string{neighbour})
	for _, who := range []string{neighbour, login(neighbour), h.authHeader(h.anonymous(neighbour))} {
		wantProblem(t, "erase", erase(who), http.StatusForbidden, problem.Forbidden)
		wantProblem(t, "replace", h.do("POST", "/api/v1/link/replace", "", who), http.StatusForbidden, problem.Forbidden)
		if link := h.stringField(h.do("POST", "/api/v1/link", "", who), "link"); link != "" {
			t.Errorf("the neighbour gets the link %s", link)
		}
	}
	wantStatus(t, "the owner erases", erase(login(owner)), http.StatusNoContent)
}
