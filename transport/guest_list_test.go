package transport

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/roster"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
)

func TestOnlyInvitedGuestsJoin(t *testing.T) {
	h := startRealNamed(t, "")
	early := h.join("Early")
	h.patchSettings(`"invites_only":true`)
	h.settings()
	wantContain(t, string(h.do("GET", "/api/v1/sign-in", "").body), `"invites_only":true`)
	ann := h.useLink(h.invite(`{"names":["Ann"]}`))
	wantProblem(t, "a visitor", h.newGuest(), 403, problem.Auth)
	wantProblem(t, "a program", h.do("POST", "/api/login/Bot", ""), 403, problem.Auth)
	wantProblem(t, "a second name", h.login("Other", early), 403, problem.Auth)
	h.paintAs(bearerHeader(ann), 1, 1)
	h.paintAs(early, 2, 2)

	h.patchSettings(`"invites_only":false`)
	h.settings()
	wantStatus(t, "a visitor", h.newGuest(), 200)
}

// Without keep_names, a name is another identity, and proves nothing. So a player comes back by a card.
func TestGuestListWithoutKeepNames(t *testing.T) {
	h := startReal(t, nil, nil)
	h.patchSettings(`"keep_names":false`)
	h.settings()
	early, visitor := h.join("Early"), h.authHeader(h.newGuest())
	h.patchSettings(`"invites_only":true`)
	h.settings()
	wantProblem(t, "a second identity", h.login("Other", visitor), 403, problem.Auth)
	h.paintAs(visitor, 1, 1)
	h.paintAs(early, 2, 2)
	wantStatus(t, "a renewal", h.login("Early", early), 200)
	wantProblem(t, "only the name", h.login("Early"), 403, problem.Auth)

	wantContain(t, string(h.admin("POST", "/admin/v1/invites/parse", `{"text":"Early"}`).body), `"name":"Early"`)
	before, _ := h.me(early)
	after, _ := h.me(bearerHeader(h.useLink(h.invite(`{"names":["Early"]}`))))
	if after.User != "Early" || after.Turn != before.Turn {
		t.Errorf("the card signs in %+v, want %+v", after, before)
	}
}

func TestGuestListWithAccounts(t *testing.T) {
	ann := startAccounts(t)
	h := ann.nodes[0]
	ann.follow(ann.agree("oidc", "1"), "/#name=Ann+Lee", "")
	wantStatus(t, "a new account before the list", ann.choose("Ann"), 200)
	for _, node := range ann.nodes {
		node.patchSettings(`"invites_only":true`)
	}
	wantContain(t, string(h.do("GET", "/api/v1/sign-in", "").body), `"invites_only":true`)

	eve, phone := ann.another(), ann.another()
	eve.follow(eve.agree("oidc", "2"), "/#name=Ann+Lee", "")
	wantProblem(t, "a new account", eve.choose("Eve"), 403, problem.Auth)
	phone.follow(phone.agree("oidc", "1"), "/#sign-in=done", "Ann")
	h.wantMe(bearerHeader(h.useLink(h.invite(`{"names":["Bob"]}`))), "Bob/")
}

// Otherwise the projector would ask for an invitation that nobody needs.
func TestExternalSignInPublishesNoGuestList(t *testing.T) {
	useProxy := func(c *Config) {
		c.Auth, c.AuthHeader, c.TrustedProxies = auth.Proxy, "Remote-User", prefixes("127.0.0.0/8")
	}
	for _, h := range []*harness{start(t, useJWT), start(t, useProxy)} {
		h.patchSettings(`"invites_only":true`)
		for _, path := range []string{"/api/v1/sign-in", "/api/v1/config"} {
			if body := string(h.do("GET", path, "").body); strings.Contains(body, "invites_only") {
				t.Errorf("%s with %s: %s", path, h.cfg.Auth, body)
			}
		}
	}
}

