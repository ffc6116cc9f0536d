package admin

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
)

// VerifyLine is one line of the answer to POST /admin/v1/verify, application/x-ndjson: any number of progress lines, then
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
func (a *API) postVerify(w http.ResponseWriter, r *http.Request) {
	if !a.verifying.TryLock() {
		a.problems.Write(w, problem.New(problem.Running, "another verify is running. Try again when it has finished"))
		return
	}
	defer a.verifying.Unlock()
	control := http.NewResponseController(w)
	w.Header().Set("Content-Type", "application/x-ndjson")
	w.WriteHeader(http.StatusOK)
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	write := func(line VerifyLine) {
		control.SetWriteDeadline(time.Now().Add(a.deps.WriteTimeout))
		if err := json.NewEncoder(w).Encode(line); err != nil || control.Flush() != nil {
			cancel()
		}
	}
	var last time.Time
	report, err := a.deps.Operations.Verify(ctx, func(done, total int) {
		if now := time.Now(); done == total || now.Sub(last) >= progressEvery {
			last = now
			write(VerifyLine{Done: &done, Total: &total})
		}
	})
	if err != nil {
		a.log.Warn("verify failed", "err", err)
		a.problems.Count(board.CodeStore.String())
		write(VerifyLine{Error: "the journals could not be read to their end: " + err.Error()})
		return
	}
	a.log.Info("verified", "placements", report.Placements, "violations", report.Count, "ms", report.ElapsedMs)
	write(VerifyLine{Report: &report})
}
