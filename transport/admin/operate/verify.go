package operate

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Verifier checks the board's invariants.
type Verifier interface {
	// Verify replays all journals. It calls progress now and then, from one goroutine.
	Verify(ctx context.Context, progress func(done, total int)) (board.VerifyReport, error)
}

// Verification handles the routes of this file.
type Verification struct {
	Problems     *problem.Writer
	Log          *slog.Logger
	WriteTimeout time.Duration
	Operations   Verifier

	verifying sync.Mutex // held while a verify runs; a second one is refused
}

// Routes returns the table of routes.
func (a *Verification) Routes() []route.Route {
	return []route.Route{
		{Method: "POST", Path: "/verify", Role: route.Operator, Handle: a.postVerify},
	}
}

// VerifyLine is one line of the answer to POST /verify, application/x-ndjson: any number of progress lines, then
// one with the report, or with the error that ended it.
type VerifyLine struct {
	Done   *int                `json:"done,omitempty"` // progress: blocks replayed
	Total  *int                `json:"total,omitempty"`
	Report *board.VerifyReport `json:"report,omitempty"`
	Error  string              `json:"error,omitempty"`
}

// progressEvery is the minimum time between progress lines.
const progressEvery = 200 * time.Millisecond

// postVerify replays all journals and streams its progress. It stops when the client disconnects.
func (a *Verification) postVerify(w http.ResponseWriter, r *http.Request) error {
	if !a.verifying.TryLock() {
		return problem.New(problem.Running, "another verify is running. Try again when it has finished")
	}
	defer a.verifying.Unlock()
	control := http.NewResponseController(w)
	w.Header().Set("Content-Type", "application/x-ndjson")
	w.WriteHeader(http.StatusOK)
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	write := func(line VerifyLine) {
		control.SetWriteDeadline(time.Now().Add(a.WriteTimeout))
		if err := json.NewEncoder(w).Encode(line); err != nil || control.Flush() != nil {
			cancel()
		}
	}
	var last time.Time
	report, err := a.Operations.Verify(ctx, func(done, total int) {
		if now := time.Now(); done == total || now.Sub(last) >= progressEvery {
			last = now
			write(VerifyLine{Done: &done, Total: &total})
		}
	})
	if err != nil {
		a.Log.Warn("verify failed", "err", err)
		a.Problems.Count(board.CodeStore.String())
		write(VerifyLine{Error: "the journals could not be read to their end: " + err.Error()})
		return nil
	}
	a.Log.Info("verified", "placements", report.Placements, "violations", report.Count, "ms", report.ElapsedMs)
	write(VerifyLine{Report: &report})
	return nil
}