func TestEachListedGuestGetsANameOfTheirOwn(t *testing.T) {
	h := startRealNamed(t, "")
	h.join("Bob")
	h.withRole("Hal", board.RoleHost)
	parse := func(text string) response {
		return h.admin("POST", "/admin/v1/invites/parse", fmt.Sprintf(`{"text":%q}`, text))
	}
	wantGuests := func(text, want string) {
		t.Helper()
		var guests []struct {
			Listed, Name string
			Invited      bool
		}
		if decodeOK(t, parse(text), &guests); fmt.Sprint(guests) != want {
			t.Errorf("%s: got %v, want %s", text, guests, want)
		}
	}
	wantGuests("Ann,ANN,Bob,Hal", "[{Ann Ann false} {ANN ANN 2 false} {Bob Bob 2 false} {Hal Hal 2 false}]")
	wantStatus(t, "the invites", h.admin("POST", "/admin/v1/invites", `{"names":["Ann","ANN 2","Bob 2"]}`), 201)
	wantGuests("Ann,Ann,Bob,Ann", "[{Ann Ann true} {Ann Ann 2 true} {Bob Bob 2 true} {Ann Ann 3 false}]")

	long := strings.Repeat("x", 48)
	for text, want := range map[string]string{long + "," + long: "shorten", strings.Repeat("a,", 250) + "a": "251"} {
		wantContain(t, wantProblem(t, want, parse(text), 400, problem.BadRequest).Detail, want)
	}
}

// A second card would let a banned pupil paint again, and would split another pupil's tiles between two names.
func TestPastingAgainAddsOnlyNewGuests(t *testing.T) {
	h := startRealNamed(t, "")
	h.useLink(h.invite(`{"names":["Ann","Ben","Cleo","Dev","Eli","Fay","Gus","Thomas","Zoë O'Neil"]}`))
	soonMs := time.Now().Add(200 * time.Millisecond).UnixMilli()
	h.invite(fmt.Sprintf(`{"names":["Ida"],"expires_ms":%d}`, soonMs))
	for _, change := range []struct{ path, body string }{
		{"bans", `{"user":"Ann"}`},
		{"invites/revoke", `{"invites":["Ben"]}`},
		{"moderators", `{"name":"Cleo","role":"moderator","existing":true}`},
		{"moderators", `{"name":"Dev","role":"host","new_link":true}`},
		{"people/link", `{"user":"Eli"}`},
		{"people/erase", `{"user":"Fay"}`},
		{"people/rename", `{"user":"Gus","name":"Gustav"}`},
		{"people/rename", `{"user":"Thomas","name":"Tom"}`},
	} {
		if r := h.admin("POST", "/admin/v1/"+change.path, change.body); r.StatusCode >= 300 {
			t.Fatalf("%s %s: %d %s", change.path, change.body, r.StatusCode, r.body)
		}
	}
	time.Sleep(time.Until(time.UnixMilli(soonMs + 1)))

	for list, want := range map[string]string{
		"Ann,Ben,Cleo,Dev,Eli,Fay,Gus,Ida,Thomas,Zoe": "[Zoe]",
		"ben,CLEO,gus,Gustav 2":                       "[Gustav 2]",
		"Zoë O’Neil":                                  "[]",
		"Gustav,Tom":                                  "[]",
		"Thomas,Tom":                                  "[Tom 2]",
		"Tom,Thomas":                                  "[Tom 2]",
		"Ben,Ben":                                     "[Ben 2]",
	} {
		var guests []roster.ListedGuest
		decodeOK(t, h.admin("POST", "/admin/v1/invites/parse", fmt.Sprintf(`{"text":%q}`, list)), &guests)
		var got []board.Name
		for _, guest := range guests {
			if !guest.Invited {
				got = append(got, guest.Name)
			}
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%s: the new guests are %v, want %s", list, got, want)
		}
	}
}

// Nobody gets an erased name again, so without a new name the pupil could never have another card.
func TestErasedGuestIsOfferedANewName(t *testing.T) {
	h := startRealNamed(t, "")
	h.invite(`{"names":["Ann","Fay"]}`)
	wantNewNames := func(want string) {
		t.Helper()
		var guests []roster.ListedGuest
		decodeOK(t, h.admin("POST", "/admin/v1/invites/parse", `{"text":"Ann,Fay"}`), &guests)
		if got := fmt.Sprintf("%s,%s", guests[0].NewName, guests[1].NewName); got != want || !guests[1].Invited {
			t.Errorf("got %+v, want the new names %q", guests, want)
		}
	}
	wantNewNames(",")
	wantStatus(t, "the erasure", h.admin("POST", "/admin/v1/people/erase", `{"user":"Fay"}`), 200)
	wantNewNames(",Fay 2")
	h.invite(`{"names":["Fay 2"]}`)
	wantNewNames(",")
	wantStatus(t, "the second erasure", h.admin("POST", "/admin/v1/people/erase", `{"user":"Fay 2"}`), 200)
	wantNewNames(",Fay 3")
}

