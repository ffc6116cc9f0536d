package transport

import (
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/live"
	"github.com/placed-board/placed/transport/place2017"
	"github.com/placed-board/placed/transport/problem"
)

// How a node stays useful when it is overloaded: requests to the API pass one gate (limit.Gate).

const (
	// overloadRetryMs is the wait that a refusal of the gate advises. It is so long that no release of the page retries
	// its placement, which would multiply the load.
	overloadRetryMs = 10_000
	// readAheadBytesMax is how much of a body is read before the gate. A request with more gives up its slot.
	// The largest placement is a form of 2017, and it must keep its slot.
	readAheadBytesMax = place2017.FormBytesMax + 1
)

// ungated has the prefixes of the API's paths that never wait. A page needs them to show the board.
var ungated = []string{configPath, live.Prefix, chunksPrefix, overviewPath}

// enterGate lets a request wait for its turn, and answers "busy" if that takes too long. Call leave when it is answered.
func (s *Server) enterGate(r *http.Request) (leave func(), _ error) {
	path := r.URL.Path
	isBelow := func(prefix string) bool { return strings.HasPrefix(path, prefix) }
	if !isBelow("/api/") || path == boardPath || path == mePath || slices.ContainsFunc(ungated, isBelow) {
		return func() {}, nil
	}
	class, hasArrived := s.classOf(r), readAhead(r)
	if leave, ok := s.gate.Enter(r.Context(), class); ok {
		if !hasArrived { // a slow client must not hold a slot
			leave()
		}
		return leave, nil
	}
	switch {
	case r.Context().Err() != nil: // the client has left
	case class == limit.Placing:
		s.clients.RecordRefusal(limit.Placements, limit.GateSlots, nil)
	default:
		s.clients.RecordRefusal(limit.Processors, limit.GateSlots, nil)
	}
	return nil, problem.Refusal(board.CodeBusy, overloadRetryMs)
}

// classOf returns how urgent a request is.
func (s *Server) classOf(r *http.Request) limit.Class {
	switch path := r.URL.Path; {
	case path == placementsPath, path == drawPath2017:
		return limit.Placing
	case path == websocketPath:
		return limit.Connecting
	case strings.HasPrefix(path, admin.DeskPath):
		if who, err := s.auth.Identifier.Identify(r); err == nil && who.Role != board.RoleNone {
			return limit.Staff
		}
	}
	return limit.Other
}

// readAhead reads a small body into memory, and reports whether that was all of it. The handler can read the body as before.
func readAhead(r *http.Request) (complete bool) {
	if r.ContentLength == 0 || r.ContentLength >= readAheadBytesMax {
		return r.ContentLength == 0
	}
	start, err := io.ReadAll(io.LimitReader(r.Body, readAheadBytesMax))
	r.Body = &replayedBody{ReadCloser: r.Body, start: start, err: err}
	return err == nil && len(start) < readAheadBytesMax
}

// replayedBody is a body whose start has been read already.
type replayedBody struct {
	io.ReadCloser
	start []byte
	err   error // of that read. The original would not repeat it, so a body that was cut off would seem complete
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

// refuseAsBusy answers a request that the gate has refused.
func (s *Server) refuseAsBusy(w http.ResponseWriter, r *http.Request, err error) {
	// A browser does not tell its page why a websocket was refused. The page would try again at once.
	fromPage := r.URL.Path == websocketPath && r.Header.Get("Origin") != ""
	if !fromPage || !s.sessions.CloseAsBusy(w, r) {
		s.refuse(w, r, err)
	}
}

// overloaded reports whether work that can wait should do so.
func (s *Server) overloaded() bool { return s.cfg.Memory.Short() || s.gate.Waiting() > 0 }
