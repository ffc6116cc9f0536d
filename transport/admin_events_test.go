package transport

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
)

// slowJobs reports every job as unfinished until done is set.
type slowJobs struct {
	operations
	done *atomic.Bool
}

func (s slowJobs) Jobs(ctx context.Context) ([]board.Job, error) {
	jobs, err := s.operations.Jobs(ctx)
	for i := range jobs {
		jobs[i].Done = s.done.Load()
	}
	return jobs, err
}

// Guests would lose their first tiles if the board opened before the clear has passed.
func TestNextEventOpensAfterItsClear(t *testing.T) {
	var done atomic.Bool
	h := startReal(t, nil, func(c *app.Config) { c.Operator = slowJobs{c.Operator.(operations), &done} })
	wantStatus(t, "the next event", h.admin("POST", "/admin/v1/next-event", `{"ends":1}`), 202)
	open := fmt.Sprintf(`{"base":%d,"patch":{"frozen":false}}`, h.settings().Version)
	wantProblem(t, "opening early", h.admin("PUT", "/admin/v1/settings", open), 409, problem.Refused)
	plan := fmt.Sprintf(`{"base":%d,"plan_add":[{"at_ms":%d,"patch":{"frozen":false}}]}`, h.settings().Version, time.Now().UnixMilli()+60_000)
	wantProblem(t, "planning the opening early", h.admin("PUT", "/admin/v1/settings", plan), 409, problem.Refused)
	wantProblem(t, "ending another event meanwhile", h.admin("POST", "/admin/v1/next-event", `{"ends":2}`), 409, problem.Refused)
	done.Store(true)
	wantStatus(t, "opening afterwards", h.admin("PUT", "/admin/v1/settings", open), 200)
}

// A second start would publish a blank atlas, and take the ending of the real event away from its guests.
func TestOnlyAnOpenedEventCanEnd(t *testing.T) {
	var done atomic.Bool
	done.Store(true)
	h := startReal(t, nil, func(c *app.Config) { c.Operator = slowJobs{c.Operator.(operations), &done} })
	next := func(ends int) string { return fmt.Sprintf(`{"ends":%d}`, ends) }
	setFrozen := func(frozen bool) {
		change := fmt.Sprintf(`{"base":%d,"patch":{"frozen":%t}}`, h.settings().Version, frozen)
		wantStatus(t, "opening or closing", h.admin("PUT", "/admin/v1/settings", change), 200)
	}
	startedMs := time.Now().UnixMilli()
	eventually(t, "a later millisecond", func() bool { return time.Now().UnixMilli() > startedMs })
	wantStatus(t, "the first start", h.admin("POST", "/admin/v1/next-event", next(1)), 202)
	again := h.admin("POST", "/admin/v1/next-event", next(2))
	wantProblem(t, "a second start", again, 409, problem.Refused)
	wantContain(t, string(again.body), "event 2 has not opened yet")

	setFrozen(false)
	setFrozen(true)
	eventually(t, "the clear to end", func() bool {
		return !strings.Contains(string(h.admin("GET", "/admin/v1/jobs", "").body), `"done":false`)
	})
	wantStatus(t, "ending an event that has opened", h.admin("POST", "/admin/v1/next-event", next(2)), 202)
}

func TestPreviewsReachIntoFinishedEvents(t *testing.T) {
	h := startReal(t, nil, nil)
	h.paintAs(h.join("bob"), 1, 2)
	paintedMs := time.Now().UnixMilli()
	eventually(t, "a later millisecond", func() bool { return time.Now().UnixMilli() > paintedMs })
	wantStatus(t, "the next event", h.admin("POST", "/admin/v1/next-event", `{"ends":1}`), 202)
	for _, path := range []string{"/admin/v1/rollback", "/admin/v1/removals"} {
		preview := h.admin("POST", path, `{"users":["bob"],"since_ms":7,"dry_run":true}`)
		wantContain(t, string(preview.body), `"events":[{"number":1,"placements":1}]`)
	}
}
