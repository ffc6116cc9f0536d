package transport

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

// These tests are about what banned, removed and signed-out people can no longer do.

// ban bans a user. fields are further fields of the request, each after a comma.
func (h *harness) ban(user board.UserID, fields string) {
	h.t.Helper()
	decodeOK(h.t, h.admin("POST", "/admin/v1/bans", fmt.Sprintf(`{"user":%q%s}`, user, fields)), new(any))
}

// removeNow bans players by a removal whose period has none of their work. It returns the function that undoes it.
func (h *harness) removeNow(user board.UserID) (undo func()) {
	h.t.Helper()
	var removal board.Removal
	carryOut := func(path, body, state string) {
		h.t.Helper()
		res := h.admin("POST", "/admin/v1/removals"+path, body)
		if err := json.Unmarshal(res.body, &removal); err != nil || res.StatusCode/100 != 2 {
			h.t.Fatalf("got %d %s", res.StatusCode, res.body)
		}
		eventually(h.t, "the removal to be "+state, func() bool {
			return string(adminGet[board.Removal](h, "/admin/v1/removals/"+removal.ID).State) == state
		})
	}
	sinceMs := time.Now().UnixMilli() + 1
	eventually(h.t, "the period to begin", func() bool { return time.Now().UnixMilli() > sinceMs })
	const format = `{"users":[%q],"since_ms":%d,"ban_until_ms":%d,"dry_run":false}`
	carryOut("", fmt.Sprintf(format, user, sinceMs, int64(board.BannedForever)), "done")
	return func() { carryOut("/"+removal.ID+"/undo", `{"dry_run":false}`, "undone") }
}

func (h *harness) signOut(name board.UserID) response {
	return h.admin("POST", "/admin/v1/invites/revoke", fmt.Sprintf(`{"invites":[%q]}`, name))
}

func (h *harness) newLink(name board.UserID) response {
	return h.admin("POST", "/admin/v1/people/link", fmt.Sprintf(`{"user":%q}`, name))
}

func TestARemovedFounderLosesTheGroup(t *testing.T) {
	h := startRealNamed(t, `,"cooldown_ms":0`)
	troll, ann, cy, visitor := h.veteran("Troll"), h.join("Ann"), h.join("Cy"), h.newGuest()
	host := bearerHeader(h.withRole("Hal", board.RoleHost))
	g, path := h.foundWithDot(troll, "Owls")
	for _, who := range []string{ann, cy, h.authHeader(visitor)} {
		wantStatus(t, "following", h.follow(who, g.ID), 200)
	}
	wantStatus(t, "an editor", h.do("POST", path+"/editors", `{"name":"Ann"}`, troll, contentJSON), 200)
	wantEditors := func(want ...board.UserID) {
		t.Helper()
		before := g.Version
		if decodeOK(t, h.do("GET", path, ""), &g); !slices.Equal(g.Editors, want) || g.Version <= before {
			t.Errorf("got the editors %q in version %d, want %q after version %d", g.Editors, g.Version, want, before)
		}
	}
	handOver := func(name string) response {
		body := fmt.Sprintf(`{"user":%q}`, name)
		return h.do("PUT", "/api/v1/desk/groups/"+string(g.ID)+"/founder", body, host, contentJSON)
	}
	wantEditors("Troll", "Ann")
	undo := h.removeNow("Ann") // she has made nothing
	wantEditors("Troll")
	undo()
	wantEditors("Troll", "Ann")

	undo = h.removeNow("Troll")
	wantEditors(board.NoFounder, "Ann")
	h.ban("Ann", "")
	wantProblem(t, "a banned editor takes over", h.do("POST", path+"/founder", "", ann), 403, "banned")
	h.paintAs(h.authHeader(visitor), 7, 7)
	for name, reason := range map[string]string{
		"Ann": "is banned", "Troll": "is banned", "Hal": "follow it first", "Nobody": "nobody called",
		h.stringField(visitor, "user"): "needs a name",
	} {
		wantContain(t, wantProblem(t, name, handOver(name), 409, problem.Refused).Detail, reason)
	}
	wantStatus(t, "a handover to a follower", handOver("Cy"), 204)
	wantEditors("Cy", "Ann")
	if log := h.searchLog(host, "Owls"); len(log) != 1 || log[0].What != "hand_over_group" || log[0].By != "Hal" {
		t.Errorf("the log has %+v", log)
	}
	undo()
	wantEditors("Cy", "Troll", "Ann")

	h.removeNow("Troll")
	wantStatus(t, "the unban", h.admin("DELETE", "/admin/v1/bans/Troll", ""), 200)
	wantEditors("Cy", "Ann")
	wantStatus(t, "a handover after the ban", handOver("Troll"), 204)
	wantEditors("Troll", "Cy", "Ann")
}

