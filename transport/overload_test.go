package transport

import (
	"context"
	"fmt"
	"io"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/wire"
)

const somePlacement = `{"x":1,"y":2,"colour":3}`

// stallPlacements lets placements wait for their answers until release is called. pileUp sends more of them.
func stallPlacements(h *harness) (pileUp func(count int), release func()) {
	released := make(chan struct{})
	h.fake.outcome = func(context.Context, board.PlaceRequest) board.PlaceOutcome {
		<-released
		return board.PlaceOutcome{Verdict: board.VerdictAccepted, Sequence: 1}
	}
	var waiting sync.WaitGroup
	pileUp = func(count int) {
		for range count {
			r := httptest.NewRequest("POST", placementsPath, strings.NewReader(somePlacement))
			r.RemoteAddr = "127.0.0.1:1"
			for _, header := range []string{contentJSON, h.bearer("ann")} {
				name, value, _ := strings.Cut(header, ": ")
				r.Header.Set(name, value)
			}
			waiting.Go(func() { h.ServeHTTP(httptest.NewRecorder(), r) })
		}
		synctest.Wait()
	}
	return pileUp, func() {
		close(released)
		waiting.Wait()
	}
}

func TestAFullGateRefusesPlayersButNotViewers(t *testing.T) {
	bubbleHTTP(t, nil, func(t *testing.T, h *harness) {
		pileUp, release := stallPlacements(h)
		pileUp(limit.GateSlots - 1)
		wantStatus(t, "a past board with the last slot", h.do("GET", pastPath+"?at_ms=4000", ""), 200)
		if warnings := fmt.Sprint(h.clients.Warnings()); h.overloaded() || strings.Contains(warnings, "Lengthen the cooldown") {
			t.Errorf("a node with a free slot counts as overloaded, or warns: %q", warnings)
		}
		pileUp(1)

		for _, path := range []string{boardPath, configPath, chunksPrefix + "0/0", overviewPath, mePath, livezPath} {
			wantStatus(t, path, h.do("GET", path, ""), 200)
		}
		wantStatus(t, "the operator", h.admin("GET", "/admin/v1/status", ""), 200)

		var refused sync.WaitGroup
		for _, request := range []string{"POST " + placementsPath, "GET " + websocketPath, "POST /api/v1/anonymous", "GET /api/v1/tiles/1/2"} {
			method, path, _ := strings.Cut(request, " ")
			refused.Go(func() {
				if p := wantProblem(t, request, h.do(method, path, "", h.bearer("ann")), 503, "busy"); p.RetryAfterMs <= 5000 {
					t.Errorf("%s: the advised wait is %d ms, so released pages would retry", request, p.RetryAfterMs)
				}
			})
		}
		refused.Go(func() {
			if code := closeCode(t, h.dial("Origin: "+h.url)); code != wire.CloseTryLater {
				t.Errorf("a page's websocket was closed with %d, so the page does not know that the node is busy", code)
			}
		})
		refused.Wait()
		h.wantCount(3, "placed_turned_away_total", "placements_waiting")
		h.wantCount(2, "placed_turned_away_total", "processors")
		if warnings := fmt.Sprint(h.clients.Warnings()); strings.Count(warnings, "Lengthen the cooldown") != 2 {
			t.Errorf("the operator gets the warnings %s, want one for each class", warnings)
		}

		release()
		wantStatus(t, "a placement afterwards", h.do("POST", placementsPath, somePlacement, contentJSON, h.bearer("ann")), 200)
	})
}

func TestAShortBurstWaitsAndIsNotRefused(t *testing.T) {
	bubbleHTTP(t, nil, func(t *testing.T, h *harness) {
		pileUp, release := stallPlacements(h)
		pileUp(limit.GateSlots + limit.GateQueueMax - 1)
		if !h.overloaded() {
			t.Error("background work is not told to wait")
		}
		time.AfterFunc(limit.GateWaitMax/2, release)
		wantStatus(t, "the last placement", h.do("POST", placementsPath, somePlacement, contentJSON, h.bearer("ann")), 200)
		h.wantCount(0, "placed_turned_away_total", "placements_waiting")
	})
}

func TestSlowClientsHoldNoSlotsOfPlacements(t *testing.T) {
	bubble(t, nil, func(t *testing.T, b *bubbleServer) {
		head := fmt.Sprintf("POST %s HTTP/1.1\r\nHost: board\r\n%s\r\n%s\r\nContent-Length: ", placementsPath, contentJSON, b.bearer("ann"))
		for range limit.GateSlots {
			slow := b.connect(t, "127.0.0.1")
			defer slow.Close()
			fmt.Fprintf(slow, "%s%d\r\n\r\n{", head, len(somePlacement))
		}
		synctest.Wait()
		start := time.Now()
		if status := b.get(t, "127.0.0.1", "/api/v1/tiles/1/2"); status != 200 || time.Since(start) > 0 {
			t.Errorf("got status %d after %v, want 200 at once", status, time.Since(start))
		}
	})
}

func TestClassesOfRequests(t *testing.T) {
	h := startReal(t, nil, nil)
	moderator := h.withRole("Ada", board.RoleModerator)
	for _, c := range []struct {
		request, token, body string
		want                 limit.Class
	}{
		{"POST " + placementsPath, "", somePlacement, limit.Placing},
		{"POST " + drawPath2017, "", "x=1&y=2&color=3", limit.Placing},
		{"POST " + drawPath2017, "", strings.Repeat("x", 2*readAheadBytesMax), limit.Other},
		{"GET " + websocketPath, "", "", limit.Placing},
		{"GET /api/v1/desk/", moderator, "", limit.Staff},
		{"GET /api/v1/desk/", h.token("troll"), "", limit.Other},
		{"GET /api/v1/desk/", "forged", "", limit.Other},
		{"GET /api/v1/rankings", moderator, "", limit.Other},
	} {
		method, path, _ := strings.Cut(c.request, " ")
		r := httptest.NewRequest(method, path, strings.NewReader(c.body))
		r.Header.Set("Authorization", "Bearer "+c.token)
		if got := h.classOf(r); got != c.want {
			t.Errorf("%s with the token %q: got class %d, want %d", c.request, c.token, got, c.want)
		}
		if body, err := io.ReadAll(r.Body); string(body) != c.body || err != nil {
			t.Errorf("%s: the handler would read %q, %v", c.request, body, err)
		}
	}
}
