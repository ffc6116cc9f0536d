package transport

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testrequest"
	"github.com/placed-board/placed/transport/problem"
)

// isUsersCookie reports whether a cookie is the one that remembers a browser's users. It signs nobody in.
func isUsersCookie(c *http.Cookie) bool { return strings.HasSuffix(c.Name, "_users") }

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
	c.useSpareInvite(403, problem.BrowserBanned)
}

func (c sharedComputer) useSpareInvite(status int, text string) {
	c.t.Helper()
	c.post("/api/v1/invite", fmt.Sprintf(`{"invite":%q,"name":"Spare"}`, c.h.invite(`{"count":1}`)), status, text)
}

// servePupils lets several pupils use their cards, and signs the last one out.
func (c sharedComputer) servePupils(count int) {
	for i := range count {
		c.useCard(fmt.Sprint("Pupil ", i))
	}
	c.signOut()
}

func (c sharedComputer) remembersUsers() bool {
	site, _ := url.Parse(c.h.url)
	return slices.ContainsFunc(c.Jar.Cookies(site), isUsersCookie)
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
		"more cards than the browser remembers": func(c sharedComputer) { c.servePupils(9) },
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
			c.post("/api/v1/invite", fmt.Sprintf(`{"invite":%q,"name":"Tess"}`, c.h.auth.Links.HostCode()), 200, "host")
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

func TestSigningOutWithoutABanRefusesNobody(t *testing.T) {
	c := computerOfKevin(t)
	c.h.join("Elsewhere")
	c.h.ban("Elsewhere", "")
	for range 10 {
		c.signOut()
		c.post("/api/v1/anonymous", "", 200, "anon-")
	}
	c.signOut()
	c.post("/api/login/Other", "", 200, "Other")
	c.signOut()
	c.useSpareInvite(200, "Spare")
}

// A pupil signs out before the teacher sees his scribble.
func TestALaterBanReachesTheLastEightUsers(t *testing.T) {
	c := computerOfKevin(t)
	c.signOut()
	c.servePupils(8)
	c.h.ban("Kevin", "") // the ninth from the end
	c.post("/api/v1/anonymous", "", 200, "anon-")
	c.signOut()
	c.h.ban("Pupil 1", "") // the eighth from the end
	c.wantNoNewcomer()
	c.useCard("Ann")
	c.post(placementsPath, `{"x":1,"y":1,"colour":3}`, 200, "")
}

func TestAnErasureWithoutABanLeavesNoTrace(t *testing.T) {
	c := sharedComputer{newBrowser(t), startRealNamed(t, "")}
	card := fmt.Sprintf(`{"invite":%q}`, c.h.invite(`{"names":["Ann"]}`))
	c.post("/api/v1/invite", card, 200, "Ann")
	c.signOut()
	c.post("/api/v1/invite", card, 200, "Ann")
	c.post("/api/v1/me/erase", `{"name":"Ann"}`, 204, "")
	if c.remembersUsers() {
		t.Error("the browser remembers an erased player")
	}

	c.useCard("Kevin")
	c.useCard("Bob")
	c.post("/api/v1/me/erase", `{"name":"Bob"}`, 204, "")
	c.h.ban("Kevin", "")
	c.wantNoNewcomer() // an erasure leaves the other users
}

// Without keep_names, a name is another identity. With it, an anonymous player stays who they are.
func TestABannedBrowserGetsNoIdentityByAName(t *testing.T) {
	c := computerOfKevin(t)
	c.signOut()
	c.post("/api/v1/anonymous", "", 200, "anon-")
	c.h.ban("Kevin", "")
	c.h.patchSettings(`"keep_names":false`)
	c.h.settings()
	c.post("/api/login/Other", "", 403, problem.BrowserBanned)
	c.h.patchSettings(`"keep_names":true`)
	c.h.settings()
	c.post("/api/login/Other", "", 200, "Other")
}
