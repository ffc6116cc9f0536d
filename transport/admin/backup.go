package admin

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/placed-board/placed/transport/problem"
)

// Maintenance backs up and resets the board.
type Maintenance interface {
	// Backup writes an archive of the board as it is now. An error before the first byte that wraps board.ErrRefused says that
	// this store cannot, or not now.
	Backup(ctx context.Context, w io.Writer) error
	// Reset replaces the board by an empty one under a new epoch, with the same settings. It returns when that is decided; the
	// node then ends its sessions and starts anew.
	Reset(ctx context.Context, by, why string) error
}

// archiveBufferBytes is the size of the buffer in front of the response.
const archiveBufferBytes = 256 << 10

// postBackup streams the archive. If it fails halfway, it aborts the connection, so that nobody takes the rest for a complete archive.
func (a *API) postBackup(w http.ResponseWriter, r *http.Request) {
	by, _, p := whoAndWhy(r, r.URL.Query().Get("by"), "")
	if p != nil {
		a.problems.Write(w, p)
		return
	}
	out := a.newDownload(w, "application/x-tar", "tar")
	buffered := bufio.NewWriterSize(out, archiveBufferBytes)
	began := time.Now()
	err := a.deps.Maintenance.Backup(r.Context(), buffered)
	if err != nil && !out.begun {
		a.problems.WriteError(w, r, err)
		return
	}
	if err == nil {
		err = buffered.Flush()
	}
	if err != nil {
		a.log.Warn("a backup was broken off", "by", by, "err", err)
		panic(http.ErrAbortHandler)
	}
	a.log.Info("backed up", "by", by, "ms", time.Since(began).Milliseconds())
}

// reset is the body of POST /admin/v1/reset.
type reset struct {
	Epoch string `json:"epoch"` // of the board that is to go, as status tells it: the same request again changes nothing
	By    string `json:"by"`
	Why   string `json:"why"`
}

func (a *API) postReset(w http.ResponseWriter, r *http.Request) {
	var body reset
	if p := problem.ReadJSON(w, r, BodyBytesMax, &body); p != nil {
		a.problems.Write(w, p)
		return
	}
	by, why, p := whoAndWhy(r, body.By, body.Why)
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
