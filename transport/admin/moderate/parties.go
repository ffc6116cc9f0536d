package moderate

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
)

// getParties answers GET /parties with a picture of each party that has painted at a spot.
func (h *Painters) getParties(w http.ResponseWriter, r *http.Request) error {
	found, err := h.findParties(r.Context(), r.URL.Query())
	if err != nil {
		return removalProblem(moderation.SearchError(r.Context(), err))
	}
	found.Parties = staff.ListWithNames(r.Context(), h.names, nameParty, found.Parties)
	return httpjson.Write(w, http.StatusOK, found)
}

func (h *Painters) findParties(ctx context.Context, query url.Values) (moderation.Parties, error) {
	if !h.searches.TryAcquire(1) {
		return moderation.Parties{}, othersAreSearching()
	}
	defer h.searches.Release(1)
	if report := query.Get("report"); report != "" {
		return h.moderation.PartiesOfReport(ctx, report)
	}
	if removal := query.Get("removal"); removal != "" {
		return h.moderation.PartyAfterRemoval(ctx, removal)
	}
	var tile board.Point
	_, err := fmt.Sscanf(query.Get("tile"), "%d,%d\n", &tile.X, &tile.Y) // the newline refuses any further text
	if err != nil || !board.Everywhere().Contains(tile) {
		return moderation.Parties{}, staff.BadRequestf("send report=ID, removal=ID or tile=X,Y")
	}
	return h.moderation.PaintersOfTile(ctx, tile)
}

func nameParty(n naming.Namer, party *moderation.Party) {
	for i := range party.Sample {
		n.User(&party.Sample[i])
	}
	for i := range party.People {
		namePicture(n, &party.People[i])
	}
}
