package main

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/internal/idempotency"
)

// A client that gets no answer repeats its request, perhaps on another node.
// The repeat must give the first result, and must not act twice.
func TestLostAnswersCostNothing(t *testing.T) {
	for name, start := range map[string]func(*testing.T) []*deskNode{
		"a cluster": func(t *testing.T) []*deskNode { return startDeskNodes(t, 2) },
		"edges":     startOwnerWithEdges,
	} {
		t.Run(name, func(t *testing.T) {
			r := &repeater{t: t, nodes: start(t), used: map[string]bool{}}
			r.host = r.nodes[0].staff("Hal", board.RoleHost)
			r.changeSettings()
			r.changePeople()
			r.changeOwnAccount()
			r.changeGroups()
			r.moderate()
			r.endEvent()
			r.wantEveryChangeUsed()
		})
	}
}

// routesWithNothingToLose are the public routes that are no GET, and whose repeat needs no test here.
var routesWithNothingToLose = map[string]string{
	"POST /api/v1/link":                        "it only reads",
	"POST /api/v1/qr":                          "it only reads",
	"POST /api/v1/watchers":                    "it only counts viewers",
	"POST /api/v1/groups/{group}/reservations": "it is only advice",
	"POST /api/v1/anonymous":                   "an identity that nobody has got owns nothing",
	"POST /api/v1/session":                     "it only sets a cookie",
	"POST /api/v1/projector":                   "it only sets a cookie",
	"POST /api/logout":                         "it only deletes cookies",
	"POST /api/v1/accounts/name":               "the account leads to its name again",
}

// changingFields differ between two answers about the same result: tokens, and the progress of jobs.
var changingFields = []string{"token", "json", "expires_ms", "charged", "placed", "done", "state", "now_ms", "wait_ms"}

// repeater sends each change to one node, ignores the answer, and repeats the request on the next node.
type repeater struct {
	t        *testing.T
	nodes    []*deskNode
	host     visitor
	requests int
	used     map[string]bool // the routes of all changes
}

func (r *repeater) nextNode() *deskNode {
	r.requests++
	return r.nodes[r.requests%len(r.nodes)]
}

// sendTwice calls a route, such as "DELETE /api/v1/groups/{group}". The values replace the parameters in its path.
// It checks that the first request succeeds, and that the repeat changes nothing.
func (r *repeater) sendTwice(who visitor, route, body string, values ...string) (lost, repeat reply) {
	r.t.Helper()
	withoutQuery, _, _ := strings.Cut(route, "?")
	r.used[withoutQuery] = true
	method, path, _ := strings.Cut(route, " ")
	for _, value := range values {
		path = path[:strings.Index(path, "{")] + value + path[strings.Index(path, "}")+1:]
	}
	// With an origin, the request is a browser's. Its address then proves nothing about a name.
	who.header = http.Header{idempotency.Header: {rand.Text()}, "Origin": {who.url}, "Sec-Fetch-Site": {"same-origin"}}
	lost = who.at(r.nextNode()).send(method, path, body)
	if lost.status >= http.StatusMultipleChoices {
		r.t.Fatalf("%s: %d %s", lost.request, lost.status, lost.body)
	}
	before := r.state()
	repeat = who.at(r.nextNode()).send(method, path, body)
	if after := r.state(); after != before {
		r.t.Errorf("%s has acted twice:\nbefore: %s\nafter:  %s", lost.request, before, after)
	}
	return lost, repeat
}

// change is sendTwice that also expects the same answer twice, and returns it.
func (r *repeater) change(who visitor, route, body string, values ...string) reply {
	r.t.Helper()
	lost, repeat := r.sendTwice(who, route, body, values...)
	if repeat.status != lost.status || !reflect.DeepEqual(resultOf(repeat), resultOf(lost)) {
		r.t.Errorf("%s:\nfirst:  %d %s\nrepeat: %d %s", lost.request, lost.status, lost.body, repeat.status, repeat.body)
	}
	return lost
}

// atDesk is change for the host, with a path below the desk's.
func (r *repeater) atDesk(route, body string, values ...string) reply {
	r.t.Helper()
	return r.change(r.host, strings.Replace(route, " ", " "+deskPath, 1), body, values...)
}

// resultOf decodes an answer, without the changingFields and the addresses of nodes.
func resultOf(r reply) (result any) {
	text := nodeAddress.ReplaceAll(r.body, nil)
	if json.Unmarshal(text, &result) != nil {
		return string(text)
	}
	if object, ok := result.(map[string]any); ok {
		for _, name := range changingFields {
			delete(object, name)
		}
	}
	return result
}

var nodeAddress = regexp.MustCompile(`http://[^/"]+`)

