package transport

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/pagetoken"
	"github.com/placed-board/placed/transport/placementlog"
	"github.com/placed-board/placed/transport/problem"
)

func getHistory(t testing.TB, h *harness, path, cache string) placementlog.Page {
	t.Helper()
	res := h.do("GET", path, "")
	var page placementlog.Page
	if res.StatusCode != 200 || json.Unmarshal(res.body, &page) != nil || res.Header.Get("Cache-Control") != cache || res.Header.Get("Set-Cookie") != "" {
		t.Fatalf("%s: %d %v %s", path, res.StatusCode, res.Header, res.body)
	}
	return page
}

func TestHistoryPages(t *testing.T) {
	h := start(t, nil)
	for _, path := range []string{"/api/v1/tiles/3/4/history", "/api/v1/users/ann/history"} {
		page := getHistory(t, h, path, "public, max-age=1")
		if len(page.Items) != 5 || page.Next != "" || page.Items[0].Sequence != 5 || page.Items[0].User != "ann" {
			t.Errorf("%s: %+v", path, page)
		}
		var got []uint64
		page = getHistory(t, h, path+"?limit=2", "public, max-age=1")
		for {
			for _, item := range page.Items {
				got = append(got, item.Sequence)
			}
			if page.Next == "" {
				break
			}
			page = getHistory(t, h, path+"?limit=2&page="+page.Next, "public, max-age=1")
		}
		if fmt.Sprint(got) != "[5 4 3 2 1]" {
			t.Errorf("%s: pages of two: %v", path, got)
		}
	}
}

// TestInvalidHistoryQueries sends invalid tokens, limits and parameters. Each is refused and counted.
func TestInvalidHistoryQueries(t *testing.T) {
	h := start(t, nil)
	const path = "/api/v1/tiles/3/4/history"
	page := getHistory(t, h, path+"?limit=1", "public, max-age=1").Next
	ofAnother := getHistory(t, h, "/api/v1/tiles/3/5/history?limit=1", "public, max-age=1").Next
	changed := "B" + page[1:]
	forged := pagetoken.Encode(board.NewestIn(board.CommitRef{Version: 6}), testEpoch, "tile 3 4")
	otherEpoch := pagetoken.Encode(board.NewestIn(board.CommitRef{Version: 3}), testEpoch+1, "tile 3 4")
	for query, want := range map[string]string{
		"page=" + ofAnother: problem.Page, "page=" + changed: problem.Page, "page=" + forged: problem.Page, "page=" + otherEpoch: problem.Page,
		"page=": problem.Page, "page=%00": problem.Page, "page=" + page + "=": problem.Page, "page=" + page + page: problem.Page,
		"page=" + strings.Repeat("A", 4000): problem.Page, "page=..%2F..%2Fetc": problem.Page,
		"limit=0": problem.BadRequest, "limit=101": problem.BadRequest, "limit=-1": problem.BadRequest, "limit=07": problem.BadRequest,
		"limit=1e2": problem.BadRequest, "limit=": problem.BadRequest, "limit=99999999999999999999": problem.BadRequest,
		"limit=1&limit=1": problem.BadRequest, "bust=7": problem.BadRequest, "Limit=5": problem.BadRequest, "limit=%zz": problem.BadRequest, "a;b": problem.BadRequest,
		"page=" + page + "&page=" + page: problem.BadRequest,
	} {
		if p := wantProblem(t, query, h.do("GET", path+"?"+query, ""), 400, want); p.Title == "" {
			t.Errorf("%s: the problem has no title", query)
		}
	}
	h.wantCount(10, "placed_http_refusals_total", problem.Page)
	for path, want := range map[string]struct {
		status int
		code   string
	}{
		"/api/v1/tiles/1000/0/history": {422, "bounds"}, "/api/v1/tiles/a/0/history": {400, problem.BadRequest},
		"/api/v1/tiles/01/0/history": {400, problem.BadRequest}, "/api/v1/users/%00/history": {422, problem.UserName},
		"/api/v1/users/" + strings.Repeat("u", 49) + "/history": {422, problem.UserName}, "/api/v1/users//history": {404, problem.NotFound},
	} {
		if res := h.do("GET", path, ""); res.StatusCode != 307 && res.StatusCode != 301 {
			wantProblem(t, path, res, want.status, want.code)
		}
	}
	h.fake.readErr = errors.New("store down")
	wantProblem(t, "the store is down", h.do("GET", path, ""), 503, "store")
}
