package transport

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testjson"
	"github.com/placed-board/placed/transport/admin/mappage"
	"github.com/placed-board/placed/transport/admin/operate"
)

const fromMapPage = mappage.ActionHeader + ": 1"

func withPassword(password string) string {
	return "Authorization: Basic " + base64.StdEncoding.EncodeToString([]byte("ann:"+password))
}

// threeRegions is a board on two nodes.
type threeRegions struct{ operate.ClusterInfo }

func (threeRegions) Cluster(context.Context) board.ClusterReport {
	return board.ClusterReport{Node: "a:1", Members: []board.NodeReport{{Address: "a:1"}, {Address: "b:1"}}}
}

func (threeRegions) Regions(context.Context) []board.RegionReport {
	return []board.RegionReport{
		{Owner: "b:1", Rect: board.Rect{Width: 100, Height: 200}},
		{Owner: "a:1", Rect: board.Rect{X: 100, Width: 100, Height: 100}, PerSecond: 50},
		{Owner: "b:1", Rect: board.Rect{X: 100, Y: 100, Width: 100, Height: 100}, PerSecond: 1.04, MovedTo: "c:1"},
	}
}

// The page must show the regions and all faults, even while the jobs node hangs.
func TestRegionMapState(t *testing.T) {
	h := startWith(t, nil, func(deps *Deps) {
		deps.ClusterInfo = threeRegions{deps.ClusterInfo}
		deps.OtherFaults = func() []board.Fault { return []board.Fault{{Machine: "c:1", Kind: board.FaultCassandra}} }
		deps.AddDelays = func(ctx context.Context, regions []board.RegionReport) {
			regions[1].WaitMs = 250
			<-ctx.Done()
		}
	})
	state := h.admin("GET", mappage.Path+"/state", "")
	for _, want := range []string{
		`"addresses":["b:1","a:1"],"rect":[[0,0,100,200],[100,0,100,100],[100,100,100,100]]`,
		`"owner":[0,1,0],"per_second":[0,50,1],"wait_ms":[0,250,0]`, `"moved":{"2":"c:1"}`,
		`"slow":[1]`, `"machine":"c:1"`,
	} {
		wantContain(t, string(state.body), want)
	}
}

// A browser repeats the password for any site, so it must open only the page's routes.
func TestRegionMapPassword(t *testing.T) {
	h := startReal(t, nil, nil)
	for _, path := range []string{mappage.Path, mappage.Path + "/state", mappage.Path + "/board.png"} {
		refused := h.do("GET", h.adminURL+path, "", withPassword("wrong"))
		if refused.StatusCode != 401 || !strings.HasPrefix(refused.Header.Get("WWW-Authenticate"), "Basic ") {
			t.Errorf("%s: got %d %v, want a browser to ask for the password", path, refused.StatusCode, refused.Header)
		}
		allowed := h.do("GET", h.adminURL+path, "", withPassword(testToken))
		wantStatus(t, path, allowed, 200)
		wantContain(t, allowed.Header.Get("Cache-Control"), "private")
	}
	for _, s := range scenarios {
		if s.role < moderator || strings.Contains(s.request, "/regions/map") {
			continue
		}
		method, path, _ := strings.Cut(h.fill(s.adminRequest()), " ")
		res := h.do(method, h.adminURL+path, h.fill(s.body), withPassword(testToken), contentJSON, fromMapPage)
		if res.StatusCode != 401 && res.StatusCode != 429 { // 429 after many wrong tokens
			t.Errorf("%s with the password: got %d", s.request, res.StatusCode)
		}
	}
	wantStatus(t, "the demo's route", h.admin("GET", mappage.Path+"/demo", ""), 404)
}

// Only the page itself and programs may drain a node, and only a member.
func TestRegionMapDrain(t *testing.T) {
	drained := make(chan string, 1)
	h := startWith(t, nil, func(deps *Deps) {
		deps.ClusterInfo = threeRegions{deps.ClusterInfo}
		deps.DrainMember = func(_ context.Context, address string) error {
			drained <- address
			return nil
		}
	})
	for _, c := range []struct {
		name, node string
		headers    []string
		status     int
	}{
		{"the page", "b:1", []string{fromMapPage, "Sec-Fetch-Site: same-origin"}, 204},
		{"the page over plain HTTP", "b:1", []string{fromMapPage, "Origin: " + h.adminURL}, 204},
		{"a program", "a:1", []string{fromMapPage}, 204},
		{"no header", "b:1", nil, 403},
		{"another site", "b:1", []string{fromMapPage, "Sec-Fetch-Site: cross-site"}, 403},
		{"another port", "b:1", []string{fromMapPage, "Sec-Fetch-Site: same-site"}, 403},
		{"another origin over plain HTTP", "b:1", []string{fromMapPage, "Origin: " + h.url}, 403},
		{"no member", "c:1", []string{fromMapPage}, 409},
	} {
		for _, credentials := range []string{withPassword(testToken), asAdmin} {
			body := `{"action":"drain","node":"` + c.node + `"}`
			res := h.do("POST", h.adminURL+mappage.Path+"/actions", body, append(c.headers, credentials, contentJSON)...)
			wantStatus(t, c.name, res, c.status)
			if got := len(drained) > 0 && <-drained == c.node; got != (c.status == 204) {
				t.Errorf("%s: drained is %t", c.name, got)
			}
		}
	}
}

func TestRegionMapResize(t *testing.T) {
	h := startReal(t, nil, nil)
	for body, status := range map[string]int{
		`{"action":"resize","size":200}`: 204,
		`{"action":"resize","size":150}`: 422,
		`{"action":"resize"}`:            422,
		`{"action":"kill"}`:              400,
	} {
		res := h.do("POST", h.adminURL+mappage.Path+"/actions", body, asAdmin, contentJSON, fromMapPage)
		wantStatus(t, body, res, status)
	}
	wantContain(t, string(h.admin("GET", mappage.Path+"/state", "").body), `"size":200`)
}

// A program that replaces all settings keeps the layout, unless it changes the region size.
func TestReplacedSettingsKeepTheLayout(t *testing.T) {
	h := startReal(t, nil, nil)
	merge := `{"action":"merge","area":{"x":0,"y":0,"width":101,"height":1}}`
	wantStatus(t, "merge", h.do("POST", h.adminURL+mappage.Path+"/actions", merge, asAdmin, contentJSON, fromMapPage), 204)
	for _, c := range []struct {
		name           string
		edit           func(*board.Settings)
		status, listed int
	}{
		{"unchanged", func(*board.Settings) {}, 200, 1},
		{"left out", func(s *board.Settings) { s.Regions = nil }, 200, 1},
		{"edited", func(s *board.Settings) { s.Regions[0].Node = "b:1" }, 400, 1},
		{"with another size", func(s *board.Settings) { s.RegionSize = 200 }, 200, 0},
	} {
		var before, after board.Settings
		testjson.Decode(t, h.admin("GET", "/admin/v1/settings", "").body, &before)
		c.edit(&before)
		body, _ := json.Marshal(map[string]any{"base": before.Version, "settings": before})
		wantStatus(t, c.name, h.admin("PUT", "/admin/v1/settings", string(body)), c.status)
		testjson.Decode(t, h.admin("GET", "/admin/v1/settings", "").body, &after)
		if len(after.Regions) != c.listed {
			t.Errorf("%s: got the regions %v", c.name, after.Regions)
		}
	}
}