// state waits for all jobs, and returns what the staff can read of the board.
func (r *repeater) state() string {
	r.t.Helper()
	eventually(r.t, "the jobs to end", func() bool { return r.host.overview().JobsRunning == 0 })
	var state strings.Builder
	for _, path := range []string{"/log", "/invites", "/room", "/jobs", "/bans", "/reports", "/groups", "/settings"} {
		state.Write(r.host.desk("GET", path, "").want(200).body)
	}
	return state.String()
}

// wantEveryChangeUsed fails for a route that this test does not know yet.
func (r *repeater) wantEveryChangeUsed() {
	for path, item := range apiDocument(r.t).Paths.Map() {
		for method, operation := range item.Operations() {
			route := method + " " + path
			isOfPage := !slices.Contains(operation.Tags, "operators") && !slices.Contains(operation.Tags, "2017")
			changesNothing := routesWithoutChange[strings.Replace(route, deskPath, "", 1)]
			isTested := r.used[route] || routesWithNothingToLose[route] != ""
			if method != http.MethodGet && isOfPage && !changesNothing && !isTested {
				r.t.Errorf("add %s to this test: a repeat must give the first result", route)
			}
		}
	}
}

// guest invites somebody, and signs in as them.
func (r *repeater) guest(name string) visitor {
	r.t.Helper()
	invites := r.host.desk("POST", "/invites", fmt.Sprintf(`{"names":[%q]}`, name)).want(201)
	return r.nodes[0].useLink(decodeReply[[]client.Invitation](invites)[0].Link)
}

func (r *repeater) changeSettings() {
	rules := r.atDesk("POST /attachments/{kind}", "Be kind.", "rules").field("id")
	body := fmt.Sprintf(`{"base":%d,"patch":{"rules_id":%q}}`, r.host.overview().Settings.Version, rules)
	_, repeat := r.sendTwice(r.host, "PUT "+deskPath+"/settings", body)
	repeat.want(http.StatusConflict, rules) // the newest settings show the page that its change has arrived
}

func (r *repeater) changePeople() {
	first := r.atDesk("POST /room", `{"on":true}`).field("code")
	if second := r.atDesk("POST /room", `{"on":true}`).field("code"); second == first {
		r.t.Error("two separate requests have got the same room code")
	}
	r.atDesk("POST /room", `{"on":false}`)

	r.atDesk("POST /invites", `{"names":["Gus","Ivy"]}`)
	blank := decodeReply[[]client.Invitation](r.atDesk("POST /invites", `{"count":2}`))
	r.change(r.nodes[0].signedOut(), "POST /api/v1/invite", fmt.Sprintf(`{"invite":%q,"name":"Jo"}`, blank[0].Link))
	r.atDesk("POST /people/rename", `{"user":"Gus","name":"Gustav"}`)
	r.atDesk("POST /people/link", `{"user":"Gustav"}`)
	r.atDesk("POST /invites/revoke", `{"invites":["Ivy"]}`)
	r.atDesk("POST /people/erase", `{"user":"Gustav"}`)

	r.atDesk("POST /moderators", `{"name":"Mo","role":"moderator"}`)
	r.atDesk("POST /moderators", `{"name":"Mo","role":""}`)
	r.atDesk("POST /moderators", `{"name":"Mo","role":"moderator","existing":true}`)
	r.atDesk("POST /moderators", `{"name":"Mo","role":"host","new_link":true}`)
}

func (r *repeater) changeOwnAccount() {
	newcomer := r.nodes[0].signedOut()
	newcomer.token = newcomer.send("POST", "/api/v1/anonymous", "").want(200).field("token")
	r.change(newcomer, "POST /api/login/{name}", "", "Nia")

	const replace = "/api/v1/link/replace"
	withSecret := func() string { return fmt.Sprintf(`{"secret":%q}`, rand.Text()+rand.Text()) }
	old, body := r.guest("Ann"), withSecret()
	replaced := r.change(old, "POST "+replace, body)
	r.nextNode().signedOut().send("POST", replace, body).want(200, replaced.field("user")) // the old cookie is gone
	for _, guess := range []string{"", "{}", withSecret()} {
		old.send("POST", replace, guess).want(401)
	}
	old.send("POST", replace, `{"secret":"short"}`).want(400)
	r.host.send("POST", replace, body).want(409) // somebody else's secret

	ann := r.nodes[0].useLink(replaced.field("link"))
	ann.token = ann.send("POST", replace, "").want(200).field("token") // a secret is optional
	ann.send("POST", replace, body).want(403)                          // and ends with its link

	r.change(ann, "POST /api/v1/me/erase", `{"name":"Ann"}`)
	ann.header = http.Header{idempotency.Header: {"another key"}}
	ann.send("POST", "/api/v1/me/erase", `{"name":"Ann"}`).want(401)
}

