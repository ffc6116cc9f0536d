package moderate

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/moderation"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Painters handles the routes of this file.
type Painters struct {
	Registry   *people.Service
	Moderation *moderation.Service

	searches chan struct{} // a semaphore of size searchesMax
	followUp sync.Mutex    // held by a search that follows a removal
}

// NewPainters returns the handlers, with no search running.
func NewPainters(service *moderation.Service, registry *people.Service) *Painters {
	return &Painters{Moderation: service, Registry: registry, searches: make(chan struct{}, searchesMax)}
}

// Routes returns the table of routes.
func (a *Painters) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/painters", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: a.getPainters},
		{Method: "GET", Path: "/raid", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: a.getRaid},
		{Method: "GET", Path: "/activity", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: a.getActivity},
	}
}

// searchesMax is how many searches for painters may read the journals at once. More are refused with 409.
const searchesMax = 2

// search runs a search of the journals, unless too many are running.
func (a *Painters) search(ctx context.Context, run func() error) error {
	select {
	case a.searches <- struct{}{}:
		defer func() { <-a.searches }()
		return moderation.SearchError(ctx, run())
	default:
		return othersAreSearching()
	}
}

func othersAreSearching() error {
	busy := problem.New(problem.Running, "other moderators are searching the board. Try again in a second")
	busy.RetryAfterMs = problem.RetryMsDefault
	return busy
}

func namePainter(n naming.Namer, p *board.Painter) { n.User(&p.User) }

// getPainters answers GET /painters with a page of the people who painted in a rectangle.
func (a *Painters) getPainters(w http.ResponseWriter, r *http.Request) error {
	q, err := parsePaintersQuery(r.URL.Query())
	if err != nil {
		return err
	}
	var painters board.Painters
	if err := a.search(r.Context(), func() (err error) {
		painters, err = a.Moderation.Painters(r.Context(), q)
		return err
	}); err != nil {
		return err
	}
	painters.People = staff.ListWithNames(r.Context(), a.Registry, namePainter, painters.People)
	return httpjson.Write(w, http.StatusOK, painters)
}

// getRaid answers GET /raid with the people who may belong to the painter of a placement, or to the users of a removal.
func (a *Painters) getRaid(w http.ResponseWriter, r *http.Request) error {
	ctx, values := r.Context(), r.URL.Query()
	lead, removal := moderation.Lead{Report: values.Get("report")}, values.Get("removal")
	_, err := fmt.Sscanf(values.Get("placement"), "%d,%d,%d\n", &lead.Tile.X, &lead.Tile.Y, &lead.AtMs)
	if lead.Report == "" && removal == "" && (err != nil || !board.Everywhere().Contains(lead.Tile)) {
		return problem.New(problem.BadRequest, "send report=ID, removal=ID, or placement=X,Y,TIME with the time in Unix milliseconds")
	}
	if removal != "" { // desks ask this by themselves, so it must leave room for the searches that moderators start
		if !a.followUp.TryLock() {
			return othersAreSearching()
		}
		defer a.followUp.Unlock()
	}
	var raid moderation.Raid
	if err := a.search(ctx, func() (err error) {
		if removal != "" {
			raid, err = a.Moderation.FindRemaining(ctx, removal)
		} else {
			raid, err = a.Moderation.FindRaid(ctx, lead)
		}
		return err
	}); err != nil {
		return removalProblem(err)
	}
	staff.ReplaceIDs(ctx, a.Registry, func(n naming.Namer) {
		n.User(&raid.User)
		for _, crowd := range raid.Crowds {
			naming.Each(crowd.People, func(p *board.Painter) { namePainter(n, p) })
		}
	})
	return httpjson.Write(w, http.StatusOK, raid)
}

// getActivity answers GET /activity with what has happened on the board in the last minutes.
func (a *Painters) getActivity(w http.ResponseWriter, r *http.Request) error {
	activity, err := a.Moderation.Activity(r.Context())
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, activity)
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
		JoinedSinceMs: number("joined_since", 0, 0, math.MaxInt64), JoinedUntilMs: number("joined_until", 0, 0, math.MaxInt64),
	}
	if colour := number("colour", -1, 0, math.MaxUint8); colour >= 0 {
		q.Colour = new(board.Colour(colour))
	}
	switch {
	case !valid:
		return q, problem.New(problem.BadRequest, fmt.Sprintf(
			"send rect=X,Y,WIDTH,HEIGHT, and optionally times in Unix milliseconds, a colour from 0 to 255, an offset, and a limit from 1 to %d",
			board.PaintersLimitMax))
	case q.UntilMs != 0 && q.UntilMs < q.SinceMs, q.JoinedUntilMs != 0 && q.JoinedUntilMs < q.JoinedSinceMs:
		return q, problem.New(problem.BadRequest, "the period ends before it begins")
	}
	return q, nil
}
