package moderate

import (
	"context"
	"fmt"
	"net/http"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// searchesMax is how many searches for painters may read the journals at once. More are refused with 409.
const searchesMax = 2

// Painters finds out who has painted where. It also finds raids: many users who paint together to do damage.
type Painters struct {
	moderation *moderation.Service
	names      naming.Directory

	searches *semaphore.Weighted // of size searchesMax
	followUp sync.Mutex          // held by findRemaining, the search that follows a removal
}

// NewPainters returns the handlers that search for painters.
func NewPainters(service *moderation.Service, names naming.Directory) *Painters {
	return &Painters{moderation: service, names: names, searches: semaphore.NewWeighted(searchesMax)}
}

// Routes returns the routes of the searches.
func (h *Painters) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/painters", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: h.getPainters},
		{Method: "GET", Path: "/parties", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: h.getParties},
		{Method: "GET", Path: "/raid", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: h.getRaid},
		{Method: "GET", Path: "/activity", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: h.getActivity},
	}
}

// getPainters answers GET /painters with a page of the people who painted in a rectangle.
func (h *Painters) getPainters(w http.ResponseWriter, r *http.Request) error {
	query, err := parsePaintersQuery(r.URL.Query())
	if err != nil {
		return err
	}
	painters, err := h.findPainters(r.Context(), query)
	if err != nil {
		return err
	}
	painters.People = staff.ListWithNames(r.Context(), h.names, namePainter, painters.People)
	return httpjson.Write(w, http.StatusOK, painters)
}

// getRaid answers GET /raid with the people who may belong to one raid. The search starts from the painter of a
// placement, from a report, or from the users of a removal.
func (h *Painters) getRaid(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	removal := query.Get("removal")
	lead := moderation.Lead{Report: query.Get("report")} // where the search starts
	// The newline in the format makes Sscanf refuse text after the third number.
	_, err := fmt.Sscanf(query.Get("placement"), "%d,%d,%d\n", &lead.Tile.X, &lead.Tile.Y, &lead.AtMs)
	hasPlacement := err == nil && board.Everywhere().Contains(lead.Tile)
	if !hasPlacement && lead.Report == "" && removal == "" {
		return staff.BadRequestf("send report=ID, removal=ID, or placement=X,Y,TIME with the time in Unix milliseconds")
	}

	var raid moderation.Raid
	if removal != "" {
		raid, err = h.findRemaining(r.Context(), removal)
	} else {
		raid, err = h.findRaid(r.Context(), lead)
	}
	if err != nil {
		return removalProblem(err)
	}
	return httpjson.Write(w, http.StatusOK, staff.WithNames(r.Context(), h.names, nameRaid, raid))
}

// getActivity answers GET /activity with what has happened on the board in the last minutes.
func (h *Painters) getActivity(w http.ResponseWriter, r *http.Request) error {
	activity, err := h.moderation.Activity(r.Context())
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, activity)
}

func (h *Painters) findPainters(ctx context.Context, query board.PaintersQuery) (board.Painters, error) {
	if !h.searches.TryAcquire(1) {
		return board.Painters{}, othersAreSearching()
	}
	defer h.searches.Release(1)
	painters, err := h.moderation.Painters(ctx, query)
	return painters, moderation.SearchError(ctx, err)
}

func (h *Painters) findRaid(ctx context.Context, lead moderation.Lead) (moderation.Raid, error) {
	if !h.searches.TryAcquire(1) {
		return moderation.Raid{}, othersAreSearching()
	}
	defer h.searches.Release(1)
	raid, err := h.moderation.FindRaid(ctx, lead)
	return raid, moderation.SearchError(ctx, err)
}

// findRemaining finds the raiders that a removal has missed. The page starts this search without being asked. Only one
// runs at a time, which leaves room for the searches that moderators start.
func (h *Painters) findRemaining(ctx context.Context, removal string) (moderation.Raid, error) {
	if !h.followUp.TryLock() {
		return moderation.Raid{}, othersAreSearching()
	}
	defer h.followUp.Unlock()
	if !h.searches.TryAcquire(1) {
		return moderation.Raid{}, othersAreSearching()
	}
	defer h.searches.Release(1)
	raid, err := h.moderation.FindRemaining(ctx, removal)
	return raid, moderation.SearchError(ctx, err)
}

func othersAreSearching() error {
	busy := problem.New(problem.Running, "other moderators are searching the board. Try again in a second")
	busy.RetryAfterMs = problem.RetryMsDefault
	return busy
}

func namePainter(n naming.Namer, painter *board.Painter) { n.User(&painter.User) }

func nameRaid(n naming.Namer, raid *moderation.Raid) {
	n.User(&raid.User)
	for _, crowd := range raid.Crowds {
		for i := range crowd.People {
			namePainter(n, &crowd.People[i])
		}
	}
}
