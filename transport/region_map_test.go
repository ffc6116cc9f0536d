package transport

import (
	"context"
	"encoding/base64"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/operate"
)

// threeRegions is a board on two nodes.
type threeRegions struct{ operate.ClusterInfo }

func (threeRegions) Regions(context.Context) []board.RegionReport {
	return []board.RegionReport{{Owner: "b:1"}, {Col: 1, Owner: "a:1", PerSecond: 50}, {Col: 2, Owner: "b:1", PerSecond: 1}}
}

func TestRegionMap(t *testing.T) {
	h := startWith(t, nil, func(deps *Deps) {
		deps.ClusterInfo = threeRegions{deps.ClusterInfo}
		deps.AddDelays = func(_ context.Context, regions []board.RegionReport) { regions[1].WaitMs = 250 }
	})
	get := func(path, password string) response {
		return h.do("GET", h.adminURL+path, "", "Authorization: Basic "+base64.StdEncoding.EncodeToString([]byte("ann:"+password)))
	}
	refused := get(operate.RegionMapPath, "wrong")
	if refused.StatusCode != 401 || !strings.HasPrefix(refused.Header.Get("WWW-Authenticate"), "Basic ") {
		t.Errorf("got %d %v, want a browser to ask for the password", refused.StatusCode, refused.Header)
	}
	wantStatus(t, "a password on another route", get("/admin/v1/regions", testToken), 401)

	page := get(operate.RegionMapPath, testToken)
	wantContain(t, page.Header.Get("Refresh"), "2")
	for _, want := range []string{
		`<div class="load0">2</div>`,
		`<div class="load5 slow" title="region 1,0: 50.0 a second, waiting 250.0 ms, 0.0 refused a second">1</div>`,
		`<div class="load1" title="region 2,0:`,
		"<td>2<td>b:1<td>2<td>1.0",
	} {
		wantContain(t, string(page.body), want)
	}
}
