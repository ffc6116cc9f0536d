package transport

import (
	"cmp"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
	"github.com/placed-board/placed/transport/eventstream"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/problem"
)

// eventStream has the route of the event stream. Package eventstream sends the events.
type eventStream struct {
	streams *eventstream.Server
	access  *access
	board   BoardReader
}

// getEvents answers GET /api/v1/events with placements as server-sent events.
func (e *eventStream) getEvents(w http.ResponseWriter, r *http.Request) error {
	request, err := readStreamRequest(r)
	if err != nil {
		return err
	}
	signedOut := e.access.signedOutCheck(r)
	request.Refused = func() bool {
		isCurrent := e.board.Duties().Has(duty.ShowRecords) && e.board.AwaitCurrent(r.Context(), duty.ShowRecords)
		return !isCurrent || e.access.private() && signedOut(time.Now())
	}
	return e.streams.Serve(w, r, request)
}

// readStreamRequest reads where a client wants to begin, and which placements it wants.
func readStreamRequest(r *http.Request) (eventstream.Request, error) {
	query, err := params.Query(r, "after", "rect", "user")
	if err != nil {
		return eventstream.Request{}, err
	}
	// The header wins, because a browser's EventSource reconnects to its first URL.
	request := eventstream.Request{After: cmp.Or(r.Header.Get("Last-Event-ID"), query["after"])}
	if text, given := query["rect"]; given {
		rect, ok := picture.ParseRect(text)
		if !ok {
			return eventstream.Request{}, problem.New(problem.BadRequest, "send rect as X,Y,WIDTH,HEIGHT")
		}
		request.Rect = rect
	}
	if text, given := query["user"]; given {
		name, err := board.ParseName(text)
		if err != nil {
			return eventstream.Request{}, problem.New(problem.UserName, err.Error())
		}
		request.User = name
	}
	return request, nil
}
