package transport

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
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
		if warnings := fmt.Sprint(h.clients.Warnings()); h.admission.overloaded() || strings.Contains(warnings, "Lengthen the cooldown") {
			t.Errorf("a node with a free slot counts as overloaded, or warns: %q", warnings)
		}
		pileUp(1)

		for _, path := range []string{boardPath, configPath, chunksPrefix + "0/0", overviewPath, mePath, livezPath} {
			wantStatus(t, path, h.do("GET", path, ""), 200)
		}
		wantStatus(t, "the operator", h.admin("GET", "/admin/v1/status", ""), 200)

		for _, class := range []limit.Class{limit.Placing, limit.Connecting, limit.Other} {
			for range limit.GateQueueMax {
				go h.admission.gate.Enter(t.Context(), class)
			}
		}
		synctest.Wait()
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
		h.wantCount(1, "placed_turned_away_total", "placements_waiting")
		h.wantCount(4, "placed_turned_away_total", "processors")
		if warnings := fmt.Sprint(h.clients.Warnings()); strings.Count(warnings, "Lengthen the cooldown") != 2 {
			t.Errorf("the operator gets the warnings %s, want one for each class", warnings)
		}

		release()
		time.Sleep(2 * limit.GateWaitMax)
		wantStatus(t, "a placement afterwards", h.do("POST", placementsPath, somePlacement, contentJSON, h.bearer("ann")), 200)
	})
}

func TestAShortBurstWaitsAndIsNotRefused(t *testing.T) {
	bubbleHTTP(t, nil, func(t *testing.T, h *harness) {
		pileUp, release := stallPlacements(h)
		pileUp(limit.GateSlots + limit.GateQueueMax - 1)
		if !h.admission.overloaded() {
			t.Error("background work is not told to wait")
		}
		time.AfterFunc(limit.GateWaitMax/2, release)
		wantStatus(t, "the last placement", h.do("POST", placementsPath, somePlacement, contentJSON, h.bearer("ann")), 200)
		h.wantCount(0, "placed_turned_away_total", "placements_waiting")
	})
}

func TestSlowClientsHoldNoSlots(t *testing.T) {
	for _, length := range []string{"Content-Length: 24\r\n\r\n{", "Content-Length: 9000\r\n\r\n{", "Transfer-Encoding: chunked\r\n\r\n1\r\n{\r\n"} {
		bubble(t, nil, func(t *testing.T, b *bubbleServer) {
			for range limit.GateSlots {
				slow := b.connect(t, "127.0.0.1")
				defer slow.Close()
				fmt.Fprintf(slow, "POST %s HTTP/1.1\r\nHost: board\r\n%s\r\n%s\r\n%s", placementsPath, contentJSON, b.bearer("ann"), length)
			}
			synctest.Wait()
			start := time.Now()
			if status := b.get(t, "127.0.0.1", "/api/v1/tiles/1/2"); status != 200 || time.Since(start) > 0 {
				t.Errorf("%q: got status %d after %v, want 200 at once", length, status, time.Since(start))
			}
		})
	}
}

// Otherwise a form that loses its last byte would place colour 1 instead of 15.
func TestHandlersLearnThatABodyWasCutOff(t *testing.T) {
	const form = "x=1&y=2&color=1"
	for length, want := range map[int]error{len(form): nil, len(form) + 1: io.ErrUnexpectedEOF} {
		text := fmt.Sprintf("POST / HTTP/1.1\r\nHost: board\r\nContent-Length: %d\r\n\r\n%s", length, form)
		r, err := http.ReadRequest(bufio.NewReader(strings.NewReader(text)))
		if err != nil {
			t.Fatal(err)
		}
		complete := readAhead(r)
		if body, err := io.ReadAll(r.Body); string(body) != form || !errors.Is(err, want) || complete != (want == nil) {
			t.Errorf("length %d: got %q and %v, complete %v; want the error %v", length, body, err, complete, want)
		}
	}
}

// Otherwise a bot could pad its placements, and so escape the gate's limit.
func TestTheLargestPlacementKeepsItsSlot(t *testing.T) {
	form := "x=1&y=2&color=1&padding="
	form += strings.Repeat("a", 8*1024-len(form))
	if !readAhead(httptest.NewRequest("POST", drawPath2017, strings.NewReader(form))) {
		t.Error("a form of 8 KiB counts as a slow client's")
	}
}

func TestClassesOfRequests(t *testing.T) {
	h := startReal(t, nil, nil)
	moderator := h.withRole("Ada", board.RoleModerator)
	for _, c := range []struct {
		path, token string
		want        limit.Class
	}{
		{placementsPath, "", limit.Placing},
		{drawPath2017, "", limit.Placing},
		{websocketPath, "", limit.Connecting},
		{"/api/v1/desk/", moderator, limit.Staff},
		{"/api/v1/desk/", h.token("troll"), limit.Other},
		{"/api/v1/desk/", "forged", limit.Other},
		{"/api/v1/rankings", moderator, limit.Other},
	} {
		r := httptest.NewRequest("GET", c.path, nil)
		r.Header.Set("Authorization", "Bearer "+c.token)
		if got := h.admission.classOf(r); got != c.want {
			t.Errorf("%s with the token %q: got class %d, want %d", c.path, c.token, got, c.want)
		}
	}
}

func TestSessionSendsTheRefusalOfAnExcessPlacement(t *testing.T) {
	bubbleHTTP(t, nil, func(t *testing.T, h *harness) {
		ws := h.dial(h.bearer("dan"))
		next(t, ws)
		h.fake.sheds.Store(true)
		send(t, ws, &wire.Place{Nonce: 5})
		if m, ok := next(t, ws).(*wire.Placed); !ok || m.Code != board.CodeBusy || m.Nonce != 5 {
			t.Errorf("got %+v, want busy", m)
		}
		h.fake.sheds.Store(false)
		send(t, ws, &wire.Place{Nonce: 6})
		h.awaitMessages(1)
	})
}
