package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/services/people/reports"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

const rollBackTroll = `{"users":["troll"],"since_ms":1,"dry_run":false}`

// paintInBackground connects 200 people, who place 30 tiles a second in turn. finish waits for at least 60 tiles, and stops them.
// The test fails if a tile is refused or missing from the board.
func paintInBackground(t *testing.T, nodes []*deskNode) (finish func()) {
	const people, perSecond, tilesMin = 200, 30, 60
	var sessions []*client.Session
	for i := range people {
		options := client.Options{Name: fmt.Sprint("guest", i), Whole: true}
		sessions = append(sessions, dialSession(t, nodes[i%len(nodes)].url, options))
	}
	tile := func(i int) board.Point { return board.Point{X: i * 7 % 1000, Y: 1 + i%999} }
	var painting sync.WaitGroup
	var stop atomic.Bool
	placed := 0
	painting.Go(func() {
		for tick := time.Tick(time.Second / perSecond); placed < tilesMin || !stop.Load(); placed++ {
			<-tick
			s, p := sessions[placed%people], tile(placed)
			painting.Go(func() {
				if o, err := s.Place(t.Context(), p, 3); err != nil || o.Verdict == board.VerdictRefused {
					t.Errorf("tile %v: %+v, %v", p, o, err)
				}
			})
		}
	})
	wait := func() { stop.Store(true); painting.Wait() }
	t.Cleanup(wait)
	return func() {
		wait()
		for i := range placed {
			eventually(t, "a guest's tile", func() bool {
				got, err := nodes[0].system.Reader.Tile(t.Context(), tile(i))
				return err == nil && got.Colour == 3
			})
		}
	}
}

// TestDeskEvening removes three trolls on a cluster of two nodes while a crowd paints. With -v it prints how long each tool took.
func TestDeskEvening(t *testing.T) {
	nodes := startDeskNodes(t, 2)
	hal, ada := nodes[0].staff("Hal", board.RoleHost), nodes[1].staff("Ada", board.RoleModerator)
	ann := nodes[0].player("ann")
	ann.paint(0, 0, 5)
	ann.paint(1, 0, 5)
	var troll visitor
	for i, name := range []string{"tick", "trick", "track"} {
		troll = nodes[i%2].player(name)
		for x := i; x < 4; x++ {
			troll.paint(x, 0, 10+i)
		}
	}
	ann.paint(3, 0, 6)
	finish := paintInBackground(t, nodes)
	timed := func(method, path, body string) reply {
		defer func(began time.Time) { t.Logf("%s %s took %v", method, path, time.Since(began)) }(time.Now())
		return ada.desk(method, path, body)
	}

	ann.send("POST", "/api/v1/reports", `{"x":2,"y":0,"reason":"picture"}`).want(202)
	eventually(t, "the report on the other node", func() bool { return ada.overview().OpenReports == 1 })
	report := decodeReply[[]board.Report](timed("GET", "/reports", "").want(200, `"user":"track"`))[0]
	timed("GET", "/painters?rect=0,0,1000,1000", "").want(200, `"tick"`, `"trick"`, `"track"`)
	for _, name := range []string{"tick", "trick", "track"} {
		timed("POST", "/bans", fmt.Sprintf(`{"user":%q,"reason":"Be kind.","by":"Hal"}`, name)).want(200) // by is ignored
	}
	troll.send("GET", "/api/v1/me", "").want(200, "Be kind.")
	const trolls = `{"users":["tick","trick","track"],"since_ms":1,"dry_run":%t}`
	timed("POST", "/rollback", fmt.Sprintf(trolls, true)).want(200, `"tiles":3`)
	job := decodeReply[board.Job](timed("POST", "/rollback", fmt.Sprintf(trolls, false)).want(202))
	nodes[0].awaitRow(5, 5, 0, 6)
	details, history := troll.send("GET", "/api/v1/tiles/0/0", "").want(200, "rollback"), troll.send("GET", "/api/v1/tiles/0/0/history", "")
	for _, r := range []reply{details, history} {
		if r.want(200, `"ann"`); bytes.Contains(r.body, []byte("Ada")) || bytes.Contains(r.body, []byte(`"tick"`)) {
			t.Errorf("a public answer names the moderator or the troll: %s", r.body)
		}
	}
	timed("POST", "/rollback", fmt.Sprintf(`{"undo":%q,"dry_run":false}`, job.ID)).want(202)
	nodes[0].awaitRow(10, 11, 12, 6)
	timed("POST", "/reports/"+report.ID, `{"state":"settled"}`).want(200)
	timed("GET", "/log?q=tick&by=ada", "").want(200, `"undoes":{"id"`)
	hal = hal.at(nodes[1])
	hal.desk("DELETE", "/bans/tick?by=Ada", "").want(200)
	hal.change(`"patch":{"protected":[{"x":0,"y":0,"width":4,"height":1}]}`).want(200)
	finish()

	ada.change(`"patch":{"frozen":true,"paused":true}`).want(200)
	hal.change(`"patch":{"announcement":"Back soon"}`).want(200)
	if o := hal.overview(); o.FrozenBy != "Ada" || o.OpenReports != 0 || o.URL != nodes[1].url {
		t.Errorf("overview: %+v", o)
	}
	want := []string{
		"Ada ban tick", "Ada ban track", "Ada ban trick", "Ada rollback tick, trick, track", "Ada settings frozen,paused", "Ada settled track", "Ada undo ",
		"Hal settings announcement", "Hal settings protected", "Hal unban tick",
	}
	if got := slices.Sorted(slices.Values(ada.log())); !slices.Equal(got, want) {
		t.Errorf("log:\n%q, want\n%q", got, want)
	}
}

