package transport

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/services/people/networks"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

// forwardedFrom returns the header in which the trusted proxy names its client.
func forwardedFrom(address string) string { return "X-Forwarded-For: " + address }

// startBehindProxy starts real actors behind a trusted proxy, on a board that keeps names. Its services use core.
func startBehindProxy(t *testing.T, core *mem.Data, change func(*Config)) *harness {
	t.Helper()
	cfg := testConfig()
	if cfg.TrustedProxies = prefixes("127.0.0.1/32"); change != nil {
		change(&cfg)
	}
	h := startReal(t, func(c *Config) { *c = cfg }, func(c *app.Config) { c.Store, c.SignIn = mem.NewShared(core), string(cfg.Auth) })
	h.patchSettings(`"keep_names":true`)
	h.settings()
	return h
}

func (h *harness) anonymous(header ...string) response {
	return h.do("POST", "/api/v1/anonymous", "", header...)
}

// placeAt places a tile in the first row.
func (h *harness) placeAt(x int, header ...string) {
	h.t.Helper()
	res := h.do("POST", "/api/v1/placements", fmt.Sprintf(`{"x":%d,"y":0,"colour":3}`, x), append(header, contentJSON, fmt.Sprint("Idempotency-Key: ", x))...)
	if res.StatusCode/100 != 2 {
		h.t.Fatalf("cannot place: %d %s", res.StatusCode, res.body)
	}
}

func (h *harness) painters(query string) board.Painters {
	h.t.Helper()
	return adminGet[board.Painters](h, "/admin/v1/painters?rect=0,0,100,1"+query)
}

// awaitRecords waits until count painters have a network, and returns the list.
func (h *harness) awaitRecords(count int) (list board.Painters) {
	h.t.Helper()
	eventually(h.t, "the painters' networks", func() bool {
		list = h.painters("")
		return len(slices.DeleteFunc(slices.Clone(list.People), func(p board.Painter) bool { return p.Network == "" })) == count
	})
	return list
}

// closeNetworkOf lets somebody place, closes their network for an hour, and returns the end.
func (h *harness) closeNetworkOf(who string, header ...string) int64 {
	h.t.Helper()
	id, _ := h.auth.Identifier.Identify(h.do("GET", "/api/v1/me", "", who).Request)
	troll, untilMs := []*board.Painter{{ID: id.User}}, time.Now().Add(time.Hour).UnixMilli()
	h.placeAt(99, append(header, who)...)
	recorder := h.deps.Networks
	eventually(h.t, "the troll's record", func() bool { return recorder.AddNetworks(h.t.Context(), troll) == nil && troll[0].Network != "" })
	if err := recorder.CloseNetwork(h.t.Context(), troll[0].Network, untilMs); err != nil {
		h.t.Fatal(err)
	}
	return untilMs
}

func claimRows(core *mem.Data) (all []byte) {
	for n := range 256 {
		for _, row := range core.Rows(store.Claims(uint8(n))) {
			all = fmt.Appendf(all, "%s %s\n", row.Key, row.Value)
		}
	}
	return all
}

