package main

import (
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/services/moderation"
)

// raid lets count new players paint the first tiles of row 0, and returns their names.
func (n *deskNode) raid(count int) (names []string) {
	n.t.Helper()
	var painting sync.WaitGroup
	for x := range count {
		names = append(names, fmt.Sprintf("troll%c%c", 'a'+x/20, 'a'+x%20))
		troll := n.player(names[x])
		painting.Go(func() { troll.paint(x, 0, 5) })
	}
	painting.Wait()
	return names
}

func removalBody(users []string, dryRun bool, more string) string {
	list, _ := json.Marshal(users)
	now := time.Now()
	return fmt.Sprintf(`{"users":%s,"since_ms":%d,"ban_until_ms":%d,"dry_run":%t%s}`, list, now.Add(-time.Hour).UnixMilli(), now.Add(time.Hour).UnixMilli(), dryRun, more)
}

func (v visitor) awaitRemoval(id string, state board.RemovalState) (removal board.Removal) {
	v.t.Helper()
	eventually(v.t, "the removal to be "+string(state), func() bool {
		removal = decodeReply[board.Removal](v.desk("GET", "/removals/"+id, "").want(200))
		return removal.State == state
	})
	return removal
}

func (v visitor) awaitJobs() {
	v.t.Helper()
	eventually(v.t, "the jobs to finish", func() bool { return v.overview().JobsRunning == 0 })
}

// banned returns the users of a page of bans in force.
func (v visitor) banned(query string) (users []string) {
	v.t.Helper()
	for _, ban := range decodeReply[[]board.Ban](v.desk("GET", "/bans?active=1&"+query, "").want(200)) {
		users = append(users, string(ban.User))
	}
	return users
}

func wantList(t *testing.T, what string, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s: got %q, want %q", what, got, want)
	}
}

// Two moderators on two nodes remove one group at once. It includes one of them. One undo restores everything.
func TestTwoModeratorsRemoveOneGroup(t *testing.T) {
	nodes := startDeskNodes(t, 2)
	n := nodes[0]
	ada, bo, ann := n.staff("Ada", board.RoleModerator), nodes[1].staff("Bo", board.RoleModerator), n.player("ann")
	ann.paint(0, 0, 2)
	trolls := n.raid(60)
	ada.paint(60, 0, 3)
	ann.send("POST", "/api/v1/reports", `{"x":1,"y":0,"reason":"picture"}`).want(202)
	ann.send("POST", "/api/v1/reports", `{"x":60,"y":0,"reason":"picture"}`).want(202)
	ada.desk("POST", "/bans", fmt.Sprintf(`{"user":"trollab","until_ms":%d}`, time.Now().Add(10*time.Minute).UnixMilli())).want(200)
	var groups []board.PainterGroup
	eventually(t, "the group to be listed", func() bool {
		groups = decodeReply[board.Painters](ada.desk("GET", "/painters?rect=0,0,99,1", "").want(200)).Groups
		return len(groups) == 1 && groups[0].Names > len(trolls)
	})
	closeIt := fmt.Sprintf(`,"close_network":%q`, groups[0].Network)

	plan := decodeReply[board.RemovalPlan](bo.desk("POST", "/removals", removalBody(append(trolls, "Ada"), true, closeIt)).want(200))
	if plan.Removal.Names != 60 || !slices.Equal(plan.LeftOut, []board.UserID{"Ada"}) || plan.Tiles != 60 || plan.Hidden != 60 || len(plan.PNG) == 0 {
		t.Errorf("got the plan %+v, want 60 trolls without Ada", plan)
	}
	var replies [2]reply
	var sending sync.WaitGroup
	sending.Go(func() { replies[0] = ada.desk("POST", "/removals", removalBody(trolls[2:], false, "")) })
	sending.Go(func() {
		replies[1] = bo.desk("POST", "/removals", removalBody(append(trolls[:58:58], "Ada"), false, closeIt))
	})
	sending.Wait()
	id := decodeReply[board.Removal](replies[0].want(202)).ID
	replies[1].want(202, id)
	removal := ada.awaitRemoval(id, board.RemovalDone)
	if removal.Names != 60 || removal.Placed != 60 || len(ada.banned("")) != 60 || ada.overview().OpenReports != 1 {
		t.Errorf("got %+v, %d bans and %d open reports; want 60 trolls gone, and only Ada's report open", removal, len(ada.banned("")), ada.overview().OpenReports)
	}
	n.awaitRow(slices.Concat([]board.Colour{2}, make([]board.Colour, 59), []board.Colour{3})...)
	closedOnOtherNode := func() bool { return nodes[1].signedOut().send("POST", "/api/v1/anonymous", "").status == 403 }
	eventually(t, "the other node to close the network", closedOnOtherNode)
	nodes[1].signedOut().send("POST", "/api/login/newcomer", "").want(403, `"network"`)
	wantList(t, "a page of bans", ada.banned("q=TROLLB&limit=50&offset=20"))
	if page := ada.banned("q=TROLLB&limit=8&offset=16"); len(page) != 4 {
		t.Errorf("the last page of 20 bans is %q", page)
	}
	job := decodeReply[[]board.Job](ada.desk("GET", "/jobs", "").want(200))[0]
	ada.desk("POST", "/rollback", fmt.Sprintf(`{"undo":%q,"dry_run":false}`, job.ID)).want(409, id)

	bo.desk("POST", "/removals/"+id+"/undo", `{"dry_run":true}`).want(200, `"hidden":60`, `"tiles":60`)
	for range 2 {
		bo.desk("POST", "/removals/"+id+"/undo", `{"dry_run":false}`).want(202, `"undone_by":"Bo"`)
	}
	bo.awaitRemoval(id, board.RemovalUndone)
	n.awaitRow(slices.Repeat([]board.Colour{5}, 60)...)
	wantList(t, "bans after the undo", bo.banned(""), "trollab")
	eventually(t, "the other node to open the network", func() bool { return !closedOnOtherNode() })
	nodes[1].player("newcomer")
	var log []string
	for _, e := range decodeReply[[]moderation.LogEntry](bo.desk("GET", "/log?q=trollab", "").want(200)) {
		log = append(log, e.What)
	}
	wantList(t, "the log", log, "undo_removal", "removal", "ban")
	if open := bo.overview().OpenReports; open != 2 {
		t.Errorf("%d reports are open after the undo, want 2", open)
	}
}