func TestDeskTwoModeratorsAtOnce(t *testing.T) {
	nodes := startDeskNodes(t, 2)
	ada, mia := nodes[0].staff("Ada", board.RoleModerator), nodes[1].staff("Mia", board.RoleModerator)
	both := func(method, path, body string) []reply {
		replies := make([]reply, 2)
		var wg sync.WaitGroup
		for i, v := range []visitor{ada, mia} {
			wg.Go(func() { replies[i] = v.desk(method, path, body) })
		}
		wg.Wait()
		slices.SortFunc(replies, func(a, b reply) int { return a.status - b.status })
		return replies
	}
	ann := nodes[0].player("ann")
	ann.paint(0, 0, 5)
	nodes[0].player("troll").paint(0, 0, 9)
	ann.send("POST", "/api/v1/reports", `{"x":0,"y":0,"reason":"bot"}`).want(202)

	replies := both("POST", "/reports/"+decodeReply[[]board.Report](ada.desk("GET", "/reports", ""))[0].ID, `{"state":"settled"}`)
	replies[1].want(409, decodeReply[board.Report](replies[0].want(200)).By+" has already settled")

	for _, r := range both("POST", "/rollback", rollBackTroll) {
		r.want(202)
	}
	eventually(t, "both jobs", func() bool { return ada.overview().JobsRunning == 0 })
	nodes[0].awaitRow(5)
	mia.desk("POST", "/rollback", `{"users":["troll"],"since_ms":1,"dry_run":true}`).want(200, `"tiles":0`)

	replies = both("PUT", "/settings", fmt.Sprintf(`{"base":%d,"patch":{"frozen":true,"paused":true}}`, ada.overview().Settings.Version))
	replies[0].want(200)
	replies[1].want(409, "read them again")
}

// holdBlocks makes one kind of store call wait for all blocks, until release is called. held counts the calls.
func (n *deskNode) holdBlocks(op mem.Op) (held *atomic.Int64, release func()) {
	ctx, release := context.WithCancel(n.t.Context())
	held = new(atomic.Int64)
	n.store.(*mem.Store).SetScript(func(c mem.Call) mem.Outcome {
		if c.Op == op && c.Partition.Class == store.ClassBlock {
			held.Add(1)
			<-ctx.Done()
		}
		return mem.Normal()
	})
	return held, release
}

