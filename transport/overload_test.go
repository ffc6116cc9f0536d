package transport

import (
	"context"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/limit"
)

func TestOverloadShedsPastBoardsFirstAndThenPlacements(t *testing.T) {
	const body = `{"x":1,"y":2,"colour":3}`
	h := start(t, nil)
	arrived, release := make(chan struct{}, placingMax+1), make(chan struct{})
	h.fake.outcome = func(context.Context, board.PlaceRequest) board.PlaceOutcome {
		arrived <- struct{}{}
		<-release
		return board.PlaceOutcome{Verdict: board.VerdictAccepted, Sequence: 1}
	}
	var waiting sync.WaitGroup
	pileUp := func(count int) {
		for range count {
			r := httptest.NewRequest("POST", placementsPath, strings.NewReader(body))
			r.RemoteAddr = "127.0.0.1:1"
			for _, header := range []string{contentJSON, h.bearer("ann")} {
				name, value, _ := strings.Cut(header, ": ")
				r.Header.Set(name, value)
			}
			waiting.Go(func() { h.ServeHTTP(httptest.NewRecorder(), r) })
			<-arrived
		}
	}

	pileUp(placingBusy - 1)
	wantStatus(t, "a past board below the limit", h.do("GET", pastPath+"?at_ms=4000", ""), 200)
	pileUp(1)
	wantProblem(t, "a past board", h.do("GET", pastPath+"?at_ms=5000", ""), 503, "busy")
	pileUp(placingMax - placingBusy)
	wantProblem(t, "a placement", h.do("POST", placementsPath, body, contentJSON), 503, "busy")
	h.wantCount(1, "placed_turned_away_total", "placements_waiting")
	wantStatus(t, "the live board", h.do("GET", "/api/v1/board.png", ""), 200)

	close(release)
	waiting.Wait()
	wantStatus(t, "a placement afterwards", h.do("POST", placementsPath, body, contentJSON, h.bearer("ann")), 200)
	wantStatus(t, "a past board afterwards", h.do("GET", pastPath+"?at_ms=5000", ""), 200)
}

func TestOverloadedProcessorsRefusePlayersButNotViewersOrTheDesk(t *testing.T) {
	h := start(t, nil)
	processors := make(chan struct{})
	defer close(processors)
	h.admission = limit.NewAdmission(func() { <-processors })
	for !h.admission.Full() {
		go h.admission.Admit(t.Context())
	}

	var refused sync.WaitGroup
	for _, request := range []string{"POST " + placementsPath, "POST /api/v1/anonymous", "GET /api/v1/ws", "GET /api/v1/tiles/1/2"} {
		method, path, _ := strings.Cut(request, " ")
		refused.Go(func() { wantProblem(t, request, h.do(method, path, "", h.bearer("ann")), 503, "busy") })
	}
	refused.Wait()
	h.wantCount(4, "placed_turned_away_total", "processors")

	for _, path := range []string{boardPath, configPath, chunksPrefix + "0/0", mePath, livezPath} {
		wantStatus(t, path, h.do("GET", path, ""), 200)
	}
	wantStatus(t, "the desk asks who is there", h.do("GET", "/api/v1/desk/", ""), 401)
}