func TestEveryKindOfPlayerJoinsTheirGroup(t *testing.T) {
	core, beganMs := mem.NewData(), time.Now().UnixMilli()
	h := startBehindProxy(t, core, nil)
	home, elsewhere := forwardedFrom("198.51.100.7"), forwardedFrom("203.0.113.9")
	h.anonymous(home)
	if rows := claimRows(core); len(rows) > 0 {
		t.Errorf("a watcher has cost a write: %s", rows)
	}
	h.placeAt(0, h.authHeader(h.anonymous(home)), elsewhere) // the network of the sign-in counts
	h.placeAt(1, h.authHeader(h.login("Ann", h.authHeader(h.anonymous(home)), home)), home)
	h.placeAt(2, h.authHeader(h.do("POST", "/api/v1/invite", `{"name":"Hal 10","invite":"`+h.auth.Links.HostCode()+`"}`, contentJSON, home)), home)
	program := h.authHeader(h.do("POST", "/api/login/bot", "", forwardedFrom("::ffff:198.51.100.200")))
	wantStatus(t, "the 2017 API", h.do("POST", "/api/place/draw.json", "x=3&y=0&color=3", program, contentForm, home), 200)
	send(t, h.dial(h.bearer("socket"), home), &wire.Place{Turn: 1, Nonce: 1, X: 4, Colour: 5})
	for i, address := range []string{"2001:db8:7:1::1", "2001:db8:7:2::1", "2001:db8:7:ffff::1", "2001:db8:8::1", "198.51.101.7", "198.51.101.8"} {
		h.placeAt(10+i, h.authHeader(h.anonymous(forwardedFrom(address))), forwardedFrom(address))
	}

	list := h.awaitRecords(11)
	if len(list.Groups) != 2 || list.Groups[1].Names != 3 || list.Examined != 11 {
		t.Fatalf("got %+v, want one group for each kind of address", list)
	}
	g := list.Groups[0]
	if g.Names != 5 || g.Staff != 1 || g.Tiles != 5 || g.Placements != 5 || g.FirstArrivedMs < beganMs || g.LastArrivedMs < g.FirstArrivedMs || g.ClosedUntilMs != 0 {
		t.Errorf("got %+v", g)
	}
	if hal := h.painters("&q=L+1&network=" + g.Network); hal.Total != 1 || hal.Painters != 11 || hal.People[0].User != "Hal 10" || hal.People[0].Role != board.RoleHost {
		t.Errorf("got %+v, want the host", hal)
	}
	anonymous := h.painters("&q=anon-").People[0].ID
	if found := h.painters("&q=anon+" + string(anonymous[len("anon-"):][:4])); !slices.ContainsFunc(found.People, func(p board.Painter) bool { return p.ID == anonymous }) {
		t.Errorf("%s is not found by the name that the page shows", anonymous)
	}
	stored := append(claimRows(core), h.logs.String()...)
	for _, part := range []string{"198.51.10", "\xc6\x33\x64", "203.0.113", "2001:db8", "\x20\x01\x0d\xb8"} {
		if bytes.Contains(stored, []byte(part)) {
			t.Errorf("the store or the log has %q: %s", part, stored)
		}
	}

	wantStatus(t, "erasure", h.admin("POST", "/admin/v1/people/erase", `{"user":"Ann"}`), 200)
	if got := h.painters("").Groups[0].Names; got != 5 {
		t.Errorf("the group has %d names on the day of an erasure, want 5", got)
	}
	for i, p := range h.painters("&network=" + list.Groups[1].Network).People {
		if got := len(h.painters("").Groups); got != 2 {
			t.Errorf("%d groups after %d rollbacks, want 2", got, i)
		}
		h.admin("POST", "/admin/v1/rollback", fmt.Sprintf(`{"user":%q,"since_ms":1,"dry_run":false}`, p.ID))
	}
	eventually(t, "the group that was rolled back to go", func() bool { return len(h.painters("").Groups) == 1 })
}

func TestUsersOfOtherSystemsHaveNetworks(t *testing.T) {
	core := mem.NewData()
	h := startBehindProxy(t, core, useJWT)
	h.placeAt(0, bearerHeader(newJWT(t, "ann", time.Hour)), forwardedFrom("198.51.100.7"))
	h.awaitRecords(1)
	if core.Head(store.People()).Version != 0 {
		t.Error("the journal has an event, which may lock older releases out")
	}
	h = startBehindProxy(t, mem.NewData(), func(cfg *Config) { cfg.Auth, cfg.AuthHeader = auth.Proxy, "Remote-User" })
	h.placeAt(0, "Remote-User: ann", forwardedFrom("198.51.100.7"))
	h.awaitRecords(1)
}

// Otherwise a troll would leave their group by sending the header.
func TestUntrustedHeaderChangesNoNetwork(t *testing.T) {
	h := startReal(t, nil, nil)
	h.closeNetworkOf(h.bearer("troll"), forwardedFrom("198.51.100.7"))
	wantProblem(t, "another address in the header", h.anonymous(forwardedFrom("203.0.113.9")), 403, problem.Network)
}

