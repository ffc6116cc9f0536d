package transport

import (
	"fmt"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/roster"
	"github.com/placed-board/placed/transport/problem"
)

// splitNames stands in for the program's parser of lists.
func splitNames(text string) (list []board.Name, _ error) {
	for name := range strings.SplitSeq(text, ",") {
		list = append(list, board.Name(name))
	}
	return list, nil
}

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

func TestEachListedGuestGetsANameOfTheirOwn(t *testing.T) {
	h := startRealNamed(t, "")
	h.join("Bob")
	h.withRole("Hal", board.RoleHost)
	parse := func(text string) response {
		return h.admin("POST", "/admin/v1/invites/parse", fmt.Sprintf(`{"text":%q}`, text))
	}
	wantGuests := func(text, want string) {
		t.Helper()
		var guests []roster.ListedGuest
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
