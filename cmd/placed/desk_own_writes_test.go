package main

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testport"
)

// Behind a load balancer, each request of the staff may go to another node. It must see the changes before it.
func TestStaffReadTheirOwnWrites(t *testing.T) {
	startCluster := func(t *testing.T) []*deskNode { return startDeskNodes(t, 3) }
	for _, c := range []struct {
		name, api string
		start     func(*testing.T) []*deskNode
	}{
		{"a host on a cluster", deskPath, startCluster},
		{"an operator on a cluster", adminPath, startCluster},
		{"a host on edges", deskPath, startOwnerWithEdges},
	} {
		t.Run(c.name, func(t *testing.T) {
			nodes := c.start(t)
			s := &staffMember{t: t, nodes: nodes, api: c.api, used: map[string]bool{}}
			defer func() { t.Logf("%d of %d reads missed a change", s.misses, s.reads) }()
			s.host = nodes[0].staff("Hal", board.RoleHost)
			s.changeSettings()
			s.changePeople()
			s.changeRoles()
			s.changeGroups()
			s.moderate()
			s.endEvent()
			s.wantEveryChangeUsed()
		})
	}
}

const adminPath = "/admin/v1"

// routesWithoutChange are the staff's routes that are no GET, but change nothing that another node could miss.
var routesWithoutChange = map[string]bool{
	"POST /backup": true, "POST /verify": true, "POST /palette/parse": true, "POST /invites/parse": true,
	"POST /invites/preview": true, "POST /blocked-words/preview": true, "POST /pictures": true,
	"POST /cluster/drain": true, "POST /refresh": true, // both concern one node
	"POST /reset": true, // the node restarts
}

// startOwnerWithEdges starts three nodes, of which one has the store. Only their URLs and operators are set.
func startOwnerWithEdges(t *testing.T) (nodes []*deskNode) {
	token, remote := strings.Repeat("t", 32), testport.Command.Free(t)
	t.Setenv("PLACED_ADMIN_TOKEN", token)
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	owner := startServe(t, "--store=mem", "--cooldown=0", "--gossip-listen=127.0.0.1:0", "--remote-listen", remote)
	for _, n := range []*testNode{owner, startServe(t, "--edge-of", remote), startServe(t, "--edge-of", remote)} {
		nodes = append(nodes, &deskNode{t: t, url: n.board, operator: visitor{t: t, url: n.admin, token: token}})
	}
	return nodes
}

// staffMember is a host or an operator. Each of their requests goes to the next node.
type staffMember struct {
	t     *testing.T
	nodes []*deskNode
	api   string // deskPath or adminPath
	host  visitor

	requests      int
	reads, misses int
	lastChange    string
	used          map[string]bool // the routes of all changes
}

func (s *staffMember) nextNode() *deskNode {
	s.requests++
	return s.nodes[s.requests%len(s.nodes)]
}

func (s *staffMember) send(method, path, body string) reply {
	s.t.Helper()
	if s.api == adminPath {
		return s.nextNode().operator.send(method, adminPath+path, body)
	}
	return s.host.at(s.nextNode()).desk(method, path, body)
}

// change calls a route, such as "DELETE /bans/{user}". The values replace the parameters in its path.
func (s *staffMember) change(route, body string, values ...string) reply {
	s.t.Helper()
	s.used[route], s.lastChange = true, route
	method, path, _ := strings.Cut(route, " ")
	for _, value := range values {
		path = path[:strings.Index(path, "{")] + value + path[strings.Index(path, "}")+1:]
	}
	r := s.send(method, path, body)
	if r.status >= http.StatusMultipleChoices {
		s.t.Fatalf("%s: %d %s", r.request, r.status, r.body)
	}
	return r
}

// expect counts a read, and a miss if its reply does not show the last change.
func (s *staffMember) expect(r reply, showsChange bool) {
	s.t.Helper()
	s.reads++
	if !showsChange {
		s.misses++
		s.t.Errorf("%s has missed %s: %d %.400s", r.request, s.lastChange, r.status, r.body)
	}
}

func (s *staffMember) expectText(r reply, text string) {
	s.t.Helper()
	s.expect(r, bytes.Contains(r.body, []byte(text)))
}

