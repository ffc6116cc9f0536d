package transport

import (
	"cmp"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/histories"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/stream"
)

// getEvents answers GET /api/v1/events: placements as server-sent events.
func (s *Server) getEvents(w http.ResponseWriter, r *http.Request) error {
	query, err := params.Query(r, "after", "rect", "user")
	if err != nil {
		return err
	}
	// The header wins, because EventSource reconnects to its first URL.
	request := stream.Request{After: cmp.Or(r.Header.Get("Last-Event-ID"), query["after"])}
	if text, given := query["rect"]; given {
		rect, ok := picture.ParseRect(text)
		if !ok {
			return problem.New(problem.BadRequest, "send rect as X,Y,WIDTH,HEIGHT")
		}
		request.Rect = rect
	}
	if text, given := query["user"]; given {
		if request.User, err = board.ParseName(text); err != nil {
			return problem.New(problem.UserName, err.Error())
		}
	}
	if err := s.clients.TakeCost(r, histories.Cost); err != nil {
		return err
	}
	signedOut := s.listenerSignedOut(r)
	request.Refused = func() bool { return s.private() && signedOut(time.Now()) }
	return s.streams.Serve(w, r, request)
}
