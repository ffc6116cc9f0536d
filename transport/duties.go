package transport

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/transport/polling"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/ws"
)

// A faulty or late node may not know what has been removed or made private. This file keeps it from showing that.

// dutiesCheckEvery is how long a websocket may stay open after the node has lost the right to show tiles.
const dutiesCheckEvery = time.Second

// checkDuty returns a problem if the node may be too outdated for a public request. It may wait first.
func (s *Server) checkDuty(r *http.Request) error {
	needed := dutyFor(r.URL.Path)
	if needed == 0 || s.page.HasFile(r.URL.Path) {
		return nil
	}
	// On a faulty node, a visitor gets the page at once, and the page does the waiting.
	skipsWait := r.URL.Path == "/" && s.deps.Board.Duties()&(needed|duty.TakePlayers) == 0
	if !skipsWait && s.deps.Board.AwaitCurrent(r.Context(), needed) {
		return nil
	}
	duties := s.deps.Board.Duties()
	if duties.Has(duty.TakePlayers) { // the node is late, but has no fault
		return problem.Refusal(board.CodeBusy, 0)
	}
	code := board.CodeStore
	if !duties.Has(duty.Write) {
		code = board.CodeClock
	}
	refusal := problem.Refusal(code, 0)
	refusal.Detail = "this server has a fault, and may be out of date: try again, to reach another one"
	return refusal
}

// refuseAsOutdated answers a request that checkDuty has refused. A visitor still gets the page.
func (s *Server) refuseAsOutdated(w http.ResponseWriter, r *http.Request, err error) {
	if r.URL.Path == "/" && isRead(r.Method) {
		s.page.ServeUnavailable(w, r)
		return
	}
	_, r.Pattern = s.publicMux.Handler(r) // the format of the answer depends on the route
	s.refuseCaller(w, r, err)
}

// dutyFor returns the duty that a public path needs. A new route is safe without an entry here.
func dutyFor(path string) duty.Set {
	switch path {
	case livezPath, readyzPath, metricsPath:
		return 0
	case boardPath, configPath, placementsPath, websocketPath:
		return duty.ShowTiles
	}
	if strings.HasPrefix(path, chunksPrefix) || strings.HasPrefix(path, polling.Prefix) {
		return duty.ShowTiles
	}
	return duty.ShowRecords
}

// dutiesWorker returns the work of closing all websockets while a fault keeps the node from showing tiles.
func dutiesWorker(duties func() duty.Set, sessions *ws.Server) worker.Worker {
	return worker.Worker{
		Name:  "duties",
		Delay: dutiesCheckEvery,
		Every: dutiesCheckEvery,
		Round: func(context.Context) error {
			sendAwayIfFaulty(duties(), sessions)
			return nil
		},
	}
}

func sendAwayIfFaulty(duties duty.Set, sessions *ws.Server) {
	if duties.SendsViewersAway() {
		sessions.SendAway("this server is out of date")
	}
}

// checkViewers immediately closes the sessions that may no longer see the board. The feed's next frame waits for it.
func (s *Server) checkViewers() {
	sendAwayIfFaulty(s.deps.Board.Duties(), s.sessions)
	if s.access.private() {
		s.sessions.CloseStrangers()
	}
}