// A job that has started runs to its end, and a host can undo it.
func TestDeskRoleRemovedDuringAJob(t *testing.T) {
	n := startDeskNodes(t, 1)[0]
	hal, ada, troll := n.staff("Hal", board.RoleHost), n.staff("Ada", board.RoleModerator), n.player("troll")
	troll.paint(0, 0, 9)
	troll.paint(1, 0, 9)
	held, release := n.holdBlocks(mem.OpCommit)
	undo := fmt.Sprintf(`{"undo":%q,"dry_run":false}`, decodeReply[board.Job](ada.desk("POST", "/rollback", rollBackTroll).want(202)).ID)
	eventually(t, "the job to write", func() bool { return held.Load() > 0 && hal.overview().JobsRunning == 1 })
	hal.desk("POST", "/moderators", `{"name":"Ada","role":""}`).want(200)
	ada.desk("POST", "/rollback", undo).want(403, "Hal removed your role")
	release()
	n.awaitRow(0, 0)
	hal.desk("POST", "/rollback", undo).want(202)
	n.awaitRow(9, 9)
}

func TestDeskPauseWhileTheStoreIsDown(t *testing.T) {
	t.Parallel()
	n := startDeskNodes(t, 1)[0]
	ada := n.staff("Ada", board.RoleModerator)
	st := n.store.(*mem.Store)
	st.SetScript(func(mem.Call) mem.Outcome { return mem.Fail(errors.New("no connection")) })
	ada.change(`"patch":{"frozen":true,"paused":true}`).want(503, `"outcome_unknown"`, "again")
	if ada.overview().Settings.Frozen {
		t.Error("the desk shows a pause that is not stored")
	}
	st.SetScript(nil)
	eventually(t, "the node to finish the commit", func() bool { return ada.overview().FrozenBy == "Ada" })
	if got := ada.log(); !slices.Equal(got, []string{"Ada settings frozen,paused"}) {
		t.Errorf("log: %q", got)
	}
}

func TestDeskRectangles(t *testing.T) {
	n := startDeskNodes(t, 1)[0]
	ada := n.staff("Ada", board.RoleModerator)
	n.player("troll").paint(0, 0, 9)
	for _, query := range []string{"", "rect=0,0,0,0", "rect=-1,0,5,5", "rect=0,0,99999999999,1", "rect=0,0,5,5&since=noon"} {
		ada.desk("GET", "/painters?"+query, "").want(400, "send rect=")
	}
	ada.desk("GET", "/painters?rect=2000,0,5,5", "").want(409)

	const everything = "/painters?rect=0,0,5000,5000"
	held, release := n.holdBlocks(mem.OpJournal)
	replies := make(chan reply, 2)
	for range 2 {
		go func() { replies <- ada.desk("GET", everything, "") }()
	}
	eventually(t, "two searches to run", func() bool { return held.Load() >= 2 })
	ada.desk("GET", everything, "").want(409, "Try again in a second")
	release()
	for range 2 {
		(<-replies).want(200, `"troll"`)
	}

	job := decodeReply[board.Job](ada.desk("POST", "/rollback", `{"rect":{"x":0,"y":0,"width":1000,"height":1000},"since_ms":1,"dry_run":false}`).want(202))
	n.awaitRow(0)
	ada.desk("POST", "/rollback", fmt.Sprintf(`{"undo":%q,"dry_run":false}`, job.ID)).want(202)
	n.awaitRow(9)
}

