package moderate

import (
	"context"
	"net/http"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/timing"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/route"
)

// TimingSource measures the timing of players.
type TimingSource interface {
	// Timing compares a user with an ordinary player. If user is "", it compares the busiest players.
	Timing(ctx context.Context, user board.UserID) (timing.Comparison, error)
}

// Timing gives moderators the facts by which they tell programs from people. It changes nothing.
type Timing struct {
	Source TimingSource
	Names  naming.Directory
	Users  *staff.UserFinder

	reading sync.Mutex // held by the one request that reads the store. Others are refused with 409
}

// Routes returns the route of the timing.
func (h *Timing) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/timing", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: h.getTiming},
	}
}

// getTiming answers GET /timing with the timing of one user, or else of the busiest players.
func (h *Timing) getTiming(w http.ResponseWriter, r *http.Request) (err error) {
	var user board.UserID
	if query := r.URL.Query(); query.Has("user") {
		user, err = h.Users.ResolvePainter(r.Context(), query.Get("user"))
		if err != nil {
			return err
		}
	}
	found, err := h.measure(r.Context(), user)
	if err != nil {
		return err
	}
	name := func(n naming.Namer, p *timing.Player) { n.User(&p.User) }
	found.Players = staff.ListWithNames(r.Context(), h.Names, name, found.Players)
	return httpjson.Write(w, http.StatusOK, found)
}

func (h *Timing) measure(ctx context.Context, user board.UserID) (timing.Comparison, error) {
	if !h.reading.TryLock() {
		return timing.Comparison{}, othersAreSearching()
	}
	defer h.reading.Unlock()
	return h.Source.Timing(ctx, user)
}