func TestHostChoosesTheColumnsOfAPastedTable(t *testing.T) {
	h := startRealNamed(t, "")
	h.invite(`{"names":["Ann","Ed2015"]}`)
	preview := func(text, more string) response {
		return h.admin("POST", "/admin/v1/invites/preview", fmt.Sprintf(`{"text":%q%s}`, text, more))
	}
	const classes = "7a\t7b:\nAnn\tBob\nCy\tdi@example.org"
	const rows = `"table":{"rows":[["7a","7b:"],["Ann","Bob"],["Cy","di@example.org"]],`
	for _, c := range []struct{ text, more, want string }{
		{classes, "", `{"guests":[],"left_out":[],` + rows + `"columns":["",""]}}`},
		{classes, `,"columns":["","name"]`, `{"guests":[{"listed":"Bob","name":"Bob","invited":false}],"left_out":[` +
			`{"line":1,"text":"7b:","reason":"title","name":"7b:"},` +
			`{"line":3,"text":"di@example.org","reason":"address","name":"di@example.org"}],` +
			rows + `"columns":["","name"]}}`},
		{"Ann", "", `{"guests":[{"listed":"Ann","name":"Ann","invited":true}],"left_out":[]}`},
		{"Ed2015\nFlo2015", "", `{"guests":[{"listed":"Ed2015","name":"Ed2015","invited":true}],` +
			`"left_out":[{"line":2,"text":"Flo2015","reason":"row","name":"Flo2015"}]}`},
		{"\n\n", "", `{"guests":[],"left_out":[]}`},
	} {
		if got := strings.TrimSpace(string(preview(c.text, c.more).body)); got != c.want {
			t.Errorf("%q%s:\ngot  %s\nwant %s", c.text, c.more, got, c.want)
		}
	}
	wantProblem(t, "an unknown kind", preview(classes, `,"columns":["age"]`), 400, problem.BadRequest)
	for _, count := range []int{251, 100_000} {
		wantProblem(t, "too many", preview(strings.Repeat("Ann\n", count), ""), 413, problem.TooLarge)
	}
}

// A program that calls the older route cannot see what is left out, so it gets a refusal for what is unclear.
func TestUnclearListsAreRefused(t *testing.T) {
	h := startRealNamed(t, "")
	for text, want := range map[string]string{
		"Name\nAnn <ann@example.org>\nBob": `[{"listed":"Ann","name":"Ann","invited":false},{"listed":"Bob",`,
		"Ann\nbob@example.org":             "write a name in its place",
		"Ann\nGuests\nBob":                 "looks like a title",
		"Ann\tA+\nBob\tC":                  "line 1 has 2 columns",
		"Name\n\n":                         "no names",
	} {
		wantContain(t, string(h.admin("POST", "/admin/v1/invites/parse", fmt.Sprintf(`{"text":%q}`, text)).body), want)
	}
}

func TestPlayersWithoutAnInviteAreListed(t *testing.T) {
	h := startRealNamed(t, "")
	for _, name := range []string{"Early", "Gone", "Helper"} {
		h.join(name)
	}
	h.useLink(h.invite(`{"names":["Ann"]}`))
	wantStatus(t, "a sign-out", h.admin("POST", "/admin/v1/invites/revoke", `{"invites":["Gone"]}`), 200)
	promote := `{"name":"Helper","role":"moderator","existing":true}`
	wantStatus(t, "a role", h.admin("POST", "/admin/v1/moderators", promote), 200)
	for query, want := range map[string]string{
		"": "[Ann Early Gone Helper]", "invited=false": "[Early]", "invited=false&search=Ann": "[]",
	} {
		var got []board.Name
		for _, person := range adminGet[roster.PeoplePage](h, "/admin/v1/people?"+query).People {
			got = append(got, person.FullName())
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%q: got %v, want %s", query, got, want)
		}
	}
}
