package transport

import (
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/place2017"
	"github.com/placed-board/placed/transport/polling"
	"github.com/placed-board/placed/transport/problem"
)

const (
	// overloadRetryMs is how long a refused client is told to wait. After a shorter wait, some releases of the page
	// might retry a placement by themselves, which would multiply the load.
	overloadRetryMs = 10_000
	// readAheadBytesMax is how much of a body is read before the gate. A request with more gives up its slot.
	// The largest placement is a form of the 2017 API, and it must keep its slot.
	readAheadBytesMax = place2017.FormBytesMax + 1
)

// admission keeps an overloaded node useful. Requests to the API wait at one gate for a slot, placements first.
type admission struct {
	gate       limit.Gate
	clients    *limit.Clients
	identifier *auth.Identifier
	memory     memlimit.Limit
}

// ungatedPrefixes begin the paths of the API that never wait, because a page needs them to show the board.
var ungatedPrefixes = []string{configPath, polling.Prefix, chunksPrefix, overviewPath}

// isGated reports whether requests for a path wait at the gate.
func isGated(path string) bool {
	if !strings.HasPrefix(path, "/api/") || path == boardPath || path == mePath {
		return false
	}
	return !slices.ContainsFunc(ungatedPrefixes, func(prefix string) bool { return strings.HasPrefix(path, prefix) })
}

// enter lets a request wait for a slot, and returns "busy" if that takes too long. Call leave after the response.
func (a *admission) enter(r *http.Request) (leave func(), err error) {
	if !isGated(r.URL.Path) {
		return func() {}, nil
	}
	class := a.classOf(r)
	bodyComplete := readAhead(r)
	leave, ok := a.gate.Enter(r.Context(), class)
	if !ok {
		a.recordRefusal(r, class)
		return nil, problem.Refusal(board.CodeBusy, overloadRetryMs)
	}
	if !bodyComplete {
		// The rest of the body may come slowly, so the request runs without a slot. Calling leave twice is safe.
		leave()
	}
	return leave, nil
}

// recordRefusal counts a refusal, for the warnings that operators see.
func (a *admission) recordRefusal(r *http.Request, class limit.Class) {
	switch {
	case r.Context().Err() != nil: // the client has left, so nobody was refused
	case class == limit.Placing:
		a.clients.RecordRefusal(limit.Placements, limit.GateSlots, nil)
	default:
		a.clients.RecordRefusal(limit.OtherRequests, limit.GateSlots, nil)
	}
}

// classOf returns how urgent a request is.
func (a *admission) classOf(r *http.Request) limit.Class {
	path := r.URL.Path
	switch {
	case path == placementsPath, path == drawPath2017:
		return limit.Placing
	case path == websocketPath:
		return limit.Connecting
	case strings.HasPrefix(path, admin.DeskPath):
		who, err := a.identifier.Identify(r)
		if err == nil && who.Role != board.RoleNone {
			return limit.Staff
		}
	}
	return limit.Other
}

// overloaded reports whether background work should wait.
func (a *admission) overloaded() bool { return a.memory.Short() || a.gate.Waiting() > 0 }

// readAhead reads a small body into memory, and reports whether that was all of it.
// The handler can read the body as before.
func readAhead(r *http.Request) (complete bool) {
	if r.ContentLength == 0 {
		return true
	}
	if r.ContentLength >= readAheadBytesMax {
		return false
	}
	start, err := io.ReadAll(io.LimitReader(r.Body, readAheadBytesMax))
	r.Body = &replayedBody{ReadCloser: r.Body, start: start, err: err}
	return err == nil && len(start) < readAheadBytesMax
}

// replayedBody is a body whose start has been read already.
type replayedBody struct {
	io.ReadCloser
	start []byte
	// err is the error of reading start. The original body would not repeat it, and would then seem complete.
	err error
}

// Read implements io.Reader.
func (b *replayedBody) Read(p []byte) (int, error) {
	switch {
	case len(b.start) > 0:
		n := copy(p, b.start)
		b.start = b.start[n:]
		return n, nil
	case b.err != nil:
		return 0, b.err
	}
	return b.ReadCloser.Read(p)
}
