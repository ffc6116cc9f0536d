package transport

import (
	"bytes"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/live"
	"github.com/placed-board/placed/transport/problem"
)

// How a node stays useful when it is overloaded: requests to the API pass one gate (limit.Gate).

const (
	// overloadRetryMs is the wait that a refusal of the gate advises. It is so long that no release of the page retries by itself,
	// which would multiply the load.
	overloadRetryMs = 10_000
	// readAheadBytesMax is how much of a placement's body is read before the gate. That is enough for a form of 2017.
	readAheadBytesMax = 2048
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
	class := s.classOf(r)
	if leave, ok := s.gate.Enter(r.Context(), class); ok {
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
	case path == websocketPath, path == placementsPath, path == drawPath2017:
		if readAhead(r) { // otherwise a slow client could hold its slot for long
			return limit.Placing
		}
	case strings.HasPrefix(path, admin.DeskPath):
		if who, err := s.auth.Identify(r); err == nil && who.Role != board.RoleNone {
			return limit.Staff
		}
	}
	return limit.Other
}

// readAhead reads a small body into memory, and reports whether that was all of it. The handler can read the body as before.
func readAhead(r *http.Request) (complete bool) {
	if r.ContentLength == 0 {
		return true
	}
	start, err := io.ReadAll(io.LimitReader(r.Body, readAheadBytesMax))
	r.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(start), r.Body), r.Body}
	return err == nil && len(start) < readAheadBytesMax
}

// refuseAsBusy answers a request that the gate has refused.
func (s *Server) refuseAsBusy(w http.ResponseWriter, r *http.Request, err error) {
	// A browser does not tell its page why a websocket was refused. The page would try again at once.
	fromPage := r.URL.Path == websocketPath && r.Header.Get("Origin") != ""
	if !fromPage || !s.sessions.CloseAsBusy(w, r) {
		s.refuse(w, r, err)
	}
}

// checkMemory answers "busy" while memory is short. Call it before work that needs much of it.
func (s *Server) checkMemory() error {
	if s.cfg.Memory.Short() {
		return problem.Refusal(board.CodeBusy, pastRetryMs)
	}
	return nil
}

// overloaded reports whether work that can wait should do so.
func (s *Server) overloaded() bool { return s.cfg.Memory.Short() || s.gate.Waiting() > 0 }
