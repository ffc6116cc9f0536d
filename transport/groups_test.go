package transport

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

const whiteDot = `{"version":0,"title":"Dot","x":1,"y":2,"picture":{"width":1,"height":1,"tiles":"AA==","palette":[16777215]}}`

// veteran returns the header of a player who has placed enough tiles to found a group.
func (h *harness) veteran(name string) string {
	h.t.Helper()
	who := h.join(name)
	user, _ := h.deps.Names.Directory.UserCalled(h.t.Context(), board.Name(name))
	for nonce := range uint64(5) {
		h.system.Sessions.Place(h.t.Context(), board.PlaceRequest{User: user, Nonce: nonce + 1}, player.Sender{})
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

// Groups prepare their templates before the event, when nobody can place the tiles that founding takes.
func TestFoundingBeforeTheOpening(t *testing.T) {
	t.Parallel()
	h := startReal(t, limited, nil)
	h.patchSettings(`"keep_names":true,"frozen":true`)
	h.settings()
	bob := h.join("Bob")
	wantProblem(t, "after the closing", h.found(bob, "Red"), 403, problem.Forbidden)
	h.patchSettings(`"paused":true`)
	h.settings()
	wantProblem(t, "during a pause", h.found(bob, "Red"), 403, problem.Forbidden)

	plan := fmt.Sprintf(`{"base":%d,"patch":{"paused":false},"plan_add":[{"at_ms":%d,"patch":{"frozen":false}}]}`,
		h.settings().Version, time.Now().Add(time.Hour).UnixMilli())
	wantStatus(t, "planning the opening", h.admin("PUT", "/admin/v1/settings", plan), 200)
	h.settings()
	for i := range 30 {
		wantStatus(t, "before the opening", h.found(h.join(fmt.Sprint("Ann ", i)), fmt.Sprint("Group ", i)), 200)
	}
	wantProblem(t, "too many from one network", h.found(bob, "Red"), 429, "rate")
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
	if string(picture.body) != "\x00\xff\xff\xff" || picture.Header.Get("Cache-Control") != "public, max-age=600, s-maxage=60" || read.Header.Get("Cache-Control") != "public, max-age=1" {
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
	wantStatus(t, "an editor", h.do("POST", path+"/editors", `{"name":"bOB"}`, ann, contentJSON), 200)
	h.patchSettings(fmt.Sprintf(`"pinned_group":%q`, g.ID))
	spectator("the pinned group", wire.Groups{Pinned: at(3)})

	wantStatus(t, "a rename", h.admin("POST", "/admin/v1/people/rename", `{"user":"Ann","name":"Anna"}`), 200)
	if decodeOK(t, h.do("GET", path, ""), &g); !slices.Equal(g.Editors, []board.UserID{"Anna", "Bob"}) {
		t.Errorf("after a rename, the editors are %q", g.Editors)
	}
	wantStatus(t, "the erasure", h.admin("POST", "/admin/v1/people/erase", `{"user":"Anna"}`), 200)
	device("the founder's erasure", wire.Groups{Followed: at(4), Pinned: at(4)})
	if decodeOK(t, h.do("GET", path, ""), &g); !slices.Equal(g.Editors, []board.UserID{board.NoFounder, "Bob"}) || g.Name == "Red" {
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

// searchLog returns the entries of the log that contain a text.
func (h *harness) searchLog(staff, text string) (log []moderation.LogEntry) {
	h.t.Helper()
	decodeOK(h.t, h.do("GET", "/api/v1/desk/log?q="+text, "", staff), &log)
	return log
}

func TestARemovalHidesWhatItsUsersMadeInGroups(t *testing.T) {
	t.Parallel()
	h := startRealNamed(t, "")
	ann, troll, bob := h.veteran("Ann"), h.veteran("Troll"), h.join("Bob")
	own, ownPath := h.foundWithDot(troll, "Trolls")
	honest, path := h.foundWithDot(ann, "Owls")
	wantStatus(t, "the troll follows", h.follow(troll, honest.ID), 200)
	wantStatus(t, "an editor", h.do("POST", path+"/editors", `{"name":"Troll"}`, ann, contentJSON), 200)
	wantStatus(t, "a resignation", h.do("DELETE", path+"/editors?name=ann", "", ann), 200)
	wantStatus(t, "taking over", h.do("POST", path+"/founder", "", troll), 200)
	wantStatus(t, "a rename", h.do("PUT", path+"/name", `{"name":"Rude"}`, troll, contentJSON), 200)
	wantStatus(t, "a template", h.do("PUT", path+"/templates/rude", whiteDot, troll, contentJSON), 200)
	wantStatus(t, "a follower", h.follow(bob, own.ID), 200)
	h.patchSettings(fmt.Sprintf(`"pinned_group":%q`, honest.ID))
	for _, template := range []string{"dot", "rude"} {
		body := fmt.Sprintf(`{"reason":"picture","template":%q}`, template)
		wantStatus(t, "a report", h.do("POST", path+"/reports", body, bob, contentJSON), 202)
	}
	details := adminGet[board.GroupDetails](h, "/admin/v1/groups/"+string(honest.ID))
	if details.NamedBy != "Troll" || details.Authors[0].Picture != "Ann" || details.Authors[1].Picture != "Troll" {
		t.Errorf("the staff sees %+v", details)
	}
	waitForReports := func(want ...board.UserID) {
		t.Helper()
		eventually(t, fmt.Sprint("open reports about ", want), func() bool {
			reports := adminGet[[]board.Report](h, "/admin/v1/reports")
			reports = slices.DeleteFunc(reports, func(r board.Report) bool { return r.State != board.ReportOpen })
			return len(reports) == len(want) && !slices.ContainsFunc(reports, func(r board.Report) bool { return !slices.Contains(want, r.User) })
		})
	}
	waitForReports("Ann", "Troll")

	page := h.watchGroups(bob)
	// carryOut previews and confirms an action. Each one changes the same parts of the groups.
	carryOut := func(path, body string) (removal board.Removal) {
		t.Helper()
		var plan board.RemovalPlan
		if decodeOK(t, h.admin("POST", path, fmt.Sprintf(body, true)), &plan); plan.Groups != (board.GroupChanges{Groups: 1, Names: 1, Templates: 1}) {
			t.Errorf("the preview of %s has %+v", path, plan.Groups)
		}
		res := h.admin("POST", path, fmt.Sprintf(body, false))
		if err := json.Unmarshal(res.body, &removal); err != nil || res.StatusCode != 202 {
			t.Fatalf("%s: %d %s", path, res.StatusCode, res.body)
		}
		return removal
	}
	removal := carryOut("/admin/v1/removals", `{"users":["Troll"],"since_ms":1,"dry_run":%t}`)
	wantStatus(t, "the troll's group", h.do("GET", ownPath, ""), 404)
	wantStatus(t, "its picture", h.do("GET", ownPath+"/pictures/"+own.Templates[0].Picture, ""), 404)
	if decodeOK(t, h.do("GET", path, ""), &honest); honest.Name != "Owls" || len(honest.Templates) != 1 {
		t.Errorf("the honest group is %+v", honest)
	}
	// The version rises when the removal is stored, finished and undone.
	page("the removal", wire.Groups{Pinned: board.GroupVersion{ID: honest.ID, Version: details.Version + 2}})
	waitForReports("Ann")

	carryOut("/admin/v1/removals/"+removal.ID+"/undo", `{"dry_run":%t}`)
	page("the undo", wire.Groups{
		Followed: board.GroupVersion{ID: own.ID, Version: own.Version + 3},
		Pinned:   board.GroupVersion{ID: honest.ID, Version: details.Version + 3},
	})
	waitForReports("Ann", "Troll")
}

func TestUndoingAModeratorReversesTheirDecisionsAboutGroups(t *testing.T) {
	t.Parallel()
	h := startRealNamed(t, "")
	mo := bearerHeader(h.withRole("Mo", board.RoleModerator))
	g, path := h.foundWithDot(h.veteran("Ann"), "Owls")
	desk := "/api/v1/desk/groups/" + string(g.ID)
	wantStatus(t, "a rename", h.do("PUT", desk+"/name", `{"name":"Plain"}`, mo, contentJSON), 204)
	wantStatus(t, "a deletion", h.do("DELETE", desk+"/templates/dot", "", mo), 204)
	wantStatus(t, "a removal", h.do("DELETE", desk, "", mo), 204)
	log := h.searchLog(mo, "Plain")
	if len(log) != 3 || !log[0].InForce || log[0].Group != g.ID || log[1].TemplateTitle != "Dot" || log[2].What != "rename_group" {
		t.Fatalf("the log has %+v", log)
	}
	eventually(t, "a later millisecond", func() bool { return time.Now().UnixMilli() > log[0].AtMs })
	res := h.admin("POST", "/admin/v1/moderators/undo", `{"user":"Mo","since_ms":1,"dry_run":false}`)
	wantContain(t, string(res.body), `"groups":3`)
	if decodeOK(t, h.do("GET", path, ""), &g); g.Name != "Owls" || len(g.Templates) != 1 || h.searchLog(mo, "Plain")[0].InForce {
		t.Errorf("after the undo, the group is %+v, or the log offers to restore it", g)
	}
}
