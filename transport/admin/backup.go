package admin

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// Maintenance backs up and resets the board.
type Maintenance interface {
	// Backup writes an archive of the current board.
	// If the store cannot make one now, it writes nothing and the error wraps board.ErrRefused.
	Backup(ctx context.Context, w io.Writer) error
	// Reset replaces the board with an empty one that has a new epoch and the same settings. It returns once the reset is recorded.
	// The node then closes its sessions and restarts.
	Reset(ctx context.Context, by, why string) error
}

// archiveBufferBytes is the size of the buffer in front of the response.
const archiveBufferBytes = 256 << 10

// postBackup streams the archive. If that fails halfway, it aborts the connection, so a partial archive never looks complete.
func (a *API) postBackup(w http.ResponseWriter, r *http.Request) {
	by, _, p := authorAndReason(r, r.URL.Query().Get("by"), "")
	if p != nil {
		a.problems.Write(w, p)
		return
	}
	out := a.newDownload(w, "application/x-tar", "tar")
	buffered := bufio.NewWriterSize(out, archiveBufferBytes)
	began := time.Now()
	err := a.deps.Maintenance.Backup(r.Context(), buffered)
	if err != nil && !out.started {
		a.problems.WriteError(w, r, err)
		return
	}
	if err == nil {
		err = buffered.Flush()
	}
	if err != nil {
		a.log.Warn("a backup was aborted", "by", by, "err", err)
		panic(http.ErrAbortHandler)
	}
	a.log.Info("backed up", "by", by, "ms", time.Since(began).Milliseconds())
}

// resetRequest is the body of POST /admin/v1/reset.
type resetRequest struct {
	Epoch string `json:"epoch"` // the current board's, so that a repeated request cannot reset the new board
	By    string `json:"by"`
	Why   string `json:"why"`
}

func (a *API) postReset(w http.ResponseWriter, r *http.Request) {
	var body resetRequest
	if p := httpjson.Read(w, r, BodyBytesMax, &body); p != nil {
		a.problems.Write(w, p)
		return
	}
	by, why, p := authorAndReason(r, body.By, body.Why)
	if epoch := fmt.Sprintf("%016x", a.deps.Board.Epoch()); p == nil && body.Epoch != epoch {
		p = problem.New(problem.Refused, fmt.Sprintf("the board's epoch is %s, not %q: is it reset already?", epoch, body.Epoch))
	}
	if p != nil {
		a.problems.Write(w, p)
		return
	}
	if err := a.deps.Maintenance.Reset(r.Context(), by, why); err != nil {
		a.problems.WriteError(w, r, err)
		return
	}
	w.WriteHeader(http.StatusAccepted)
}