func TestBannedPlayersChooseNoName(t *testing.T) {
	for _, keepNames := range []bool{true, false} {
		h := startReal(t, nil, nil)
		h.patchSettings(fmt.Sprintf(`"keep_names":%t`, keepNames))
		h.settings()
		visitor, link := h.authHeader(h.newGuest()), h.invite(`{"names":["Gus"]}`)
		ann := h.join("Ann")
		h.paintAs(visitor, 1, 1)
		h.paintAs(ann, 2, 2)
		id := h.tile(1, 1).User
		undo := h.removeNow(id)
		h.ban("Ann", "")
		for _, who := range []string{visitor, ann} {
			wantProblem(t, "the page", h.login("Insult", who), 403, "banned")
			wantProblem(t, "a program", h.do("POST", "/api/login/Insult", "", who), 403, "banned")
			form := h.do("POST", "/api/login", "user=Insult&passwd=x", contentForm, who)
			wantContain(t, string(form.body), "while you are banned")
			body := fmt.Sprintf(`{"name":"Insult","invite":%q}`, h.invite(`{"count":1}`))
			wantProblem(t, "an invite", h.do("POST", "/api/v1/invite", body, contentJSON, who), 403, "banned")
		}
		h.wantMe(h.authHeader(h.login("Ann", ann)), "Ann/")
		body := fmt.Sprintf(`{"name":"Insult","invite":%q}`, link)
		h.wantMe(h.authHeader(h.do("POST", "/api/v1/invite", body, contentJSON, ann)), "Gus/")

		undo()
		h.wantMe(h.authHeader(h.login("Kind", visitor)), "Kind/")
	}
}

func TestANameCanBeChosenAfterABanHasEnded(t *testing.T) {
	h := startRealNamed(t, "")
	guest := h.newGuest()
	ban := board.Ban{User: board.UserID(h.stringField(guest, "user")), UntilMs: time.Now().UnixMilli() - 1, AtMs: 1}
	if err := h.system.Operator.SetBans(t.Context(), []board.Ban{ban}); err != nil {
		t.Fatal(err)
	}
	wantStatus(t, "a name", h.login("Kind", h.authHeader(guest)), 200)
}

// wantSignOut signs somebody out of a private board, and checks that they lose all ways to see it.
func (h *harness) wantSignOut(t *testing.T, name board.UserID, credentials string) {
	t.Helper()
	h.setPrivate(false) // listen reads the address of a websocket as a stranger
	socket, listenersEnd := h.dial(credentials), h.listen(t, credentials)
	h.setPrivate(true)
	next(t, socket)
	for _, want := range []int{1, 0} { // a repeat changes nothing
		var revoked []board.NameEntry
		if decodeOK(t, h.signOut(name), &revoked); len(revoked) != want {
			t.Fatalf("signing %s out revokes %+v", name, revoked)
		}
	}
	if code := closeCode(t, socket); code != wire.CloseSignedOut {
		t.Errorf("the session of %s ends with %d", name, code)
	}
	witness := "witness" + rand.Text()
	h.paint(board.UserID(witness), 9, 9)
	if events := listenersEnd(); strings.Contains(events, witness) {
		t.Errorf("the stream of %s still has %q", name, events)
	}
	for _, path := range []string{boardPath, "/api/v1/ws", "/api/v1/events"} {
		wantStatus(t, "a signed-out player opens "+path, h.do("GET", path, "", credentials), 401)
	}
}

func TestTheStaffSignsOutPlayersWithoutALink(t *testing.T) {
	h := startReal(t, nil, nil)
	code := "Placed-Room: " + h.stringField(h.admin("POST", "/admin/v1/room", `{"on":true}`), "code")
	guest, bystander := h.newGuest(code), h.authHeader(h.newGuest(code))
	visitor, bot := h.authHeader(guest), h.authHeader(h.do("POST", "/api/login/bot", "", code))
	id := board.UserID(h.stringField(guest, "user"))
	h.paintAs(visitor, 1, 1)
	h.paintAs(bot, 2, 2)

	both := `{"invites":["bot","nobody"]}`
	wantProblem(t, "an unknown name", h.admin("POST", "/admin/v1/invites/revoke", both), 404, problem.NotFound)
	h.wantSignOut(t, id[:len("anon-4fpc")], visitor)
	h.wantSignOut(t, "bot", bot)
	for _, who := range []string{visitor, bot} {
		wantProblem(t, "a new identity", h.newGuest(who), 403, problem.Room)
		wantProblem(t, "a name", h.login("Back", who), 403, problem.Room)
	}
	wantProblem(t, "the old name", h.do("POST", "/api/login/bot", "", code), 409, problem.NameTaken)
	wantStatus(t, "another visitor", h.do("GET", boardPath, "", bystander), 200)

	wantProblem(t, "a link for a visitor", h.newLink(id), 409, problem.Refused)
	h.wantMe(bearerHeader(h.useLink(h.stringField(h.newLink("bot"), "link"))), "bot/")
}

func TestTheStaffSignsOutExternalUsers(t *testing.T) {
	for _, way := range []string{"jwt", "a proxy"} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			h, join := waysIn[way].start(t)
			bob := join("Bob", board.RoleNone)
			for name, role := range map[board.UserID]board.Role{"Troll": board.RoleNone, "Mo": board.RoleModerator} {
				who := join(string(name), role)
				letIn := func() response { return h.newLink(name) }
				for range 2 {
					h.wantSignOut(t, name, who)
					wantStatus(t, "a new sign-in", h.do("GET", boardPath, "", join(string(name), board.RoleNone)), 401)
					wantStatus(t, "letting them in", letIn(), 200)
					h.wantMe(who, string(name)+"/") // without a role
				}
				wantProblem(t, "letting them in twice", letIn(), 409, problem.Refused)
			}
			wantStatus(t, "another member", h.do("GET", boardPath, "", bob), 200)
		})
	}
}