func TestDeskNamesThatLookAlike(t *testing.T) {
	n := startDeskNodes(t, 1)[0]
	hal := n.staff("Hal", board.RoleHost)
	n.player("troll").paint(0, 0, 9)
	hal.desk("POST", "/bans", `{"user":"tr0ll"}`).want(409, "did you mean")
	hal.desk("POST", "/rollback", `{"users":["troll","tr0ll"],"since_ms":1,"dry_run":false}`).want(409, "did you mean")
	hal.desk("POST", "/moderators", `{"name":"Ha1","role":"moderator"}`).want(409, "looks like")
	if got := hal.log(); len(got) != 0 {
		t.Errorf("refused requests did something: %q", got)
	}
}

func TestDeskBadReports(t *testing.T) {
	n := startDeskNodes(t, 1)[0]
	ann, troll := n.player("ann"), n.player("troll")
	troll.paint(0, 0, 9)
	for body, status := range map[string]int{
		`{"y":0,"reason":"bot"}`:                          400,
		`{"x":0,"y":0,"reason":"ugly"}`:                   400,
		`{"x":0,"y":0,"reason":"bot","user":"bob"}`:       400,
		`{"x":0,"y":0,"reason":"bot","text":"\u001b[2J"}`: 400,
		`{"x":-1,"y":0,"reason":"bot"}`:                   board.CodeBounds.Refusal().Status,
		strings.Repeat(" ", 5000):                         413,
	} {
		ann.send("POST", "/api/v1/reports", body).want(status)
	}
	ann.send("POST", "/api/v1/reports", `{"x":1,"y":0,"reason":"bot"}`).want(409, "no player painted")
	n.signedOut().send("POST", "/api/v1/reports", `{"x":0,"y":0,"reason":"bot"}`).want(401)
	n.operator.send("POST", "/admin/v1/bans", `{"user":"troll"}`).want(200)
	troll.send("POST", "/api/v1/reports", `{"x":0,"y":0,"reason":"bot"}`).want(403, `"banned"`)
	n.operator.send("GET", "/admin/v1/reports", "").want(200, "[]")
}

// Each flooder gets exactly the hourly quota, across both nodes, and the host can still remove a role meanwhile.
func TestDeskFloodOfReports(t *testing.T) {
	const flooders, places = 30, 12
	nodes := startDeskNodes(t, 2)
	hal, troll := nodes[0].staff("Hal", board.RoleHost), nodes[0].player("troll")
	nodes[0].link("Ada", board.RoleModerator)
	for i := range places {
		troll.paint(50*i, 0, 9)
	}
	replies := make([]reply, flooders*places)
	var flood sync.WaitGroup
	for f := range flooders {
		v := nodes[0].player(fmt.Sprint("flooder", f))
		flood.Go(func() {
			for i := range places {
				replies[f*places+i] = v.at(nodes[i%2]).send("POST", "/api/v1/reports", fmt.Sprintf(`{"x":%d,"y":0,"reason":"other"}`, 50*i))
			}
		})
	}
	removal := hal.desk("POST", "/moderators", `{"name":"Ada","role":""}`)
	flood.Wait()
	removal.want(200)
	for i, r := range replies {
		if i%places < reports.PerHour {
			r.want(202)
		} else {
			r.want(429, "Try again in")
		}
	}
	listed := decodeReply[[]board.Report](hal.desk("GET", "/reports", ""))
	if len(listed) != reports.PerHour || slices.ContainsFunc(listed, func(r board.Report) bool { return r.Count != flooders }) {
		t.Errorf("reports: %+v", listed)
	}
}

// An operator may give any name, even that of the player whom they erase. The log leaves out only what players do for themselves.
func TestDeskLogsAnEraseUnderThePlayersOwnID(t *testing.T) {
	n := startDeskNodes(t, 1)[0]
	ada := n.staff("Ada", board.RoleModerator)
	n.operator.send("POST", "/admin/v1/invites", `{"names":["eve"],"by":"setup"}`).want(201)
	n.operator.send("POST", "/admin/v1/people/erase", `{"user":"eve","by":"eve"}`).want(200)
	ada.desk("GET", "/log", "").want(200, `"what":"erase"`)
}
