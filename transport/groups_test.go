package transport

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/moderation"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

const whiteDot = `{"version":0,"title":"Dot","x":1,"y":2,"picture":{"width":1,"height":1,"tiles":"AA==","palette":[16777215]}}`

// veteran returns the header of a player who has placed enough tiles to found a group.
func (h *harness) veteran(name string) string {
	h.t.Helper()
	who := h.join(name)
	user, _ := h.deps.Names.UserCalled(h.t.Context(), board.Name(name))
	for nonce := range uint64(5) {
		h.system.Sessions.Place(h.t.Context(), board.PlaceRequest{User: user, Nonce: nonce + 1})
	}
	return who
}

func (h *harness) found(who, name string) response {
	return h.do("POST", "/api/v1/groups", fmt.Sprintf(`{"name":%q}`, name), who, contentJSON)
}

// foundWithDot founds a group with one template, and returns it with its path.
func (h *harness) foundWithDot(who, name string) (g board.Group, path string) {
	h.t.Helper()
	decodeOK(h.t, h.found(who, name), &g)
	path = "/api/v1/groups/" + string(g.ID)
	decodeOK(h.t, h.do("PUT", path+"/templates/dot", whiteDot, who, contentJSON), &g)
	return g, path
}

func (h *harness) follow(who string, id board.GroupID) response {
	return h.do("PUT", "/api/v1/me/group", fmt.Sprintf(`{"group":%q}`, id), who, contentJSON)
}

// watchGroups opens a session, and returns a function that waits for one message wire.Groups.
func (h *harness) watchGroups(who string) func(what string, want wire.Groups) {
	h.t.Helper()
	told := make(chan wire.Groups, 100)
	session, err := client.Dial(h.t.Context(), h.url, client.Options{
		Token: strings.TrimPrefix(who, bearerHeader("")), Hooks: client.Hooks{OnGroups: func(m wire.Groups) { told <- m }},
	})
	if err != nil {
		h.t.Fatal(err)
	}
	h.t.Cleanup(func() { session.Close() })
	return func(what string, want wire.Groups) {
		h.t.Helper()
		eventually(h.t, what, func() bool { return len(told) > 0 && <-told == want })
	}
}

func TestWhoMayFoundAGroup(t *testing.T) {
	t.Parallel()
	h := startReal(t, limited, nil)
	h.patchSettings(`"keep_names":true`)
	h.settings()
	ann := h.veteran("Ann")
	wantProblem(t, "an anonymous player", h.found(h.authHeader(h.do("POST", "/api/v1/anonymous", "")), "Red"), 403, problem.Forbidden)
	if p := wantProblem(t, "a newcomer", h.found(h.join("Bob"), "Red"), 403, problem.Forbidden); !strings.Contains(p.Detail, "Place 5 more") {
		t.Errorf("a newcomer is told %q", p.Detail)
	}
	wantProblem(t, "a title of the staff", h.found(ann, "Admin"), 422, problem.Reserved)
	_, path := h.foundWithDot(ann, "Alliance")
	wantProblem(t, "an imitation", h.found(ann, "AIIiance"), 409, problem.NameTaken)

	founded := 1
	for res := (response{}); founded < 100; founded++ {
		if founded%3 == 1 {
			ann = h.veteran(fmt.Sprint("Ann ", founded))
		}
		if res = h.found(ann, fmt.Sprint("Group ", founded)); res.StatusCode != 200 {
			wantProblem(t, "too many from one network", res, 429, "rate")
			break
		}
	}
	if founded != 30 {
		t.Errorf("one network has founded %d groups", founded)
	}
	wantStatus(t, "a moderator without tiles", h.found(bearerHeader(h.withRole("Mo", board.RoleModerator)), "Admin"), 200)

	wantStatus(t, "a ban", h.admin("POST", "/admin/v1/bans", `{"user":"Ann 28"}`), 200)
	wantProblem(t, "a banned editor", h.do("PUT", path+"/templates/b", whiteDot, ann, contentJSON), 403, "banned")
}

