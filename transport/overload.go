package transport

import (
	"context"
	"net/http"
	"runtime"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/live"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/ws"
)

// The node sheds load by the number of HTTP placements in flight, which grows when it cannot keep up.
const (
	placingBusy    = 128  // at this number, uncached past boards and heat maps are refused
	placingMax     = 512  // at this number, further placements are refused
	placingRetryMs = 1000 // the wait that such a refusal advises
)

// admittedAtOnce has the prefixes of the API's paths that never wait: the desk, and what a page needs to show the board.
var admittedAtOnce = []string{admin.DeskPath, configPath, live.Prefix, chunksPrefix, overviewPath}

// admit lets a request to the API wait while the processors are overloaded, and answers "busy" if that takes too long.
func (s *Server) admit(r *http.Request) error {
	isBelow := func(prefix string) bool { return strings.HasPrefix(r.URL.Path, prefix) }
	if !isBelow("/api/") || r.URL.Path == mePath || slices.ContainsFunc(admittedAtOnce, isBelow) {
		return nil
	}
	retryAfter, admitted := s.admission.Admit(r.Context())
	if admitted {
		return nil
	}
	if r.Context().Err() == nil {
		s.clients.RecordRefusal(limit.Processors, runtime.GOMAXPROCS(0), nil)
	}
	return problem.Refusal(board.CodeBusy, retryAfter.Milliseconds())
}

// placeCounted submits a placement, and counts it as in flight until its outcome is known.
// Reading the request and writing the response do not count, so slow clients cannot raise the number.
func (s *Server) placeCounted(ctx context.Context, request board.PlaceRequest, onTurn ws.OnTurn) board.PlaceOutcome {
	s.placing.Add(1)
	defer s.placing.Add(-1)
	return s.deps.Placer.PlaceWithCallback(ctx, request, onTurn)
}

// checkPlacing answers "busy" while too many placements wait. It is cheap, so call it before the token is looked up.
func (s *Server) checkPlacing() error {
	if s.placing.Load() >= placingMax {
		s.clients.RecordRefusal(limit.Placements, placingMax, nil)
		return problem.Refusal(board.CodeBusy, placingRetryMs)
	}
	return nil
}

// checkSpareCapacity answers "busy" while memory is short, or requests or placements pile up. Pages then ask again.
func (s *Server) checkSpareCapacity() error {
	if s.cfg.Memory.Short() || s.admission.Full() || s.placing.Load() >= placingBusy {
		return problem.Refusal(board.CodeBusy, pastRetryMs)
	}
	return nil
}