func TestBadRemovals(t *testing.T) {
	n := startDeskNodes(t, 1)[0]
	ada, eve := n.staff("Ada", board.RoleModerator), n.raid(1)
	ada.desk("POST", "/removals", removalBody(slices.Repeat([]string{"a name of more than fifty bytes, as an anonymous ID almost has"}, 5001), true, "")).want(400, "at most 5000")
	ada.desk("POST", "/removals", removalBody(append(eve, "trollzz"), false, "")).want(409, "nobody called", "trollzz")
	ada.desk("POST", "/removals", removalBody([]string{"Ada"}, true, "")).want(200, `"names":0`, `"left_out":["Ada"]`)
	ada.desk("POST", "/removals", removalBody([]string{"Ada"}, false, "")).want(409, "moderators or hosts")
	ada.desk("POST", "/removals", removalBody(eve, false, `,"close_network":"abc"`)).want(409, "network")
	ada.desk("POST", "/removals", removalBody(eve, false, `,"until_ms":1`)).want(400, "until_ms")
	ada.desk("POST", "/removals", removalBody(eve, false, `,"rect":{"x":5000,"y":0,"width":1,"height":1}`)).want(400, "rect")
	ada.desk("POST", "/removals", `{"users":["trollaa"],"since_ms":1}`).want(400, "dry_run")
	ada.desk("POST", "/removals/nothing/undo", `{"dry_run":false}`).want(404)
	ada.desk("GET", "/bans?limit=0", "").want(400, "limit")
	wantList(t, "the log", ada.log())
}