func (r *repeater) changeGroups() {
	const group = "/api/v1/groups/{group}"
	const template = group + "/templates/{template}"
	const picture = `{"version":0,"title":"","x":1,"y":2,` +
		`"picture":{"width":1,"height":1,"tiles":"AA==","palette":[16777215]}}`
	fay, ed := r.nodes[0].staff("Fay", board.RoleModerator), r.guest("Ed")
	id := r.change(fay, "POST /api/v1/groups", `{"name":"Stripes"}`).field("id")
	r.change(fay, "PUT "+group+"/name", `{"name":"Dots"}`, id)
	r.change(fay, "PUT "+group+"/listed", `{"listed":true}`, id)
	flag := decodeReply[board.Group](r.change(fay, "PUT "+template, picture, id, "flag")).Templates[0]
	r.change(fay, fmt.Sprintf("DELETE %s?version=%d", template, flag.Version), "", id, "flag")
	r.change(fay, "PUT "+template, picture, id, "logo")
	fay.send("GET", "/api/v1/me/group", "").want(200, `"erasure_dissolves":["Dots"]`)

	r.change(ed, "PUT /api/v1/me/group", fmt.Sprintf(`{"group":%q}`, id))
	r.change(ed, "POST "+group+"/reports", `{"reason":"text"}`, id)
	r.change(fay, "POST "+group+"/editors", `{"name":"Ed"}`, id)
	fay.send("GET", "/api/v1/me/group", "").want(200, `"tiles_needed":0,"erasure_renames":["Dots"]`)
	if mine := ed.send("GET", "/api/v1/me/group", "").want(200); strings.Contains(string(mine.body), "erasure") {
		r.t.Errorf("the erasure of a second editor changes no group, but got %s", mine.body)
	}
	r.change(fay, "DELETE "+group+"/editors?name=Fay", "", id)
	r.change(ed, "POST "+group+"/founder", "", id)

	r.atDesk("PUT /groups/{group}/name", `{"name":"Green"}`, id)
	r.atDesk("PUT /groups/{group}/founder", `{"user":"Fay"}`, id)
	r.atDesk("DELETE /groups/{group}/templates/{template}", "", id, "logo")
	r.atDesk("DELETE /groups/{group}", "", id)
	r.atDesk("POST /groups/{group}/restore", "{}", id)
	r.change(fay, "DELETE "+group, "", id)
}

func (r *repeater) moderate() {
	reporter, troll := r.guest("Rae"), r.guest("Troll")
	troll.paint(0, 0, 9) // it waits until the nodes accept placements
	lost, repeat := r.sendTwice(troll, "POST /api/v1/placements", `{"x":1,"y":0,"colour":9}`)
	if repeat.status >= http.StatusMultipleChoices || repeat.field("turn") != lost.field("turn") {
		r.t.Errorf("a placement: got %s, and then %s", lost.body, repeat.body)
	}
	for _, n := range r.nodes {
		eventually(r.t, "the tile to show", func() bool {
			return strings.Contains(string(troll.at(n).send("GET", "/api/v1/tiles/1/0", "").body), "Troll")
		})
	}
	r.change(reporter, "POST /api/v1/reports", `{"x":1,"y":0,"reason":"picture"}`)
	report := decodeReply[[]board.Report](r.host.desk("GET", "/reports", ""))[0]
	r.atDesk("POST /reports/{id}", `{"state":"dismissed"}`, report.ID)

	r.atDesk("POST /bans", `{"user":"Troll"}`)
	r.atDesk("DELETE /bans/{user}", "", "Troll")
	job := r.atDesk("POST /rollback", `{"user":"Troll","since_ms":7,"dry_run":false}`).field("id")
	r.atDesk("POST /rollback", fmt.Sprintf(`{"undo":%q,"dry_run":false}`, job))
	const blackPixel = "R0lGODlhAQABAIAAAAAAAP///ywAAAAAAQABAAACAkQBADs="
	r.atDesk("POST /stamp", `{"picture":"`+blackPixel+`","x":5,"y":5,"protect":true,"dry_run":false}`)

	removal := fmt.Sprintf(`{"users":["Troll"],"since_ms":7,"ban_until_ms":%d,"dry_run":false}`, board.BannedForever)
	first := r.atDesk("POST /removals", removal).field("id")
	r.atDesk("DELETE /bans/{user}", "", "Troll")
	second := r.atDesk("POST /removals", removal).field("id")
	if second == first {
		r.t.Error("two separate removals have merged")
	}
	r.atDesk("POST /removals/{id}/undo", `{"dry_run":false}`, second)
	r.host.desk("GET", "/removals/"+first, "").want(200, `"state":"done"`)

	r.nodes[0].staff("Kim", board.RoleModerator).desk("POST", "/bans", `{"user":"Rae"}`).want(200)
	r.atDesk("POST /moderators/undo", `{"user":"Kim","since_ms":7,"dry_run":false}`)
}

func (r *repeater) endEvent() {
	r.atDesk("POST /next-event", `{"ends":1}`)
	r.atDesk("POST /finished-events/{event}", `{"hidden":true}`, "1")
	r.host.desk("POST", "/next-event", `{"ends":1}`).want(409) // a separate request
}
