package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// searchesMax is how many searches for painters may read the journals at once. More are refused with 409.
const searchesMax = 2

// getPainters answers GET /admin/v1/painters?rect=X,Y,WIDTH,HEIGHT&since=MS with the people who painted there.
func (a *API) getPainters(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	rect, rectErr := parseRect(query.Get("rect"))
	sinceMs, sinceErr := strconv.ParseInt(cmp.Or(query.Get("since"), "0"), 10, 64)
	if rectErr != nil || sinceErr != nil || sinceMs < 0 {
		a.problems.Write(w, problem.New(problem.BadRequest, "send rect=X,Y,WIDTH,HEIGHT, and optionally since in Unix milliseconds"))
		return
	}
	select {
	case a.searches <- struct{}{}:
		defer func() { <-a.searches }()
	default:
		p := problem.New(problem.Running, "other moderators are searching the board. Try again in a second")
		p.RetryAfterMs = problem.RetryMsDefault
		a.problems.Write(w, p)
		return
	}
	painters, err := a.deps.Operations.Painters(r.Context(), *rect, sinceMs)
	if err != nil {
		a.searchFailed(w, r, err)
		return
	}
	httpjson.Write(w, http.StatusOK, painters)
}

// searchFailed answers a failed read of a rectangle's history.
func (a *API) searchFailed(w http.ResponseWriter, r *http.Request, err error) {
	if errors.Is(r.Context().Err(), context.DeadlineExceeded) {
		err = fmt.Errorf("%w: reading the history of this area takes too long. Choose a smaller area", board.ErrRefused)
	}
	a.problems.WriteError(w, r, err)
}