func TestUndoModerator(t *testing.T) {
	n := startDeskNodes(t, 1)[0]
	hal, ada, mal := n.staff("Hal", board.RoleHost), n.staff("Ada", board.RoleModerator), n.staff("Mal", board.RoleModerator)
	users, ann := n.raid(6), n.player("ann")
	rollBack := func(v visitor, fields string) string {
		return fmt.Sprintf(`"undo":%q`, decodeReply[board.Job](v.desk("POST", "/rollback", `{"dry_run":false,`+fields+`}`).want(202)).ID)
	}
	user := func(i int) string { return fmt.Sprintf(`"user":%q,"since_ms":1`, users[i]) }
	ann.send("POST", "/api/v1/reports", `{"x":5,"y":0,"reason":"picture"}`).want(202)
	mal.desk("POST", "/reports/"+decodeReply[[]board.Report](mal.desk("GET", "/reports", ""))[0].ID, `{"state":"dismissed"}`).want(200)
	rollBack(mal, rollBack(mal, user(0))) // Mal undoes Mal
	rollBack(mal, rollBack(ada, user(1))) // Mal undoes Ada
	rollBack(ada, rollBack(mal, user(2))) // Ada undoes Mal
	theirs := decodeReply[board.Removal](ada.desk("POST", "/removals", removalBody(users[3:4], false, "")).want(202))
	mal.desk("POST", "/removals/"+theirs.ID+"/undo", `{"dry_run":false}`).want(202)
	mal.desk("POST", "/removals", removalBody(users[4:5], false, "")).want(202)
	n.operator.send("POST", "/admin/v1/bans", `{"user":"trollaf","by":"setup"}`).want(200)
	mal.desk("DELETE", "/bans/trollaf", "").want(200)
	mal.desk("POST", "/bans", `{"user":"trollaa"}`).want(200)
	for range 101 { // more than the list of jobs holds
		rollBack(mal, `"rect":{"x":0,"y":0,"width":9,"height":1},"since_ms":1`)
		hal.awaitJobs()
	}
	n.awaitRow(0, 0, 0, 0, 0, 0)
	hal.desk("POST", "/moderators", `{"name":"Mal","role":""}`).want(200)

	const counts = `"jobs":105,"removals":2,"bans":2,"unbans":2,"reports":1`
	hal.desk("POST", "/moderators/undo", `{"user":"Mal","since_ms":1,"dry_run":true}`).want(200, counts, `"tiles":4`, `"png":"`)
	for range 2 {
		hal.desk("POST", "/moderators/undo", `{"user":"Mal","since_ms":1,"dry_run":false}`).want(202, counts)
	}
	hal.awaitJobs()
	n.awaitRow(5, 0, 5, 0, 5, 5)
	wantList(t, "the bans", slices.Sorted(slices.Values(hal.banned(""))), "trollad", "trollaf")
	hal.awaitRemoval(theirs.ID, board.RemovalDone)
	if open := hal.overview().OpenReports; open != 1 {
		t.Errorf("%d reports are open, want 1", open)
	}
	count := func(by string) (entries int) {
		for before := int64(0); ; {
			page := decodeReply[[]moderation.LogEntry](hal.desk("GET", fmt.Sprintf("/log?by=%s&before=%d", url.QueryEscape(by), before), "").want(200))
			if len(page) == 0 {
				return entries
			}
			entries, before = entries+len(page), page[len(page)-1].AtMs
		}
	}
	if byHal, byMal := count("Hal"), count("Mal"); byHal != 2 || byMal != 110 {
		t.Errorf("the log has %d entries by Hal and %d by Mal, want 2 and 110", byHal, byMal)
	}

	for _, operator := range []string{"setup", "ann"} { // an operator may record a player's name
		hal.desk("POST", "/moderators/undo", fmt.Sprintf(`{"user":%q,"since_ms":1,"dry_run":false}`, operator)).want(409, "one by one")
	}
	hal.desk("POST", "/moderators/undo", `{"user":"Hal","since_ms":1,"dry_run":false}`).want(403)
	hal.desk("POST", "/moderators/undo", `{"user":"Ada","since_ms":1,"dry_run":false}`).want(202)
	hal.awaitJobs()
	n.awaitRow(5, 5, 5, 5, 5, 5) // Mal's rollback stays undone, although Ada's undo of it is reversed
	if bans, err := (&client.Admin{URL: n.operator.url, Token: n.operator.token}).SearchBans(t.Context(), client.BanQuery{Active: true, Limit: 9}); err != nil || len(bans) != 1 {
		t.Errorf("got %+v, %v; want only the operator's ban", bans, err)
	}
}
