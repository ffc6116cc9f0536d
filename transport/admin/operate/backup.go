package operate

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"time"

	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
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

// Board names the current board.
type Board interface {
	Epoch() uint64
}

// Backups handles the routes of this file.
type Backups struct {
	Log          *slog.Logger
	Board        Board
	Maintenance  Maintenance
	WriteTimeout time.Duration
}

// Routes returns the table of routes.
func (a *Backups) Routes() []route.Route {
	return []route.Route{
		{Method: "POST", Path: "/backup", Role: route.Host, Timeout: downloadTimeout, Handle: a.postBackup},
		{Method: "POST", Path: "/reset", Role: route.Operator, Handle: a.postReset},
	}
}

// archiveBufferBytes is the size of the buffer in front of the response.
const archiveBufferBytes = 256 << 10

// postBackup streams the archive. If that fails halfway, it aborts the connection, so a partial archive never looks complete.
func (a *Backups) postBackup(w http.ResponseWriter, r *http.Request) error {
	by, _, err := staff.AuthorAndReason(r, r.URL.Query().Get("by"), "")
	if err != nil {
		return err
	}
	out := newDownload(w, a.WriteTimeout, "application/x-tar", "tar")
	buffered := bufio.NewWriterSize(out, archiveBufferBytes)
	began := time.Now()
	err = a.Maintenance.Backup(r.Context(), buffered)
	if err != nil && !out.started {
		return err
	}
	if err == nil {
		err = buffered.Flush()
	}
	if err != nil {
		a.Log.Warn("a backup was aborted", "by", by, "err", err)
		panic(http.ErrAbortHandler)
	}
	a.Log.Info("backed up", "by", by, "ms", time.Since(began).Milliseconds())
	return nil
}

// resetRequest is the body of POST /reset.
type resetRequest struct {
	Epoch string `json:"epoch"` // the current board's, so that a repeated request cannot reset the new board
	staff.Authorship
}

func (a *Backups) postReset(w http.ResponseWriter, r *http.Request) error {
	var body resetRequest
	if err := staff.ReadChange(w, r, staff.BodyBytesMax, &body); err != nil {
		return err
	}
	if epoch := fmt.Sprintf("%016x", a.Board.Epoch()); body.Epoch != epoch {
		return problem.New(problem.Refused, fmt.Sprintf("the board's epoch is %s, not %q: is it reset already?", epoch, body.Epoch))
	}
	if err := a.Maintenance.Reset(r.Context(), body.By, body.Why); err != nil {
		return err
	}
	w.WriteHeader(http.StatusAccepted)
	return nil
}
