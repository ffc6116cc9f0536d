package transport

import (
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/roster"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
)

// makeCards creates invites, and returns them with their codes.
func (h *harness) makeCards(body string) []roster.EntryWithLink {
	h.t.Helper()
	var made []roster.EntryWithLink
	res := h.admin("POST", "/admin/v1/invites", body)
	if err := json.Unmarshal(res.body, &made); err != nil || res.StatusCode != http.StatusCreated {
		h.t.Fatalf("unexpected response: %d %s", res.StatusCode, res.body)
	}
	return made
}

func (h *harness) typeCode(code string) response {
	return h.do("POST", "/api/v1/invite", fmt.Sprintf(`{"invite":%q}`, code), contentJSON)
}

func wantCodeSignsIn(t *testing.T, h *harness, code string, user board.UserID) {
	t.Helper()
	if got, _ := wantSignIn(t, h.typeCode(code)); got.User != user {
		t.Errorf("%q signs in %q, want %q", code, got.User, user)
	}
}

// TestCardCodeSignsIn: a child can type the code in any way, and the card's link goes on working.
func TestCardCodeSignsIn(t *testing.T) {
	h, _ := startInvites(t)
	ann := h.makeCards(`{"names":["Ann","Ben"]}`)[0]
	if !regexp.MustCompile(`^[A-HJ-NP-Z2-9]{4}(-[A-HJ-NP-Z2-9]{4}){2}$`).MatchString(ann.Code) {
		t.Fatalf("the code is %q", ann.Code)
	}
	fullWidth := strings.Map(func(r rune) rune { return r - '!' + '！' }, strings.ToLower(ann.Code))
	for _, dash := range []string{"-", "", " ", " – ", "\u00a0", "\u3000", "ー"} {
		wantCodeSignsIn(t, h, " "+strings.ReplaceAll(ann.Code, "-", dash), "Ann")
		wantCodeSignsIn(t, h, strings.ReplaceAll(strings.ToLower(ann.Code), "-", dash), "Ann")
	}
	wantCodeSignsIn(t, h, fullWidth, "Ann")
	wantCodeSignsIn(t, h, ann.Link, "Ann")
	wantProblem(t, "a wrong code", h.typeCode("AAAA-BBBB-CCCC"), 403, problem.CardCode)
	wantProblem(t, "a part of the code", h.typeCode(ann.Code[:9]), 403, problem.Invite)

	blank := h.makeCards(`{"count":1}`)[0] // after the first look-up
	wantProblem(t, "a card without a name", h.typeCode(blank.Code), 422, problem.InviteName)
	wantSignIn(t, h.do("POST", "/api/v1/invite", `{"invite":"`+blank.Code+`","name":"Cy"}`, contentJSON))
	wantCodeSignsIn(t, h, blank.Code, "Cy")
	if strings.Contains(strings.ReplaceAll(h.logs.String(), "-", ""), strings.ReplaceAll(ann.Code, "-", "")) {
		t.Error("a code is logged")
	}
}

// TestCardCodeKeepsItsLetters: an upgrade must not end the printed cards.
func TestCardCodeKeepsItsLetters(t *testing.T) {
	for _, mode := range []auth.Mode{auth.Open, auth.Invite} {
		got := auth.NewSigner([]byte("a key"), mode).CardCode(&board.NameEntry{ID: "0123456789abcdef"})
		if want := "RRP7-WN7Z-4KMH"; got != want {
			t.Errorf("in mode %s, the code is %s, want %s", mode, got, want)
		}
	}
}

