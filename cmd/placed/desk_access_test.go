package main

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/roster"
	"github.com/placed-board/placed/transport/auth"
)

// wantAllRefused checks that every route of the desk refuses the visitor.
func wantAllRefused(v visitor, status int, text string) {
	v.t.Helper()
	for path, item := range apiDocument(v.t).Paths.Map() {
		for method := range item.Operations() {
			if strings.HasPrefix(path, deskPath) {
				v.send(method, path, "").want(status, text)
			}
		}
	}
}

func TestDeskRefusesOtherSites(t *testing.T) {
	n := startDeskNodes(t, 1)[0]
	signedIn := n.signedOut().send("POST", "/api/v1/invite", fmt.Sprintf(`{"invite":%q}`, n.link("Hal", board.RoleHost))).want(200)
	cookie, _, _ := strings.Cut(signedIn.header.Get("Set-Cookie"), ";")
	browser := n.signedOut()
	for _, header := range []http.Header{
		{"Origin": {"https://other.example"}},
		{"Origin": {"null"}},
		{"Origin": {allowedOrigin}},
		{"Origin": {allowedOrigin}, "Sec-Fetch-Site": {"same-site"}},
		{"Sec-Fetch-Site": {"cross-site"}},
	} {
		header.Set("Cookie", cookie)
		browser.header = header
		wantAllRefused(browser, 403, `"origin"`)
	}
	browser.header = http.Header{"Origin": {n.url}, "Cookie": {cookie}}
	browser.change(`"patch":{"frozen":true,"paused":true}`).want(200)
}

func TestDeskRefusesOldLinks(t *testing.T) {
	n := startDeskNodes(t, 1)[0]
	squatter := n.player("Ada")
	replaced := n.link("Ada", board.RoleHost)
	oldPhone := n.useLink(replaced)
	if r := squatter.desk("GET", "/", ""); r.status != 401 && r.status != 403 {
		t.Errorf("the player who had the name before: %d %s", r.status, r.body)
	}
	revoked := n.link("Ada", board.RoleHost)
	newPhone := n.useLink(revoked)
	wantAllRefused(oldPhone, 401, `"token"`)
	newPhone.overview()
	n.operator.send("POST", "/admin/v1/invites/revoke", `{"invites":["Ada"]}`).want(200)
	wantAllRefused(newPhone, 401, `"token"`)
	for _, link := range []string{replaced, revoked} {
		n.signedOut().send("POST", "/api/v1/invite", fmt.Sprintf(`{"invite":%q}`, link)).want(403)
	}
}

func TestDeskRoleIsRemovedOnAllNodes(t *testing.T) {
	nodes := startDeskNodes(t, 2)
	hal, ada := nodes[0].staff("Hal", board.RoleHost), nodes[0].staff("Ada", board.RoleModerator)
	ada.at(nodes[1]).overview()
	hal.desk("POST", "/moderators", `{"name":"Ada","role":""}`).want(200)
	ada.desk("GET", "/", "").want(403)
	wantAllRefused(ada.at(nodes[1]), 403, "Hal removed your role")
}

func TestDeskLimitsSettingsByRole(t *testing.T) {
	n := startDeskNodes(t, 1)[0]
	hal, ada := n.staff("Hal", board.RoleHost), n.staff("Ada", board.RoleModerator)
	plan := func(patch string) string {
		return fmt.Sprintf(`"plan_add":[{"at_ms":%d,"patch":%s}]`, time.Now().Add(time.Hour).UnixMilli(), patch)
	}
	n.operator.send("PUT", "/admin/v1/settings", fmt.Sprintf(`{"base":%d,%s}`, hal.overview().Settings.Version, plan(`{"region_size":200}`))).want(200)
	for _, c := range []struct {
		change          string
		moderator, host int
	}{
		{`"patch":{"frozen":true}`, 403, 200},
		{`"patch":{"frozen":false,"cooldown_ms":5}`, 403, 200},
		{`"patch":{"width":1100,"height":1100,"announcement":"Hello"}`, 403, 200},
		{`"patch":{"frozen":true,"paused":true,"protected":[]}`, 200, 200},
		{`"patch":{"keep_names":true,"newcomer_wait_ms":1000}`, 403, 200},
		{`"patch":{"region_size":200}`, 403, 403},
		{`"patch":{"Region_size":200}`, 400, 400},
		{`"patch":{"requests_per_second":1}`, 403, 403},
		{`"settings":{}`, 403, 403},
		{plan(`{"frozen":true}`), 403, 200},
		{plan(`{"region_size":300}`), 403, 403},
		{fmt.Sprintf(`"plan_remove":[%q]`, hal.overview().Settings.Plan[0].ID), 403, 403},
	} {
		ada.change(c.change).want(c.moderator)
		hal.change(c.change).want(c.host)
	}
}

func TestDeskLimitsBansByRole(t *testing.T) {
	n := startDeskNodes(t, 1)[0]
	hal, ada, mia := n.staff("Hal", board.RoleHost), n.staff("Ada", board.RoleModerator), n.staff("Mia", board.RoleModerator)
	ada.desk("POST", "/bans", `{"user":"Mia","unseen":true}`).want(403, "Mia is a moderator")
	ada.desk("POST", "/bans", `{"user":"Hal","unseen":true}`).want(403, "Hal is a host")
	hal.desk("POST", "/bans", `{"user":"Hal","unseen":true}`).want(403)
	hal.desk("POST", "/bans", `{"user":"Mia","unseen":true}`).want(200)
	mia.desk("PUT", "/settings", `{"base":1,"patch":{"frozen":true,"paused":true}}`).want(403, "you are banned", `"forbidden"`)
	wantAllRefused(mia, 403, "you are banned")
	ada.desk("DELETE", "/bans/Mia", "").want(403)
	hal.desk("DELETE", "/bans/Mia", "").want(200)
	mia.change(`"patch":{"frozen":true,"paused":true}`).want(200)
}

func TestDeskKeepsLinksPersonal(t *testing.T) {
	n := startDeskNodes(t, 1)[0]
	hal := n.staff("Hal", board.RoleHost)
	link := decodeReply[roster.EntryWithLink](hal.desk("POST", "/moderators", `{"name":"Ada","role":"moderator"}`).want(200)).Link
	n.useLink(link).overview()
	for _, r := range []reply{
		hal.desk("GET", "/moderators", ""), hal.desk("GET", "/invites", ""), hal.desk("POST", "/moderators", `{"name":"Ada","role":"host"}`),
		hal.desk("POST", "/moderators", `{"name":"Ada","role":""}`), hal.desk("GET", "/invites", ""),
	} {
		if strings.Contains(string(r.want(200, "Ada").body), auth.LinkMark) {
			t.Errorf("%s lets one host sign in as another: %s", r.request, r.body)
		}
	}
	hal.desk("POST", "/moderators", `{"name":"Hal","role":""}`).want(403, "lock you out")
	hal.desk("POST", "/invites/revoke", `{"invites":["Ada","hal"]}`).want(403, "lock you out")

	hal.desk("POST", "/invites", `{"names":["Zoe"]}`).want(201, auth.LinkMark)
	hal.desk("POST", "/invites/revoke", `{"invites":["Zoe"]}`).want(200)
	hal.desk("POST", "/room", `{"on":true}`).want(200)
	if got, want := hal.log(), []string{"Hal role Ada", "Hal role Ada", "Hal role Ada", "Hal invite Zoe", "Hal revoke Zoe", "Hal room on"}; !slices.Equal(got, want) {
		t.Errorf("log: %q, want %q", got, want)
	}
}