func (s *staffMember) sees(path, text string) {
	s.t.Helper()
	s.expectText(s.send("GET", path, ""), text)
}

func (s *staffMember) seesNo(path, text string) {
	s.t.Helper()
	r := s.send("GET", path, "")
	s.expect(r, r.status == http.StatusOK && !bytes.Contains(r.body, []byte(text)))
}

// seesInPublic reads a public route as the host.
func (s *staffMember) seesInPublic(path, text string) {
	s.t.Helper()
	s.expectText(s.host.at(s.nextNode()).send("GET", path, ""), text)
}

// wantEveryChangeUsed fails for a route that this test does not know yet.
func (s *staffMember) wantEveryChangeUsed() {
	for path, item := range apiDocument(s.t).Paths.Map() {
		for method := range item.Operations() {
			inAPI, ok := strings.CutPrefix(path, s.api)
			route := method + " " + inAPI
			if ok && method != http.MethodGet && !s.used[route] && !routesWithoutChange[route] {
				s.t.Errorf("add %s to this test: make its change, and read that at once", route)
			}
		}
	}
}

// field returns a text in the reply's JSON object.
func (r reply) field(name string) string {
	r.t.Helper()
	return fmt.Sprint(decodeReply[map[string]any](r)[name])
}

func (s *staffMember) patch(fields string) {
	s.t.Helper()
	version := s.send("GET", "/settings", "").want(200).field("version")
	s.change("PUT /settings", fmt.Sprintf(`{"base":%s,"patch":{%s}}`, version, fields))
}

func (s *staffMember) changeSettings() {
	s.patch(`"width":20,"height":20,"title":"First"`)
	s.sees("/settings", "First")
	s.patch(`"title":"Second"`)
	s.seesInPublic("/api/v1/config", "Second")

	rules := s.change("POST /attachments/{kind}", "Be kind.", "rules").field("id")
	s.patch(fmt.Sprintf(`"rules_id":%q`, rules))
	s.seesInPublic("/api/v1/attachments/rules/"+rules, "Be kind.")
	for _, word := range []string{"rat", "toad"} {
		words := s.change("POST /attachments/{kind}", word, "blocked_words").field("id")
		s.patch(fmt.Sprintf(`"blocked_words_id":%q`, words))
		s.sees("/blocked-words", fmt.Sprintf(`{"id":%q,"text":%q}`, words, word))
	}
	if s.api == adminPath {
		operator := s.nextNode().operator
		operator.header = http.Header{"Placed-Page": {"1"}}
		operator.send("POST", adminPath+"/regions/map/actions", `{"action":"resize","size":200}`).want(204)
		s.used["POST /regions/map/actions"] = true
		s.sees("/settings", `"region_size":200`)
		const move = `{"action":"move","area":{"x":0,"y":0,"width":1,"height":1},"node":%q}`
		node := s.send("GET", "/cluster", "").field("node")
		s.change("POST /regions", fmt.Sprintf(move, node))
		s.sees("/settings", node)
		version := s.send("GET", "/cluster/balance", "").field("settings_version")
		s.change("POST /cluster/balance", fmt.Sprintf(`{"plan":{"settings_version":%s,"changes":[`+move+`]}}`, version, ""))
		s.seesNo("/settings", node)
	}
}

func (s *staffMember) changePeople() {
	for range len(s.nodes) {
		s.sees("/room", s.change("POST /room", `{"on":true}`).field("code"))
	}
	s.change("POST /room", `{"on":false}`)
	s.sees("/room", `"code":""`)

	s.change("POST /invites", `{"names":["Gus"]}`)
	s.sees("/invites", "Gus")
	s.change("POST /invites", `{"names":["Ivy"]}`)
	s.expectText(s.send("POST", "/invites/parse", `{"text":"Ivy"}`), `"invited":true`)
	s.change("POST /people/rename", `{"user":"Gus","name":"Gustav"}`)
	s.sees("/people?search=Gus", "Gustav")
	s.sees("/invites", s.change("POST /people/link", `{"user":"Gustav"}`).field("id"))
	s.change("POST /invites/revoke", `{"invites":["Ivy"]}`)
	invites := s.send("GET", "/invites", "")
	s.expect(invites, bytes.Count(invites.body, []byte(`"state":"revoked"`)) == 2) // and Gustav's first link
	s.change("POST /people/erase", `{"user":"Gustav"}`)
	s.seesNo("/invites", "Gustav")
}