func TestEditsOfAGroup(t *testing.T) {
	t.Parallel()
	h := startRealNamed(t, "")
	ann := h.veteran("Ann")
	g, path := h.foundWithDot(ann, "Red")
	put := func(body string) response { return h.do("PUT", path+"/templates/dot", body, ann, contentJSON) }

	read := h.do("GET", path, "")
	wantStatus(t, "a cache that has the group", h.do("GET", path, "", "If-None-Match: "+read.Header.Get("ETag")), 304)
	picture := h.do("GET", path+"/pictures/"+g.Templates[0].Picture, "")
	if string(picture.body) != "\x00\xff\xff\xff" || picture.Header.Get("Cache-Control") != "public, max-age=600" || read.Header.Get("Cache-Control") != "public, max-age=1" {
		t.Errorf("the picture is %q with %v, and the group has %v", picture.body, picture.Header, read.Header)
	}

	wantProblem(t, "an outdated version", put(whiteDot), 409, problem.EditConflict)
	wholeBoard, _ := json.Marshal(board.TemplateEdit{Version: 2, Picture: &board.Picture{Width: 400, Height: 400, Tiles: make([]byte, 400*400)}})
	if p := wantProblem(t, "a huge template", put(string(wholeBoard)), 413, problem.TooLarge); !strings.Contains(p.Detail, "256x256") {
		t.Errorf("the editor is told %q", p.Detail)
	}
	wantProblem(t, "a move off the board", put(`{"version":2,"title":"","x":1000,"y":0}`), 422, problem.Template)
	wantStatus(t, "a move", put(`{"version":2,"title":"","x":9,"y":0}`), 200)
	wantStatus(t, "a cache that has the old version", h.do("GET", path, "", "If-None-Match: "+read.Header.Get("ETag")), 200)
	wantStatus(t, "the deletion", h.do("DELETE", path+"/templates/dot?version=3", "", ann), 200)
	wantStatus(t, "a deleted picture", h.do("GET", path+"/pictures/"+g.Templates[0].Picture, ""), 404)

	eventually(t, "edits to be limited", func() bool { return put(whiteDot).StatusCode == 429 })
	eventually(t, "follows to be limited", func() bool { return h.follow(ann, g.ID).StatusCode == 429 })
}

func TestFollowersHearOfChanges(t *testing.T) {
	t.Parallel()
	h := startRealNamed(t, "")
	ann, bob := h.veteran("Ann"), h.join("Bob")
	g, path := h.foundWithDot(ann, "Red")
	at := func(version uint64) board.GroupVersion { return board.GroupVersion{ID: g.ID, Version: version} }
	released, device, spectator := h.dial(bob), h.watchGroups(bob), h.watchGroups("")
	device("the first message", wire.Groups{})
	wantStatus(t, "following", h.follow(bob, g.ID), 200)
	device("the other device to hear of the follow", wire.Groups{Followed: at(2)})
	wantStatus(t, "an editor", h.do("POST", path+"/editors", `{"name":"Bob"}`, ann, contentJSON), 200)
	h.patchSettings(fmt.Sprintf(`"pinned_group":%q`, g.ID))
	spectator("the pinned group", wire.Groups{Pinned: at(3)})

	wantStatus(t, "a rename", h.admin("POST", "/admin/v1/people/rename", `{"user":"Ann","name":"Anna"}`), 200)
	if decodeOK(t, h.do("GET", path, ""), &g); !slices.Equal(g.Editors, []board.UserID{"Anna", "Bob"}) {
		t.Errorf("after a rename, the editors are %q", g.Editors)
	}
	wantStatus(t, "the erasure", h.admin("POST", "/admin/v1/people/erase", `{"user":"Anna"}`), 200)
	device("the founder's erasure", wire.Groups{Followed: at(4), Pinned: at(4)})
	if decodeOK(t, h.do("GET", path, ""), &g); !slices.Equal(g.Editors, []board.UserID{"Bob"}) || g.Name == "Red" {
		t.Errorf("after the founder's erasure, the group is %+v", g)
	}

	h.patchSettings(`"groups_off":true`)
	device("groups to be off", wire.Groups{})
	wantProblem(t, "a group that is off", h.do("GET", path, ""), 403, problem.GroupsOff)
	send(t, released, &wire.Subscribe{Whole: true})
	for done := false; !done; {
		m := next(t, released)
		if _, unknown := m.(*wire.Groups); unknown {
			t.Fatal("a released client got a message that it cannot decode")
		}
		_, done = m.(*wire.Base)
	}
}

func TestModeratorsRemoveAReportedGroup(t *testing.T) {
	t.Parallel()
	h := startRealNamed(t, "")
	mo := bearerHeader(h.withRole("Mo", board.RoleModerator))
	g, path := h.foundWithDot(h.veteran("Ann"), "Rude")
	wantStatus(t, "a report of the founder's tile", h.do("POST", "/api/v1/reports", `{"x":0,"y":0,"reason":"bot"}`, mo, contentJSON), 202)
	for _, name := range []string{"Bob", "Cy"} {
		wantStatus(t, "a report", h.do("POST", path+"/reports", `{"reason":"text"}`, h.join(name), contentJSON), 202)
	}
	reports := adminGet[[]board.Report](h, "/admin/v1/reports")
	if r := reports[0]; len(reports) != 2 || r.Group != g.ID || r.GroupName != "Rude" || r.User != "Ann" || r.Count != 2 {
		t.Fatalf("got %+v, want one report of the group and one of the tile", reports)
	}
	wantStatus(t, "the removal", h.do("DELETE", "/api/v1/desk/groups/"+string(g.ID)+"?why=spam", "", mo), 204)
	wantStatus(t, "the group", h.do("GET", path, ""), 404)
	wantStatus(t, "its picture", h.do("GET", path+"/pictures/"+g.Templates[0].Picture, ""), 404)
	var log []moderation.LogEntry
	decodeOK(t, h.do("GET", "/api/v1/desk/log?by=Mo", "", mo), &log)
	if len(log) != 2 || log[0].What != "settled" || log[1].What != "remove_group" || log[1].Target != "Rude" || log[1].Why != "spam" {
		t.Errorf("the log has %+v", log)
	}
}
