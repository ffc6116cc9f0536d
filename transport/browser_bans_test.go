package transport

import (
	"fmt"
	"strings"
	"testing"

	"github.com/placed-board/placed/internal/testkit/testrequest"
	"github.com/placed-board/placed/transport/problem"
)

// sharedComputer is a browser that several pupils use on one board.
type sharedComputer struct {
	*browser
	h *harness
}

// post sends a request as the page does, and checks that the answer has a status and contains a text.
func (c sharedComputer) post(path, body string, status int, text string) {
	c.t.Helper()
	res, answer := testrequest.Do(c.t, &c.Client, "POST", c.h.url+path, body, contentJSON, "Origin: "+c.h.url)
	if res.StatusCode != status || !strings.Contains(string(answer), text) {
		c.t.Fatalf("%s: got %d %s, want %d %s", path, res.StatusCode, answer, status, text)
	}
}

func (c sharedComputer) signOut() { c.post("/api/logout", "", 204, "") }

func (c sharedComputer) useCard(name string) {
	link := c.h.invite(fmt.Sprintf(`{"names":[%q]}`, name))
	c.post("/api/v1/invite", fmt.Sprintf(`{"invite":%q}`, link), 200, name)
}

func (c sharedComputer) wantNoNewcomer() {
	c.t.Helper()
	c.post("/api/v1/anonymous", "", 403, problem.BrowserBanned)
	c.post("/api/login/Other", "", 403, problem.BrowserBanned)
}

func computerOfKevin(t *testing.T) sharedComputer {
	c := sharedComputer{newBrowser(t), startRealNamed(t, "")}
	c.post("/api/v1/anonymous", "", 200, "")
	c.post("/api/login/Kevin", "", 200, "")
	return c
}

func TestABanStaysWithTheBrowser(t *testing.T) {
	for name, leave := range map[string]func(sharedComputer){
		"signing out": sharedComputer.signOut,
		"an erasure":  func(c sharedComputer) { c.post("/api/v1/me/erase", `{"name":"Kevin"}`, 204, "") },
		"a friend's card": func(c sharedComputer) {
			c.useCard("Ann")
			c.signOut()
		},
		"a new link": func(c sharedComputer) {
			wantStatus(c.t, "a new link", c.h.newLink("Kevin"), 200)
			c.wantNoNewcomer()
			testrequest.Do(c.t, &c.Client, "GET", c.h.url+"/api/v1/me", "") // deletes the invalid cookie
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := computerOfKevin(t)
			c.h.ban("Kevin", "")
			leave(c)
			c.wantNoNewcomer()
			wantStatus(t, "another browser at that address", c.h.newGuest(), 200)
		})
	}
}

func TestASharedComputerServesTheNextPupil(t *testing.T) {
	c := computerOfKevin(t)
	c.h.ban("Kevin", "")
	c.signOut()
	c.useCard("Ann")
	c.post(placementsPath, `{"x":1,"y":1,"colour":3}`, 200, "")
	c.h.ban("Ann", "")
	c.signOut()

	for _, name := range []string{"Ann", "Kevin"} {
		c.wantNoNewcomer()
		wantStatus(t, "the unban", c.h.admin("DELETE", "/admin/v1/bans/"+name, ""), 200)
	}
	c.post("/api/v1/anonymous", "", 200, "anon-")
}

func TestSigningOutWithoutABanLeavesNoTrace(t *testing.T) {
	c := computerOfKevin(t)
	c.signOut()
	c.h.ban("Kevin", "")
	c.post("/api/v1/anonymous", "", 200, "anon-")
}