// changeRoles also checks that a role begins and ends at once for the person who has it.
func (s *staffMember) changeRoles() {
	link := s.change("POST /moderators", `{"name":"Mo","role":"moderator"}`).field("link")
	mo := s.nextNode().useLink(link)
	moSees := func(path, text string) {
		s.t.Helper()
		s.expectText(mo.at(s.nextNode()).send("GET", path, ""), text)
	}
	moSees(deskPath+"/", `"role":"moderator"`)
	s.change("POST /moderators", `{"name":"Mo","role":""}`)
	moSees(deskPath+"/", "removed your role")
	s.seesNo("/moderators", `"Mo"`)
	s.change("POST /moderators", `{"name":"Mo","role":"moderator","existing":true}`)
	moSees(deskPath+"/", `"role":"moderator"`)

	s.nextNode().player("Kim").paint(9, 9, 3)
	mo.at(s.nextNode()).desk("POST", "/bans", `{"user":"Kim"}`).want(200)
	s.change("POST /moderators/undo", `{"user":"Mo","since_ms":7,"dry_run":false,"why":"bad ban"}`)
	s.seesInPublic(deskPath+"/log", "bad ban")
	s.change("POST /moderators", `{"name":"Mo","role":"moderator","new_link":true}`)
	moSees(deskPath+"/", `"token"`)
}

func (s *staffMember) changeGroups() {
	ctx := s.t.Context()
	home := s.nextNode()
	founder := &client.API{URL: home.url}
	_, err := founder.UseInvite(ctx, home.link("Fay", board.RoleModerator), "")
	must := func(err error) {
		s.t.Helper()
		if err != nil {
			s.t.Fatal(err)
		}
	}
	must(err)
	group, err := founder.FoundGroup(ctx, "Stripes")
	must(err)
	picture := &board.Picture{Width: 1, Height: 1, Tiles: []byte{0}, Palette: []uint32{0xFFFFFF}}
	_, err = founder.PutTemplate(ctx, group.ID, "flag", board.TemplateEdit{Picture: picture})
	must(err)
	id := string(group.ID)
	s.host.at(home).send("PUT", "/api/v1/me/group", fmt.Sprintf(`{"group":%q}`, id)).want(200)

	s.change("PUT /groups/{group}/name", `{"name":"Green"}`, id)
	s.sees("/groups/"+id, "Green")
	s.change("PUT /groups/{group}/name", `{"name":"Blue"}`, id)
	s.seesInPublic("/api/v1/groups/"+id, "Blue")
	s.change("PUT /groups/{group}/founder", `{"user":"Hal"}`, id)
	s.sees("/groups/"+id, `"editors":["Hal"`)
	s.change("DELETE /groups/{group}/templates/{template}", "", id, "flag")
	s.seesNo("/groups/"+id, `"flag"`)
	s.change("DELETE /groups/{group}", "", id)
	s.seesNo("/groups", "Blue")
	s.change("POST /groups/{group}/restore", "{}", id)
	s.sees("/groups", "Blue")
}

