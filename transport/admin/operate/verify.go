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

// progressEvery is the minimum time between progress lines.
const progressEvery = 200 * time.Millisecond

// Verifier checks the board's invariants.
type Verifier interface {
	// Verify replays all journals. It calls progress now and then, from one goroutine.
	Verify(ctx context.Context, progress func(done, total int)) (board.VerifyReport, error)
}

// Verification checks the board's invariants for `placed ctl verify`.
type Verification struct {
	Verifier     Verifier
	WriteTimeout time.Duration // of each line of the answer
	Problems     *problem.Writer
	Log          *slog.Logger

	running sync.Mutex // held during a verification; a second one is refused
}

// Routes returns the route of the verification.
func (h *Verification) Routes() []route.Route {
	return []route.Route{
		{
			Method: "POST", Path: "/verify", Role: route.Operator,
			StoresNothing: true, Handle: h.postVerify,
		},
	}
}

// VerifyLine is one line of the answer to POST /verify. The answer has any number of progress lines.
// Its last line has the report, or the error that ended the verification.
type VerifyLine struct {
	Done   *int                `json:"done,omitempty"` // progress: blocks replayed
	Total  *int                `json:"total,omitempty"`
	Report *board.VerifyReport `json:"report,omitempty"`
	Error  string              `json:"error,omitempty"`
}

// postVerify replays all journals and streams its progress. It stops when the client disconnects.
func (h *Verification) postVerify(w http.ResponseWriter, r *http.Request) error {
	if !h.running.TryLock() {
		return problem.New(problem.Running, "another verify is running. Try again when it has finished")
	}
	defer h.running.Unlock()
	w.Header().Set("Content-Type", "application/x-ndjson")
	w.WriteHeader(http.StatusOK)

	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	send := func(line VerifyLine) {
		if err := h.writeLine(w, line); err != nil {
			cancel()
		}
	}
	var progressSentAt time.Time
	report, err := h.Verifier.Verify(ctx, func(done, total int) {
		if done == total || time.Since(progressSentAt) >= progressEvery {
			progressSentAt = time.Now()
			send(VerifyLine{Done: &done, Total: &total})
		}
	})
	if err != nil {
		h.Log.Warn("verify failed", "err", err)
		h.Problems.Count(board.CodeStore.String()) // for the metrics; it is too late to send a problem
		send(VerifyLine{Error: "the journals could not be read to their end: " + err.Error()})
		return nil
	}
	h.Log.Info("verified", "placements", report.Placements, "violations", report.Count, "ms", report.ElapsedMs)
	send(VerifyLine{Report: &report})
	return nil
}

// writeLine sends one line at once.
func (h *Verification) writeLine(w http.ResponseWriter, line VerifyLine) error {
	control := http.NewResponseController(w)
	control.SetWriteDeadline(time.Now().Add(h.WriteTimeout))
	if err := json.NewEncoder(w).Encode(line); err != nil {
		return err
	}
	return control.Flush()
}
