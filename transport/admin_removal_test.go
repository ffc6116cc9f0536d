package transport

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/board"
)

// interruptedOperations starts only the first job of a bulk action, and then fails until it is repaired.
type interruptedOperations struct {
	operations
	failed, repaired atomic.Bool
}

func (o *interruptedOperations) StartJobs(ctx context.Context, jobs []board.Job) error {
	if o.repaired.Load() {
		return o.operations.StartJobs(ctx, jobs)
	}
	if !o.failed.Load() {
		o.failed.Store(o.operations.StartJobs(ctx, jobs[:1]) == nil)
	}
	return errors.New("interrupted")
}

// One undo reverses a removal that is half done.
func TestUndoOfAnInterruptedRemoval(t *testing.T) {
	interrupted := &interruptedOperations{}
	h := startReal(t, nil, func(c *app.Config) { interrupted.operations, c.Operator = c.Operator.(operations), interrupted })
	var users []string
	for x := range board.JobUsersMax + 1 {
		h.paint(board.UserID(fmt.Sprint("troll", x)), x, 0)
		users = append(users, fmt.Sprintf(`"troll%d"`, x))
	}
	var removal board.Removal
	body := fmt.Sprintf(`{"users":[%s],"since_ms":1,"ban_until_ms":%d,"dry_run":false}`, strings.Join(users, ","), board.BannedForever)
	wantStatus(t, "the removal", h.admin("POST", "/admin/v1/removals", body), 202)
	path := "/admin/v1/removals/" + h.people.Bulk.Actions()[0].ID
	eventually(t, "the first job to finish", func() bool {
		removal = adminGet[board.Removal](h, path)
		return removal.Placed == board.JobUsersMax
	})
	if bans := h.bans(); removal.State != board.RemovalRunning || len(bans) != len(users) {
		t.Errorf("got %+v and %d bans, want a running removal with all bans", removal, len(bans))
	}
	wantStatus(t, "the undo", h.admin("POST", path+"/undo", `{"dry_run":false}`), 202)
	interrupted.repaired.Store(true)
	eventually(t, "the undo to finish", func() bool { return adminGet[board.Removal](h, path).State == board.RemovalUndone })
	if bans := adminGet[[]board.Ban](h, "/admin/v1/bans?active=1"); len(bans) != 0 {
		t.Errorf("%d bans are left", len(bans))
	}
	for x := range users {
		if tile, err := h.system.Reader.Tile(t.Context(), board.Point{X: x}); err != nil || tile.Colour != 5 {
			t.Errorf("got %+v, %v; want the tile back", tile, err)
		}
	}
}