// TestCardCodeEndsWithItsLink: whoever finds a lost card cannot use it.
func TestCardCodeEndsWithItsLink(t *testing.T) {
	bubbleHTTP(t, nil, func(t *testing.T, h *harness) {
		cards := h.makeCards(`{"names":["Revoked","Replaced","Erased"]}`)
		expiresMs := time.Now().Add(time.Minute).UnixMilli()
		cards = append(cards, h.makeCards(fmt.Sprintf(`{"names":["Expired"],"expires_ms":%d}`, expiresMs))...)
		for _, card := range cards {
			wantCodeSignsIn(t, h, card.Code, card.Name)
		}
		var replacement roster.EntryWithLink
		decodeOK(t, h.admin("POST", "/admin/v1/people/link", `{"user":"Replaced"}`), &replacement)
		wantStatus(t, "revoke", h.admin("POST", "/admin/v1/invites/revoke", `{"invites":["Revoked"]}`), 200)
		wantStatus(t, "erase", h.admin("POST", "/admin/v1/people/erase", `{"user":"Erased"}`), 200)
		time.Sleep(time.Minute)

		listed := string(h.admin("GET", "/admin/v1/invites", "").body)
		for _, card := range cards {
			wantProblem(t, string(card.Name), h.typeCode(card.Code), 403, problem.Invite)
			if strings.Contains(listed, card.Code) {
				t.Errorf("the list still has the code of %s", card.Name)
			}
		}
		wantCodeSignsIn(t, h, replacement.Code, "Replaced")
	})
}

// TestCardCodeNeverSignsInStaff: a code that classmates may have seen does not open the desk.
func TestCardCodeNeverSignsInStaff(t *testing.T) {
	h, _ := startInvites(t)
	host := bearerHeader(h.withRole("Hanna", board.RoleHost))
	moderator := bearerHeader(h.withRole("Max", board.RoleModerator))
	ann := h.makeCards(`{"names":["Ann"]}`)[0]
	wantCodeSignsIn(t, h, ann.Code, "Ann")
	shows := func(res response) bool { return strings.Contains(string(res.body), ann.Code) }
	if !shows(h.do("GET", "/api/v1/desk/invites", "", host)) {
		t.Error("the host cannot see the code of a used card")
	}
	if res := h.do("GET", "/api/v1/desk/people", "", moderator); res.StatusCode != 200 || shows(res) {
		t.Errorf("a moderator gets %d %s", res.StatusCode, res.body)
	}

	promote := `{"name":"Ann","role":"moderator","existing":true}`
	wantStatus(t, "promote", h.admin("POST", "/admin/v1/moderators", promote), 200)
	wantProblem(t, "a moderator's code", h.typeCode(ann.Code), 403, problem.CardStaff)
	wantCodeSignsIn(t, h, ann.Link, "Ann")
	if listed := h.admin("GET", "/admin/v1/invites", "").body; strings.Contains(string(listed), `"code"`) {
		t.Errorf("the staff has codes: %s", listed)
	}

	wantStatus(t, "demote", h.admin("POST", "/admin/v1/moderators", `{"name":"Ann","role":""}`), 200)
	wantCodeSignsIn(t, h, ann.Code, "Ann")
	if shows(h.do("GET", "/api/v1/desk/invites", "", host)) {
		t.Error("the host sees the code of a former moderator, but not the link")
	}
}

// TestGuessingCardCodesIsThrottled: a pupil cannot try out the rest of a code that they have seen in part.
// Their classmates at the same address still get in.
func TestGuessingCardCodesIsThrottled(t *testing.T) {
	bubbleHTTP(t, nil, func(t *testing.T, h *harness) {
		cards := h.makeCards(`{"names":["Ann","Ben","Cy","Dee"]}`)
		for position, seen := range cards[:3] {
			guess := func(i int) response {
				wrong := fmt.Sprintf("0%03d", 100*position+i) // no code has a zero
				groups := []string{wrong, wrong, wrong}
				groups[position] = strings.Split(seen.Code, "-")[position]
				return h.typeCode(strings.Join(groups, "-"))
			}
			for i := range 10 {
				wantProblem(t, "a guess", guess(i), 403, problem.CardCode)
			}
			for i := 10; i < 100; i++ {
				wantStatus(t, "a further guess", guess(i), 429)
			}
			wantStatus(t, "the right guess", h.typeCode(seen.Code), 429)
		}
		for range 30 { // right codes use nothing up
			wantCodeSignsIn(t, h, cards[3].Code, "Dee")
		}
		wantCodeSignsIn(t, h, cards[0].Link, "Ann")
		time.Sleep(10 * time.Second)
		wantCodeSignsIn(t, h, cards[0].Code, "Ann")
	})
}