func (s *staffMember) moderate() {
	ann, troll := s.nextNode().player("Ann"), s.nextNode().player("troll")
	troll.paint(1, 0, 9)
	eventually(s.t, "the report to be accepted", func() bool {
		return ann.send("POST", "/api/v1/reports", `{"x":1,"y":0,"reason":"picture"}`).status == http.StatusAccepted
	})
	s.sees("/reports", `"state":"open"`)
	report := decodeReply[[]board.Report](s.send("GET", "/reports", ""))[0]
	s.change("POST /reports/{id}", `{"state":"settled"}`, report.ID)
	s.seesNo("/reports", `"state":"open"`)

	s.change("POST /bans", `{"user":"troll","why":"rude words"}`)
	s.sees("/bans", "rude words")
	s.change("DELETE /bans/{user}", "", "troll")
	s.seesNo("/bans", "rude words")

	s.change("POST /rollback", `{"user":"troll","since_ms":7,"dry_run":false,"why":"a scribble"}`)
	s.sees("/jobs", "a scribble")
	const blackPixel = "R0lGODlhAQABAIAAAAAAAP///ywAAAAAAQABAAACAkQBADs="
	s.change("POST /stamp", `{"picture":"`+blackPixel+`","x":5,"y":5,"dry_run":false,"why":"a logo"}`)
	s.sees("/jobs", "a logo")
	if s.api == adminPath {
		s.change("POST /clear", `{"rect":{"x":15,"y":15,"width":2,"height":2},"why":"a corner"}`)
		s.sees("/jobs", "a corner")
	}

	removal := s.change("POST /removals", `{"users":["troll"],"since_ms":7,"dry_run":false,"why":"a raid"}`).field("id")
	s.sees("/removals/"+removal, "a raid")
	s.awaitRemoval(removal, "done")
	s.change("POST /removals/{id}/undo", `{"dry_run":false}`, removal)
	s.seesNo("/removals/"+removal, `"state":"done"`)
	s.awaitRemoval(removal, "undone")
}

func (s *staffMember) awaitRemoval(id, state string) {
	eventually(s.t, "the removal to be "+state, func() bool {
		return s.send("GET", "/removals/"+id, "").field("state") == state
	})
}

func (s *staffMember) endEvent() {
	s.patch(`"frozen":true`)
	eventually(s.t, "the jobs to end", func() bool { return s.host.overview().JobsRunning == 0 })
	for range s.nodes { // fills the caches
		s.seesNo("/finished-events", `"number":1`)
	}
	s.change("POST /next-event", `{"ends":1}`)
	s.sees("/finished-events", `"number":1`)
	s.change("POST /finished-events/{event}", `{"hidden":true}`, "1")
	s.sees("/finished-events", `"hidden":true`)
}

// Nodes tell each other of new settings, but that message may be late or lost.
func TestStaffSeeSettingsThatNoNodeHasAnnounced(t *testing.T) {
	n := startDeskNodes(t, 1)[0]
	record := n.system.Reader.Settings()
	record.Version++
	record.Title = "Unannounced"
	value, err := store.EncodeSettings(record)
	if err != nil {
		t.Fatal(err)
	}
	head := store.Head{Version: record.Version, Attempt: 1}
	commit := &store.Commit{Partition: store.Settings(), Head: head, Rows: []store.Row{{Value: value}}}
	if _, err := n.store.Commit(t.Context(), commit); err != nil {
		t.Fatal(err)
	}
	n.operator.send("GET", adminPath+"/settings", "").want(200, "Unannounced")
}

// A player cannot multiply their reports by sending them to several nodes.
func TestReportsAreLimitedOnAllNodesTogether(t *testing.T) {
	nodes := startDeskNodes(t, 3)
	ann := nodes[0].player("Ann")
	nodes[0].player("troll").paint(0, 0, 9)
	for _, n := range nodes {
		n.awaitRow(9)
	}
	statuses := make(chan int)
	const sent = 12
	for i := range sent {
		body := fmt.Sprintf(`{"x":0,"y":0,"reason":"other","text":"note %d"}`, i)
		go func() { statuses <- ann.at(nodes[i%len(nodes)]).send("POST", "/api/v1/reports", body).status }()
	}
	count := map[int]int{}
	for range sent {
		count[<-statuses]++
	}
	if count[http.StatusAccepted] != 5 || count[http.StatusTooManyRequests] != sent-5 {
		t.Errorf("the statuses and their counts are %v, want five times 202, and else 429", count)
	}
}

// Only the node with their session knows a player who has not placed. The staff's request may reach any node.
func TestStaffFindAPlayerWhoIsConnectedElsewhere(t *testing.T) {
	nodes := startDeskNodes(t, 2)
	session, err := client.Dial(t.Context(), nodes[0].url, client.Options{Anonymous: true})
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	ban := func(user board.UserID) reply {
		return nodes[1].operator.send("POST", adminPath+"/bans", fmt.Sprintf(`{"user":%q,"why":"a test"}`, user))
	}
	ban("anon-aaaaaaaaaaaaaaaa").want(http.StatusConflict)
	ban(session.User()).want(http.StatusOK)
}
