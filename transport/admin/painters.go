package admin

import (
	"fmt"
	"math"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/moderation"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

func (a *API) painterRoutes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/painters", Role: route.Moderator, Timeout: searchTimeout, Handle: a.getPainters},
	}
}

// searchesMax is how many searches for painters may read the journals at once. More are refused with 409.
const searchesMax = 2

// getPainters answers GET /painters with a page of the people who painted in a rectangle.
func (a *API) getPainters(w http.ResponseWriter, r *http.Request) error {
	q, err := parsePaintersQuery(r.URL.Query())
	if err != nil {
		return err
	}
	select {
	case a.searches <- struct{}{}:
		defer func() { <-a.searches }()
	default:
		busy := problem.New(problem.Running, "other moderators are searching the board. Try again in a second")
		busy.RetryAfterMs = problem.RetryMsDefault
		return busy
	}
	painters, err := a.deps.Moderation.Painters(r.Context(), q)
	if err != nil {
		return moderation.SearchError(r.Context(), err)
	}
	painters.People = listWithNames(r.Context(), a, func(n naming.Namer, p *board.Painter) { n.User(&p.User) }, painters.People)
	return httpjson.Write(w, http.StatusOK, painters)
}

func parsePaintersQuery(values url.Values) (board.PaintersQuery, error) {
	rect, valid := picture.ParseRect(values.Get("rect"))
	number := func(name string, fallback, least, most int64) int64 {
		if values.Get(name) == "" {
			return fallback
		}
		n, err := strconv.ParseInt(values.Get(name), 10, 64)
		valid = valid && err == nil && least <= n && n <= most
		return n
	}
	q := board.PaintersQuery{
		SinceMs: number("since", 0, 0, math.MaxInt64), UntilMs: number("until", 0, 0, math.MaxInt64),
		Offset: int(number("offset", 0, 0, math.MaxInt32)), Limit: int(number("limit", board.PaintersMax, 1, board.PaintersLimitMax)),
		Rect: rect, Search: strings.TrimSpace(values.Get("q")), Network: values.Get("network"),
	}
	switch {
	case !valid:
		return q, problem.New(problem.BadRequest, fmt.Sprintf(
			"send rect=X,Y,WIDTH,HEIGHT, and optionally since and until in Unix milliseconds, an offset, and a limit from 1 to %d", board.PaintersLimitMax))
	case q.UntilMs != 0 && q.UntilMs < q.SinceMs:
		return q, problem.New(problem.BadRequest, "the period ends before it begins")
	}
	return q, nil
}