func TestClosedNetworkRefusesOnlyNewcomers(t *testing.T) {
	core, home := mem.NewData(), forwardedFrom("198.51.100.7")
	h, other := startBehindProxy(t, core, nil), startBehindProxy(t, core, nil)
	visitor, ann := h.authHeader(h.anonymous(home)), h.authHeader(h.login("Ann", home))
	h.authHeader(h.do("POST", "/api/login/bot", "", home))
	untilMs := h.closeNetworkOf(h.bearer("troll"), forwardedFrom("198.51.100.99"))

	eventually(t, "the other node to refuse", func() bool { return other.deps.Networks.RefusedUntil(netip.MustParsePrefix("198.51.100.0/24")) != 0 })
	for what, res := range map[string]response{
		"anonymous":     h.anonymous(home),
		"another node":  other.anonymous(home),
		"a program":     h.do("POST", "/api/login/bot2", "", home),
		"a second name": h.login("Bob", ann, home),
	} {
		if p := wantProblem(t, what, res, 403, problem.Network); p.ClosedUntilMs != untilMs || !strings.Contains(p.Title, time.UnixMilli(untilMs).UTC().Format("15:04")) {
			t.Errorf("%s: %+v does not say until when", what, p)
		}
	}
	for _, res := range []response{h.do("GET", "/", "", "Accept: text/html", home), h.do("POST", "/api/login", "user=bot3&passwd=x", contentForm, home)} {
		if res.StatusCode != 200 || len(res.Cookies()) > 0 {
			t.Errorf("%s: %d with the cookies %v", res.Request.URL, res.StatusCode, res.Cookies())
		}
	}
	if _, ok := next(t, h.dial(home)).(*wire.Hello); !ok {
		t.Error("a newcomer cannot watch")
	}
	useLink := func(link string) response {
		return h.do("POST", "/api/v1/invite", `{"invite":"`+link+`"}`, contentJSON, home)
	}
	for x, res := range []response{
		h.anonymous(ann, home),
		h.login("Vic", visitor, home),
		h.do("POST", "/api/login/bot", "", home),
		useLink(h.stringField(h.do("POST", "/api/v1/link", "", ann), "link")),
		useLink(h.invite(`{"names":["Guest"]}`)),
		h.anonymous(forwardedFrom("198.51.101.7")),
	} {
		h.placeAt(x, h.authHeader(res), home)
	}
	if groups := h.awaitRecords(6).Groups; len(groups) != 1 || groups[0].ClosedUntilMs != untilMs {
		t.Errorf("got %+v, want one closed group", groups)
	}
}

func TestClosedNetworkRefusesOnlyNewAccounts(t *testing.T) {
	ann := startAccounts(t)
	ann.follow(ann.agree("oidc", "1"), "/#name=Ann+Lee", "")
	token := ann.nodes[0].authHeader(ann.choose("Ann"))
	for _, h := range ann.nodes {
		h.closeNetworkOf(token)
	}
	eve, phone := ann.another(), ann.another()
	eve.follow(eve.agree("oidc", "2"), "/#name=Ann+Lee", "")
	wantProblem(t, "a new account", eve.choose("Eve"), 403, problem.Network)
	phone.follow(phone.agree("oidc", "1"), "/#sign-in=done", "Ann")
}

func TestPaintersInAPeriod(t *testing.T) {
	h := startReal(t, nil, nil)
	h.paint("ann", 0, 0)
	annMs := h.painters("").People[0].LastMs
	eventually(t, "the clock to move", func() bool { return time.Now().UnixMilli() > annMs+1 })
	h.paint("bob", 1, 0)
	h.admin("POST", "/admin/v1/bans", `{"user":"bob"}`)
	if got := h.painters(fmt.Sprint("&until=", annMs)); got.Painters != 1 || got.People[0].User != "ann" {
		t.Errorf("got %+v, want only ann", got)
	}
	if got := h.painters("&offset=1"); len(got.People) != 1 || got.People[0].BannedUntilMs == 0 {
		t.Errorf("got %+v, want bob with his ban", got)
	}
	for _, query := range []string{"until=-1", "until=x", "since=5&until=4", "offset=-1", "limit=0", "limit=5001", "colour=256", "joined_since=x", "joined_since=5&joined_until=4"} {
		wantProblem(t, query, h.admin("GET", "/admin/v1/painters?rect=0,0,5,5&"+query, ""), 400, problem.BadRequest)
	}
}

// crowd is a long list of painters. The n-th has placed at the time n. The last 5,000 share a network, as do the others in fours.
type crowd struct {
	operations
	*networks.Service
	size      int
	failsFrom int64 // the networks of earlier painters cannot be read
}

func (c *crowd) Painters(context.Context, board.PaintersQuery) (list board.Painters, _ error) {
	for n := range c.size {
		id := board.UserID(fmt.Sprint("Guest", n))
		list.People = append(list.People, board.Painter{User: id, ID: id, Tiles: 1, Placements: 1, LastMs: int64(n)})
	}
	return list, nil
}

func (c *crowd) FillBannedUntil(context.Context, []*board.Painter) error { return nil }

