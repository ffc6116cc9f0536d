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
	// Backup writes an archive of the current board. On a server, only an operator's archive has the session key.
	// If the store cannot make one now, it writes nothing and the error wraps board.ErrRefused.
	Backup(ctx context.Context, w io.Writer, forOperator bool) error
	// Reset replaces the board with an empty one that has a new epoch and the same settings.
	// It returns once the reset is recorded. The node then closes its sessions and restarts.
	Reset(ctx context.Context, by, why string) error
}

// Board knows the epoch, which identifies the board between two resets.
type Board interface {
	Epoch() uint64
}

// Backups sends a backup of the board, and resets it.
type Backups struct {
	Maintenance  Maintenance
	Board        Board
	WriteTimeout time.Duration // of each write of the archive
	Log          *slog.Logger
}

// Routes returns the routes of backups and resets.
func (h *Backups) Routes() []route.Route {
	return []route.Route{
		{
			Method: "POST", Path: "/backup", Role: route.Host, Timeout: downloadTimeout,
			StoresNothing: true, Handle: h.postBackup,
		},
		// A reset writes a new store beside the old one.
		{Method: "POST", Path: "/reset", Role: route.Operator, StoresNothing: true, Handle: h.postReset},
	}
}

// archiveBufferBytes is the size of the buffer in front of the response.
const archiveBufferBytes = 256 << 10

// postBackup streams the archive. If that fails halfway, it aborts the connection, so that a partial archive never
// looks complete.
func (h *Backups) postBackup(w http.ResponseWriter, r *http.Request) error {
	author, err := staff.AuthorshipOf(r, staff.Authorship{By: r.URL.Query().Get("by")})
	if err != nil {
		return err
	}
	out := newDownload(w, h.WriteTimeout, "application/x-tar", "tar")
	buffered := bufio.NewWriterSize(out, archiveBufferBytes)
	began := time.Now()
	err = h.Maintenance.Backup(r.Context(), buffered, route.CallerOf(r).Has(route.Operator))
	if err != nil && !out.started {
		return err
	}
	if err == nil {
		err = buffered.Flush()
	}
	if err != nil {
		h.Log.Warn("a backup was aborted", "by", author.By, "err", err)
		panic(http.ErrAbortHandler)
	}
	h.Log.Info("backed up", "by", author.By, "ms", time.Since(began).Milliseconds())
	return nil
}

// resetRequest is the body of POST /reset.
type resetRequest struct {
	Epoch string `json:"epoch"` // the current board's, so that a repeated request cannot reset the new board
	staff.Authorship
}

func (h *Backups) postReset(w http.ResponseWriter, r *http.Request) error {
	var body resetRequest
	if err := staff.ReadChange(w, r, &body); err != nil {
		return err
	}
	epoch := fmt.Sprintf("%016x", h.Board.Epoch())
	if body.Epoch != epoch {
		detail := fmt.Sprintf("the board's epoch is %s, not %q: is it reset already?", epoch, body.Epoch)
		return problem.New(problem.Refused, detail)
	}
	if err := h.Maintenance.Reset(r.Context(), body.By, body.Why); err != nil {
		return err
	}
	w.WriteHeader(http.StatusAccepted)
	return nil
}