func (c *crowd) AddNetworks(_ context.Context, painters []*board.Painter) error {
	for _, p := range painters {
		if p.LastMs < c.failsFrom {
			return errors.New("the store is down")
		}
		p.Network = fmt.Sprint(min(p.LastMs, int64(c.size-5000)) / 4)
	}
	return nil
}

func startCrowd(t *testing.T, c *crowd) *harness {
	return startWith(t, nil, func(d *Deps) {
		c.operations, c.Service = d.Admin.(operations), d.Networks
		d.Moderation = moderation.New(moderation.Config{
			People: d.Names, Operator: c, Networks: c, Groups: d.Groups, Settings: d.Board.Settings, Log: d.Log,
		})
	})
}

func TestGroupIsFoundInACrowd(t *testing.T) {
	h := startCrowd(t, &crowd{size: 100_004})
	first := h.painters("")
	if len(first.People) != 500 || !first.More || first.Total != 100_004 || first.Examined != 100_000 || len(first.Groups) != 20 || first.Groups[0].Names != 5000 {
		t.Fatalf("got %d people of %d, %d examined, and the groups %+v", len(first.People), first.Total, first.Examined, first.Groups)
	}
	group := "&network=" + first.Groups[0].Network
	for query, want := range map[string]string{
		"&offset=500&limit=2":          "Guest500 Guest501 more of 100004",
		"&offset=100002&limit=2":       "Guest100002 Guest100003 of 100004",
		"&offset=200000":               "of 100004",
		group + "&limit=1":             "Guest95004 more of 5000",
		group + "&offset=4999":         "Guest100003 of 5000",
		"&q=uEST1000&offset=1&limit=2": "Guest10000 Guest10001 more of 15",
		"&network=nowhere":             "of 0",
	} {
		page, got := h.painters(query), ""
		for _, p := range page.People {
			got += string(p.User) + " "
		}
		if page.More {
			got += "more "
		}
		if got += fmt.Sprint("of ", page.Total); got != want || page.Groups != nil {
			t.Errorf("%s: got %q and %d groups, want %q", query, got, len(page.Groups), want)
		}
	}
}

// A moderator still gets the list. But a group with members missing must not pass for complete.
func TestPaintersWhileNetworksCannotBeRead(t *testing.T) {
	h := startCrowd(t, &crowd{size: 6000, failsFrom: 5000})
	list := h.painters("")
	if len(list.People) != 500 || list.Examined != 1000 || list.Groups[0].Names != 1000 {
		t.Errorf("got %d people, %d examined, and the groups %+v", len(list.People), list.Examined, list.Groups)
	}
	if res := h.admin("GET", "/admin/v1/painters?rect=0,0,5,5&network="+list.Groups[0].Network, ""); res.StatusCode < 500 {
		t.Errorf("got %d, want an error", res.StatusCode)
	}
}

// A moderator must not be told that a network is closed while newcomers from it still get in.
func TestRemovalRefusesToCloseOneNetworkTooMany(t *testing.T) {
	h := startBehindProxy(t, mem.NewData(), nil)
	home := forwardedFrom("198.51.100.7")
	h.placeAt(0, home, h.authHeader(h.anonymous(home)))
	troll := h.awaitRecords(1).People[0]
	recorder := h.deps.Networks
	for i := 0; recorder.CloseNetwork(t.Context(), fmt.Sprintf("%016x", i), board.BannedForever) == nil; {
		i++
	}
	body := fmt.Sprintf(`{"users":[%q],"since_ms":1,"close_network":%q,"dry_run":false}`, troll.User, troll.Network)
	if res := h.admin("POST", "/admin/v1/removals", body); res.StatusCode != 409 || !strings.Contains(string(res.body), "500 networks are closed") {
		t.Errorf("got %d %s, want a refusal that names the limit", res.StatusCode, res.body)
	}
	if err := recorder.CloseNetwork(t.Context(), fmt.Sprintf("%016x", 0), 0); err != nil {
		t.Fatal(err)
	}
	wantStatus(t, "the removal after a network was opened", h.admin("POST", "/admin/v1/removals", body), 202)
}

// A guest who arrived long ago is no newcomer to the node. Their record then depends on the turn that the actors report.
func TestFirstTileOfAnOldGuestIsRecorded(t *testing.T) {
	h := startBehindProxy(t, mem.NewData(), nil)
	h.placeAt(0, forwardedFrom("203.0.113.5"), h.bearer("over HTTP"))
	h.awaitRecords(1)
}
